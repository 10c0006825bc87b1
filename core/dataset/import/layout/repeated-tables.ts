/**
 * Prepares the joining of tables that follow each other in one imported file, such as a small table for each meter and day.
 * Each table becomes a `Piece`: its lines, how to read its times, and the names that its columns get in the joined table.
 * Tables that overlap in time get different column names. unfolded-rows.ts does the joining.
 */
import type { ImportOptions } from '../options.ts';
import type { Plan, Row, RowSource, TimePlan } from '../plan.ts';
import { planOf } from '../rows/rows.ts';
import { inZone, isElapsed } from '../time/columns.ts';
import { SAMPLE_ROWS } from './layout.ts';
import { type FoundTable, timesOf } from './table-finder.ts';
import { startOf } from './titles.ts';
import { type Piece, valueNames } from './unfolded-rows.ts';

/** Returns a piece for each table. Returns null if the tables cannot be joined, because one has no times or has a column of sensors. */
export async function piecesOf(source: RowSource, tables: readonly FoundTable[], options: ImportOptions): Promise<readonly Piece[] | null> {
  const plans = await plansOf(source, tables, options);
  const pieces: Piece[] = [];
  for (const [index, table] of tables.entries()) {
    const plan = plans.get(table.header) as Plan;
    if (plan.time === null || plan.series !== null || table.firstRow.length > plan.layout.width + 1) return null;
    const { parts } = plan.time;
    const columns = [...plan.layout.names.keys()].filter((column) => parts.every((part) => part.column !== column));
    const bottom = (tables[index + 1]?.top ?? Number.POSITIVE_INFINITY) - 1;
    pieces.push({ top: table.dataLine, bottom, plan, time: timeOf(table, plan.time, plan, options), names: valueNames(plan, columns) });
  }
  const labels = labelsOf(tables, pieces);
  const units = new Map<string, Set<string | null>>();
  for (const { names, plan } of pieces)
    for (const [column, name] of names) units.set(name, (units.get(name) ?? new Set()).add(plan.layout.units[column] ?? null));
  return pieces.map((piece, index) => {
    const fullName = (name: string, column: number) => {
      const unit = (units.get(name)?.size ?? 0) > 1 ? piece.plan.layout.units[column] : null;
      return [labels.get(name)?.[index], name, unit && `[${unit}]`].filter(Boolean).join(' ');
    };
    return { ...piece, names: new Map([...piece.names].map(([column, name]) => [column, fullName(name, column)])) };
  });
}

/** Plans the reading once for each header, with the first rows of the first table that has this header. */
async function plansOf(source: RowSource, tables: readonly FoundTable[], options: ImportOptions): Promise<ReadonlyMap<string, Plan>> {
  const models = [...Map.groupBy(tables, ({ header }) => header).values()].map(([first]) => first as FoundTable);
  const samples = models.map(({ above }): Row[] => [...above]);
  let next = 0;
  await source.rows((cells, line) => {
    while (line > (models[next]?.bottom ?? line)) next++;
    const sample = line >= (models[next]?.dataLine ?? line) ? samples[next] : undefined;
    if (sample !== undefined && sample.length < SAMPLE_ROWS / 5) sample.push({ line, cells: cells.map((cell) => cell.trim()) });
  });
  // Drop the options that give line numbers, because these differ from table to table.
  const { headerLine: _, unitsLine: __, dataLine: ___, ...shared } = options;
  return new Map(models.map(({ header }, index) => [header, planOf({ ...source, first: samples[index] ?? [], last: [] }, shared)]));
}

/**
 * Returns the time settings for one table.
 * If the table has elapsed times, they are measured from the start time in that table's own title lines.
 */
function timeOf({ above }: FoundTable, time: TimePlan, { zone }: Plan, options: ImportOptions): TimePlan {
  const start = isElapsed(time) ? startOf({ titles: above }, { ...options, dateOrder: time.order }, false) : null;
  return start === null ? time : inZone({ ...time, start, offset: start.offset ?? (time.isFromZone ? null : time.offset) }, zone);
}

/**
 * Decides which tables may share a column of the joined table. For each column name, it returns one label per table, and tables with the
 * same label share the column. Tables that overlap in time must get different labels. We use the title line that achieves this with the
 * fewest columns, and the tables' numbers as a last resort.
 */
function labelsOf(tables: readonly FoundTable[], pieces: readonly Piece[]): ReadonlyMap<string, readonly string[]> {
  const ends = timesOf(tables.flatMap(({ firstRow, lastRow }) => [firstRow, lastRow]));
  const spans = pieces.map(({ time, names }, index) => {
    const inSeconds = (end: number) => (isElapsed(time) ? time.start.seconds + (end * time.step) / 10 ** time.decimals : end);
    const [first = 0, last = 0] = ends.slice(2 * index, 2 * index + 2).map(inSeconds);
    return { index, names: new Set(names.values()), from: Math.min(first, last), to: Math.max(first, last) };
  });
  const depth = Math.max(...tables.slice(1).map(({ titles }) => titles.length));
  const titled = Array.from({ length: depth }, (_, up) => tables.map(({ titles }) => titles.at(-1 - up) ?? ''));
  const numbered = tables.map((_, index) => `table ${index + 1}`);
  const labelFor = (name: string): readonly string[] => {
    const own = spans.filter(({ names }) => names.has(name)).toSorted((left, right) => left.from - right.from);
    const count = (labels: readonly string[]) => new Set(own.map(({ index }) => labels[index])).size;
    const keepsApart = (labels: readonly string[]) =>
      [...Map.groupBy(own, ({ index }) => labels[index]).values()].every((same) =>
        same.slice(1).every(({ from }, before) => from >= (same[before]?.to ?? 0) && from !== same[before]?.from),
      );
    const differing = titled.filter((labels) => count(labels) > 1).toSorted((left, right) => count(left) - count(right));
    return [...differing, []].find(keepsApart) ?? numbered;
  };
  return new Map([...new Set(pieces.flatMap(({ names }) => [...names.values()]))].map((name) => [name, labelFor(name)]));
}
