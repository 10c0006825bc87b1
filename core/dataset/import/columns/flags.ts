/**
 * Finds quality columns in an imported file even if their names give no hint. Some loggers write 0 for a failed measurement, together with
 * a rare code in another column. If a series' stray zeros coincide with such codes, that column is a *flag*, and the zeros may be
 * placeholders instead of readings. The `Plan` says how the file is read, and the `Pass` holds the statistics of all its rows.
 */

import { splitKeyWords } from '../../fields/keys.ts';
import { type Level, restsAtZero } from '../../fields/placeholders.ts';
import { STATE } from '../../fields/quality.ts';
import { ownText } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import { type Plan, type QualityColumn, type RowSource, timeColumnsOf } from '../plan.ts';
import type { Pass } from '../recipe.ts';
import { eachFileRow } from '../rows/rows.ts';
import { valueIn } from './decimal-marks.ts';
import { sum } from './numbers.ts';
import { answersIn, codeIn, markIn } from './quality.ts';
import { sensorFinder, sensorNames } from './series.ts';
import type { ColumnSummary } from './summary.ts';

const CODES_MAX = 20;
const FLAGS_MAX = 20;
const TARGETS_MAX = 100;
const asStatus = { role: 'status', isBesideValue: true, scheme: 'plain' } as const;

/** Counts a series' zeros and other values in the rows with one code. `least` and `greatest` cover only the other values. */
interface Tally extends Level {
  readonly code: string;
  zeros: number;
  others: number;
}

/** Returns the flag columns. It reads the file again only if a series has suspicious zeros, and another column has few distinct codes. */
export async function flagsOf(source: RowSource, plan: Plan, pass: Pass, options: ImportOptions): Promise<QualityColumn[]> {
  const flags = plan.time === null || options.quality !== undefined ? [] : possibleFlags(plan, pass);
  const targets = flags.length === 0 ? [] : targetsOf(plan, pass, flags);
  if (targets.length === 0) return [];
  const sensorsIn = plan.series === null ? () => [null] : sensorFinder(plan.series);
  const bySensor = Map.groupBy(targets, ({ sensor }) => sensor);
  await eachFileRow(source, plan, (cells) => {
    for (const sensor of sensorsIn(cells))
      for (const { position, tallies } of bySensor.get(sensor) ?? []) {
        const value = valueIn(plan, cells, position);
        if (!Number.isNaN(value))
          for (const [index, codes] of tallies.entries()) count(codes, codeIn(cells[flags[index] as number]), value);
      }
  });
  const codesWithVerdict = new Set(pass.notes.codes.flatMap(({ column, code, verdict }) => (verdict === null ? [] : `${column} ${code}`)));
  return flags.flatMap((column, index): QualityColumn[] => {
    const words = splitKeyWords(plan.layout.names[column] ?? '');
    const found = targets.flatMap(({ position, rests, tallies }) => {
      const [main, ...rare] = [...(tallies[index]?.values() ?? [])].toSorted((left, right) => right.others - left.others);
      if (main === undefined) return [];
      // Ignore codes that name a machine state if the quantity is unknown, because it may really be 0 while the machine is off.
      const isState = (code: string) => rests === null && [code, ...words].some((word) => STATE.test(word));
      const codes = suspectsOf(main, rare).filter((code) => !isState(code) && !codesWithVerdict.has(`${column} ${code}`));
      return codes.length === 0 ? [] : { position, codes, usual: main.code };
    });
    if (found[0] === undefined) return [];
    const suspects = [...new Set(found.flatMap(({ codes }) => codes))];
    const positions = [...new Set(found.map(({ position }) => position))];
    return [{ ...asStatus, column, usual: found[0].usual, answers: answersIn(options), targets: positions, suspects }];
  });
}

function count(codes: Map<string, Tally>, code: string, value: number): void {
  if (!codes.has(code) && codes.size < 10 * CODES_MAX)
    codes.set(ownText(code), { code: ownText(code), zeros: 0, others: 0, least: Infinity, greatest: -Infinity });
  const tally = codes.get(code);
  if (tally === undefined) return;
  tally[value === 0 ? 'zeros' : 'others']++;
  if (value === 0) return;
  tally.least = Math.min(tally.least, value);
  tally.greatest = Math.max(tally.greatest, value);
}

function possibleFlags({ layout, time, series }: Plan, { columns }: Pass): number[] {
  const taken = new Set([...timeColumnsOf(time), ...(series?.keys ?? []), series?.unit]);
  const hasFewCodes = ({ numbers, words, texts, missing }: ColumnSummary, name: string) => {
    const isConstant = words.size === 1 && missing + numbers.count === 0;
    if (texts >= numbers.count) return words.size > 0 && words.size <= CODES_MAX && !isConstant;
    const isBit = numbers.decimals === 0 && numbers.level?.least === 0 && numbers.level.greatest === 1;
    return isBit || markIn(name) !== null;
  };
  return [...columns.keys()]
    .filter((column) => !taken.has(column) && layout.units[column] === null)
    .filter((column) => hasFewCodes(columns[column] as ColumnSummary, layout.names[column] ?? ''))
    .slice(0, FLAGS_MAX);
}

/**
 * Lists the series whose zeros may be placeholders. `sensor` is null for a whole column, and `tallies` has the codes of each flag.
 * `rests` is false if the quantity is not 0 while the machine is off, and null if that is unknown.
 */
function targetsOf(plan: Plan, { columns, series }: Pass, flags: readonly number[]) {
  const { names, units } = plan.layout;
  const sensors = sensorNames(plan, [...series.keys()]);
  const isSplit = plan.series?.values !== undefined;
  const all =
    plan.series === null
      ? columns.map((values, position) => ({ sensor: null, values, position, units: values.units, name: names[position] }))
      : [...series].map(([sensor, each], index) => ({ ...each, sensor, name: isSplit ? names[each.position] : sensors[index] }));
  return all
    .filter(({ position, values: { zeros, numbers } }) => zeros > 0 && zeros * 2 <= numbers.count && !flags.includes(position))
    .flatMap(({ sensor, position, name = '', units: [unit] }) => {
      const rests = restsAtZero(name, unit ?? units[position] ?? null);
      return rests ? [] : { sensor, position, rests, tallies: flags.map(() => new Map<string, Tally>()) };
    })
    .slice(0, TARGETS_MAX);
}

/** Returns the rare codes whose rows mostly have a 0, provided that the values with the usual code stay well away from 0. */
function suspectsOf(main: Tally, rare: readonly Tally[]): string[] {
  const isMajority = main.others > 2 && main.others >= sum(rare.map(({ others }) => others));
  const staysFarFromZero = main.zeros === 0 && Math.max(main.least, -main.greatest) * 10 > main.greatest - main.least;
  return isMajority && staysFarFromZero ? rare.flatMap(({ code, zeros, others }) => (code !== '' && zeros >= others ? code : [])) : [];
}
