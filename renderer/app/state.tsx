/** The React context that gives every screen the app state and the active profile. */
import { createContext, type ReactNode, useContext } from 'react';
import type { AppView, ProfileView } from '../../electron/views.ts';

const AppState = createContext<AppView | null>(null);

export function AppStateProvider({ value, children }: { readonly value: AppView; readonly children: ReactNode }) {
  return <AppState value={value}>{children}</AppState>;
}

/** Returns the app state that the main process last reported. */
export function useApp(): AppView {
  const app = useContext(AppState);
  if (app === null) throw new Error('useApp was called outside the provider of AppState.');
  return app;
}

/** Returns the active profile, or null if there is none. */
export function useProfile(): ProfileView | null {
  const { profiles, activeProfile } = useApp();
  return profiles.find(({ id }) => id === activeProfile) ?? null;
}
