/** The root component. It shows the lock screen, the first-start screen or the shell (the frame around all other screens). */
import { useQueryClient } from '@tanstack/react-query';
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react';
import { I18nProvider, RouterProvider } from 'react-aria-components';
import { useLocation } from 'wouter';
import { chosenLanguage } from '../../electron/language.ts';
import { type AppView, isStandalone } from '../../electron/views.ts';
import { IsStandalone, useCall } from '../api/client.ts';
import { EvidenceVerifier } from '../features/evidence/verifier.tsx';
import { Help } from '../features/help/help.tsx';
import { ErrorPanel, ToastRegion } from '../ui/index.ts';
import { Drafts } from './drafts.tsx';
import { DropAnywhere } from './drop-anywhere.tsx';
import { Links } from './links.tsx';
import { LockedScreen } from './locked-screen.tsx';
import { Mark } from './mark.tsx';
import styles from './shell.module.css';
import { Shell } from './shell.tsx';
import { AppStateProvider, useApp } from './state.tsx';
import { changeLanguage, useLanguage, useTexts } from './texts.ts';

const FirstStart = lazy(() => import('../features/first-start/index.tsx'));

export function App() {
  const app = useCall('app.get', {});
  const language = useLanguage();
  const [, navigate] = useLocation();
  const settings = app.data?.settings;
  useTheme(settings?.theme ?? 'system');
  useEffect(() => {
    if (app.data === undefined) return;
    void changeLanguage(chosenLanguage(app.data.settings.language, [app.data.systemLanguage]));
  }, [app.data]);
  useClearProfileCache(app.data);
  return (
    <I18nProvider locale={language === 'de' ? 'de-DE' : 'en-GB'}>
      <RouterProvider navigate={(path) => navigate(path)}>
        <Help>
          <Links isLocked={app.data?.lock === 'locked'} activeProfile={app.data?.activeProfile ?? null}>
            {app.data === undefined ? (
              <NoApp error={app.error} onRetry={() => void app.refetch()} />
            ) : (
              <AppStateProvider value={app.data}>
                <TrialMark>
                  <Content app={app.data} />
                </TrialMark>
              </AppStateProvider>
            )}
          </Links>
          <ToastRegion />
        </Help>
      </RouterProvider>
    </I18nProvider>
  );
}

function NoApp({ error, onRetry }: { readonly error: Error | null; readonly onRetry: () => void }) {
  if (error === null) return <Starting />;
  return (
    <div className={styles.broken}>
      <ErrorPanel error={error} onRetry={onRetry} />
    </div>
  );
}

function Content({ app }: { readonly app: AppView }) {
  const isEmpty = app.lock === 'first-start' || (app.profiles.length === 0 && app.networks.length === 0 && !app.hasValidators);
  // Keep the first-start screen open until the set-up has finished. `isEmpty` alone is not enough: it becomes false as soon as the set-up
  // creates a network or profile.
  const [isBeginning, setBeginning] = useState(false);
  const isSettingUp = isEmpty || isBeginning;
  const unlocked = isSettingUp ? (
    <Suspense fallback={<Starting />}>
      <main className={styles.alone}>
        <FirstStart onWay={setBeginning} />
      </main>
    </Suspense>
  ) : (
    <IsStandalone value={isStandalone(app.profiles.find(({ id }) => id === app.activeProfile))}>
      <Shell />
    </IsStandalone>
  );
  return (
    <DropAnywhere isSettingUp={isSettingUp}>
      {app.lock === 'locked' ? (
        <LockedScreen />
      ) : (
        <Drafts>
          <EvidenceVerifier>{unlocked}</EvidenceVerifier>
        </Drafts>
      )}
    </DropAnywhere>
  );
}

/** Clears the cached data of a profile when the user switches profiles or the app locks. */
function useClearProfileCache(app: AppView | undefined): void {
  const queries = useQueryClient();
  const cacheOwner = app === undefined ? null : app.lock === 'unlocked' ? app.activeProfile : app.lock;
  const before = useRef(cacheOwner);
  useEffect(() => {
    if (before.current === cacheOwner) return;
    const wasKnown = before.current !== null;
    before.current = cacheOwner;
    const others = { predicate: ({ queryKey }: { queryKey: readonly unknown[] }) => !String(queryKey[0]).startsWith('app.') };
    if (cacheOwner === 'locked') queries.removeQueries(others);
    else if (wasKnown) void queries.resetQueries(others);
  }, [cacheOwner, queries]);
}

/** The splash screen, shown until the app state has loaded. index.html has a copy of this screen, which shows before any script runs. */
function Starting() {
  return (
    <div className="starting" aria-busy="true">
      <Mark />
      <p>Vouchsafe</p>
    </div>
  );
}

/** Marks every screen as a trial if the app runs on a third party's build of Electron (electron/main/trial.ts). */
function TrialMark({ children }: { readonly children: ReactNode }) {
  const t = useTexts('app');
  const { trial } = useApp();
  if (trial === null) return children;
  return (
    <div className={styles.trial}>
      <aside className={styles.trialMark} aria-label={t('trial')}>
        <p>
          <strong>{t('trial')}:</strong> {t('trial.text')} {trial.hasRealProfile && t('trial.real', { variable: trial.trustVariable })}
        </p>
      </aside>
      <div>{children}</div>
    </div>
  );
}

/** Applies the light or dark theme. With the setting `system`, the app uses the same theme as the operating system. */
function useTheme(setting: 'system' | 'light' | 'dark'): void {
  useEffect(() => {
    const system = matchMedia('(prefers-color-scheme: dark)');
    const apply = () => {
      document.documentElement.dataset.theme = setting === 'system' ? (system.matches ? 'dark' : 'light') : setting;
    };
    apply();
    system.addEventListener('change', apply);
    return () => system.removeEventListener('change', apply);
  }, [setting]);
}
