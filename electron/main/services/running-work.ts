/**
 * Counts the sources, feeds, subscriptions and trades that are running or waiting, for the lock screen and the tray icon.
 * The counts come from each profile's two processes: the vault, which stops when the app locks, and the delegate, which runs the background
 * work. This module also keeps the computer awake while a source is collecting readings.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  type AppView,
  type CollectingCounts,
  type CollectingReport,
  collectingReport,
  type TradeCounts,
  tradeCounts,
} from '../../views.ts';
import type { Installation } from '../installation/installation.ts';
import { delegateId } from '../profiles/delegate-key.ts';
import type { Services } from './supervisor.ts';

export interface CollectingPorts {
  readonly installation: Pick<Installation, 'state' | 'update'>;
  readonly services: Pick<Services, 'stateOf' | 'isFailing'>;
  readonly power: Pick<Electron.PowerSaveBlocker, 'start' | 'stop'>;
  /** Called once when a profile's delegate keeps crashing. */
  onFailing(profile: string): void;
}

export class Collecting {
  readonly #ports: CollectingPorts;
  /** The last report of each profile's delegate. It outlives the process, so the lock screen can say what has stopped. */
  readonly #reports = new Map<string, CollectingReport>();
  readonly #failing = new Set<string>();
  #blocker: number | undefined;

  constructor(ports: CollectingPorts) {
    this.#ports = ports;
  }

  get view(): AppView['collecting'] {
    return {
      running: sumOf(this.#reportsOf('running')),
      stopped: sumOf(this.#reportsOf('stopped')),
      waiting: this.#waiting,
      isUnknown: this.#profiles.some((profile) => !this.#reports.has(profile) && this.#isDown(profile)),
    };
  }

  /** Stores the latest counts that a profile's delegate has reported. Ignores a malformed report. */
  note(profile: string, value: unknown): void {
    const report = collectingReport.safeParse(value).data;
    if (report !== undefined) this.#reports.set(profile, report);
  }

  /** Saves a vault's trade counts in the installation file, so the lock screen can show them while the vault is stopped. */
  noteVault(profile: string, value: unknown): void {
    const { installation } = this.#ports;
    const { waiting } = installation.state;
    const counts = tradeCounts.safeParse(value).data;
    if (counts === undefined || isDeepStrictEqual(counts, waiting[profile] ?? sumTradeCounts([]))) return;
    installation.update({ waiting: { ...waiting, [profile]: counts } });
  }

  /**
   * Starts or stops keeping the computer awake, and reports delegates that keep crashing.
   * Call this after each report, and after each change of a service or a profile.
   */
  update(): void {
    const { power, services, onFailing } = this.#ports;
    if (this.#reportsOf('running').some(({ keepsAwake }) => keepsAwake)) {
      // The screen may still turn off and lock.
      this.#blocker ??= power.start('prevent-app-suspension');
    } else if (this.#blocker !== undefined) {
      power.stop(this.#blocker);
      this.#blocker = undefined;
    }
    for (const profile of this.#reports.keys()) {
      const state = services.stateOf(delegateId(profile));
      if (state === 'running' && !services.isFailing(delegateId(profile))) this.#failing.delete(profile);
      if (state !== 'failing' || this.#failing.has(profile)) continue;
      this.#failing.add(profile);
      onFailing(profile);
    }
  }

  get #waiting(): TradeCounts {
    const { profiles, waiting } = this.#ports.installation.state;
    const vaultTotals = sumTradeCounts(profiles.flatMap(({ id }) => waiting[id] ?? []));
    return { ...vaultTotals, approvals: vaultTotals.approvals + sumTradeCounts(this.#reportsOf('running')).approvals };
  }

  get #profiles(): string[] {
    return this.#ports.installation.state.profiles.filter(({ delegate }) => delegate !== null).map(({ id }) => id);
  }

  #isDown(profile: string): boolean {
    return ['stopped', 'failing'].includes(this.#ports.services.stateOf(delegateId(profile)));
  }

  #reportsOf(state: 'running' | 'stopped'): CollectingReport[] {
    return this.#profiles.filter((profile) => this.#isDown(profile) === (state === 'stopped')).flatMap((id) => this.#reports.get(id) ?? []);
  }
}

function sumTradeCounts(reports: readonly TradeCounts[]): TradeCounts {
  const total = (field: keyof TradeCounts) => reports.reduce((sum, report) => sum + report[field], 0);
  return { listings: total('listings'), shares: total('shares'), orders: total('orders'), approvals: total('approvals') };
}

/** Adds up the reports. Returns null if they count no source, feed, subscription, listing or share. */
function sumOf(reports: readonly CollectingCounts[]): CollectingCounts | null {
  const total = (field: keyof CollectingCounts) => reports.reduce((sum, report) => sum + report[field], 0);
  const sums = {
    ...sumTradeCounts(reports),
    sources: total('sources'),
    feeds: total('feeds'),
    subscriptions: total('subscriptions'),
    troubled: total('troubled'),
  };
  return sums.sources + sums.feeds + sums.subscriptions + sums.listings + sums.shares === 0 ? null : sums;
}
