/** Follows a path of operator-paths.ts. */
import { useEffect } from 'react';
import { useLocation } from 'wouter';
import { chooseNetwork } from './network-choice.tsx';
import { operatorPlace } from './operator-paths.ts';

/** Chooses the network and goes to the screen. */
export function OperatorLink() {
  const [path, navigate] = useLocation();
  useEffect(() => {
    const { to, networkId } = operatorPlace(path);
    if (networkId !== undefined) chooseNetwork(networkId);
    navigate(to, { replace: true });
  }, [path, navigate]);
  return null;
}
