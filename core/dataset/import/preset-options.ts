/** Turns the way in which a file was read into the options that a preset stores (docs/spec/import.md, "Presets"). */

import { english } from '../../base/sentence.ts';
import { isFarFrom } from '../fields/placeholders.ts';
import { readUnit } from '../units/spelling.ts';
import { withoutFraction } from '../units/titles.ts';
import { cutTo, TITLE_BYTES_MAX } from './columns/cut-text.ts';
import { markOf, otherThan } from './columns/decimal-marks.ts';
import { choosableOf, isAmong } from './columns/renaming.ts';
import { fileUnitOf } from './columns/units.ts';
import { optionName } from './decisions.ts';
import { zoneInTitles } from './layout/titles.ts';
import { type Decided, decidedShape, type ImportOptions, withOptions } from './options.ts';
import type { Plan } from './plan.ts';
import type { ColumnRecipe, Reading, Recipe } from './recipe.ts';
import { isElapsed } from './time/columns.ts';
import { TimeScanner } from './time/times.ts';

export type DecidedColumn = NonNullable<Decided['columns']>[number];
type Shown = { readonly [Name in keyof Decided]: Decided[Name] | undefined };

/** The decisions that show only in the suggestion of a question. */
const askedOptions = ['sheet', 'table', 'sideBySide', 'cellValues', 'shiftNames', 'factors', 'timePattern', 'offsetColumn'] as const;

/** Returns the import options to save as a preset. Each chosen unit then applies only to files that state the same unit as this file. */
export function optionsForPreset(reading: Reading, given: ImportOptions): ImportOptions {
  // Do not save the choice of a burst (one recording within a file), because later files would lose their other bursts.
  const { burst: _burst, explicit: _explicit, ...chosen } = given;
  const options = { ...chosen, decided: decisionsOf(reading, given) };
  if (chosen.units === undefined) return options;
  const units = Object.entries(chosen.units).map(([key, option]) => {
    const column = choosableOf(reading.recipe).find((each) => isAmong([key], each));
    return [key, { insteadOf: column === undefined ? '' : fileUnitOf(column), ...option }];
  });
  return { ...options, units: Object.fromEntries(units) };
}

/** Returns what the import has decided, beyond the owner's choices in `given`. An earlier decision stays unless this file replaces it. */
export function decisionsOf(reading: Reading, given: ImportOptions): Decided {
  const { recipe, decided: earlier = {} } = reading;
  const suggested = suggestedOptions(reading);
  const missing = [...new Set([...(earlier.missing ?? []), ...missingMarks(recipe)])];
  const shown: Shown = {
    ...layoutOf(reading, given),
    ...(given.decimalMark === undefined && numberNotationOf(recipe)),
    ...Object.fromEntries(askedOptions.map((name) => [name, suggested[name]])),
    encoding: recipe.source.encoding,
    overruledZone: overruledZoneOf(recipe),
    dateOrder: orderedDate(recipe.plan) === undefined ? undefined : recipe.plan.time?.order,
    // A later file may be too short to show that its times need the same correction.
    clock: recipe.plan.repair?.kind,
    codes: suggested.codes && { ...earlier.codes, ...suggested.codes },
    missing: missing.length > 0 ? missing : undefined,
    columns: columnsWith(reading, earlier.columns ?? []),
  };
  const isNew = (name: string) => ['codes', 'missing'].includes(name) || !(name in given);
  // A value that no option can hold, such as a heading of over 1,000 characters, is detected again.
  const isStorable = (name: string, value: unknown) => value !== undefined && decidedShape.safeParse({ [name]: value }).success;
  return { ...earlier, ...Object.fromEntries(Object.entries(shown).filter(([name, value]) => isNew(name) && isStorable(name, value))) };
}

/** Returns the options of the suggestions that the owner takes by importing the file as it was read. */
function suggestedOptions({ questions }: Reading): ImportOptions {
  return questions
    .map(({ choices, suggested, answers }) => answers[choices.map(english).indexOf(english(suggested))] ?? {})
    .reduce(withOptions, {});
}

/** Returns the delimiter and the roles of the columns. A role that no column has is left open, because a later file may show it. */
function layoutOf({ recipe }: Reading, given: ImportOptions): Shown {
  const { source, plan } = recipe;
  const { layout, time, series, qualities } = plan;
  // Options name the columns of the file, and rearranged rows have other columns.
  if (source.isUnfolded || source.keys || source.tables || recipe.hasSides || given.interval || given.timePattern) return {};
  const nameOf = (column: number) => optionName(layout, column);
  const keys = series?.namedBy === undefined && !(given.sensor ?? given.split ?? given.value) ? series?.keys.map(nameOf) : undefined;
  // A chosen column always describes the values beside it, so a column that may hold states or stray flags is not stored.
  const isQualityCertain = qualities.every(({ scheme, suspects, isBesideValue }) => isBesideValue && scheme !== 'data' && !suspects);
  return {
    delimiter: source.isText && source.header === undefined ? source.delimiter : undefined,
    // A chosen column of elapsed time would take any date in the titles as its start.
    time: time === null || isElapsed(time) ? undefined : time.parts.map(({ column }) => nameOf(column)),
    sensor: series?.values === undefined ? keys : undefined,
    value: series && keys && series.values === undefined ? nameOf(series.value) : undefined,
    split: series?.values === undefined ? undefined : keys,
    quality: qualities.length > 0 && isQualityCertain ? qualities.map(({ column }) => nameOf(column)) : undefined,
  };
}

/** Returns the zone that the file's titles name, if the times are read in a zone with other offsets. */
export function overruledZoneOf({ plan: { layout, zone }, times }: Recipe): string | undefined {
  const stated = zoneInTitles(layout);
  const differs = (time: typeof times.earliest) => time !== null && stated?.offsetAt(time.seconds) !== zone?.offsetAt(time.seconds);
  return [times.earliest, times.latest].some(differs) ? stated?.name : undefined;
}

/** Returns a date whose meaning depends on the order of day and month, such as `04/03/2026`. `2026-03-04` and `03/03/2026` do not. */
export function orderedDate({ time, layout }: Plan): string | undefined {
  const column = time?.parts.find(({ part }) => part === 'date')?.column;
  if (time === null || column === undefined) return undefined;
  const scanner = new TimeScanner();
  const otherOrder = time.order === 'day-first' ? 'month-first' : 'day-first';
  const dependsOnOrder = (cell: string) => {
    if (!scanner.date(cell, time.order) || !scanner.isOrdered) return false;
    const { days } = scanner;
    return !scanner.date(cell, otherOrder) || scanner.days !== days;
  };
  return layout.sample.map((cells) => cells[column]?.trim() ?? '').find(dependsOnOrder);
}

/** Describes how each column of the file writes its numbers. The list is empty if the file's format prescribes that. */
export function numberColumnsOf(recipe: Recipe) {
  const { plan, columns, source } = recipe;
  const positions = new Set(choosableOf(recipe).flatMap(({ kind, position }) => (kind === 'number' ? position : [])));
  return columns
    .filter(({ position }) => positions.has(position) && source.decimals === undefined)
    .map(({ position, summary }) => ({
      name: optionName(plan.layout, position),
      mark: markOf(plan, position),
      notation: summary.notation,
    }));
}

function numberNotationOf(recipe: Recipe): Shown {
  const { mark: decimalMark, mixedMarks } = recipe.plan;
  const columns = numberColumnsOf(recipe);
  const grouped = columns.filter(({ mark, notation }) => notation.hasGroups || notation.open[otherThan(mark)] !== undefined);
  const hasDecimals = columns.some(({ mark, notation }) => notation.clear[mark] + notation.opens > 0);
  if (mixedMarks?.size || (!hasDecimals && grouped.length === 0)) return {};
  return {
    decimalMark,
    otherMarkIn: columns.filter(({ mark }) => mark !== decimalMark).map(({ name }) => name),
    thousandsIn: grouped.map(({ name }) => name),
  };
}

function missingMarks(recipe: Recipe): string[] {
  const columns = choosableOf(recipe).filter(({ kind }) => kind === 'number');
  const numbers = [...new Set(columns.flatMap(({ sentinels }) => [...sentinels]))];
  // The option holds for all columns, so it must not name a number that is a reading in one of them.
  const marks = numbers.filter((value) => !columns.some((column) => isNearReadings(value, column)));
  return [...marks.map(String), ...columns.flatMap(({ words }) => [...words])];
}

/** Whether a value is no further from a column's readings than these are from each other. */
export function isNearReadings(value: number, { numbers: { level } }: ColumnRecipe): boolean {
  return level !== null && !isFarFrom(value, level);
}

/** Describes the columns or sensors beside the times, by their names in the file. */
export function describeColumns({ recipe, rows, columns, series }: Reading): (DecidedColumn & { readonly recipe: ColumnRecipe })[] {
  return choosableOf(recipe).flatMap((column, index) => {
    const { name, kind, unit } = column;
    if (kind === 'time') return [];
    const title = cutTo(name, TITLE_BYTES_MAX);
    const isEmpty = series.length > 0 ? series[index]?.missing === series[index]?.rows : columns[index]?.missing === rows;
    if (isEmpty) return { title, unit: '', recipe: column };
    if (kind !== 'number') return { title, unit: '', kind: 'text', recipe: column };
    return { title, unit: unit ? readUnit(withoutFraction(unit).unit, name).recorded : '', kind, recipe: column };
  });
}

/** Adds what earlier files have shown about the columns that are empty here, and about the sensors that have no row here. */
function columnsWith(reading: Reading, earlier: readonly DecidedColumn[]): DecidedColumn[] {
  const known = new Map(earlier.map((column) => [column.title, column]));
  const own = describeColumns(reading).map(({ recipe: _, ...column }) => (column.kind ? column : (known.get(column.title) ?? column)));
  const titles = new Set(own.map(({ title }) => title));
  return reading.series.length > 0 ? [...own, ...earlier.filter(({ title }) => !titles.has(title))] : own;
}
