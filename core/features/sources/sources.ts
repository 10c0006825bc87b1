/**
 * Runs an owner's sources, and handles the operations on them. A source collects readings from a machine or folder, and stores them on disk
 * in its *journal*. Feeds later sell or share these readings, for example hour by hour. Each source runs in a child process, which gets its
 * configuration as a `SourceOrder`. Problems that the owner must decide on, such as a changed unit, are reported as *questions*
 * (docs/spec/sources.md).
 */

import { rm } from 'node:fs/promises';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import type { Cursor } from '../../dataset/readings/readings.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { Feature } from '../../platform/member/work/feature.ts';
import type { Subject } from '../../platform/member/work/health/monitor.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import { matches, pageOf } from '../../platform/operations/page.ts';
import type { NextRun, Task } from '../../platform/scheduler/task.ts';
import { forgetSummaries } from '../../platform/tables/viewer/summaries.ts';
import { importPresets } from '../../trade/datasets/import-presets.ts';
import { Connections } from './connections.ts';
import { loadKind } from './connectors/kinds.ts';
import { pinnedChoice } from './connectors/pins.ts';
import { SourceChild, type SourceWatch } from './connectors/source-child.ts';
import type { MachineSettings } from './connectors/source-kind.ts';
import type { SourceOrder } from './connectors/source-process.ts';
import { type Demand, type SourceReport, sourceHealth } from './health-rules.ts';
import { Journal, type JournalContents } from './journal/journal-reader.ts';
import { diskRoomBytes } from './journal/journal-writer.ts';
import type { machineOperations } from './operations/machines.ts';
import type { SourceView, sourceOperations } from './operations/sources.ts';
import { isOpenDoubt, problemsOf, questionError, type SettledJournal, settledJournal, withRepairs } from './questions.ts';
import { answersTo, type SoldColumn, withAnswers, withContinuation, withReset, withUse } from './series-choice.ts';
import { changedSource, newSource, newToken, type SourceChange } from './source-choice.ts';
import { healthFactsOf, sourceView } from './source-views.ts';
import { journalLocation, requireSource, type StoredSource, saveSources, soldOf, storedSources } from './stored-sources.ts';

const WATCH_MS = 5000;
/** How long a source's health report is cached, so that all its feeds can share one report. */
const REPORT_MS = 1000;
/** The minimum time between two notices about the same kind of question. */
const NOTICE_MS = 6 * 3_600_000;
/** The owner is notified when a journal has used 80 % of its room, and again only after it was below 60 %. */
const NEARLY_FULL = 0.8;
const STILL_FULL = 0.6;

interface Running {
  readonly child: SourceChild;
  /** The last configuration that was sent to the process, as JSON. */
  order: string;
  readonly startedMs: number;
  hasNewProblems: boolean;
  hasNewReadings?: boolean;
  /** The pins (stable paths of the chosen variables) that the process has found, until they are saved. */
  pinned?: unknown;
  readonly notifiedMs: Map<string, number>;
}

interface SourcePorts extends Pick<MemberContext, 'scheduler' | 'changed' | 'health'> {
  readonly openHome: Pick<OpenHome, 'home' | 'documents' | 'clock'>;
  readonly host: Pick<MemberContext['host'], 'log' | 'notify' | 'keptSources'>;
}

type OperationNames = keyof typeof sourceOperations | keyof typeof machineOperations;

export const openSources = (member: SourcePorts) => new Sources(member);

export class Sources implements Feature<OperationNames> {
  /** What the feeds expect of a source. The feeds set this, because a source does not know their working hours. */
  demandsOn: (source: string) => readonly Demand[] = () => [];
  readonly handlers: Handlers<OperationNames>;
  readonly #member: SourcePorts;
  readonly #watching: Task;
  readonly #connections: Connections;
  readonly #mutex = createQueue();
  readonly #journals = new Map<string, Journal>();
  readonly #running = new Map<string, Running>();
  readonly #reports = new Map<string, { readonly atMs: number; readonly report: Promise<SourceReport> }>();
  readonly #listeners = new Set<(name: string) => void>();
  #hasBegun = false;

  constructor(member: SourcePorts) {
    this.#member = member;
    this.#watching = member.scheduler.add({ name: 'sources', run: () => this.#mutex(() => this.#watch()) });
    this.#connections = new Connections(member.openHome.documents, () => this.#runAll());
    this.handlers = { ...this.#handlers, ...this.#connections.handlers };
    member.health.watch(async () => (await storedSources(this.#documents)).map((source) => this.#healthSubject(source)));
  }

  readonly #handlers: Handlers<keyof typeof sourceOperations> = {
    'source.add': (request) =>
      this.#mutex(async () => {
        const { source, token } = await newSource(this.#documents, request, this.#connections);
        await this.#connections.certificateFor(source.kind);
        await saveSources(this.#documents, [...(await storedSources(this.#documents)), source]);
        await this.#connections.endRivalsOf(source);
        await this.#run(source);
        this.#member.changed('sources');
        return { ...(await this.#view(source)), token };
      }),
    'source.change': ({ name, ...change }) => this.#mutex(async () => this.#view(await this.#changeSettings(name, change))),
    'source.answer': (request) =>
      this.#repair(request.name, async (source, contents) => {
        const answers = answersTo(problemsOf(source, contents, this.#nowMs), request);
        const repaired = request.answer === 'keep' ? [] : answers.map(({ series }) => series);
        return { source: withAnswers(source, answers, contents), repaired };
      }),
    'source.resetSeries': ({ name, series }) =>
      this.#repair(name, async (source, contents) => ({ source: withReset(source, contents, series), repaired: [series] })),
    'source.continueSeries': ({ name, series, from }) =>
      this.#repair(name, async (source, contents) => ({
        source: await withContinuation(source, contents, series, from),
        repaired: [series],
      })),
    'source.list': async () => Promise.all((await storedSources(this.#documents)).map((source) => this.#view(source))),
    'source.get': async ({ name }) => this.#view(await requireSource(this.#documents, name)),
    'source.renewToken': async ({ name }) => {
      const { token, tokenHash } = await newToken((await requireSource(this.#documents, name)).kind);
      return { ...(await this.#view(await this.#change(name, (source) => ({ ...source, tokenHash })))), token };
    },
    'source.series': async ({ name, search, ...page }) => {
      const found = (await (await this.journalOf(name)).series()).filter((series) => matches(search, series.name, series.unit));
      const { items, total } = pageOf(found, page);
      return { items: items.map(({ firstMs: _, ...series }) => series), total };
    },
    'source.remove': ({ name }) => this.#mutex(() => this.#remove(name)),
  };

  /** @throws AppError `SOURCE_UNKNOWN` */
  async journalOf(name: string): Promise<Journal> {
    return this.#journal(await requireSource(this.#documents, name));
  }

  /** Says whether the source's readings arrive. @throws AppError `SOURCE_UNKNOWN` */
  async reportOf(name: string, nowMs: number): Promise<SourceReport> {
    const source = await requireSource(this.#documents, name);
    const known = this.#reports.get(source.id);
    if (known !== undefined && Math.abs(nowMs - known.atMs) < REPORT_MS) return known.report;
    return this.#renewReport(source, this.#journal(source).contents(), nowMs);
  }

  /** Returns the journal from which to build a feed's period or a dataset. @throws AppError `SOURCE_UNKNOWN` */
  async settledJournalOf(name: string): Promise<SettledJournal> {
    const source = await requireSource(this.#documents, name);
    const journal = this.#journal(source);
    return settledJournal(source, journal, await journal.contents(), this.#nowMs);
  }

  /**
   * Calls `listener` after readings have reached the disk, at most once a second for each source.
   * Returns a function that removes the listener.
   */
  onArrival(listener: (name: string) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Stores that `feed` needs all readings from `cursor` on. The journal keeps them, and the source cannot be removed.
   * The series of `columns` keep their type and unit.
   */
  async use(name: string, feed: string, cursor: Cursor, columns: readonly SoldColumn[] = [], feedName?: string): Promise<void> {
    await this.#change(name, async (source) => withUse(source, await this.#journal(source).contents(), feed, cursor, columns, feedName));
  }

  async release(name: string, feed: string): Promise<void> {
    const source = (await storedSources(this.#documents)).find((each) => each.name === name);
    if (source?.uses.some((use) => use.feed === feed))
      await this.#change(name, (stored) => ({ ...stored, uses: stored.uses.filter((use) => use.feed !== feed) }));
  }

  /** Resolves when each source listens, or has failed to. */
  async begin(): Promise<void> {
    this.#hasBegun = true;
    await this.#runAll();
  }

  async #runAll(): Promise<void> {
    await this.#mutex(async () => Promise.all((await storedSources(this.#documents)).map((source) => this.#run(source))));
  }

  async close(): Promise<void> {
    this.#hasBegun = false;
    const { keptSources } = this.#member.host;
    const released = [...this.#running].map(([id, running]) => keptSources?.keep(id, running) ?? running.child.stop());
    await Promise.all([this.#connections.endAll(), ...released]);
    await this.#watching.stop();
    await this.#mutex.idle();
  }

  get #documents() {
    return this.#member.openHome.documents;
  }

  get #nowMs(): number {
    return this.#member.openHome.clock.nowMs();
  }

  #journal(source: StoredSource): Journal {
    const journal = this.#journals.getOrInsertComputed(source.id, () => new Journal(journalLocation(this.#member.openHome.home, source)));
    journal.resets = new Map(source.resets?.map(({ series, epoch }) => [series, epoch]));
    return journal;
  }

  #healthSubject({ id, name }: StoredSource): Subject {
    const examine = async (nowMs: number) => (await this.reportOf(name, nowMs)).finding;
    return { key: id, about: { kind: 'source', id: name, side: 'owner' }, name, examine };
  }

  #renewReport(source: StoredSource, reading: Promise<JournalContents>, nowMs: number): Promise<SourceReport> {
    const report = reading.then((contents) => {
      const { child, startedMs = nowMs } = this.#running.get(source.id) ?? {};
      const facts = {
        ...healthFactsOf(source, contents, child, nowMs),
        startedMs,
        demands: this.demandsOn(source.name),
        isPaused: this.#connections.rivalsOf(source).length > 0,
      };
      return { name: source.name, facts, finding: sourceHealth(facts, nowMs) };
    });
    this.#reports.set(source.id, { atMs: nowMs, report });
    return report;
  }

  async #view(source: StoredSource): Promise<SourceView> {
    const contents = this.#journal(source).contents();
    await this.#renewReport(source, contents, this.#nowMs);
    const health = await this.#member.health.of(this.#healthSubject(source));
    const view = sourceView(source, await contents, this.#running.get(source.id)?.child, health, this.#nowMs);
    if (this.#connections.rivalsOf(source).length === 0) return view;
    return { ...view, facts: [say`The source pauses while you test or browse the broker with its client id.`] };
  }

  #change(name: string, change: (source: StoredSource) => StoredSource | Promise<StoredSource>): Promise<StoredSource> {
    return this.#mutex(async () => {
      const before = await requireSource(this.#documents, name);
      const after = await change(before);
      if (after === before) return after;
      await this.#save(after);
      await this.#run(after);
      return after;
    });
  }

  /** Saves new settings and restarts the source's process, which then tries a new login at once. */
  async #changeSettings(name: string, change: SourceChange): Promise<StoredSource> {
    let source = await requireSource(this.#documents, name);
    try {
      if (source.machine === undefined) await this.#stop(source);
      const changed = await changedSource(this.#documents, source, change, this.#connections);
      await this.#stop(source);
      // Only other rules can answer a question about stored readings. A new login, for example, does not.
      const rulesOf = ({ rules, machine }: StoredSource) => JSON.stringify([rules ?? machine?.rules ?? [], machine?.pins]);
      const hasDoubt = problemsOf(source, await this.#journal(source).contents(), this.#nowMs).some(isOpenDoubt);
      const repaired = hasDoubt && rulesOf(changed) === rulesOf(source) ? changed : withRepairs(changed, [null], this.#nowMs);
      await this.#save(repaired);
      source = repaired;
      await this.#connections.endRivalsOf(source);
    } finally {
      await this.#run(source);
      this.#member.changed('sources');
    }
    return source;
  }

  #repair(
    name: string,
    repair: (source: StoredSource, contents: JournalContents) => Promise<{ source: StoredSource; repaired: (string | null)[] }>,
  ): Promise<SourceView> {
    return this.#mutex(async () => {
      const before = await requireSource(this.#documents, name);
      const { source, repaired } = await repair(before, await this.#journal(before).contents());
      await this.#save(source);
      // The process caches which sensor each name belongs to, so a repair restarts it. The answer `keep` repairs nothing.
      if (source.machine !== undefined && repaired.length > 0) await this.#stop(source);
      await this.#run(source);
      // Close the old questions only now, because the process keeps raising them until it has the new configuration.
      const after = withRepairs(source, repaired, this.#nowMs);
      await this.#save(after);
      this.#member.changed('sources');
      return this.#view(after);
    });
  }

  async #save(changed: StoredSource): Promise<void> {
    const all = (await storedSources(this.#documents)).map((source) => (source.id === changed.id ? changed : source));
    await saveSources(this.#documents, all);
  }

  async #stop({ id }: StoredSource): Promise<void> {
    await this.#running.get(id)?.child.stop();
    this.#running.delete(id);
  }

  async #remove(name: string): Promise<Record<string, never>> {
    const source = await requireSource(this.#documents, name);
    if (source.uses.length > 0)
      throw new AppError('SOURCE_IN_USE', {
        what: 'A feed uses this source.',
        consequence: 'Nothing was removed.',
        remedy: 'End the feeds of this source first.',
      });

    await this.#stop(source);
    this.#journals.delete(source.id);
    // Delete the journal before the source's record.
    // After a crash between the two steps, the source is still listed and can be removed again.
    const { folder } = journalLocation(this.#member.openHome.home, source);
    forgetSummaries(folder);
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    const others = (await storedSources(this.#documents)).filter(({ id }) => id !== source.id);
    await saveSources(this.#documents, others);
    this.#reports.delete(source.id);
    this.#member.health.refresh();
    this.#member.changed('sources');
    return {};
  }

  /** Starts the source's process, or sends it the changed configuration. Does nothing before {@link begin}. */
  async #run(source: StoredSource): Promise<void> {
    if (!this.#hasBegun) return;
    if (this.#connections.rivalsOf(source).length > 0) return this.#stop(source);

    const { kind, address, tls, tokenHash, preset, keepDays, keepBytes, uses, resets, continued, answers } = source;
    const machine = await this.#machineSettings(source);
    const presets = (await loadKind(kind)).usesPresets ? await importPresets(this.#documents) : [];
    const series = {
      isMachine: machine !== undefined,
      isFolder: source.kind === 'folder',
      sold: soldOf(source),
      resets,
      continued,
      answers,
    };
    const order: SourceOrder = {
      kind,
      location: journalLocation(this.#member.openHome.home, source),
      retention: { keepDays, keepBytes, neededFrom: uses.length === 0 ? null : Math.min(...uses.map(({ cursor }) => cursor)) },
      series,
      settings: { address, tls, tokenHash, preset, machine, presets, rules: source.rules },
    };

    const running = this.#running.get(source.id) ?? this.#start(source, order);
    if (running === undefined || running.order === JSON.stringify(order)) return;
    running.order = JSON.stringify(order);
    await running.child.update(order);
  }

  async #machineSettings({ id, kind, address, machine, continued }: StoredSource): Promise<MachineSettings | undefined> {
    if (machine === undefined) return undefined;
    const { access, ...choice } = machine;
    return { id, address, ...access, ...choice, continued, own: await this.#connections.certificateFor(kind) };
  }

  #start(source: StoredSource, order: SourceOrder): Running | undefined {
    if (!this.#hasBegun) return undefined;
    const watch: SourceWatch = {
      onArrival: () => {
        running.hasNewReadings = true;
        this.#member.changed('sources');
        for (const listener of this.#listeners) listener(source.name);
      },
      onPinned: (choice) => {
        running.pinned = choice;
        this.#mutex(() => this.#savePins(source)).catch(() => this.#member.host.log(`source ${source.name}: its paths are not saved yet`));
      },
      onProblem: () => {
        running.hasNewProblems = true;
        this.#member.changed('sources');
      },
      onChange: () => this.#member.changed('sources'),
    };

    const child = this.#member.host.keptSources?.adopt(source.id, watch) ?? new SourceChild(order, watch);
    const running: Running = { child, order: '', startedMs: this.#nowMs, hasNewProblems: false, notifiedMs: new Map() };
    this.#running.set(source.id, running);
    this.#watching.start();
    return running;
  }

  async #savePins({ id, name }: StoredSource): Promise<void> {
    const running = this.#running.get(id);
    const pinned = running?.pinned;
    if (running === undefined || pinned === undefined) return;
    const source = await requireSource(this.#documents, name);
    await this.#save({ ...source, machine: source.machine && { ...source.machine, ...pinnedChoice.parse(pinned) } });
    if (running.pinned === pinned) running.pinned = undefined;
    this.#member.changed('sources');
  }

  /** The periodic task: sends new import presets to the processes, reports new questions and full journals, and saves new pins. */
  async #watch(): Promise<NextRun> {
    for (const source of await storedSources(this.#documents)) {
      await this.#run(source);
      const running = this.#running.get(source.id);
      if (running?.hasNewProblems) await this.#notifyQuestions(source, running);
      if (source.isAgeLimitLifted) await this.#notifyLiftedLimit(source);
      else if (running?.hasNewReadings) await this.#notifyNearlyFull(source, running);
    }
    for (const source of await storedSources(this.#documents)) await this.#savePins(source);
    return WATCH_MS;
  }

  async #notifyLiftedLimit({ isAgeLimitLifted: _, ...source }: StoredSource): Promise<void> {
    const { name, keepDays, keepBytes } = source;
    if (keepDays === null)
      this.#member.host.notify('notice', {
        about: { kind: 'source', id: name, side: 'owner' },
        title: say`The source "${name}" now keeps its readings for more than 30 days`,
        body: say`It deletes its oldest readings only when it holds ${Math.ceil(keepBytes / 1e6)} MB. You can change the source's limits.`,
      });
    await this.#save(source);
  }

  async #notifyNearlyFull(source: StoredSource, running: Running): Promise<void> {
    const { name, keepBytes, isNearlyFull: wasNearlyFull = false } = source;
    running.hasNewReadings = false;
    const { bytes } = await this.#journal(source).contents();
    const limitBytes = Math.min(keepBytes, bytes + Math.max(0, diskRoomBytes(this.#member.openHome.home)));
    const isNearlyFull = bytes > limitBytes * (wasNearlyFull ? STILL_FULL : NEARLY_FULL);
    if (isNearlyFull === wasNearlyFull) return;
    if (isNearlyFull)
      this.#member.host.notify('notice', {
        about: { kind: 'source', id: name, side: 'owner' },
        title: say`The source "${name}" is nearly full`,
        body: say`Its size limit and the disk leave room for ${Math.ceil(limitBytes / 1e6)} MB. Beyond that, new readings may replace the oldest. To keep them all, raise the limit or free disk space.`,
      });
    await this.#save({ ...source, isNearlyFull });
  }

  async #notifyQuestions(source: StoredSource, running: Running): Promise<void> {
    const { host } = this.#member;
    const { name } = source;
    running.hasNewProblems = false;
    for (const problem of problemsOf(source, await this.#journal(source).contents(), this.#nowMs)) {
      if (!problem.isOpen || performance.now() - (running.notifiedMs.get(problem.code) ?? -Infinity) < NOTICE_MS) continue;
      running.notifiedMs.set(problem.code, performance.now());
      host.log(`source ${name}: ${problem.code}`);
      const title = say`The source "${name}" needs attention`;
      host.notify('notice', { about: { kind: 'source', id: name, side: 'owner' }, title, body: questionError(problem).sentences.what });
    }
  }
}
