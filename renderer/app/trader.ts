/** Who uses the window: a trader or the operator. The path decides, so a link to an operator's screen also changes the rail. */
import { createContext, useContext, useEffect, useRef, useState } from 'react';
import { useLocation } from 'wouter';
import type { ProfileView } from '../../electron/views.ts';
import { useAction, useCall } from '../api/client.ts';
import { toastError } from '../ui/index.ts';
import { screenOf } from './routes.tsx';
import { useApp, useProfile } from './state.tsx';

export const TraderState = createContext<ProfileView | null>(null);

/** The active profile, or null while the window is the operator's. */
export function useTrader(): ProfileView | null {
  return useContext(TraderState);
}

/** The value of {@link TraderState} at a path. Settings are everybody's and change nothing. */
export function useTraderAt(path: string): ProfileView | null {
  const profile = useProfile();
  const [wasOperating, setOperating] = useState(false);
  const group = screenOf(path)?.group ?? 'bottom';
  const isOperating = group === 'bottom' ? wasOperating : group === 'operate';
  if (isOperating !== wasOperating) setOperating(isOperating);
  // Without a profile the window can only be the operator's. The first profile opens with its Home.
  const [, navigate] = useLocation();
  const before = useRef(profile);
  useEffect(() => {
    if (before.current === null && profile !== null && group === 'operate') navigate('/');
    before.current = profile;
  }, [profile, group, navigate]);
  return isOperating ? null : profile;
}

/** Names of the networks that this computer runs, or runs a validator for. */
export function useOperated(): readonly string[] {
  const { networks } = useApp();
  const validators = useCall('validator.list', {});
  return [...new Set([...networks.map(({ name }) => name), ...(validators.data ?? []).map(({ networkName }) => networkName)])];
}

/** Switches to a profile and shows its Home. */
export function useSwitch(): { readonly to: (profileId: string) => void; readonly running: boolean } {
  const { activeProfile } = useApp();
  const [, navigate] = useLocation();
  const { run, running } = useAction('profile.switch');
  const to = (profileId: string) => {
    if (profileId === activeProfile) navigate('/');
    else run({ profileId }).then(() => navigate('/'), toastError);
  };
  return { to, running };
}
