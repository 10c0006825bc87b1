/**
 * Checks a data file in a watched folder against the stored readings of its series (one per sensor).
 * The file is held back if it contradicts them, for example with another unit or with values that seem to come from another machine
 * (docs/spec/sources.md, "Files that contradict their series"). A label is a column that may identify a machine.
 * The `marks` record how far each earlier file was read, and a mark's `stretch` summarises that file's content.
 */

import { AppError } from '../../../../base/app-error.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import { describesOneMachine } from '../../../../dataset/fields/states.ts';
import { optionName } from '../../../../dataset/import/decisions.ts';
import type { Recipe } from '../../../../dataset/import/recipe.ts';
import type { JournalReader, ReadingValue, SeriesKind } from '../../../../dataset/readings/readings.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';
import type { SourceContext } from '../source-kind.ts';
import type { Claims } from './claims.ts';
import { type Column, eachValue } from './columns.ts';
import type { FileQuestion, Inspection } from './inspection.ts';
import { isSuspect, measuredIn } from './labels.ts';
import type { FileMark, Marks, Stretch } from './marks.ts';
import { isOtherLevel } from './newcomers.ts';
import type { Notation } from './notation.ts';

/** The level of a series, which is the range of its recent values, is computed from about this many rows. */
const LEVEL_ROWS = 1000;

export interface Folder {
  readonly context: SourceContext;
  readonly marks: Marks;
  readonly reader: JournalReader;
}

/**
 * Returns the date order and decimal marks with which the file's stored rows were read.
 * The fallback is the notation of the latest files that share a numeric series with this file.
 */
export function earlierNotation(marks: Pick<Marks, 'latest'>, before: FileMark | undefined, columns: readonly Column[]): Notation {
  const own = new Set(columns.filter(({ kind }) => kind === 'number').map(({ series }) => series.name));
  const latestWith = (field: keyof Notation) =>
    marks.latest(({ notation, series }) => notation?.[field] !== undefined && series.some((name) => own.has(name)))?.notation;
  const stored = before?.stretch?.notation;
  return { order: stored?.order ?? latestWith('order')?.order, decimals: stored?.decimals ?? latestWith('decimals')?.decimals };
}

/**
 * Returns a question for the owner if a new file seems to come from another machine. That is the case if a label differs from the one in
 * the series' first row, and the label's name or a jump in the values supports the suspicion.
 */
export async function otherMachineIn({ reading, columns, labels }: Inspection, claims: Claims, earlier: Folder): Promise<FileQuestion[]> {
  const { plan } = reading.recipe;
  const measured = measuredIn(reading.recipe);
  for (const label of plan.labels) {
    const name = optionName(plan.layout, label.column);
    if (labels.keys.includes(name) || earlier.context.journal.series.isAccepted('unclear-column', name)) continue;
    const changeOf = ({ series, sensor }: Column) => [claims.labelOf(series.name, name), labels.cells.get(sensor)?.[name]];
    const changed = columns.filter((column) => {
      const [before, now] = changeOf(column);
      return before && now && before !== now && column.position !== label.column && measured.includes(column.position);
    });
    if (changed[0] === undefined) continue;
    if (label.strength !== 'sure' && describesOneMachine(name, changeOf(changed[0]).map(String))) continue;
    if (isSuspect(label, name, false) || (label.isText && (await beginsAtOtherLevel(reading.recipe, changed, earlier))))
      return [{ code: 'unclear-column', series: name, example: changeOf(changed[0]).join(' → ') }];
  }
  return [];
}

async function beginsAtOtherLevel(recipe: Recipe, columns: readonly Column[], { marks, reader }: Folder): Promise<boolean> {
  const names = columns.map(({ series }) => series.name);
  const last = marks.latest(({ series }) => series.includes(names[0] as string));
  if (last === undefined) return false;
  const firstValues = new Map<string, ReadingValue>();
  await eachValue(recipe, columns, { onValue: ({ name }, _time, value) => firstValues.getOrInsert(name, value) });
  const stored = await reader.read(names, Math.floor(Math.max(last.fromMs, last.toMs - LEVEL_ROWS * last.stepMs)), last.toMs + 1);
  return names.some((name, index) => {
    const value = firstValues.get(name);
    const numbers = stored[index]?.values.filter((each) => typeof each === 'number').toSorted((left, right) => left - right) ?? [];
    const [least] = numbers;
    return typeof value === 'number' && least !== undefined && isOtherLevel(value, { least, greatest: numbers.at(-1) ?? least });
  });
}

/** Counts the file's bad values. `added` says how many more of the already stored values count as bad now than when they were read. */
export async function countBad(recipe: Recipe, columns: readonly Column[], before: FileMark | undefined) {
  const own = new Set(columns.map(({ series }) => series.name));
  const read = new Set(before?.stretch?.series);
  let bad = 0;
  let amongStored = 0;
  let isStored = false;
  if (recipe.badValues > 0)
    await eachValue(recipe, fromStart(columns), {
      onLine: (line) => {
        isStored = line <= (before?.line ?? 0);
      },
      onValue: () => undefined,
      onBad: (series) => {
        if (own.has(series)) bad++;
        if (isStored && read.has(series)) amongStored++;
      },
    });
  // The importer may join several tables in a file into one.
  // We skip the comparison then, because the joined lines are not in the order of the file.
  const earlier = recipe.source.tables === undefined ? before?.stretch?.bad : undefined;
  return { bad, added: amongStored - (earlier ?? amongStored) };
}

export function fromStart(columns: readonly Column[]): Column[] {
  return columns.map((column) => ({ ...column, afterLine: 0 }));
}

/**
 * Refuses a file whose values have another type or unit than their series, because they could not be stored.
 * @throws AppError `SOURCE_SERIES_CHANGED`
 */
export async function requireSameKinds(register: SeriesRegister, recipe: Recipe, columns: readonly Column[]): Promise<void> {
  const isRefused = ({ series, kind }: Column) => {
    const target = register.targetOf(series.name);
    return hasFixedKind(register, target) && !register.isAccepted('other-kind', target) && register.admit(series, kind) === 'other-kind';
  };
  const refused = columns.filter(isRefused);
  if (refused.length === 0) return;
  const filled = new Set<string>();
  await eachValue(recipe, refused, { onValue: ({ name }) => filled.add(name) });
  const changed = refused.find(({ series }) => filled.has(series.name));
  if (changed !== undefined)
    throw seriesChanged(register, register.targetOf(changed.series.name), describe(changed.kind, changed.series.unit));
}

/** Refuses a file whose factors apply in another way than to the stored readings. @throws AppError `SOURCE_SERIES_CHANGED` */
export function requireSameFactors({ context, marks }: Folder, { series: names, factors = 'ignore' }: Stretch): void {
  const stored = new Set(names.filter((name) => hasFixedKind(context.journal.series, name)));
  const earlier = marks.latest((stretch) => stretch.series.some((name) => stored.has(name)));
  const series = earlier?.series.find((name) => stored.has(name));
  if (series === undefined || (earlier?.factors ?? 'ignore') === factors) return;
  const what = say`Its factors would give "${series}" another scale than the stored readings have.`;
  const remedy = 'If the change is intended, reset the series of this file, or add the folder as a new source.';
  throw new AppError('SOURCE_SERIES_CHANGED', { what, consequence: 'Nothing was read.', remedy }, { data: { series } });
}

/** Whether the type and unit of a series cannot change, because it still has stored readings or is being sold. */
export function hasFixedKind(register: SeriesRegister, series: string): boolean {
  return register.get(series) !== undefined || register.isSold(series);
}

function describe(kind: SeriesKind, unit: string | null): Sentence {
  if (kind === 'text') return say`texts`;
  return unit === null ? say`numbers without a unit` : say`numbers in ${unit}`;
}

function seriesChanged(register: SeriesRegister, series: string, inFile: Sentence): AppError {
  const stored = register.get(series);
  const what =
    stored === undefined
      ? say`It has ${inFile} for "${series}", but a feed uses that series with another type or unit.`
      : say`It has ${inFile} for "${series}", but that series has ${describe(stored.kind, stored.unit)}.`;
  const restart = register.isSold(series)
    ? say`If the change is intended, end the feed and reset the series.`
    : say`If the change is intended, reset the series.`;
  const remedy = say`${restart} Otherwise import the file by hand, correct or leave out that column, and keep the settings.`;
  return new AppError('SOURCE_SERIES_CHANGED', { what, consequence: 'Nothing was read.', remedy }, { data: { series } });
}
