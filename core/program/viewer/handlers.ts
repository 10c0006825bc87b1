/**
 * Handles the operations of the viewer, which shows readings as charts and rows. A request names its *subject*: a dataset, a purchase, a
 * source, a feed, a subscription, or a machine of a fleet. This file finds the subject's data and passes the request on. It also
 * precomputes the summaries (readings aggregated over longer intervals) from which zoomed-out charts are drawn (docs/spec/datasets.md).
 */

import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { OpenFeeds } from '../../features/feeds/selling/feeds.ts';
import { feedPeriod, feedPeriods, feedViewer } from '../../features/feeds/selling/viewer.ts';
import { subscriptionsOf } from '../../features/fleets/maker/machines.ts';
import { machineViewer } from '../../features/fleets/maker/viewer.ts';
import { journalSubject } from '../../features/sources/journals.ts';
import type { Sources } from '../../features/sources/sources.ts';
import { requireOutsideTables } from '../../features/subscriptions/export-deliveries.ts';
import type { SubscriptionWithSnapshot } from '../../features/subscriptions/findings.ts';
import { requireFleet, requireMachine } from '../../features/subscriptions/fleet-lookup.ts';
import type { Subscription } from '../../features/subscriptions/subscription.ts';
import type { Subscriptions } from '../../features/subscriptions/subscriptions.ts';
import {
  cachedViewer,
  findingsWithin,
  subscriptionPeriod,
  subscriptionPeriods,
  subscriptionViewer,
} from '../../features/subscriptions/viewer.ts';
import { settledSnapshot } from '../../features/subscriptions/views.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { Feature } from '../../platform/member/work/feature.ts';
import { type MemberContext, progressOf } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import type { ViewerSubject } from '../../platform/operations/viewer.ts';
import { networkNeeded } from '../../platform/rules/network/network-needed.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import { FAN_OUT } from '../../platform/tables/viewer/tree.ts';
import { PATIENCE_MS, rangeOf, Viewer, type ViewerMethod } from '../../platform/tables/viewer/viewer.ts';
import { requireDataset } from '../../trade/datasets/datasets.ts';
import { requireNotDeleted } from '../received/deletion.ts';
import { nothingReceived } from '../received/labels.ts';

interface Features {
  sources(): Promise<Sources>;
  feeds(): Promise<OpenFeeds>;
  subscriptions(): Promise<Subscriptions>;
}

const PREPARE_MS = { first: 60_000, every: 6 * 3_600_000 };

export function openViewer(member: MemberContext, features: Features): Feature<'viewer.'> {
  const { openHome } = member;
  const allowingStaleIndex = <Result>(work: () => Promise<Result>) =>
    openHome.isStandalone ? work() : openHome.index.reading(work, { orOld: true });
  const waitLimitMsFor = ({ waitsWithoutLimit }: Caller) => (waitsWithoutLimit ? Infinity : PATIENCE_MS);
  /** Returns a subscription's state. The cached state is preferred, because zooming must not wait for a blockchain that does not answer. */
  const lastSnapshot = async (subscription: Subscription) => subscription.lastSnapshot ?? subscription.snapshot();

  async function viewerOf(subject: ViewerSubject, isFresh: boolean): Promise<Viewer> {
    if (openHome.isStandalone) throw networkNeeded();
    const { kind, id } = subject;
    if (kind === 'source') return new Viewer(await journalSubject(await (await features.sources()).journalOf(id)));
    if (kind === 'feed') return feedViewer(...(await features.feeds()).find(id));

    const subscriptions = await features.subscriptions();
    if (subject.kind !== 'fleet') {
      const subscription = subscriptions.find(id);
      const viewed = { subscription, snapshot: await (isFresh ? subscription.snapshot() : lastSnapshot(subscription)) };
      return cachedViewer(openHome, subscription, [viewed], () => subscriptionViewer(openHome, viewed));
    }

    const fleet = requireFleet(subscriptions, id);
    if (subject.machine === undefined) return machineViewer(openHome, fleet, []);
    const machine = requireMachine(fleet, subject.machine);
    const withSnapshot = async (subscription: Subscription) => ({
      subscription,
      snapshot: isFresh ? (await settledSnapshot(subscription, { waits: false })).snapshot : await lastSnapshot(subscription),
    });
    const viewed = await Promise.all(subscriptionsOf(subscriptions, machine).map(withSnapshot));
    return cachedViewer(openHome, machine, viewed, () => machineViewer(openHome, fleet, viewed));
  }

  /** Returns the subject's subscriptions with their snapshots. Only a subscription or a fleet's machine has any. */
  async function subscriptionsOfSubject(subject: ViewerSubject): Promise<SubscriptionWithSnapshot[]> {
    const withSnapshot = async (subscription: Subscription) => ({ subscription, snapshot: await lastSnapshot(subscription) });
    if (subject.kind === 'subscription') return [await withSnapshot((await features.subscriptions()).find(subject.id))];
    if (subject.kind !== 'fleet' || subject.machine === undefined) return [];
    const subscriptions = await features.subscriptions();
    const machine = requireMachine(requireFleet(subscriptions, subject.id), subject.machine);
    return Promise.all(subscriptionsOf(subscriptions, machine).map(withSnapshot));
  }

  const handlerOf =
    <Method extends ViewerMethod>(method: Method) =>
    (request: RequestOf<`viewer.${ViewerMethod}`>, caller: Caller) =>
      allowingStaleIndex(async () => {
        const { subject } = request;
        const options = { signal: caller.signal, onProgress: progressOf('copy', caller.onProgress) };
        await openHome.prepareFolders();
        if (subject.kind === 'dataset' || subject.kind === 'purchase')
          return openHome.world.viewTable(await folderOf(openHome, subject), method, request, options);
        const viewer = await viewerOf(subject, method === 'describe');
        return viewer[method](request as never, { ...options, patienceMs: waitLimitMsFor(caller) });
      }) as Promise<ResponseOf<`viewer.${Method}`>>;

  /** A subscription grows without limit, so this background task makes its summaries in advance. */
  async function precomputeSummaries(signal: AbortSignal): Promise<number> {
    for (const subscription of (await features.subscriptions()).all) {
      const snapshot = await allowingStaleIndex(() => lastSnapshot(subscription));
      // A fleet with channels has millions of periods, so only the last two groups of 256 are visited. Earlier runs have made the rest.
      const first = FAN_OUT ** 2 * Math.max(0, Math.floor(snapshot.books.sent.last / FAN_OUT ** 2) - 1);
      if (snapshot.books.paidCount() >= FAN_OUT) await subscriptionViewer(openHome, { subscription, snapshot }, first).prepare(signal);
    }
    return PREPARE_MS.every;
  }

  return {
    handlers: {
      'viewer.describe': handlerOf('describe'),
      'viewer.read': handlerOf('read'),
      'viewer.distribution': handlerOf('distribution'),
      'viewer.rows': handlerOf('rows'),
      'viewer.extreme': handlerOf('extreme'),
      'viewer.export': async (request, caller) => {
        if (!openHome.isStandalone) requireOutsideTables((await features.subscriptions()).tables(), request.path);
        return handlerOf('export')(request, caller);
      },
      'viewer.periods': ({ subject, ...requestedRange }, caller) =>
        allowingStaleIndex(async () => {
          const range = rangeOf(requestedRange);
          if (subject.kind === 'feed') return feedPeriods(...(await features.feeds()).find(subject.id), range, waitLimitMsFor(caller));
          const viewed = await subscriptionsOfSubject(subject);
          const [own] = subject.kind === 'subscription' ? viewed : [];
          const items = own === undefined ? [] : subscriptionPeriods(own.subscription, own.snapshot, range);
          return { items, isComplete: true, findings: findingsWithin(viewed, range) };
        }),
      'viewer.period': ({ subject: { kind, id }, atMs }) =>
        allowingStaleIndex(async () => {
          if (kind === 'feed') return feedPeriod(...(await features.feeds()).find(id), atMs);
          return kind === 'subscription' ? subscriptionPeriod((await features.subscriptions()).find(id), atMs) : null;
        }),
    },
    begin() {
      member.scheduler.add({ name: 'summaries', run: precomputeSummaries }).start(PREPARE_MS.first);
    },
  };
}

/**
 * Returns the folder with the table of a dataset or a purchase.
 * @throws AppError `DATASET_UNKNOWN`, `DATASET_DELETED`, `PURCHASE_NOT_RECEIVED`
 */
export async function folderOf(openHome: LocalHome, { kind, id }: ViewerSubject): Promise<KeyedFolder> {
  if (kind === 'dataset') return openHome.folders.ownFiles((await requireDataset(openHome, id as Hex)).datasetId);
  if (hasReceived(openHome, id)) return openHome.folders.receivedFiles(id);
  await requireNotDeleted(openHome, id);
  throw nothingReceived(say`Nothing was read.`);
}
