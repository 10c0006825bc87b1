/**
 * Vouchsafe can watch a folder into which machines write data files. This file stores the new rows of one table (a file, or a file inside
 * an archive) in the journal, which keeps the readings as one series per sensor. If it is unclear which machine the rows belong to, the
 * data's owner is asked first. A table's *mark* records how far it has been read, and its *stretch* summarises its series and time range.
 */

import { optionName } from '../../../../dataset/import/decisions.ts';
import { subjectOf, withoutEnding } from '../../../../dataset/import/formats/file-names.ts';
import type { Recipe } from '../../../../dataset/import/recipe.ts';
import type { Moment } from '../../../../dataset/import/time/times.ts';
import type { About, SetAside } from '../../../../dataset/readings/readings.ts';
import type { InputFile } from '../../../../platform/tables/import/input-file.ts';
import type { JournalWriter } from '../../journal/journal-writer.ts';
import { Claims } from './claims.ts';
import { type Column, eachValue, matchStoredUnit, msOf } from './columns.ts';
import { differenceFromEarlierFiles, differenceInStoredRows } from './continuity.ts';
import { countBad, earlierNotation, type Folder, hasFixedKind, otherMachineIn, requireSameFactors, requireSameKinds } from './history.ts';
import { type FileQuestion, fileNameQuestions, type Inspection, inspect } from './inspection.ts';
import { stepsIn } from './labels.ts';
import type { FileMark, Stretch } from './marks.ts';
import { isOtherNotation, isOtherOrder, notationOf, requireNotation } from './notation.ts';
import { compare, logNameOf, MACHINE_WORD, overlaps } from './overlap.ts';

const BATCH_BYTES = 1 << 18;
/** A question lists the series that it affects: all that are being sold, and at most this many others. */
const AFFECTED_MAX = 20;

interface Table {
  /** The name under which the table's mark is saved. */
  readonly name: string;
  readonly file: InputFile;
  /** The earlier mark, if the table still begins with the rows that were read. */
  readonly before: FileMark | undefined;
  readonly after: Omit<FileMark, 'line'>;
}

/**
 * Stores the table's new rows. Returns false if the owner must answer a question first.
 * @throws AppError of {@link inspect}, and the journal's errors
 */
export async function ingestTable(folder: Folder, table: Table): Promise<boolean> {
  const { context, marks } = folder;
  const { journal } = context;
  const { name, before, after } = table;
  const claims = new Claims(journal.series);
  const inspection = await inspect(context, table.file, claims, marks);
  const { reading, assumptions } = inspection;
  const { recipe } = reading;
  const assignAs = (subject: string) => assignSeries(folder, table, inspection, claims, subject);
  let assignment = await assignAs(marks.get(name)?.stretch?.subject ?? subjectOf(table.file.name));
  // Dates in a file's name are normally ignored. But the owner has said that this file is from another sensor, although its name differs
  // from another file's only in a date. So its full name must identify its series.
  if (assignment.outcome === 'differs' && journal.series.isSplit(name) && marks.get(name) === undefined)
    assignment = await assignAs(withoutEnding(table.file.name));
  const { columns, stretch, outcome, rival, newlyBad } = assignment;
  const questions = [...inspection.questions];
  if (questions.length === 0 && !before?.line && !inspection.isChosen)
    questions.push(...(await otherMachineIn({ ...inspection, columns }, claims, folder)));
  if (outcome === 'differs' && answerAbout(journal, name) !== 'replace')
    questions.push({ code: 'same-stretch', series: name, example: rival && `${name} ≠ ${rival}` });
  // A file that fits into the rows of an overlapping file has shown that it is from the same machine.
  if (questions.length === 0 && rival === undefined) questions.push(...otherNameIn(folder, name, inspection, stretch));
  const difference = questions.length === 0 ? await differenceOf(folder, table, { ...inspection, columns }, stretch) : undefined;
  if (difference !== undefined) questions.push({ code: 'changed-file', ...difference });
  await recordQuestions(journal, table, { ...inspection, columns }, questions);
  if (questions.length > 0) return false;
  await requireSameKinds(journal.series, recipe, columns);
  // A journal cannot remove stored values that have proved to be bad, such as placeholders that only later rows reveal.
  const affects = affectedBy(journal, { ...inspection, columns });
  if (newlyBad > 0) await warnOfStored(journal, 'stored-bad', name, newlyBad, affects);
  if (isOtherOrder(recipe.plan, before?.stretch?.notation ?? {}) && stretch.series.some((series) => hasFixedKind(journal.series, series)))
    await warnOfStored(journal, 'stored-dates', name, 1, affects);
  let line = before?.line ?? 0;
  if (outcome !== 'repeats')
    await storeRows(journal, recipe, columns, (reached) => {
      line = reached;
      marks.set(name, { ...after, version: '', line, stretch });
    });
  marks.set(name, { ...after, line, stretch, assumptions });
  return true;
}

/** Returns a question if a new file would continue the series of files with other names, and no column names its machine. */
function otherNameIn({ context, marks }: Folder, name: string, { labels, isByFile }: Inspection, stretch: Stretch): FileQuestion[] {
  if (isByFile || marks.get(name)?.line || labels.keys.some((key) => MACHINE_WORD.test(key))) return [];
  const own = new Set(stretch.series);
  const logName = logNameOf(stretch.subject);
  const earlier = marks.filesWith(({ series }) => series.some((each) => own.has(each)));
  const last = earlier.at(-1);
  if (last === undefined || earlier.some(({ subject }) => logNameOf(subject) === logName)) return [];
  const kept = context.journal.series.answers.filter(({ code, answer }) => code === 'other-name' && answer === 'keep');
  if (kept.some(({ series }) => series === null || logNameOf(subjectOf(series)) === logName || series === name)) return [];
  return [{ code: 'other-name', series: name, example: `${last.name} → ${name}` }];
}

/** Whether another release has read the table's stored rows, and the owner has not asked for other series since. */
function isUnconfirmed({ before, after }: Table): boolean {
  return Boolean(before?.line) && before?.release !== after.release && (before?.splits ?? 0) === after.splits;
}

/** Returns how the table departs from its series, unless the owner has accepted that. Its mark notes a difference for later files. */
async function differenceOf(folder: Folder, table: Table, { reading, columns, isByFile }: Inspection, stretch: Stretch) {
  const { name, before } = table;
  const read = { name, recipe: reading.recipe, columns, stretch };
  let difference: About | undefined;
  if (!before?.line) difference = differenceFromEarlierFiles(folder, read, isByFile);
  else if (isUnconfirmed(table)) {
    difference = await differenceInStoredRows(folder, read, before);
    folder.marks.set(name, { ...before, difference });
  }
  const { series: register } = folder.context.journal;
  return difference && register.isAccepted('changed-file', difference.series) ? undefined : difference;
}

/** Names the table's series, and compares them with those of other files. @throws AppError `IMPORT_NEEDS_OWNER` */
async function assignSeries(folder: Folder, table: Table, inspection: Inspection, claims: Claims, subject: string) {
  const { context, marks } = folder;
  const { reading, labels, isByFile } = inspection;
  const { recipe } = reading;
  const { name, before, after } = table;
  const named = claims.named(recipe.plan, inspection.columns, labels, subject, isByFile);
  const all = named.map((column) => matchStoredUnit(column, context.journal.series));
  const hasNewRows = before?.sha256 !== after.sha256 || before.lastRow !== after.lastRow;
  if (hasNewRows) requireNotation(recipe, earlierNotation(marks, before, all), inspection.preset?.answers ?? {});
  const { bad, added } = await countBad(recipe, all, hasNewRows ? before : undefined);
  const stretch = { ...stretchOf(inspection, all, subject), bad };
  if (hasNewRows) requireSameFactors(folder, stretch);
  // Rows that are already stored are read again if they now parse to other values, or have fewer bad values.
  const isReadAgain = hasNewRows && !isUnconfirmed(table) && (added < 0 || isOtherNotation(recipe, before?.stretch?.notation ?? {}));
  // Decide at which line each series resumes. A series that is new after a split by machine starts at the first row.
  // So does a changed file whose tables the importer has joined, because the joined lines are not in the order of the file.
  const read = new Set(isUnconfirmed(table) ? stretch.series : before?.stretch?.series);
  const line = recipe.source.tables === undefined || before?.version === after.version ? (before?.line ?? 0) : 0;
  const columns = all.map((column) => ({ ...column, afterLine: read.has(column.series.name) && !isReadAgain ? line : 0 }));
  const own = new Set(stretch.series);
  const overlappingFiles = marks
    .filesWith((other) => overlaps(stretch, other) && other.series.some((series) => own.has(series)))
    .filter((other) => other.name !== name && !(before !== undefined && answerAbout(context.journal, other.name) === 'replace'));
  // A mark without a stretch does not say which times its file has brought, so a new table is compared over its whole range.
  const mayRepeat = before === undefined && marks.all.some(([, mark]) => mark.line > 0 && mark.stretch === undefined);
  const others = mayRepeat ? [...overlappingFiles, stretch] : overlappingFiles;
  const outcome = others.length === 0 ? 'fits' : await compare(folder, { recipe, columns, stretch }, others);
  return { columns, stretch, outcome, rival: overlappingFiles[0]?.name, newlyBad: added };
}

function stretchOf({ reading: { recipe }, preset }: Inspection, columns: readonly Column[], subject: string): Stretch {
  const { times, plan } = recipe;
  const fromMs = msOf(times.earliest as Moment);
  const toMs = msOf(times.latest as Moment);
  return {
    subject,
    preset: preset?.name,
    fromMs,
    toMs,
    stepMs: (toMs - fromMs) / Math.max(1, times.count - times.repeated - 1),
    series: columns.map(({ series }) => series.name).sort(),
    classic: plan.qualities.filter(({ scheme }) => scheme === 'classic').map(({ column }) => optionName(plan.layout, column)),
    notation: notationOf(recipe),
    steps: stepsIn(plan),
    factors: preset?.answers.factors ?? 'ignore',
  };
}

/**
 * Returns the owner's answer about this file's conflict with another. An answer also covers the files whose names differ only in a date.
 */
function answerAbout(journal: JournalWriter, name: string) {
  const patternOf = (file: string) => `${subjectOf(file)}/${file.replace(/\d+/g, '')}`;
  return journal.series.answers.findLast(({ code, series }) => code === 'same-stretch' && patternOf(series ?? name) === patternOf(name))
    ?.answer;
}

async function recordQuestions(journal: JournalWriter, table: Table, inspection: Inspection, questions: readonly FileQuestion[]) {
  const { reading, columns, settled } = inspection;
  const { recipe } = reading;
  const batch = journal.batch();
  const affects = affectedBy(journal, inspection);
  for (const { code, series } of settled) batch.resolve(code, series);
  for (const code of fileNameQuestions) batch.resolve(code, table.name);
  if (table.before?.difference) batch.resolve('changed-file', table.before.difference.series);
  if (questions.length > 0) {
    let count = 0;
    await eachValue(recipe, columns, { onValue: () => count++ });
    for (const { code, ...about } of questions) batch.askAboutFile(code, about, false, Math.max(1, count), affects);
  }
  await journal.store(batch);
}

function affectedBy({ series: register }: JournalWriter, { columns, names }: Inspection): string[] {
  const sold = columns.map(({ series }) => register.targetOf(series.name)).filter((name) => register.isSold(name));
  return [...new Set([...sold, ...names.slice(0, AFFECTED_MAX)])];
}

/** Warns the owner about values of a file that are stored already. */
export async function warnOfStored(journal: JournalWriter, code: SetAside, name: string, count: number, affects: string[]): Promise<void> {
  const batch = journal.batch();
  batch.askAboutFile(code, { series: name }, true, count, affects);
  await journal.store(batch);
}

/** Writes the new rows to the journal in batches. Calls `onStored` with the last line that is on disk, even if a later line fails. */
async function storeRows(journal: JournalWriter, recipe: Recipe, columns: readonly Column[], onStored: (line: number) => void) {
  const stored: Promise<number>[] = [];
  let batch = journal.batch();
  let lastLine = 0;
  const store = () => {
    const line = lastLine;
    const storing = journal.store(batch).then(() => line);
    storing.catch(() => undefined); // the loop below throws the error
    stored.push(storing);
    batch = journal.batch();
  };
  try {
    await eachValue(recipe, columns, {
      onLine(line) {
        if (line !== lastLine && batch.size >= BATCH_BYTES) store();
        lastLine = line;
      },
      onValue(series, time, value) {
        if (time === null) batch.setAside('no-time');
        else batch.add(series, msOf(time), time.nanos % 1e6, value);
      },
      onBad: (series) => batch.setAside('bad-quality', { series }),
    });
    if (lastLine > 0) store();
  } finally {
    for (const storing of stored) onStored(await storing);
  }
}
