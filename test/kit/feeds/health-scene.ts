/** The real health monitor, rules and journal summaries on a virtual clock. Machines and deliveries are played without processes. */

import { english } from '../../../core/base/sentence.ts';
import { type FeedFacts, feedHealth } from '../../../core/features/feeds/selling/health-rules.ts';
import { stateFromHealth } from '../../../core/features/fleets/machine-state.ts';
import type { Calendar, Timetable } from '../../../core/features/periods/rules/calendar.ts';
import { type SeriesFlow, seriesFlow } from '../../../core/features/periods/rules/silence.ts';
import type { Demand } from '../../../core/features/sources/health-rules.ts';
import { type SourceFacts, type SourceReport, sourceHealth } from '../../../core/features/sources/health-rules.ts';
import { Batch, Frame } from '../../../core/features/sources/journal/batch.ts';
import { Problems } from '../../../core/features/sources/journal/problems.ts';
import { SeriesRegister } from '../../../core/features/sources/journal/series-register.ts';
import { Summary } from '../../../core/features/sources/journal/summary.ts';
import { type SubscriptionFacts, subscriptionHealth } from '../../../core/features/subscriptions/health-rules.ts';
import type { Finding } from '../../../core/platform/member/work/health/findings.ts';
import { HealthMonitor, type Subject } from '../../../core/platform/member/work/health/monitor.ts';
import type { Notice } from '../../../core/platform/member/work/member-context.ts';
import { testScheduler } from '../runner/scheduler.ts';
import { MemoryDocuments } from '../services/services-scene.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;

export function timetableOf(periodMs: number, calendar: Calendar = [], coverage: number | null = null): Timetable {
  return { calendar, cadence: { periodSeconds: periodMs / 1000, zone: null }, promise: { coverage, maxGapSeconds: null } };
}

export class HealthScene {
  nowMs = Date.UTC(2030, 0, 1, 0, 0, 3);
  readonly notices: string[] = [];
  readonly lines: string[] = [];
  readonly faults: unknown[] = [];
  readonly documents = new MemoryDocuments();
  /** The series that are being sent, each with its interval. */
  readonly machines = new Map<string, number>();
  source: Partial<SourceFacts> = {};
  readsFiles = false;
  readonly #startedMs = this.nowMs;
  readonly #subjects: Subject[] = [];
  readonly #demands: Demand[] = [];
  readonly #register = new SeriesRegister();
  readonly #finished = new Summary();
  #growing = new Summary();
  #program = this.#open();

  addSource(): void {
    this.#add('source', 'plant', () => this.#report().finding);
  }

  addFeed(name: string, series: readonly string[], facts: Partial<FeedFacts> = {}): void {
    const usual = {
      series,
      createdMs: this.nowMs,
      connection: [],
      isRestored: false,
      error: null,
      offerError: null,
      hasOldReadings: false,
      unsold: [],
      isOverdue: false,
      calendar: [],
    };
    this.#demands.push({ ...usual, ...facts });
    this.#add('feed', name, () => feedHealth({ ...usual, source: this.#report(), ...facts }, this.nowMs));
  }

  addSubscription(facts: Partial<SubscriptionFacts>): void {
    const usual = { state: 'running', isFeedEnded: false, hasNewVersion: false, connection: [], isRestored: false, error: null } as const;
    const times = { timetable: timetableOf(HOUR_MS), startMs: this.nowMs, deliveredMs: this.nowMs };
    this.#add('subscription', 'press', () => subscriptionHealth({ ...usual, ...times, hasWorked: true, ...facts }, this.nowMs));
  }

  send(name: string, atMs = this.nowMs): void {
    this.#store((batch) => batch.add({ name, unit: null, origin: name }, atMs, 0, 1));
  }

  holdLastMinute(name: string): void {
    const toNs = BigInt(this.nowMs) * 1_000_000n;
    this.#store((batch) => batch.hold({ name, unit: null, origin: name }, { fromNs: toNs - 60_000_000_000n, toNs, value: 1 }, false));
  }

  /** Each machine sends one second after the one before. */
  async pass(ms: number, stepMs = 1000): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
      this.nowMs += stepMs;
      if (this.nowMs % HOUR_MS < stepMs) {
        this.#finished.merge(this.#growing);
        this.#growing = new Summary();
      }
      for (const [index, [name, everyMs]] of [...this.machines].entries())
        if ((this.nowMs - 1000 * index) % everyMs < stepMs) this.send(name);
      this.#program.scheduler.checkClock();
      await this.#program.scheduler.idle();
    }
  }

  /** Returns the time that passes until the next notification, or Infinity after three days. */
  async untilNotice(): Promise<number> {
    const count = this.notices.length;
    for (let ms = 1000; ms < 72 * HOUR_MS; ms += 1000) {
      await this.pass(1000);
      if (this.notices.length > count) return ms;
    }
    return Infinity;
  }

  async restart(): Promise<void> {
    await this.#program.scheduler.close();
    this.#program = this.#open();
  }

  get webhook() {
    return this.#program.monitor.webhook;
  }

  list() {
    return this.#program.monitor.list();
  }

  #open() {
    const clock = { nowMs: () => this.nowMs };
    const onFault = (error: unknown) => this.faults.push(error);
    const scheduler = testScheduler({ onFault, clock, timers: { after: () => () => undefined } });
    const host = {
      log: (line: string) => this.lines.push(line),
      notify: (_: string, { title, body }: Notice) => this.notices.push(`${english(title)}. ${english(body)}`),
    };
    const monitor = new HealthMonitor({
      documents: this.documents,
      clock,
      scheduler,
      host,
      changed: () => undefined,
      onFault,
      stateFromHealth,
    });
    monitor.watch(() => this.#subjects);
    monitor.begin();
    return { scheduler, monitor };
  }

  #add(kind: Subject['about']['kind'], name: string, examine: () => Finding): void {
    this.#subjects.push({ key: `${kind} ${name}`, about: { kind, id: name, side: 'owner' }, name, examine: async () => examine() });
  }

  #store(fill: (batch: Batch) => void): void {
    const batch = new Batch(this.#register, new Problems(), this.nowMs);
    fill(batch);
    this.#growing.add(new Frame(batch.encode(batch.headAt(this.nowMs))), 0);
  }

  #report(): SourceReport {
    const firstWithinMs = this.readsFiles ? 26 * HOUR_MS : HOUR_MS;
    const all = new Summary();
    all.merge(this.#finished);
    all.merge(this.#growing);
    const series = new Map<string, SeriesFlow>();
    for (const { name, pace, lastMs } of all.series.values())
      if (pace !== undefined) series.set(name, seriesFlow(pace, lastMs, firstWithinMs, this.readsFiles));
    const usual = { isPaused: false, error: null, hasFailed: false, question: null };
    const facts = { ...usual, series, firstWithinMs, startedMs: this.#startedMs, demands: this.#demands, ...this.source };
    return { name: 'plant', facts, finding: sourceHealth(facts, this.nowMs) };
  }
}

/** The machine dies right after a reading, which is the worst case. */
export async function deadMachineMs(intervalMs: number): Promise<number> {
  const scene = new HealthScene();
  scene.addSource();
  scene.addFeed('press', ['heat']);
  scene.machines.set('heat', intervalMs);
  await scene.pass(Math.max(5 * MINUTE_MS, 4 * intervalMs) - (scene.nowMs % intervalMs));
  scene.machines.clear();
  return scene.untilNotice();
}

/** Counts from the last delivery that arrived. */
export function missingDeliveryMs(periodMs: number): Promise<number> {
  const scene = new HealthScene();
  scene.addSubscription({ timetable: timetableOf(periodMs) });
  return scene.untilNotice();
}
