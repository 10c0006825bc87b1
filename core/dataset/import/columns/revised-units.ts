/** Checks the units that the import has found against the whole name of each column, and drops those that rest on a single letter. */
import { fitsQuantity } from '../../units/quantities.ts';
import { readUnit } from '../../units/spelling.ts';
import { titleWithoutUnit, unitInName } from '../../units/titles.ts';
import { machineLengths } from '../../units/vocabulary.ts';
import { wholeUnitIn } from '../../units/whole-unit.ts';
import type { ColumnRecipe } from '../recipe.ts';

export function reviseUnits(columns: readonly ColumnRecipe[]): readonly ColumnRecipe[] {
  const titles = new Set(columns.map(({ name }) => name));
  return columns.map((column) => (column.kind === 'number' ? { ...column, ...revise(column, titles) } : column));
}

function revise(column: ColumnRecipe, titles: ReadonlySet<string>): Pick<ColumnRecipe, 'stated' | 'unitInPart'> {
  const { name, sharedName = name, stated } = column;
  const inName = unitInName(sharedName);
  if (stated.every((unit) => unit === inName)) {
    if (inName !== null && isLabel(name, inName, titles)) return { stated: [] };
    const whole = wholeUnitIn(sharedName);
    if (whole !== null) return 'unit' in whole ? { stated: [whole.unit] } : { stated: [], unitInPart: whole };
  }
  return { stated: stated.map((unit) => asLength(unit, name)) };
}

/** Whether a letter counts things, as in `Pump (A)` beside `Pump (B)`, or `Winding (V)` beside `Winding (U)`. */
function isLabel(name: string, letter: string, titles: ReadonlySet<string>): boolean {
  const sibling = /^[AC]$/.test(letter) ? 'B' : /^[VW]$/.test(letter) ? 'U' : null;
  if (sibling === null || fitsQuantity(titleWithoutUnit(name), letter)) return false;
  const at = name.lastIndexOf(letter);
  return titles.has(name.slice(0, at) + sibling + name.slice(at + 1));
}

/** Settles `MM`, `UM` and `M` under the name of a length, and `MM/S` under that of a speed. */
function asLength(unit: string, name: string): string {
  if (!/^(?:[MU]?M|Mm)(?:\/(?:S|SEC|MIN|H|s|min|h)[2²]?)?$/.test(unit) || readUnit(unit, name).meanings.length === 1) return unit;
  const isSpeed = unit.includes('/') && /speed|vel|feed|geschw|vorschub/i.test(name);
  return isSpeed || machineLengths.test(name) ? unit.toLowerCase() : unit;
}
