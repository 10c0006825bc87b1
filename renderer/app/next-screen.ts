/** A hook that opens the next screen when a slow task has finished, unless the user has navigated elsewhere in the meantime. */
import { useCallback } from 'react';
import { useLocation } from 'wouter';

const currentRoute = () => location.hash;

/**
 * Returns a function that navigates only if the route has not changed since this render, and that returns whether it navigated.
 * We compare routes instead of checking that the component is mounted, because a task's result may unmount the component that started it.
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
