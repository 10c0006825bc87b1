/**
 * Watches whether readings keep flowing through each source (a connection to a machine), feed (which sells the readings) and subscription
 * (which buys them) (docs/spec/health.md). Every ten seconds, it examines each one, and finds it working, late or stopped.
 * Views show the current result, but only lasting changes are announced, by notification, log and webhook.
 * The monitor saves what was announced, so a restart repeats no announcement.
 */

import { hostname } from 'node:os';
import { z } from 'zod';
import { once } from '../../../../base/once.ts';
import type { Clock } from '../../../../base/ports.ts';
import { viewOfError } from '../../../hosting/link.ts';
import { Webhook } from '../../../monitoring/webhook.ts';
import { type HealthEntryView, type HealthView, healthView } from '../../../operations/health.ts';
import type { MachineStateView } from '../../../operations/machine-state.ts';
import type { Topic } from '../../../operations/shapes.ts';
import { type Documents, singleDocument } from '../../../rules/documents/documents.ts';
import type { Scheduler } from '../../../scheduler/scheduler.ts';
import type { Notice, Task } from '../../../scheduler/task.ts';
import { announceAfterMs, type Change, keyOf, needsAttention, noticeOf, postedChanges, severityOf, shouldNotify } from './announcements.ts';
import { errorFinding, type Finding, notRunning } from './findings.ts';

const CHECK_MS = 10_000;
/**
 * Nothing is announced for this long after the program starts, after the computer has slept, or after a notification that combined several
 * changes.
 */
const QUIET_MS = 60_000;
const REPEAT_MS = 3_600_000;

const announcedShape = healthView.pick({ state: true, cause: true, sinceMs: true });
const documentShape = z.strictObject({ version: z.literal(1), announced: z.array(z.tuple([z.string(), announcedShape])) });
const healthDocument = singleDocument('health', documentShape);

/** A source, feed or subscription whose health is watched. */
export interface Subject extends Pick<HealthEntryView, 'about' | 'name'> {
  /** Stays the same when the name changes. */
  readonly key: string;
  readonly isInFleet?: boolean;
  examine(nowMs: number): Promise<Finding>;
  /** Returns the state of the fleet's machine that the subject belongs to, if any. */
  readMachineState?(): Promise<MachineStateView | null>;
}

type SubjectProvider = () => readonly Subject[] | Promise<readonly Subject[]>;

interface HealthPorts {
  readonly documents: Documents;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly host: {
    log(line: string): void;
    notify(event: 'notice', notice: Notice): void;
    logHealth?(entry: HealthEntryView): void;
  };
  readonly changed: (...topics: Topic[]) => void;
  readonly onFault: (error: unknown) => void;
  /** Returns the state to show for a machine whose own state could not be read. */
  readonly stateFromHealth: (finding: Finding) => MachineStateView;
}

interface Tracked {
  entry: HealthEntryView;
  /** When the last examination began. */
  examinedMs: number;
  /** The change that waits for its announcement. */
  pending: { readonly key: string; readonly sinceMs: number } | undefined;
  /** When each condition last followed a problem. Every return within the hour renews the time, so a flapping subject can be recognised. */
  readonly returnedMs: Map<string, number>;
}

export class HealthMonitor {
  readonly webhook: Webhook;
  readonly #ports: HealthPorts;
  readonly #task: Task;
  readonly #providers: SubjectProvider[] = [];
  readonly #unreadable = new Set<SubjectProvider>();
  readonly #tracked = new Map<string, Tracked>();
  #checkedMs = 0;
  #quietFromMs = 0;
  #isSaved = true;

  constructor(ports: HealthPorts) {
    this.#ports = ports;
    this.webhook = new Webhook({ ...ports, sender: hostname });
    this.#task = ports.scheduler.add({ name: 'health', run: (signal) => this.#check(signal), retryMs: () => CHECK_MS });
  }

  watch(provider: SubjectProvider): void {
    this.#providers.push(provider);
  }

  /** Call this after all features have called {@link watch}. */
  begin(): void {
    this.#checkedMs = this.#ports.clock.nowMs();
    this.#quietFromMs = this.#checkedMs;
    this.#task.start();
    this.webhook.begin();
  }

  /** Whether the program's background work is running. Without it, no readings flow, regardless of the network's state. */
  get isActive(): boolean {
    return this.#task.isActive;
  }

  /** Starts a check now. Call this when a subject has been removed. */
  refresh(): void {
    this.#task.wake();
  }

  /** Returns the result of the last examination, if that is recent and began after `changedMs`. */
  lastOf(key: string, changedMs: number): HealthView | undefined {
    const tracked = this.#tracked.get(key);
    if (tracked === undefined || tracked.examinedMs <= changedMs) return undefined;
    return Math.abs(this.#ports.clock.nowMs() - tracked.examinedMs) < 2 * CHECK_MS ? tracked.entry.health : undefined;
  }

  async of(subject: Subject): Promise<HealthView> {
    return (await this.#examine(subject)).health;
  }

  async list(withoutFleets = false): Promise<HealthEntryView[]> {
    const subjects = (await this.#subjects()).filter(({ isInFleet }) => !(withoutFleets && isInFleet));
    const entries = await Promise.all(subjects.map((subject) => this.#describe(subject)));
    const order = ['source', 'feed', 'subscription'];
    return entries
      .filter(({ health }) => health.cause !== 'ended')
      .sort((left, right) => order.indexOf(left.about.kind) - order.indexOf(right.about.kind));
  }

  async #describe(subject: Subject): Promise<HealthEntryView> {
    const entry = await this.#examine(subject);
    if (entry.health.cause === 'ended') return entry;
    const machineState = await subject
      .readMachineState?.()
      .catch((error: unknown) => this.#ports.stateFromHealth(errorFinding(viewOfError(error))));
    return machineState ? { ...entry, machineState } : entry;
  }

  /** The last announced health of each subject. If the document is damaged, the current problems are simply announced again. */
  readonly #announced = once(async () => {
    const stored = await this.#ports.documents.load(healthDocument).catch((error: unknown) => void this.#ports.onFault(error));
    return new Map(stored?.announced);
  });

  /** Collects the subjects of all providers. A provider that fails is logged once, and does not hide the others. */
  async #subjects(): Promise<Subject[]> {
    const subjects: Subject[] = [];
    for (const provider of this.#providers)
      try {
        subjects.push(...(await provider()));
      } catch (error) {
        if (!this.#unreadable.has(provider)) this.#ports.onFault(error);
        this.#unreadable.add(provider);
      }
    return subjects;
  }

  async #examine({ key, about, name, examine }: Subject): Promise<HealthEntryView> {
    const nowMs = this.#ports.clock.nowMs();
    const announced = (await this.#announced()).get(key);
    const finding = await examine(nowMs).catch((error: unknown) => errorFinding(viewOfError(error)));
    if (!this.isActive) {
      const isLasting = ['paused', 'ended', 'used-up', 'failed-check'].includes(finding.cause);
      return { about, name, health: findingView(isLasting ? finding : notRunning, null) };
    }

    const tracked = this.#tracked.get(key);
    // After a restart, a problem keeps its start time. The time of `working` starts again, because nothing ran in between.
    const before = tracked?.entry.health ?? (finding.state === 'working' ? undefined : announced);
    const firstSeenMs = before?.state === finding.state ? before.sinceMs : null;
    const entry = { about, name, health: findingView(finding, Math.floor(finding.sinceMs ?? Math.min(firstSeenMs ?? nowMs, nowMs))) };
    if (tracked !== undefined) tracked.examinedMs = nowMs;
    if (JSON.stringify(entry) === JSON.stringify(tracked?.entry)) return entry;
    if (tracked === undefined) this.#tracked.set(key, { entry, examinedMs: nowMs, pending: undefined, returnedMs: new Map() });
    else tracked.entry = entry;
    this.#ports.changed('health', `${about.kind}s`);
    return entry;
  }

  async #check(closing: AbortSignal): Promise<number> {
    const { clock, documents, changed } = this.#ports;
    const announced = await this.#announced();
    const gone = new Set([...this.#tracked.keys(), ...announced.keys()]);
    const subjects = await this.#subjects();
    await Promise.all(subjects.map((subject) => this.#examine(subject)));
    closing.throwIfAborted();

    for (const { key } of subjects) gone.delete(key);
    for (const key of gone) {
      if (this.#tracked.delete(key)) changed('health');
      if (announced.delete(key)) this.#isSaved = false;
    }

    const nowMs = clock.nowMs();
    // A long gap since the last check suggests that the computer slept, so a quiet time begins.
    // Two quiet times never follow each other, because a very slow computer would otherwise never announce anything.
    if (Math.abs(nowMs - this.#checkedMs) > QUIET_MS && Math.abs(this.#checkedMs - this.#quietFromMs) >= QUIET_MS)
      this.#quietFromMs = nowMs;
    this.#checkedMs = nowMs;
    const due = [...this.#tracked].filter(([key, tracked]) => trackChange(tracked, announced.get(key), nowMs));
    const changes = Math.abs(nowMs - this.#quietFromMs) >= QUIET_MS ? this.#announce(due, announced, nowMs) : [];
    await this.webhook.post(postedChanges(changes));

    // Saving comes last, because a full disk is one of the things to announce.
    if (!this.#isSaved) await documents.save(healthDocument, { version: 1, announced: [...announced] });
    this.#isSaved = true;
    return CHECK_MS;
  }

  #announce(due: readonly [string, Tracked][], announced: Map<string, z.infer<typeof announcedShape>>, nowMs: number): Change[] {
    const { host } = this.#ports;
    const changes: Change[] = [];
    for (const [key, tracked] of due) {
      const { entry } = tracked;
      const { state, cause, sinceMs } = entry.health;
      const before = announced.get(key);
      changes.push({ ...entry, before });
      announced.set(key, { state, cause, sinceMs });
      this.#isSaved = false;
      tracked.pending = undefined;
      if (severityOf(before) > 0) tracked.returnedMs.set(keyOf(entry.health), nowMs);
      if (host.logHealth === undefined) host.log(`${entry.about.kind} ${entry.about.id}: ${state} (${cause})`);
      else host.logHealth(entry);
    }

    const news = changes.filter(shouldNotify);
    // If the host implements `logHealth`, its notices are read by scripts.
    // They expect each notice to report a problem of exactly one subject. A person instead gets one notice for all changes.
    const troubles = news.filter(({ health }) => severityOf(health) > 0);
    for (const group of host.logHealth === undefined ? [news] : troubles.map((trouble) => [trouble])) {
      const notice = noticeOf(group);
      if (notice !== undefined) host.notify('notice', notice);
      if (group.length > 1) this.#quietFromMs = nowMs;
    }
    return changes;
  }
}

function findingView(finding: Finding, sinceMs: number | null): HealthView {
  const { state, cause, why, remedy = null } = finding;
  return { state, sinceMs, cause, why, remedy, needsAttention: needsAttention(finding) };
}

/** Notes since when the health differs from the announced one. Returns whether that has lasted long enough. */
function trackChange(tracked: Tracked, before: Change['before'], nowMs: number): boolean {
  const { health } = tracked.entry;
  // An unknown health neither begins nor ends a problem. It lasts only until the network's services respond or time out.
  if (health.cause === 'unknown') return false;
  if (before === undefined ? health.cause === 'ended' : keyOf(before) === keyOf(health)) {
    tracked.pending = undefined;
    return false;
  }
  // All changes for the worse share one timer, so a problem whose cause keeps changing is still announced.
  const key = severityOf(health) > severityOf(before) ? 'worse' : keyOf(health);
  if (tracked.pending?.key !== key) tracked.pending = { key, sinceMs: nowMs };
  const isRepeat = Math.abs(nowMs - (tracked.returnedMs.get(keyOf(health)) ?? -Infinity)) < REPEAT_MS;
  if (isRepeat) tracked.returnedMs.set(keyOf(health), nowMs);
  return Math.abs(nowMs - tracked.pending.sinceMs) >= announceAfterMs(before, health, isRepeat);
}
