/** Opens the screen that follows a task, without pulling back a user who has gone elsewhere meanwhile. */
import { useCallback } from 'react';
import { useLocation } from 'wouter';

const currentRoute = () => location.hash;

/**
 * Returns a function that navigates only if the window still has the route of this render. It returns whether it navigated.
 * The route decides, because the result of a task may unmount the component that started it.
 */
export function useNextScreen(): (to: string, options?: { readonly replace: boolean }) => boolean {
  const [, navigate] = useLocation();
  const from = currentRoute();
  return useCallback(
    (to, options) => {
      const hasStayed = currentRoute() === from;
      if (hasStayed) navigate(to, options);
      return hasStayed;
    },
    [from, navigate],
  );
}
