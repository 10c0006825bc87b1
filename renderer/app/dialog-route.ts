/** Lets a link or the search open a dialog of a screen. */
import { useEffect, useState } from 'react';
import { useLocation } from 'wouter';

/** Holds whether a dialog is open. A visit to `route` opens it and returns to the parent route, so the next visit opens it again. */
export function useDialogRoute(route: string) {
  const [path, navigate] = useLocation();
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    if (path !== route) return;
    setOpen(true);
    navigate(route.slice(0, route.lastIndexOf('/')), { replace: true });
  }, [path, route, navigate]);
  return [isOpen, setOpen] as const;
}
