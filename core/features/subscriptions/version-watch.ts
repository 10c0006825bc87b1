/**
 * Detects when the owner of a fleet's machine publishes a new version of the feed's listing. A fleet can have hundreds of machines, so
 * reading every listing would take too many requests. Instead, this task asks the storage nodes once a minute for all version numbers, and
 * reads only the listings that have changed (docs/spec/background-work.md). Each round of a subscription then acts on the newest version.
 */
import type { Hex } from '../../base/bytes.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { readVersionNumbers } from '../listings/catalogue/read-listings.ts';
import { canAcceptAutomatically, fillsColumnsDifferently } from './fleet-rules.ts';
import { hasTooManyVersions } from './rules/key-rules.ts';
import { isActiveSubscription, type Snapshot } from './rules/snapshot.ts';
import type { Subscription } from './subscription.ts';

const PAUSE_MS = 60_000;

export class VersionWatch {
  /** Called once a minute with the newest known version of each machine's listing. */
  readonly listeners: ((versions: ReadonlyMap<Hex, number>) => void)[] = [];
  readonly #member: MemberContext;
  readonly #all: readonly Subscription[];
  readonly #task: Task;
  /**
   * The version numbers that the storage nodes had reported when each listing was last read.
   * A node that reports a false version therefore causes only one read.
   */
  readonly #named = new WeakMap<Subscription, string>();

  constructor(member: MemberContext, all: readonly Subscription[]) {
    this.#member = member;
    this.#all = all;
    // This task raises no notice when it fails, because each machine's health already shows that the storage nodes do not answer.
    this.#task = member.scheduler.add({
      name: 'versions of machines',
      run: (signal) => this.#check(signal),
      retryMs: () => PAUSE_MS,
      topics: [],
    });
  }

  start(): void {
    this.#task.start(PAUSE_MS);
  }

  async #check(signal: AbortSignal): Promise<number> {
    const machines = this.#all.filter(
      ({ record, lastSnapshot }) => record.fleet && (lastSnapshot === undefined || isActiveSubscription(lastSnapshot)),
    );
    if (machines.length === 0) return PAUSE_MS;
    const reported = await readVersionNumbers(this.#member.openHome, [...new Set(machines.map(({ listingId }) => listingId))]);
    await Promise.all(machines.map((machine) => this.#update(machine, reported.get(machine.listingId) ?? [], signal)));
    const newest = new Map(machines.map(({ listingId, versions }) => [listingId, versions.newest.version]));
    for (const listener of this.listeners) listener(newest);
    return PAUSE_MS;
  }

  async #update(machine: Subscription, reported: readonly number[], signal: AbortSignal): Promise<void> {
    const { versions, task } = machine;
    const known = versions.newest.version;
    const stamp = reported
      .filter((version) => version > known)
      .sort()
      .join();
    const isDue = stamp !== '' && stamp !== this.#named.get(machine);
    if (!isDue || (await this.#member.throttles.listings(signal, () => versions.refresh())) !== null) return;
    this.#named.set(machine, stamp);
    if (versions.newest.version === known) return;
    this.#member.changed('subscriptions');
    task.wake();
  }
}

/**
 * Reads the newest version if the last read is `ageMs` old. For an invited customer's feed, it accepts that version if it changes something
 * and the user need not decide on it. Returns whether it did.
 */
export async function followVersions(subscription: Subscription, snapshot: Snapshot, ageMs: number): Promise<boolean> {
  const { member, versions } = subscription;
  const { version } = versions.newest;
  if (isActiveSubscription(snapshot) && versions.isOlderThan(ageMs))
    await member.throttles.listings(member.closing, () => refreshVersions(subscription));
  const { newest } = versions;
  if (newest.version !== version) member.changed('subscriptions');

  const { fleet, listing } = subscription.record;
  if (fleet === undefined || !isActiveSubscription(snapshot) || !canAcceptAutomatically(fleet, listing, newest)) return false;
  if (subscription.newVersion(snapshot) === null && !fillsColumnsDifferently(listing, newest)) return false;
  if (hasTooManyVersions(snapshot)) return false;
  await subscription.save({ listing: newest });
  return true;
}

/** Reads the newest version. If the accepted one has tests that its order lacks, a new request with them follows at once. */
async function refreshVersions(subscription: Subscription): Promise<void> {
  if ((await subscription.versions.refresh()) !== null) return;
  const listing = await subscription.versions.findLostTests(subscription.record.listing);
  if (listing === null) return;
  await subscription.save({ listing });
  subscription.task.wake();
}
