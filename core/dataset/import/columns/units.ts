/**
 * Decides the unit of each number column in an imported file (docs/spec/import.md, "Units"). The file may state several units, or an
 * ambiguous one such as `g`. The import options may name another, for example from a preset, the saved settings of an earlier import.
 * Invariant: only the owner's option replaces a unit that the file gives.
 * Any doubt becomes a question for the owner, and leaves the column unconverted.
 */

import { type LocalizedText, listed, type Sentence, say, verbatim } from '../../../base/sentence.ts';
import { unitForPeople } from '../../units/for-people.ts';
import { fitsQuantity } from '../../units/quantities.ts';
import { isSameUnit, readUnit, unambiguousSpelling, unconverted } from '../../units/spelling.ts';
import { titleWithoutUnit, unitInName, withoutFraction } from '../../units/titles.ts';
import { machineLengths } from '../../units/vocabulary.ts';
import { wholeUnitIn } from '../../units/whole-unit.ts';
import type { ImportOptions, UnitOption } from '../options.ts';
import { ask, assume, type Question } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import { noNumberColumn } from '../refusals.ts';
import { aboutColumns, isAmong } from './renaming.ts';

const NAMES_SHOWN = 3;
const EITHER = ' or ';

/** A column's unit, and what to report about it. Columns with the same `group` are reported together. */
interface Finding {
  readonly unit: string | null;
  readonly group?: string;
  readonly message?: (names: Sentence) => Sentence;
  /** Set if the owner must choose among `units`. It identifies the question, together with the columns' names. */
  readonly topic?: Question['topic'];
  readonly units?: readonly string[];
}

/** Returns the columns with their final units. @throws AppError `ARGUMENT_INVALID` if an option names no number column */
export function settleUnits(
  columns: readonly ColumnRecipe[],
  { units = {} }: ImportOptions,
  decisions: LocalizedText[],
  questions: Question[],
): readonly ColumnRecipe[] {
  const unitOptions = new Map(Object.entries(units));
  const numbers = columns.filter(({ kind }) => kind === 'number');
  for (const [key, { insteadOf }] of unitOptions)
    if (insteadOf === undefined && numbers.every((column) => !isAmong([key], column))) throw noNumberColumn(key);
  const optionOf = ({ id, name, sharedName = name }: ColumnRecipe) => unitOptions.get(id) ?? unitOptions.get(sharedName);
  const findings = new Map(numbers.map((column) => [column, findingOf(column, optionOf(column))]));
  for (const entries of Map.groupBy(findings, ([column, { group }]) => `${group} ${fileUnitOf(column)}`).values()) {
    const alike = entries.map(([column]) => column);
    const [[, finding]] = entries as [[ColumnRecipe, Finding]];
    const about = finding.message?.(namesOf(alike));
    if (about === undefined) continue;
    if (finding.topic === undefined) decisions.push(about);
    else questions.push(unitQuestion(about, alike, finding.topic, finding));
  }
  for (const { id, name, unitOfSome, stated } of numbers) {
    if (unitOfSome === null || stated.length > 1) continue;
    const about = say`Only some cells of "${name}" have the unit ${unitOfSome}. Are the other numbers in that unit too?`;
    const choices = [say`yes`, say`no, keep the column as text`];
    const answers = (['number', 'text'] as const).map((kind) => ({ kinds: { [id]: kind } }));
    questions.push({ ...ask(['partial-unit', name, unitOfSome], about, choices, answers), columns: [id] });
  }
  return columns.map((column) => ({ ...column, unit: (findings.get(column) ?? column).unit }));
}

/**
 * Returns the units that the file states for a column, joined into one text.
 * A saved unit option stores this text as `insteadOf`, and applies to a later file only if that file gives the same text.
 */
export function fileUnitOf(column: ColumnRecipe): string {
  return distinctUnits(column).join(EITHER);
}

/** Returns the spellings in the file that differ in meaning. Of `g` and `gram`, only `gram` remains. */
function distinctUnits({ stated, name }: ColumnRecipe): readonly string[] {
  const kept: string[] = [];
  for (const spelling of stated) {
    const index = kept.findIndex((other) => covers(other, spelling, name) || covers(spelling, other, name));
    if (index < 0) kept.push(spelling);
    else if (!covers(spelling, kept[index] as string, name)) kept[index] = spelling;
  }
  return kept;
}

/** Returns whether `wide` can mean everything that `narrow` can mean. */
function covers(wide: string, narrow: string, title: string): boolean {
  const left = withoutFraction(wide);
  const right = withoutFraction(narrow);
  const [outer, inner] = [left, right].map(({ unit }) => readUnit(unit, title).meanings) as [readonly string[], readonly string[]];
  const isCovered = inner.length > 0 && inner.every((code) => outer.some((other) => isSameUnit(code, other)));
  return wide === narrow || (left.places === right.places && isCovered);
}

function findingOf(column: ColumnRecipe, option: UnitOption | undefined): Finding {
  const { name } = column;
  const stated = distinctUnits(column);
  const inFile = stated.join(EITHER);
  const chosen = option?.unit.trim() ?? '';
  if (option !== undefined && (option.insteadOf ?? inFile) === inFile) {
    const finding = spellingFinding(chosen, name);
    const isFromFile = stated.some((spelling) => covers(spelling, chosen, name)) || /^\{.*\}$/su.test(chosen);
    if (isFromFile || finding.topic !== undefined || (inFile === '' && finding.message !== undefined) || inFile === chosen) return finding;
    const taken = chosen === '' ? say`no unit` : chosen;
    const message = (names: Sentence) =>
      inFile === ''
        ? say`The file gives no unit for ${names}. The numbers are recorded in ${chosen}.`
        : say`The file gives the unit ${inFile} for ${names}, but you chose ${taken}. The numbers stay as they are.`;
    return { unit: finding.unit, group: `chosen ${chosen}`, message };
  }
  if (column.unitInPart !== undefined) {
    const { text, part } = column.unitInPart;
    const message = (names: Sentence) => say`Only a part of "${text}" in ${names} is a known unit. In which unit are the numbers?`;
    return { unit: null, group: `part ${text}`, message, topic: ['unit-in-part', text], units: [part, text] };
  }
  if (stated.length > 1) {
    const message = (names: Sentence) =>
      say`The file gives different units for ${names}: ${stated.join(', ')}. In which unit are the numbers?`;
    const units = stated.flatMap((spelling) => choicesOf(spelling, name));
    return { unit: unconverted(inFile), group: 'differ', message, topic: ['several-units', stated.join(', ')], units };
  }
  const finding = spellingFinding(inFile, name);
  // Any option that is left here was saved for another file, or comes from a buyer's request.
  // It must not override this file, so ask the owner if the two disagree.
  if (chosen === '' || finding.topic !== undefined || covers(inFile, chosen, name)) return finding;
  const message = (names: Sentence) =>
    inFile === ''
      ? say`The file gives no unit for ${names}, but an earlier file did. In which unit are the numbers?`
      : say`The file gives the unit ${inFile} for ${names}, but the request or preset has ${chosen}. In which unit are the numbers?`;
  const topic = inFile === '' ? (['lost-unit'] as const) : (['other-unit', inFile, chosen] as const);
  return { unit: finding.unit, group: `expected ${chosen}`, message, topic, units: [inFile, chosen].filter(Boolean) };
}

/** Returns an unambiguous spelling for each possible meaning of a unit. */
function choicesOf(spelling: string, title: string): readonly string[] {
  const { unit, fraction } = withoutFraction(spelling);
  const { meanings } = readUnit(unit, title);
  return meanings.length < 2 ? [spelling] : meanings.map((code) => fraction + unambiguousSpelling(code, title));
}

/** Interprets one spelling. The finding has a message if the unit is ambiguous or unknown, or if the title decides its meaning. */
function spellingFinding(spelling: string, title: string): Finding {
  if (spelling === '') return { unit: null };
  const { unit } = withoutFraction(spelling);
  const { recorded, meanings } = readUnit(unit, title);
  const isDifference = meanings.some((code) => ['K', '[degR]'].includes(code)) && !readUnit(unit).meanings.includes(recorded);
  const group = `${spelling} ${meanings}`;
  if (meanings.length > 1) {
    const message = (names: Sentence) =>
      isDifference
        ? say`Are the numbers in ${names} temperatures, or differences between temperatures?`
        : say`The unit "${unit}" of ${names} has several meanings. Which one is right?`;
    const topic: Question['topic'] = isDifference ? ['temperature-difference'] : ['ambiguous-unit', unit];
    return { unit: spelling, group, message, topic, units: choicesOf(spelling, title) };
  }
  if (meanings.length === 0) {
    const message = (names: Sentence) => say`The unit "${unit}" of ${names} is not known. It is kept as text, and is never converted.`;
    return { unit: spelling, group, message };
  }
  if (readUnit(unit).recorded === recorded) return { unit: spelling };
  const meaning = recorded === '[g]' ? say`standard gravity` : verbatim(unambiguousSpelling(recorded));
  const message = (names: Sentence) =>
    isDifference
      ? say`The numbers in ${names} are read as differences between temperatures, in ${unitForPeople(recorded)}.`
      : say`Because of the column's name, the unit "${unit}" of ${names} is read as ${meaning}.`;
  return { unit: spelling, group, message };
}

/** Until the owner answers, the import uses the finding's unit. */
function unitQuestion(about: Sentence, columns: readonly ColumnRecipe[], topic: Question['topic'], finding: Finding): Question {
  const assumed = finding.unit ?? '';
  const units = [...(finding.units ?? [])];
  const choices = units.map(describeUnitChoice);
  const suggested = units.indexOf(assumed);
  if (suggested < 0) {
    const { unit, fraction } = withoutFraction(assumed);
    choices.push(assumed === '' ? say`no unit` : say`do not convert`);
    units.push(assumed === '' || unit.startsWith('{') ? assumed : `${fraction}{${unit}}`);
  }
  // No unit cannot be wrong, and neither can a spelling that is never converted. Numbers in several units must not share a column.
  const isHarmless = assumed === '' || topic[0] === 'ambiguous-unit' || topic[0] === 'temperature-difference';
  const answers = units.map((unit) => unitOptionFor(columns, unit));
  const question = (isHarmless ? assume : ask)([...topic, ...columns.map(({ name }) => name)], about, choices, answers, suggested);
  return aboutColumns(question, columns);
}

export function unitOptionFor(columns: readonly ColumnRecipe[], unit: string): ImportOptions {
  return { units: Object.fromEntries(columns.map((column) => [column.id, { unit, insteadOf: fileUnitOf(column) }])) };
}

function describeUnitChoice(unit: string): Sentence {
  if (unit === 'g₀') return say`standard gravity`;
  if (unit === 'hm³') return say`million m³`;
  if (unit === 'K' || unit === 'Δ°F') return say`differences in ${unit}`;
  const [, scale] = /^(°[CF]) \(no difference\)$/.exec(unit) ?? [];
  return scale === undefined ? verbatim(unit) : say`temperatures in ${scale}`;
}

export function namesOf(columns: readonly ColumnRecipe[]): Sentence {
  const names = columns.slice(0, NAMES_SHOWN).map(({ name }) => say`"${name}"`);
  const shown = listed(names, ', ');
  return columns.length > NAMES_SHOWN ? say`${shown} and ${columns.length - NAMES_SHOWN} more` : shown;
}

/** Checks the stated units against the whole name of each column, and drops those that rest on a single letter. */
export function reviseUnits(columns: readonly ColumnRecipe[]): readonly ColumnRecipe[] {
  const titles = new Set(columns.map(({ name }) => name));
  return columns.map((column) => (column.kind === 'number' ? { ...column, ...revise(column, titles) } : column));
}

function revise({ name, sharedName = name, stated }: ColumnRecipe, titles: ReadonlySet<string>): Partial<ColumnRecipe> {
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
