/**
 * A `Follower` records variables of a machine's OPC UA server during one session. Each variable that the owner has selected is a `Tick`,
 * whose "pin" says where it was last found. Live changes come from subscriptions, and go into the journal, the store of readings on disk.
 * Each variable's *mark* lists its gaps, which are filled from the server's history. A gap lies between a variable's last stored reading
 * and its first one after an interruption, so it does not depend on this computer's clock.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ClientSession, DataValue } from 'node-opcua-client';
import { AppError } from '../../../../base/app-error.ts';
import { say } from '../../../../base/sentence.ts';
import type { ChangeSink } from '../../../../dataset/readings/machine-readings.ts';
import { ValueHolder } from '../../../../dataset/readings/value-holder.ts';
import type { Batch } from '../../journal/batch.ts';
import type { DateWait } from '../date-wait.ts';
import type { SourceContext } from '../source-kind.ts';
import { connectionLost } from './failures.ts';
import { type Followed, History } from './history.ts';
import { addGapUntil, advanceMark, isPlausible, type Marks, nsOf, requestPastFrom } from './marks.ts';
import { readValues } from './requests.ts';
import { type Change, type Publication, Subscriptions } from './subscriptions.ts';
import { nameOf, type Tick, type Ticked, type Ticks } from './ticks.ts';
import { checkTime, chosenMoment, exampleOf, isAhead, usesSourceTime } from './times.ts';
import { hasAnyMoved, momentOf, readingOf } from './variables.ts';

const CATCH_UP_MS = 30_000;
const RETRY_MS = 30_000;
/** A server needs a moment to write a value into its history. */
const SETTLE_MS = 2000;
const ALIVE_RECORD_INTERVAL_MS = 1000;
const CHECK_MS = 10_000;
const CHECKED_AT_ONCE = 200;
/** An estimate of the memory that a change takes beside its value. */
const CHANGE_BYTES = 400;
/** This bit of a status says that the variable's unit or range has changed. */
const SEMANTICS_CHANGED = 0x4000;

interface RecordedVariable extends Followed, Ticked {
  /**
   * `whole`: nothing was missed since the last reading. `broken`: readings may have been missed.
   * `new`: like `broken`, and this subscription has not delivered a value yet.
   */
  state: 'new' | 'broken' | 'whole';
  arrivalMs: number;
}

export class Follower {
  readonly #session: ClientSession;
  readonly #context: SourceContext;
  readonly #ticks: Ticks;
  readonly #marks: Marks;
  readonly #holding = new ValueHolder();
  readonly #history: History;
  readonly #subscriptions: Subscriptions<RecordedVariable>;
  readonly #followed = new Map<Tick, RecordedVariable>();
  /** The statuses of the variables that the server has refused to report. */
  readonly #statuses = new Map<Tick, string>();
  /** The error to show if the user wants past readings of a new variable that has no history. It is shown until this connection ends. */
  #noPast: AppError | null = null;
  /** The variables that cannot be found at their saved path, and for which the journal already has a warning. */
  #displaced = new Set<Tick>();
  /** What has arrived during the wait for the date. */
  readonly #undated: Publication<RecordedVariable>[] = [];
  #undatedSinceMs = 0;
  #retryAfterMs = 0;
  #provedMs = 0;
  #offlineSinceMs: number | null = null;
  #isOver = false;

  constructor(session: ClientSession, context: SourceContext, ticks: Ticks, marks: Marks) {
    this.#session = session;
    this.#context = context;
    this.#ticks = ticks;
    this.#marks = marks;
    this.#history = new History(session, context.journal, this.#holding, marks);
    this.#subscriptions = new Subscriptions(session);
  }

  /** The last time at which the connection was certainly alive, or 0. */
  get provedMs(): number {
    return this.#provedMs;
  }

  /** Runs until a request or the journal fails. */
  async run(offlineSinceMs: number | null): Promise<never> {
    this.#offlineSinceMs = offlineSinceMs;
    const found = await this.#findMissing();
    this.#report();
    if (this.#context.dateWait.isWaiting()) return Promise.race([this.#runWithoutDate(found), this.#checkPaths()]);
    await this.#catchUp(found, Date.now());
    await this.#subscribe(found);
    return Promise.race([this.#receive(), this.#fillGaps(), this.#checkPaths()]);
  }

  /** Stops recording, and stores until when the last values were known to be valid. Changes that wait for the date are stored later. */
  async end(): Promise<void> {
    this.#isOver = true;
    const { dateWait, report } = this.#context;
    if (dateWait.isWaiting()) dateWait.onEnd(() => void this.#finish().catch(report));
    else await this.#finish();
  }

  async #finish(): Promise<void> {
    await this.#storeUndated();
    const batch = this.#context.journal.batch();
    this.#holding.loseAll(batch);
    await this.#context.journal.store(batch);
    await this.#marks.save(true);
  }

  /**
   * Readings are sent to buyers period by period, and a later reading makes a period count as complete.
   * So we read the history before storing live readings. Otherwise one could close the interrupted period before its gap is filled.
   */
  async #catchUp(variables: readonly RecordedVariable[], toMs: number): Promise<void> {
    for (const { mark, hasHistory } of variables) if (hasHistory && !mark.time?.fault) addGapUntil(mark, nsOf({ ms: toMs, ns: 0 }));
    await this.#skipHistoryAhead(variables.filter(({ mark }) => mark.gaps.length > 0));
    const untilMs = performance.now() + CATCH_UP_MS;
    await this.#history.fill(this.#followed, () => this.#isOver || performance.now() > untilMs);
  }

  /** Subscribes at once, and keeps the changes in memory until the wait for the date ends. The server's queues would overflow meanwhile. */
  async #runWithoutDate(variables: readonly RecordedVariable[]): Promise<never> {
    const { dateWait } = this.#context;
    this.#undatedSinceMs = Date.now();
    await this.#subscribe(variables);
    while (dateWait.isWaiting()) {
      this.#report();
      const publication = await this.#subscriptions.next();
      this.#requireRunning();
      this.#undated.push(publication);
      for (const { dataValue } of publication.changes) dateWait.countHeld(CHANGE_BYTES + dataValue.binaryStoreSize());
    }
    await this.#catchUp(variables, dateWait.correct(this.#undatedSinceMs));
    await this.#storeUndated();
    return Promise.race([this.#receive(), this.#fillGaps()]);
  }

  async #storeUndated(): Promise<void> {
    if (this.#undated.length > 0) await this.#store(this.#undated.splice(0), this.#context.dateWait.correct(this.#undatedSinceMs));
  }

  async #receive(): Promise<never> {
    for (;;) {
      this.#report();
      const publication = await this.#subscriptions.next();
      this.#requireRunning();
      await this.#store([publication], Date.now());
      if (this.#followed.size < this.#ticks.all.size && performance.now() >= this.#retryAfterMs)
        await this.#subscribe(await this.#findMissing());
    }
  }

  async #fillGaps(): Promise<never> {
    for (; ; await delay(SETTLE_MS / 2)) {
      this.#requireRunning();
      await this.#history.fill(this.#followed, () => this.#isOver);
    }
  }

  /**
   * Checks regularly that the variables are still at their paths, because a server may renumber its nodes during a session.
   * If one has moved, we end the connection, and the next one finds the variables again.
   */
  async #checkPaths(): Promise<never> {
    for (let waiting: RecordedVariable[] = []; ;) {
      await delay(CHECK_MS);
      this.#requireRunning();
      if (waiting.length === 0) waiting = [...this.#followed.values()];
      const variables = waiting.splice(0, CHECKED_AT_ONCE).filter((each) => this.#followed.get(each.tick) === each);
      if (await hasAnyMoved(this.#session, variables)) throw connectionLost();
    }
  }

  /**
   * Drops the gaps of variables whose clock is ahead.
   * Their historical timestamps would look plausible, so only the current value reveals the fault.
   */
  async #skipHistoryAhead(variables: readonly RecordedVariable[]): Promise<void> {
    const nodes = variables.map(({ node }) => node);
    const values = await readValues(this.#session, nodes);
    for (const [index, { mark, time }] of variables.entries())
      if (time === undefined && isAhead(momentOf(values[index] as DataValue), Date.now())) mark.gaps = [];
  }

  #missing(): Tick[] {
    return this.#followed.size < this.#ticks.all.size ? [...this.#ticks.all].filter((tick) => !this.#followed.has(tick)) : [];
  }

  #requireRunning(): void {
    if (this.#isOver) throw connectionLost();
  }

  async #findMissing(): Promise<RecordedVariable[]> {
    const { historyFromMs } = this.#ticks.machine;
    const variables = await this.#ticks.find(this.#session, this.#missing());
    this.#retryAfterMs = performance.now() + RETRY_MS;
    this.#statuses.clear();
    return variables.map((variable) => {
      const mark = this.#marks.of(variable);
      // The history is usable only if the variable uses source timestamps, because the server orders it by them.
      const hasHistory = variable.hasHistory && usesSourceTime(variable.time);
      if (hasHistory && historyFromMs !== undefined) requestPastFrom(mark, nsOf({ ms: historyFromMs, ns: 0 }));
      if (!variable.hasHistory && historyFromMs !== undefined && mark.known === null) this.#noPast ??= noHistory(mark.name);
      const ownSinceNs = nsOf({ ms: variable.tick.pin.movedMs ?? 0, ns: 0 });
      const live: RecordedVariable = { ...variable, hasHistory, mark, ownSinceNs, dueMs: 0, state: 'new', arrivalMs: 0 };
      this.#followed.set(live.tick, live);
      return live;
    });
  }

  async #subscribe(variables: readonly RecordedVariable[]): Promise<void> {
    for (const [{ tick }, status] of await this.#subscriptions.add(variables)) {
      this.#followed.delete(tick);
      this.#statuses.set(tick, status);
    }
    const followed = [...this.#followed.values()];
    const moved = followed.filter(({ ownSinceNs }) => ownSinceNs > 0n).length;
    const retimed = followed.filter(({ time }) => !usesSourceTime(time)).length;
    const userNotes = this.#subscriptions.facts();
    if (moved > 0)
      userNotes.push(say`The server has renumbered its nodes. For ${moved} of the variables, the earlier history is not read.`);
    if (retimed > 0)
      userNotes.push(
        say`For ${retimed} of the variables, past readings are not fetched from the server, because these variables do not use the OPC UA source timestamp.`,
      );
    this.#context.inform?.(userNotes);
    const batch = this.#context.journal.batch();
    for (const { series, isRenamed } of variables) if (!isRenamed) batch.resolve('other-variable', series.name);
    const displaced = new Set(this.#missing().filter((tick) => tick.pin.isDisplaced && !this.#ticks.isReplaced(tick)));
    for (const tick of displaced)
      if (!this.#displaced.has(tick)) batch.setAside('other-variable', { series: nameOf(tick.pin), example: tick.pin.id });
    this.#displaced = displaced;
    await this.#context.journal.store(batch);
  }

  /** `onlineMs` is where the gap before this connection ends. */
  async #store(publications: readonly Publication<RecordedVariable>[], onlineMs: number): Promise<void> {
    const batch = this.#context.journal.batch();
    const dropped = new Set<RecordedVariable>();
    if (this.#offlineSinceMs !== null) batch.gap({ fromMs: this.#offlineSinceMs, toMs: onlineMs, reason: 'offline' });
    this.#offlineSinceMs = null;
    const stored = publications.flatMap((each) => this.#addTo(batch, correctTimes(each, this.#context.dateWait), dropped));
    try {
      await this.#context.journal.store(batch);
    } catch (error) {
      this.#holding.loseAll();
      throw error;
    }
    const hasNewMark = stored.some(({ variable }) => variable.mark.known === null);
    for (const { variable, ns, isAfterBreak } of stored) {
      if (isAfterBreak && variable.hasHistory) {
        if (variable.mark.gaps.length === 0) variable.dueMs = performance.now() + SETTLE_MS;
        addGapUntil(variable.mark, ns);
      }
      advanceMark(variable.mark, ns);
    }
    await this.#marks.save(hasNewMark);
    for (const variable of dropped) {
      this.#followed.delete(variable.tick);
      variable.dueMs = Infinity;
      if (!this.#isOver) await this.#subscriptions.remove(variable);
    }
  }

  /** Returns the valid readings. Adds the variables that must be found again to `dropped`, and ignores their further changes. */
  #addTo(batch: Batch, { changes, completeMs }: Publication<RecordedVariable>, dropped: Set<RecordedVariable>) {
    const sink = this.#holding.into(batch);
    const stored: { readonly variable: RecordedVariable; readonly ns: bigint; readonly isAfterBreak: boolean }[] = [];
    for (const change of changes) {
      const { item: variable, dataValue, isAfterOverflow, sinceMs, arrivalMs } = change;
      if (dropped.has(variable) || this.#mustFindAgain(variable, dataValue)) {
        sink.lose(variable.series);
        dropped.add(variable);
        continue;
      }
      const isAfterBreak = variable.state !== 'whole' || isAfterOverflow;
      if (isAfterBreak) sink.lose(variable.series);
      if (isAfterOverflow && variable.state !== 'new') {
        const series = variable.series.name;
        batch.gap({ fromMs: Math.min(Math.max(variable.arrivalMs, sinceMs), arrivalMs), toMs: arrivalMs, reason: 'overflow', series });
        if (!variable.hasHistory) batch.doubt('overflow', { series, example: exampleOf(dataValue, arrivalMs) });
      }
      // If the variable's timestamps were wrong, its history has the same wrong times, and cannot fill this gap.
      const hadWrongTime = variable.mark.time?.fault !== undefined;
      const ns = recordChange(sink, change, this.#context.journal.isDateUnset);
      variable.arrivalMs = arrivalMs;
      variable.state = ns === null ? 'broken' : 'whole';
      if (ns !== null) stored.push({ variable, ns, isAfterBreak: isAfterBreak && !hadWrongTime });
    }
    if (completeMs > 0 && Math.abs(completeMs - this.#provedMs) >= ALIVE_RECORD_INTERVAL_MS) {
      this.#provedMs = completeMs;
      this.#holding.aliveAt(batch, completeMs);
    }
    return stored;
  }

  /** Whether a variable must be looked up and subscribed again, because it has vanished or its unit may have changed. */
  #mustFindAgain({ state }: RecordedVariable, { statusCode }: DataValue): boolean {
    return statusCode.name.startsWith('BadNodeId') || (state !== 'new' && (statusCode.value & SEMANTICS_CHANGED) !== 0);
  }

  #report(): void {
    if (this.#isOver) return;
    const missing = this.#missing().filter((tick) => !this.#ticks.isReplaced(tick));
    const [first] = missing;
    if (first === undefined) this.#context.report(this.#history.blockingError ?? this.#noPast);
    else if (first.pin.isDisplaced) this.#context.report(pathMissing(nameOf(first.pin)));
    else this.#context.report(notReported(missing.length, nameOf(first.pin), this.#statuses.get(first) ?? 'BadNodeIdUnknown'));
  }
}

function correctTimes<Item>(publication: Publication<Item>, wait: DateWait): Publication<Item> {
  if (wait.stepMs === 0) return publication;
  const changes = publication.changes.map((each) => ({
    ...each,
    sinceMs: wait.correct(each.sinceMs),
    arrivalMs: wait.correct(each.arrivalMs),
  }));
  return { changes, completeMs: publication.completeMs && wait.correct(publication.completeMs) };
}

/**
 * Checks a changed value, and passes it to `sink` as a reading or as rejected.
 * Returns the reading's time, or null if there is no valid reading.
 */
function recordChange(
  sink: ChangeSink,
  { item, dataValue, sinceMs, arrivalMs }: Change<RecordedVariable>,
  isDateUnset: boolean,
): bigint | null {
  const { series, mark, time, state, isRenamed, path } = item;
  const about = () => ({ series: series.name, example: exampleOf(dataValue, arrivalMs) });
  const moment = chosenMoment(time, dataValue, arrivalMs);
  const reading = readingOf(dataValue, moment);
  if (typeof reading === 'string') {
    sink.setAside(reading, about());
    sink.lose(series, moment?.ms);
    return null;
  }
  mark.time = checkTime(mark.time, time, reading, { arrivalMs, sinceMs: state === 'whole' ? sinceMs : null });
  const { fault } = mark.time;
  if (fault !== undefined) {
    const mayBeOurClock = isDateUnset && fault === 'time-ahead';
    if (!mayBeOurClock) {
      sink.setAside(fault, about());
      sink.lose(series);
      return null;
    }
    sink.doubt?.(fault, about());
  }
  if (isRenamed) sink.doubt?.('other-variable', { series: series.name, example: path.join('.') });
  sink.change(series, reading.ms, reading.ns, reading.value);
  return isPlausible(reading) ? nsOf(reading) : null;
}

function pathMissing(name: string): AppError {
  return new AppError('SOURCE_VARIABLE_MISSING', {
    what: say`The variable for "${name}" cannot be identified on the server. Its OPC UA node has another path now, and the old path leads to no variable or to several.`,
    consequence: 'This series has no new readings. The others are still read.',
    remedy: 'Tick the right variable, and continue the series from it.',
  });
}

function notReported(count: number, name: string, status: string): AppError {
  return new AppError('SOURCE_VARIABLE_MISSING', {
    what: say`The server does not report ${count} of the ticked variables, such as "${name}" (${status}).`,
    consequence: 'These variables have no readings. The others are still read.',
    remedy:
      "Ask the plant's administrator whether these variables still exist, may be read, and fit the server's limits. If not, change which variables are ticked for this source.",
  });
}

function noHistory(name: string): AppError {
  return new AppError('SOURCE_HISTORY_REFUSED', {
    what: say`The server offers this user no history of "${name}".`,
    consequence: 'New readings still arrive. Earlier readings and gaps are not filled in yet.',
    remedy: "Ask the plant's administrator whether the server keeps a history, and for the right to read it.",
  });
}
