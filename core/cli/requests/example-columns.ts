/** Reads the file of `--example`, which gives a request its columns, their units, and the thresholds of a healthy sensor. */
import { english } from '../../base/sentence.ts';
import { titleWithoutUnit } from '../../dataset/units/titles.ts';
import { readSample } from '../../platform/tables/import/sample.ts';
import { askedUnit } from '../../proofs/conditions/asked-unit.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import { adviseOnColumns } from '../../proofs/conditions/example-advice.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import type { Sample } from '../../proofs/conditions/sample-trial.ts';
import { describePart, describeSignal } from '../../proofs/quality/findings.ts';
import type { TestOf } from '../../proofs/quality/tests.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { warn } from '../output/output.ts';

/** A requested number column. `unit` is as the user typed it. */
export interface AskedColumn {
  readonly asks: string;
  readonly unit: string;
  readonly healthy?: TestOf<'healthy'> | undefined;
}

export interface Example {
  readonly rows: number;
  readonly names: readonly string[];
  /** Adds what the example says about a column. */
  complete(column: AskedColumn): Promise<AskedColumn>;
}

export async function readExample(file: string): Promise<Example> {
  const sample = await readSample(file);
  const { table } = sample;
  const titles = table.columns.filter(({ kind }) => kind === 'number').map(({ title }) => title);
  const shortTitles = titles.map((title) => titleWithoutUnit(title));
  // A request has little room, and states each unit anyway. Only columns that differ in nothing but their unit need it in their name.
  const names = new Set(shortTitles).size === titles.length ? shortTitles : titles;
  return { rows: table.rows, names, complete: (column) => completeColumn(sample, column) };
}

async function completeColumn(sample: Sample, { asks, unit: typed, healthy }: AskedColumn): Promise<AskedColumn> {
  const inUnit = (unit: string): Requirement => ({ version: 3, slots: [{ asks, kind: 'number', unit, claims: [] }], keywords: [] });
  const column = sample.columns[columnsAsked(inUnit(typed), sample.columns)[0] ?? -1];
  if (column === undefined) throw argumentInvalid(`the example has no number column "${asks}"`);
  const unit = askedUnit(asks, typed).unit || column.unit;
  const completed = { asks, unit: typed || unit };
  if (healthy === undefined) return completed;

  const [advice] = await adviseOnColumns(inUnit(unit), sample);
  if (advice === undefined) throw argumentInvalid(`the example's column "${column.title}" cannot be converted to the unit "${unit}"`);
  const { unsuited } = advice;
  if (unsuited === null) return { ...completed, healthy: advice.healthy };
  if (unsuited === 'short' || unsuited === 'dead') {
    warn(
      `The example gives no limits for "${asks}", because it has ${english(describePart(unsuited))}. --healthy uses its own limits there.`,
    );
    return { ...completed, healthy };
  }
  warn(`"${asks}" is requested without --healthy, because that test does not suit ${english(describeSignal(unsuited))}.`);
  return completed;
}
