/** Finds marks of quality by their values alone: codes that stand only beside the stray zeros of a series. */

import { splitKeyWords } from '../../fields/keys.ts';
import { restsAtZero } from '../../fields/placeholders.ts';
import { STATE } from '../../fields/quality.ts';
import { ownText } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import type { Plan, QualityColumn, RowSource } from '../plan.ts';
import type { Pass } from '../recipe.ts';
import { eachFileRow } from '../rows/rows.ts';
import { valueIn } from './decimal-marks.ts';
import { answersIn, codeIn, markIn } from './quality.ts';
import { sensorFinder, sensorNames } from './series.ts';
import { type ColumnSummary, toNumber } from './summary.ts';

const CODES_MAX = 20;
const FLAGS_MAX = 20;
const TARGETS_MAX = 100;

/** A series with stray zeros. */
interface Target {
  /** Null if the table has no series. */
  readonly sensor: string | null;
  readonly position: number;
  readonly rests: false | null;
  /** For each possible flag, how many zeros and other numbers each code has beside it. */
  readonly tallies: readonly Map<string, { zeros: number; others: number }>[];
}

/** Reads the file again only if a series has stray zeros, and another column has few codes. */
export async function flagsOf(source: RowSource, plan: Plan, pass: Pass, options: ImportOptions): Promise<QualityColumn[]> {
  const flags = plan.time === null || options.quality !== undefined ? [] : possibleFlags(plan, pass);
  const targets = flags.length === 0 ? [] : targetsOf(plan, pass, flags);
  if (targets.length === 0) return [];
  const sensorsIn = plan.series === null ? () => [null] : sensorFinder(plan.series);
  const bySensor = Map.groupBy(targets, ({ sensor }) => sensor);
  await eachFileRow(source, plan, (cells) => {
    for (const { position, tallies } of sensorsIn(cells).flatMap((sensor) => bySensor.get(sensor) ?? [])) {
      const value = valueIn(plan, cells, position);
      if (Number.isNaN(value)) continue;
      for (const [place, codes] of tallies.entries()) {
        const code = codeIn(cells[flags[place] as number]);
        if (!codes.has(code) && codes.size < 10 * CODES_MAX) codes.set(ownText(code), { zeros: 0, others: 0 });
        const tally = codes.get(code);
        if (tally !== undefined) tally[value === 0 ? 'zeros' : 'others']++;
      }
    }
  });
  const judged = new Set(pass.notes.codes.flatMap(({ column, code, verdict }) => (verdict === null ? [] : `${column} ${code}`)));
  return flags.flatMap((column, place): QualityColumn[] => {
    const found = targets
      .map((target) => ({ target, codes: suspectsOf(plan, target, column, place).filter((code) => !judged.has(`${column} ${code}`)) }))
      .filter(({ target, codes }) => codes.length > 0 && target.position !== column);
    if (found.length === 0) return [];
    const positions = [...new Set(found.map(({ target }) => target.position))];
    const suspects = [...new Set(found.flatMap(({ codes }) => codes))];
    return [
      { column, role: 'status', isBesideValue: true, targets: positions, scheme: 'plain', suspects, usual: null, ...answersIn(options) },
    ];
  });
}

function possibleFlags({ layout, time, series }: Plan, { columns }: Pass): number[] {
  const taken = new Set([...(time?.parts.map(({ column }) => column) ?? []), ...(series?.keys ?? []), series?.unit]);
  const hasFewCodes = ({ numbers: { least, greatest, decimals }, words }: ColumnSummary, name: string) => {
    if (least === null || greatest === null) return words.size > 0 && words.size <= CODES_MAX;
    return decimals === 0 && ((toNumber(least) === 0 && toNumber(greatest) === 1) || markIn(name) !== null);
  };
  return [...columns.keys()]
    .filter((column) => !taken.has(column) && layout.units[column] === null)
    .filter((column) => hasFewCodes(columns[column] as ColumnSummary, layout.names[column] ?? ''))
    .slice(0, FLAGS_MAX);
}

function targetsOf(plan: Plan, { columns, series }: Pass, flags: readonly number[]): Target[] {
  const { names, units } = plan.layout;
  const sensors = sensorNames(plan, [...series.keys()]);
  const all =
    plan.series === null
      ? columns.map((values, position) => ({ sensor: null, values, position, units: values.units, name: names[position] }))
      : [...series].map(([sensor, each], place) => ({
          ...each,
          sensor,
          name: plan.series?.values ? names[each.position] : sensors[place],
        }));
  return all
    .filter(({ values }) => hasStrayZeros(values))
    .flatMap(({ sensor, position, name = '', units: [unit] }) => {
      const rests = restsAtZero(name, unit ?? units[position] ?? null);
      return rests ? [] : { sensor, position, rests, tallies: flags.map(() => new Map()) };
    })
    .slice(0, TARGETS_MAX);
}

/** Whether 0 is the lowest or highest value, and the others vary at some distance from it. */
function hasStrayZeros({ numbers: { least, greatest, smallest } }: ColumnSummary): boolean {
  if (least === null || greatest === null || smallest === null || (least.digits !== 0n && greatest.digits !== 0n)) return false;
  const near = Math.abs(toNumber(smallest));
  const far = toNumber(greatest) - toNumber(least);
  return far > near && near * 10 > far;
}

/** Returns the codes that explain nearly all zeros, and never stand beside another number. */
function suspectsOf({ layout }: Plan, { tallies, rests }: Target, column: number, place: number): string[] {
  const all = [...(tallies[place] ?? [])];
  const sum = (some: typeof all, part: 'zeros' | 'others') => some.reduce((total, [, tally]) => total + tally[part], 0);
  // A quantity that nobody knows may well be 0 while its machine is off.
  const isState = (code: string) => rests === null && [code, ...splitKeyWords(layout.names[column] ?? '')].some((word) => STATE.test(word));
  const suspects = all.filter(([code, { others }]) => code !== '' && others === 0 && !isState(code));
  const hasUsualCode = all.some(([, { others }]) => others > 2 && others * 2 >= sum(all, 'others'));
  const isTelling = hasUsualCode && sum(suspects, 'zeros') >= 0.9 * sum(all, 'zeros');
  return isTelling && sum(suspects, 'zeros') <= sum(all, 'others') ? suspects.map(([code]) => code) : [];
}
