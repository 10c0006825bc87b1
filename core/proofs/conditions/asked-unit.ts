/**
 * Interprets the unit that a buyer enters for a requested column, in the app's form or on the command line.
 * Finds the spelling to publish, and warns if the unit is ambiguous or may not match the owners' columns.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { isConverted, isSameUnit, readUnit, unambiguousSpelling } from '../../dataset/units/spelling.ts';
import { unitInName } from '../../dataset/units/titles.ts';
import type { RequirementSlot } from './requirement.ts';

export interface AskedUnit {
  /** The unit to publish. */
  readonly unit: string;
  /** If the unit is ambiguous, one spelling for each possible meaning. The buyer must then choose one before publishing. */
  readonly choices: readonly string[];
  /** What the buyer should know about the unit before publishing. */
  readonly note: Sentence | null;
}

/** Reads the unit that the buyer typed for the column `name`. If none was typed, takes the unit from the name. */
export function askedUnit(name: string, typed: string): AskedUnit {
  const inName = unitInName(name);
  const spelling = typed.trim() || inName || '';
  const { recorded: unit, meanings } = readUnit(spelling, name);
  if (meanings.length > 1) return { unit, choices: meanings.map((code) => unambiguousSpelling(code, name)), note: null };
  return { unit, choices: [], note: noteOn(name, spelling, unit, inName) };
}

function noteOn(name: string, spelling: string, unit: string, inName: string | null): Sentence | null {
  const shown = unitForPeople(unit);
  if (unit === '') return null;
  if (unit === 'K' && readUnit(spelling).recorded === 'Cel')
    return say`"${name}" is read as a temperature difference, so its bounds are in K. A difference of 1 °C is 1 K.`;
  if (inName !== null && inName !== spelling && !readUnit(inName, name).meanings.some((code) => isSameUnit(code, unit)))
    return say`The name "${name}" says ${inName}, but the bounds are in ${shown}.`;
  return isConverted(unit) ? null : say`The unit "${shown}" is not converted. Only columns with exactly this unit fit.`;
}

/**
 * Detects a published request whose unit is missing or badly spelled, so that columns in the intended unit do not match it.
 * Returns an explanation, or null if nothing is wrong.
 * This happens because some programs publish a unit exactly as it was typed.
 * The unit is part of the request's hash, so it cannot be corrected.
 */
export function misreadUnit(slot: RequirementSlot): Sentence | null {
  if (slot.kind !== 'number') return null;
  const { asks, unit } = slot;
  if (unit === '') {
    const inName = unitInName(asks);
    return inName === null
      ? null
      : say`"${asks}" was published without a unit, so columns in ${inName} do not fit it. Only a new request can correct this.`;
  }
  const { meanings } = readUnit(unit, asks);
  if (meanings.length === 0 || meanings.some((code) => isSameUnit(code, unit))) return null;
  return unit === 'Cel' || unit === '[degF]'
    ? say`"${asks}" was published as a temperature in ${unitForPeople(unit)}, so temperature differences do not fit it. Only a new request can correct this.`
    : say`"${asks}" was published with the unit "${unit}" in a spelling that proofs cannot read, so columns in that unit do not fit it. Only a new request can correct this.`;
}
