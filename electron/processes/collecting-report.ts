/**
 * Reports to the main process how many sources, feeds, subscriptions and trades a profile has running.
 * It runs in both of a profile's processes: the vault, which holds its keys, and the delegate, which does its background work.
 * The report has only counts and no names, because the lock screen shows it.
 */

import { createQueue } from '../../core/base/task-queue.ts';
import { viewOfError } from '../../core/platform/hosting/link.ts';
import type { Call, MemberEvents, MemberHost } from '../../core/platform/member/work/member-context.ts';
import { type HealthEntryView, isEntryTroubled } from '../../core/platform/operations/health.ts';
import type { Topic } from '../../core/platform/operations/shapes.ts';
import { type CollectingReport, sampleFleet, type TradeCounts } from '../views.ts';
import { name as sampleName } from './delegate/sample-machine.ts';
import type { Surroundings } from './service-process.ts';

/** Changes within this time share one report. */
const DEBOUNCE_MS = 200;
const RETRY_MS = 10_000;

const countedTopics: readonly Topic[] = ['health', 'listings', 'shares', 'orders'];

/**
 * Creates the reporter. Pass the returned `host` to the code that runs the profile (the member's program), so that the reporter sees its
 * change events. Then call `begin` to send the first report.
 */
export function collectingReporter(host: MemberHost, { main, log }: Surroundings) {
  let program: { readonly call: Call; readonly stopping: AbortSignal } | undefined;
  let trades: TradeCounts = { listings: 0, shares: 0, orders: 0, approvals: 0 };
  let isScheduled = false;
  const mutex = createQueue();
  const sendAfter = (ms: number) => {
    if (!isScheduled) setTimeout(() => void mutex(send), ms).unref();
    isScheduled = true;
  };
  const send = async () => {
    isScheduled = false;
    if (program === undefined || program.stopping.aborted) return;
    try {
      const entries = await program.call('health.list', {});
      // Counting the trades may have to wait for the network. So first report the state of the sources, with the previous trade counts.
      if (entries.length > 0) main.notify('collecting', { ...trades, ...reportOf(entries) });
      trades = await countTrades(program.call);
      main.notify('collecting', { ...trades, ...reportOf(entries) });
    } catch (error) {
      if (program.stopping.aborted) return;
      log(`the running work was not counted: ${viewOfError(error).code}`);
      sendAfter(RETRY_MS);
    }
  };
  const notify: MemberHost['notify'] = (event, value) => {
    host.notify(event, value);
    if (event === 'changed' && (value as MemberEvents['changed']).topics.some((topic) => countedTopics.includes(topic)))
      sendAfter(DEBOUNCE_MS);
  };
  return {
    host: { ...host, notify },
    begin(call: Call, stopping: AbortSignal): void {
      program = { call, stopping };
      sendAfter(DEBOUNCE_MS);
    },
  };
}

async function countTrades(call: Call): Promise<TradeCounts> {
  const { items: listings } = await call('listing.mine', {});
  const shares = await call('share.list', {});
  const { items: orders } = await call('order.list', { withoutData: true });
  const subscribers = (await call('feed.list', {})).flatMap((feed) =>
    feed.state === 'ended' || feed.partnersOnly ? [] : feed.subscribers,
  );
  const parties = [...listings.flatMap(({ buyers }) => buyers), ...subscribers, ...shares];
  return {
    listings: listings.length,
    // A shared dataset is delivered only once, so its share counts only until that delivery.
    shares: shares.filter(({ state, kind, delivered }) => state !== 'ended' && (kind === 'feed' || delivered === 0)).length,
    orders: orders.filter(({ state }) => state === 'waiting' || state === 'buying').length,
    approvals: parties.filter(({ state }) => state === 'asking' || state === 'restored').length,
  };
}

/** Counts the sources, feeds and subscriptions in the health list. Any source except the sample's keeps the computer awake. */
export function reportOf(entries: readonly HealthEntryView[]): Omit<CollectingReport, keyof TradeCounts> {
  // Do not count the items that the user has paused. A subscription is paused by a customer, who can resume it at any time.
  const unpaused = entries.filter(
    ({ about, health }) =>
      (about.kind === 'subscription' && health.cause === 'paused') || health.state !== 'stopped' || health.needsAttention,
  );
  const ofKind = (kind: string) => unpaused.filter(({ about }) => about.kind === kind);
  return {
    sources: ofKind('source').length,
    feeds: ofKind('feed').length,
    subscriptions: ofKind('subscription').length,
    // If a feed is in trouble only because of its source, count the problem once, for the source.
    troubled: unpaused.filter((entry) => isEntryTroubled(entry) && entry.health.cause !== 'source').length,
    keepsAwake: ofKind('source').some(({ name }) => name !== sampleName && name !== sampleFleet.source),
  };
}
