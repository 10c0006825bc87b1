/**
 * Polls a folder into which machines write data files. Each poll reads the new and changed files, and reports to the owner which files
 * cannot be read. A file's *mark* records how far it has been read. If it is unclear which machine some rows belong to, the owner gets a
 * question, and the answer `split` separates the rows into several series.
 */

import { join } from 'node:path';
import { isAppError } from '../../../../base/app-error.ts';
import { release } from '../../../../base/release.ts';
import { listed, say, sentenceOf } from '../../../../base/sentence.ts';
import { subjectOf } from '../../../../dataset/import/formats/file-names.ts';
import { checksumOf } from '../../../../dataset/readings/messages/values.ts';
import { isReadable } from '../../../../platform/tables/import/folder-files.ts';
import { Journal } from '../../journal/journal-reader.ts';
import type { SourceContext } from '../source-kind.ts';
import { Claims } from './claims.ts';
import { ingestFile, type Refusal, refuseFile } from './file.ts';
import { type Folder, hasFixedKind } from './history.ts';
import { fileNameQuestions } from './inspection.ts';
import { hasWaitingRow, isFinished } from './last-row.ts';
import { dataFilesIn } from './listing.ts';
import { Marks } from './marks.ts';

const RETRY_MS = 600_000;
/** After an update, the newest file of this many subjects is compared with its stored rows (continuity.ts). */
const COMPARED_MAX = 100;
const NAMED_MAX = 3;
const ASSUMPTIONS_MAX = 10;
/** These formats can be read only when they are complete. */
const wholeFormats = /\.(json|xlsx|xlsm|parquet|zip|gz)$/i;

export class FollowedFolder {
  readonly #folder: Folder;
  /**
   * The files that could not be read. A file is tried again when it changes, when the saved import settings or the owner's answers change,
   * when its series is reset, and after ten minutes.
   */
  readonly #refused = new Map<string, { readonly version: string; readonly refusals: readonly Refusal[]; untilMs: number }>();
  /** When a poll last saw each file change. A share's clock may be behind, so the time of a file is not enough. */
  readonly #changedMs = new Map<string, number>();
  /** The versions of the finished files whose last row is incomplete. */
  readonly #cutOff = new Map<string, string>();
  #seen = new Map<string, string>();
  #choices = '';
  #hasNews = true;
  #hasSeenFiles = false;

  static async open(context: SourceContext): Promise<FollowedFolder> {
    const marks = new Marks(context.location);
    await marks.load();
    return new FollowedFolder({ context, marks, reader: new Journal(context.location) });
  }

  constructor(folder: Folder) {
    this.#folder = folder;
  }

  /** Polls the folder once, and reports any error instead of throwing it. */
  async look(): Promise<void> {
    try {
      await this.#poll().finally(() => this.#folder.marks.save());
      this.#report();
    } catch (error) {
      this.#folder.context.report(error);
    }
  }

  async #poll(): Promise<void> {
    const { context } = this.#folder;
    const { address, presets } = context.settings();
    const { answers } = context.journal.series;
    const choices = JSON.stringify([presets, answers]);
    const isReset = ({ error }: Refusal) =>
      isAppError(error, 'SOURCE_SERIES_CHANGED') && !hasFixedKind(context.journal.series, String(error.data.series));
    for (const refused of this.#refused.values()) if (choices !== this.#choices || refused.refusals.some(isReset)) refused.untilMs = 0;
    this.#choices = choices;
    const splitAnswers = answers.filter(({ answer }) => answer === 'split');
    const splits = splitAnswers.length === 0 ? 0 : checksumOf(JSON.stringify(splitAnswers));
    const earlier = this.#seen;
    this.#seen = await dataFilesIn(address);
    // A share that is not mounted yet looks like an empty folder. Its files must not be read again when they appear.
    this.#hasSeenFiles ||= this.#seen.size > 0;
    if (this.#hasSeenFiles) await this.#forgetRemoved();
    for (const [name, version] of this.#seen) if (earlier.size > 0 && earlier.get(name) !== version) this.#changedMs.set(name, Date.now());
    for (const [name, version] of this.#due(splits, earlier)) {
      const refused = this.#refused.get(name);
      const isWhole = wholeFormats.test(name);
      if ((refused?.version === version && performance.now() < refused.untilMs) || (isWhole && earlier.get(name) !== version)) continue;
      context.journal.requireRoom();
      const path = join(address, name);
      const extent = isWhole ? 'all' : this.#isLastRowDue(name, earlier) ? 'rows' : 'lines';
      const refusals = await (isReadable(name)
        ? ingestFile(this.#folder, { path, version, splits, extent })
        : refuseFile(this.#folder, path));
      if (refusals.length === 0 && extent === 'rows') this.#cutOff.set(name, version);
      if (refusals.length === 0) this.#refused.delete(name);
      else this.#refused.set(name, { version, refusals, untilMs: performance.now() + RETRY_MS });
      this.#hasNews = true;
    }
  }

  /** Returns the files to read, in order. New files come last, because they are compared with the others. */
  #due(splits: number, earlier: ReadonlyMap<string, string>): [name: string, version: string][] {
    const { marks } = this.#folder;
    const files = [...this.#seen];
    const stored = files.filter(([name]) => marks.get(name)?.line);
    const newestBySubject = new Map(stored.map(([name]) => [subjectOf(name), name]));
    const newest = new Set([...newestBySubject.values()].slice(-COMPARED_MAX));
    const due = files.filter(([name, version]) => {
      const mark = marks.get(name);
      if (mark?.version !== version || (mark.splits ?? 0) !== splits) return true;
      return (mark.release !== release && (newest.has(name) || mark.difference !== undefined)) || this.#isLastRowDue(name, earlier);
    });
    const { known = [], fresh = [] } = Object.groupBy(due, ([name]) => (marks.get(name)?.line ? 'known' : 'fresh'));
    return [...known, ...fresh];
  }

  #isLastRowDue(name: string, earlier: ReadonlyMap<string, string>): boolean {
    const { marks } = this.#folder;
    const mark = marks.get(name);
    if (mark === undefined || !hasWaitingRow(mark) || this.#cutOff.get(name) === mark.version) return false;
    if (this.#seen.get(name) !== mark.version || earlier.get(name) !== mark.version) return false;
    const changedMs = Math.max(Number(mark.version.split(' ')[1]), this.#changedMs.get(name) ?? 0);
    return isFinished(mark, Date.now() - changedMs, marks);
  }

  async #forgetRemoved(): Promise<void> {
    const { context, marks } = this.#folder;
    const batch = context.journal.batch();
    marks.keepOnly(this.#seen);
    for (const notes of [this.#changedMs, this.#cutOff]) for (const name of notes.keys()) if (!this.#seen.has(name)) notes.delete(name);
    for (const [file, { refusals }] of this.#refused) {
      if (this.#seen.has(file)) continue;
      for (const { name } of refusals) for (const code of fileNameQuestions) batch.resolve(code, name);
      this.#refused.delete(file);
      this.#hasNews = true;
    }
    await context.journal.store(batch);
  }

  /** Reports the first refused file as the folder's error. Other refusals, waiting rows and assumptions are notes. */
  #report(): void {
    const { context, marks } = this.#folder;
    const { series } = context.journal;
    const [first = null, ...more] = [...this.#refused.values()].flatMap(({ refusals }) => refusals.flatMap(({ error }) => error ?? []));
    context.report(first);
    if (!this.#hasNews) return;
    this.#hasNews = false;
    const unread = more.filter((error) => isAppError(error)).slice(0, NAMED_MAX);
    const owners = [...Map.groupBy(new Claims(series).unnamed(), ({ owner }) => owner)].map(([owner, own]) => {
      const names = own.slice(0, NAMED_MAX).map((each) => each.series);
      return say`These series belong to "${owner}": ${names.join(', ') + (own.length > NAMED_MAX ? ', …' : '')}`;
    });
    const waiting = marks.all.filter(([name, mark]) => this.#seen.has(name) && hasWaitingRow(mark)).slice(-NAMED_MAX);
    const lastRows = waiting.map(([name, { version }]) =>
      this.#cutOff.get(name) === version
        ? say`The last row of ${name} seems to be cut off, so it is not stored. If the row is complete, add a line break after it.`
        : say`The last row of ${name} has no line break yet. It waits until the file is finished.`,
    );
    const assumed = marks.all.flatMap(([name, { assumptions = [] }]) =>
      assumptions.slice(0, ASSUMPTIONS_MAX).map((about) => say`The file ${name} was read with an assumption. ${sentenceOf(about)}`),
    );
    const refused = unread.map(({ sentences }) => listed([sentences.what, sentences.remedy].map(sentenceOf), ' '));
    context.inform?.([...refused, ...lastRows, ...assumed, ...owners]);
  }
}
