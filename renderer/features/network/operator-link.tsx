/** Redirects `/network`, `/pkg` and `/proxy` to the operator's screens, and selects the network given in the path. */
import { useEffect } from 'react';
import { useLocation } from 'wouter';
import { chooseNetwork } from './network-choice.tsx';
import { resolveOperatorRoute } from './operator-paths.ts';

export function OperatorLink() {
  const [path, navigate] = useLocation();
  useEffect(() => {
    const { to, networkId } = resolveOperatorRoute(path);
    if (networkId !== undefined) chooseNetwork(networkId);
    navigate(to, { replace: true });
  }, [path, navigate]);
  return null;
}
