/** Decides at each look which files of a folder need to be read, and tells the owner about those that cannot be. */

import { join } from 'node:path';
import { isAppError } from '../../../base/app-error.ts';
import { listed, say, sentenceOf } from '../../../base/sentence.ts';
import { isNamedAsData } from '../../../dataset/import/formats/file-names.ts';
import { checksumOf } from '../../../dataset/readings/messages/values.ts';
import { isReadable } from '../../import/folder-listing.ts';
import { Journal } from '../../journal/journal-reader.ts';
import type { SourceContext } from '../source-kind.ts';
import { Claims } from './claims.ts';
import { type Refusal, refuseFile, takeFile } from './file.ts';
import { type Folder, isHeld } from './history.ts';
import { dataFilesIn } from './listing.ts';
import { Marks } from './marks.ts';

const RETRY_MS = 600_000;
/** Of the files that an earlier version has read, this many of the newest are checked for questions. */
const CHECKED_MAX = 20;
const NAMED_MAX = 3;
/** These formats can be read only when they are complete. */
const wholeFormats = /\.(json|xlsx|xlsm|parquet|zip|gz)$/i;

export class FollowedFolder {
  readonly #folder: Folder;
  /** The files that are not read. They are tried again when they, the presets or the answers change, after a reset, and after ten minutes. */
  readonly #refused = new Map<string, { readonly version: string; readonly refusals: readonly Refusal[]; untilMs: number }>();
  #seen = new Map<string, string>();
  #choices = '';
  #hasNews = true;

  static async open(context: SourceContext): Promise<FollowedFolder> {
    const marks = new Marks(context.place);
    await marks.load();
    return new FollowedFolder({ context, marks, reader: new Journal(context.place) });
  }

  constructor(folder: Folder) {
    this.#folder = folder;
  }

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
      isAppError(error, 'SOURCE_SERIES_CHANGED') && !isHeld(context.journal.series, String(error.data.series));
    for (const refused of this.#refused.values()) if (choices !== this.#choices || refused.refusals.some(isReset)) refused.untilMs = 0;
    this.#choices = choices;
    const splitAnswers = answers.filter(({ answer }) => answer === 'split');
    const splits = splitAnswers.length === 0 ? 0 : checksumOf(JSON.stringify(splitAnswers));
    const earlier = this.#seen;
    this.#seen = await dataFilesIn(address);
    await this.#forgetRemoved();
    for (const [name, version] of this.#due(splits)) {
      const refused = this.#refused.get(name);
      const isWhole = wholeFormats.test(name);
      if ((refused?.version === version && performance.now() < refused.untilMs) || (isWhole && earlier.get(name) !== version)) continue;
      context.journal.requireRoom();
      const path = join(address, name);
      const refusals = await (isReadable(name)
        ? takeFile(this.#folder, { path, version, splits, isWhole })
        : refuseFile(this.#folder, path));
      if (refusals.length === 0) this.#refused.delete(name);
      else this.#refused.set(name, { version, refusals, untilMs: performance.now() + RETRY_MS });
      this.#hasNews = true;
    }
  }

  /** Known files come before new ones, which are compared with them. Old files are checked newest first, because those have won. */
  #due(splits: number): [name: string, version: string][] {
    const { marks } = this.#folder;
    const files = [...this.#seen];
    const isRead = (name: string, version: string) => marks.get(name)?.version === version && (marks.get(name)?.splits ?? 0) === splits;
    const unchecked = files.slice(-CHECKED_MAX).filter(([name, version]) => isRead(name, version) && marks.get(name)?.splits === undefined);
    const changed = files.filter(([name, version]) => !isRead(name, version));
    const { known = [], fresh = [] } = Object.groupBy(changed, ([name]) => (marks.get(name)?.line ? 'known' : 'fresh'));
    return [...unchecked.reverse(), ...known, ...fresh];
  }

  async #forgetRemoved(): Promise<void> {
    const { context, marks } = this.#folder;
    const batch = context.journal.batch();
    marks.keepOnly(this.#seen);
    for (const [file, { refusals }] of this.#refused) {
      if (this.#seen.has(file)) continue;
      for (const { name } of refusals) batch.resolve('same-stretch', name);
      this.#refused.delete(file);
      this.#hasNews = true;
    }
    await context.journal.store(batch);
  }

  /** An older source has always left archives and measurement files alone, so it names them without raising an alarm. */
  #report(): void {
    const { context } = this.#folder;
    const { series } = context.journal;
    const errorsOf = (isAlarm: boolean) =>
      [...this.#refused]
        .filter(([name]) => (!series.isOlder || isNamedAsData(name)) === isAlarm)
        .flatMap(([, { refusals }]) => refusals.flatMap(({ error }) => error ?? []));
    const [first = null, ...more] = errorsOf(true);
    context.report(first);
    if (!this.#hasNews) return;
    this.#hasNews = false;
    const unread = [...more, ...errorsOf(false)].filter((error) => isAppError(error)).slice(0, NAMED_MAX);
    const owners = [...Map.groupBy(new Claims(series).unnamed(), ({ owner }) => owner)].map(([owner, own]) => {
      const names = own.slice(0, NAMED_MAX).map((each) => each.series);
      return say`These series belong to "${owner}": ${names.join(', ') + (own.length > NAMED_MAX ? ', …' : '')}`;
    });
    context.inform?.([...unread.map(({ sentences }) => listed([sentences.what, sentences.remedy].map(sentenceOf), ' ')), ...owners]);
  }
}
