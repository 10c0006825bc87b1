/**
 * The frame around every screen: title bar, navigation rail, tasks drawer and command palette.
 * The frame also handles keyboard shortcuts and menu commands.
 */

import { lazy, Suspense, useEffect, useRef, useState } from 'react';
import { Redirect, Route, Switch, useLocation } from 'wouter';
import { roundsToZero } from '../../core/base/coins.ts';
import { isStandalone } from '../../electron/views.ts';
import { useCall, useEvent } from '../api/client.ts';
import { KeepKeys, useIsKeyChoiceDue } from '../features/first-start/keep-keys.tsx';
import { Guide } from '../features/home/checklist.tsx';
import { useOwnNetwork } from '../features/network/network-choice.tsx';
import { OperatorLink } from '../features/network/operator-link.tsx';
import { MissingRole } from '../features/roles/add-role.tsx';
import { NeedsNetwork } from '../features/standalone/needs-network.tsx';
import { TasksDrawer } from '../features/tasks/index.tsx';
import { clearToasts, isDialogOpen, NetworkRates, OfflineIsNormal, Page, PageHeader, Skeleton } from '../ui/index.ts';
import { AddressConsent } from './address-consent.tsx';
import { useBackAndForward } from './back-and-forward.ts';
import { ClockJump, FailingServices, MembershipProblem, SandboxWarning, StoppedProofs } from './banner.tsx';
import { ErrorBoundary } from './error-boundary.tsx';
import { joinRoute } from './item-routes.ts';
import { OldData, UnfinishedRestore } from './old-data.tsx';
import { Palette } from './palette.tsx';
import { PendingLinks } from './pending-links.tsx';
import { Rail, useUnusedScreens } from './rail.tsx';
import { OperatorRestoreNotices, RestoreNotice } from './restore-notice.tsx';
import { operatorPath, screenOf, screensFor } from './routes.tsx';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { SeveralAuthorities, UsesCoins, useTexts } from './texts.ts';
import { TitleBar } from './title-bar.tsx';
import { TraderState, useTrader, useTraderAt } from './trader.ts';
import { useUsesCoinsOf } from './uses-coins.ts';
import { WaitingUpdate } from './waiting-update.tsx';

const FirstStart = lazy(() => import('../features/first-start/index.tsx'));

/** The routes of My data that sell or share a dataset. */
const sendingRoutes = /^\/datasets\/[^/]+\/(?:sell|share|for)\b/;
/** The routes that store the user's own files, a machine's password, or the keys of another network. */
const ownDataRoutes = /^\/(?:datasets\/(?:import|watched|\w+\/update)|feeds\/(?:new-source|connect)|advanced\/new|validators\/own)/;

export function Shell() {
  const [path] = useLocation();
  const trader = useTraderAt(path);
  const { network } = useOwnNetwork();
  const joined = useCall('network.status', {}, { enabled: trader !== null });
  const operated = useCall('ownNetwork.file', { networkId: network?.id ?? '' }, { enabled: trader === null && network?.stage === 'ready' });
  const trust = (trader === null ? operated : joined).data?.trust;
  const rates = useCall('statement.rates', {}, { enabled: trader !== null, everyMs: 15_000 });
  const usesCoins = useUsesCoinsOf(trader);
  const who = trader?.id;
  // Toasts belong to one profile, so clear them when the profile changes or the app locks.
  // biome-ignore lint/correctness/useExhaustiveDependencies: the cleanup must run when the profile changes.
  useEffect(() => clearToasts, [who]);
  return (
    <TraderState value={trader}>
      <SeveralAuthorities value={(trust?.authorities.length ?? 1) > 1}>
        <NetworkRates value={(trader && rates.data) ?? null}>
          <UsesCoins value={usesCoins}>
            <OfflineIsNormal value={trader !== null && !path.startsWith('/welcome')}>
              <Frame />
            </OfflineIsNormal>
          </UsesCoins>
        </NetworkRates>
      </SeveralAuthorities>
    </TraderState>
  );
}

function Frame() {
  const t = useTexts('app');
  const trader = useTrader();
  const [path, navigate] = useLocation();
  const [palette, setPalette] = useState(false);
  const [drawer, setDrawer] = useState(false);
  const main = useRef<HTMLElement>(null);
  const current = screenOf(path);
  const hidden = useUnusedScreens().filter((name) => name !== current?.name);
  const available = screensFor(trader, hidden);
  const isKeyChoiceDue = useIsKeyChoiceDue();
  const go = useBackAndForward();
  useIncomingCoins(trader !== null);

  // A change of screen would close an open dialog, and lose its entries.
  const open = (route: string) => (palette || !isDialogOpen()) && navigate(route);
  useEvent('app.command', ({ command }) => {
    if (command === 'palette') setPalette(palette || !isDialogOpen());
    else if (command === 'tasks') setDrawer((isOpen) => !isOpen);
    else if (command === 'import') open('/datasets/import');
    else if (command === 'back') go(-1);
    else if (command === 'forward') go(1);
    else open(command === 'home' ? '/' : `/${command}`);
  });
  useShortcuts({
    palette: () => setPalette(!palette && !isDialogOpen()),
    tasks: () => setDrawer((isOpen) => !isOpen),
    settings: () => open('/settings'),
    screen: (index) => {
      const target = available.filter(({ group }) => group !== 'bottom' && group !== 'unlisted')[index];
      if (target !== undefined) open(target.path);
    },
  });
  const lacksNetwork = isStandalone(trader) && sendingRoutes.test(path);
  const Content = lacksNetwork ? undefined : available.find(({ name }) => name === current?.name)?.Content;
  const fallback = useFallback(path);
  useEffect(() => {
    document.title = current === undefined ? 'Vouchsafe' : `${t(`screen.${current.name}`)} · Vouchsafe`;
  }, [current, t]);

  return (
    <div className={styles.shell}>
      <button type="button" className={styles.skip} onClick={() => main.current?.focus()}>
        {t('skip')}
      </button>
      <TitleBar onPalette={() => setPalette(true)} onTasks={() => setDrawer(!drawer)} tasksOpen={drawer} />
      <Rail screens={available} current={current} />
      <main ref={main} tabIndex={-1} className={styles.main}>
        <SandboxWarning />
        <FailingServices />
        <ClockJump />
        <WaitingUpdate />
        {(path === '/' || path === operatorPath) && <OperatorRestoreNotices />}
        {trader !== null && <RestoreNotice key={`restore ${trader.id}`} />}
        {trader !== null && <OldData />}
        {trader !== null && <UnfinishedRestore />}
        {trader !== null && <MembershipProblem key={trader.id} />}
        {trader !== null && <StoppedProofs />}
        {trader !== null && <AddressConsent key={`addresses ${trader.id}`} />}
        <PendingLinks />
        <Guide>
          <div className={styles.screen}>
            <ErrorBoundary key={current?.name ?? path}>
              <Suspense fallback={<Skeleton lines={5} />}>
                <Switch>
                  {isKeyChoiceDue && (
                    <Route path={ownDataRoutes}>
                      <Page>
                        <PageHeader title={t(`screen.${current?.name}`)} />
                        <KeepKeys />
                      </Page>
                    </Route>
                  )}
                  <Route path={joinRoute}>
                    <FirstStart key="network" first="network" />
                  </Route>
                  <Route path="/welcome">
                    <FirstStart />
                  </Route>
                  <Route path={/^\/(?:network|pkg|proxy)(?:\/|$)/} component={OperatorLink} />
                  <Route path="/advanced/validator">
                    <Redirect to="/validators/own" replace />
                  </Route>
                  <Route>{Content ? <Content /> : fallback}</Route>
                </Switch>
              </Suspense>
            </ErrorBoundary>
          </div>
        </Guide>
      </main>
      {drawer && <TasksDrawer onClose={() => setDrawer(false)} />}
      <Palette isOpen={palette} onClose={() => setPalette(false)} onTasks={() => setDrawer(true)} />
    </div>
  );
}

/**
 * Returns what to show if the profile has no screen for `path`. If the user followed a link there, the page offers the missing role or network.
 * If the user has just switched profiles, it redirects to Home.
 */
function useFallback(path: string) {
  const t = useTexts('app');
  const trader = useTrader();
  const { networks } = useApp();
  const [opened, setOpened] = useState({ path, by: trader?.id });
  if (opened.path !== path) setOpened({ path, by: trader?.id });
  const { group, name } = screenOf(path) ?? {};
  // Without a profile and a network, this computer runs only validators.
  if (trader === null) return <Redirect to={networks.length === 0 ? '/validators' : operatorPath} replace />;
  const isUnavailable = group === 'own' || group === 'need' || (isStandalone(trader) && group !== undefined);
  if (opened.by !== trader.id || !isUnavailable) return <Redirect to="/" replace />;
  return (
    <Page>
      <PageHeader title={t(`screen.${name}`)} />
      {isStandalone(trader) ? <NeedsNetwork /> : <MissingRole wanted={group === 'own' ? 'owner' : 'consumer'} />}
    </Page>
  );
}

/**
 * Polls the profile's balance, because an incoming transfer of coins causes no event.
 * It polls more often while a new member waits for the first coins.
 */
function useIncomingCoins(enabled: boolean): void {
  const pseudonyms = useCall('identity.get', {}, { enabled }).data?.pseudonyms ?? [];
  const isWaiting = pseudonyms.length > 0 && pseudonyms.every(({ balance }) => balance !== null && roundsToZero(balance));
  useCall('identity.get', {}, { enabled, everyMs: isWaiting ? 5000 : 60_000 });
}

interface Shortcuts {
  readonly palette: () => void;
  readonly tasks: () => void;
  readonly settings: () => void;
  readonly screen: (index: number) => void;
}

/** Handles the shortcuts: Ctrl+K, Ctrl+J, Ctrl+comma and Ctrl+1 to Ctrl+9. The Command key also works in place of Ctrl. */
function useShortcuts(shortcuts: Shortcuts): void {
  const latest = useRef(shortcuts);
  useEffect(() => {
    latest.current = shortcuts;
  });
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (!(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey) return;
      const { palette, tasks, settings, screen } = latest.current;
      if (event.key === 'k') palette();
      else if (event.key === 'j') tasks();
      else if (event.key === ',') settings();
      else if (/^[1-9]$/.test(event.key)) screen(Number(event.key) - 1);
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
}
