/**
 * Lists what an imported file contains besides the imported table, such as other sheets, columns or remarks.
 * The owner needs to know this, because a buyer who gets the original file gets all of it.
 */

import { z } from 'zod';
import { type Sentence, say } from '../../base/sentence.ts';
import { titleList } from '../table/cut-plan.ts';
import type { ImportOptions } from './options.ts';
import { timeColumnsOf } from './plan.ts';
import type { Reading } from './recipe.ts';

export const beyondShape = z.strictObject({
  sheets: z.array(z.string()).readonly(),
  /** The files in an archive that were not read. */
  files: z.array(z.string()).readonly().exactOptional(),
  /** The columns and sensors that were not imported. */
  columns: z.array(z.string()).readonly(),
  /** The number of title lines, remarks, totals and other lines that are not rows of the table. */
  lines: z.int().min(0),
  /** Whether only a range of cells, or one of several tables, was read. */
  isExcerpt: z.boolean(),
  /** Set if a later file corrects an earlier one, and the original holds both. */
  isCorrected: z.literal(true).exactOptional(),
  /** Set if the owner has given columns other names. */
  isRenamed: z.literal(true).exactOptional(),
});
export type BeyondTable = z.infer<typeof beyondShape>;

/**
 * Collects the content that was not imported.
 * `kept` has the indexes of the imported columns or sensors, and is undefined if all were imported.
 */
export function beyondTable(
  { recipe, packedBeside: files = [] }: Reading,
  importOptions: ImportOptions,
  kept: ReadonlySet<number> | undefined,
): BeyondTable {
  const { source, plan, series } = recipe;
  const times = timeColumnsOf(plan.time);
  const sensors = series.size > 0 ? plan.series : null;
  const used = [
    ...times,
    ...(sensors === null ? [] : [...sensors.keys, ...new Set([...series.values()].map(({ position }) => position)), sensors.unit]),
  ];
  const isLeft = (_: unknown, index: number) => kept?.has(index) === false;
  const columns = (sensors === null ? recipe.columns.filter(isLeft) : recipe.columns).filter(({ position }) => !used.includes(position));
  const isOneTable = (source.tables?.length ?? 0) > 1 && typeof importOptions.table !== 'string';
  return {
    ...(files.length > 0 && { files }),
    sheets: source.otherSheets ?? [],
    columns: [...[...series.values()].filter(isLeft), ...columns].map(({ name }) => name),
    lines: plan.layout.titles.length + plan.layout.skipped + recipe.skippedLines,
    isExcerpt: isOneTable || plan.burst !== undefined || importOptions.range !== undefined || typeof importOptions.sideBySide === 'number',
  };
}

export function beyondSentences({ files = [], sheets, columns, lines, isExcerpt, isCorrected, isRenamed }: BeyondTable): Sentence[] {
  return [
    ...(files.length > 0 ? [say`Other files in the archive: ${titleList(files)}.`] : []),
    ...(sheets.length > 0 ? [say`Other sheets or lists: ${titleList(sheets)}.`] : []),
    ...(columns.length > 0 ? [say`Other columns: ${titleList(columns)}.`] : []),
    ...(lines > 0 ? [say`Title lines, remarks and totals: ${lines}.`] : []),
    ...(isExcerpt ? [say`All cells outside the range or table that was read.`] : []),
    ...(isCorrected ? [say`Readings that were corrected later, with their earlier values.`] : []),
    ...(isRenamed ? [say`The earlier names of renamed columns.`] : []),
  ];
}

/** These options may change values, but neither the titles nor the times of a table. */
const aboutValues = ['units', 'kinds', 'outliers', 'readings', 'missing', 'decimalMark', 'cellValues', 'factors', 'codes'];
/** These are only checked against the file, or repeat a default. */
const aboutChecks = ['otherMarkIn', 'thousandsIn', 'columns', 'overruledZone', 'explicit', 'defaultsToUtc', 'needsStart'];

/**
 * Returns a key for comparing two imports of one file. Imports with the same key have the same column titles and times.
 * Different keys let an exclusive sale bind both. So raise `rules` if a change of the import gives a file other titles or times.
 */
export function readingKey({ decided, ...chosen }: ImportOptions): string {
  const decisive = Object.entries({ rules: 3, ...decided, ...chosen }).filter(([name]) => ![...aboutValues, ...aboutChecks].includes(name));
  return JSON.stringify(decisive.sort(([left], [right]) => (left < right ? -1 : 1)));
}
