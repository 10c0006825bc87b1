/** The navigation rail, the column of links on the left. Each link shows how many items on its screen need the user's attention. */

import { useQueries } from '@tanstack/react-query';
import { Link } from 'wouter';
import type { RequestOf, ResponseOf } from '../../electron/ipc-contract.ts';
import type { OwnNetworkView } from '../../electron/views.ts';
import { call, useCall } from '../api/client.ts';
import { useUnderWay } from '../features/home/under-way.ts';
import { waitingItems } from '../features/home/waiting.ts';
import { useDecisionsDue, useHealth } from '../features/listings/attention.ts';
import { isWaiting } from '../features/members/waiting.ts';
import { useSharesDue, useSupplies } from '../features/shares/use-shares.ts';
import { classNames } from '../ui/index.ts';
import { type RouteGroup, type Screen, screenOf } from './routes.tsx';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useTexts, useUsesCoins } from './texts.ts';
import { useTrader } from './trader.ts';

/** Returns the names of the screens that the rail lists only once the profile uses them. */
export function useUnusedScreens(): readonly string[] {
  const trader = useTrader();
  const { entries, fleets, error } = useHealth(trader);
  const feeds = useCall('feed.list', {}, { enabled: Boolean(trader?.delegate) }).data ?? [];
  const supplies = useSupplies().all;
  const unused = useUsesCoins() ? [] : ['my-offers', 'earnings'];
  // A delegate that does not answer may have feeds and fleets.
  if (error !== null) return unused;
  if (feeds.length === 0 && !entries.some(({ about }) => about.kind === 'source')) unused.push('feeds');
  if (fleets.length + supplies.length === 0) unused.push('fleets');
  return unused;
}

/** Shows the links. If the profile both sells and buys, the links are grouped under two headings. */
export function Rail({ screens, current }: { readonly screens: readonly Screen[]; readonly current: Screen | undefined }) {
  const t = useTexts('app');
  const trader = useTrader();
  const { forMe } = waitingItems(useUnderWay().world);
  const { applications, proposals } = usePendingDecisions();
  const due = useDecisionsDue(trader);
  const sharesDue = useSharesDue();
  const countOf = ({ name, group }: Screen) => {
    if (name === 'shares' || name === 'fleets')
      return sharesDue.filter(({ route }) => screenOf(route)?.name === name).length + (due[name] ?? 0);
    if (name === 'members') return applications;
    if (name === 'authorities') return proposals;
    return group === 'bottom' || group === 'operate'
      ? 0
      : forMe.reduce((sum, { to, count = 1 }) => sum + (screenOf(to)?.name === name ? count : 0), due[name] ?? 0);
  };
  const list = (...groups: RouteGroup[]) => (
    <ul>
      {screens
        .filter((screen) => groups.includes(sectionOf(screen, current)))
        .map((screen) => (
          <RailItem key={screen.name} screen={screen} count={countOf(screen)} isCurrent={current?.name === screen.name} />
        ))}
    </ul>
  );
  const halves = (trader?.roles.length ?? 0) > 1 ? (['own', 'need'] as const) : [];
  return (
    <nav aria-label={t('rail')} className={styles.rail}>
      {halves.length > 0 ? list('top') : list('top', 'own', 'need', 'operate')}
      {halves.map((group) => (
        <div key={group}>
          <h2 className={styles.groupTitle}>{t(`group.${group}`)}</h2>
          {list(group)}
        </div>
      ))}
      <div className={styles.railSpace} />
      {list('bottom')}
    </nav>
  );
}

/** Only owners have My data. It still follows Home instead of standing under "Sell", because data is also kept and shared. */
function sectionOf({ name, group }: Screen, current: Screen | undefined): RouteGroup {
  if (group === 'unlisted' && name === current?.name) return 'bottom';
  return name === 'datasets' ? 'top' : group;
}

/** Counts the applications, names and proposals that wait for the operator, in all running networks. */
function usePendingDecisions() {
  const { networks } = useApp();
  const running = useTrader() === null ? networks.filter(({ state }) => state === 'running' || state === 'partly-running') : [];
  const ready = running.filter(({ stage }) => stage === 'ready');
  return {
    applications: useLists('ownNetwork.applications', ready).flat().filter(isWaiting).length,
    proposals: useLists('ownNetwork.proposals', running)
      .flat()
      .filter(({ state }) => state === 'waiting').length,
  };
}

function useLists<Name extends 'ownNetwork.applications' | 'ownNetwork.proposals'>(
  channel: Name,
  networks: readonly OwnNetworkView[],
): ResponseOf<Name>[] {
  const responses = useQueries({
    queries: networks.map(({ id: networkId }) => ({
      queryKey: [channel, { networkId }],
      queryFn: () => call(channel, { networkId } as RequestOf<Name>),
      refetchInterval: 10_000,
    })),
  });
  return responses.flatMap(({ data }) => (data === undefined ? [] : [data]));
}

function RailItem({ screen, count, isCurrent }: { readonly screen: Screen; readonly count: number; readonly isCurrent: boolean }) {
  const t = useTexts('app');
  const title = t(`screen.${screen.name}`);
  return (
    <li>
      <Link
        to={screen.path}
        className={classNames(styles.item, isCurrent && styles.current)}
        title={count === 0 ? title : t('rail.waiting', { screen: title, count })}
        {...(isCurrent ? { 'aria-current': 'page' as const } : {})}
      >
        <screen.icon />
        <span className={styles.itemText}>{title}</span>
        {count > 0 && (
          <span aria-hidden="true" className={styles.count}>
            {count}
          </span>
        )}
      </Link>
    </li>
  );
}
