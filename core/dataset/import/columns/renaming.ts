/**
 * Gives columns and sensors the names that the owner chose (docs/spec/import.md, "Columns").
 * It runs after the file is read, so a new name never changes a unit, a kind or the choice of the time column.
 */
import { say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import type { ImportOptions } from '../options.ts';
import type { Question } from '../plan.ts';
import type { ColumnRecipe, Reading, Recipe } from '../recipe.ts';
import { badName, noColumn, sharedName, takenName } from '../refusals.ts';
import { cutTo, TITLE_BYTES_MAX } from './cut-text.ts';

type Named = Pick<ColumnRecipe, 'id' | 'name' | 'sharedName'>;

/** Returns the columns that the owner chooses from. In a table with one row per sensor and time, these are the sensors. */
export function choosableOf({ series, columns }: Recipe): readonly ColumnRecipe[] {
  return series.size > 0 ? [...series.values()] : columns;
}

/** Returns whether a list of chosen columns has this one. A name stands for all columns with that name, and an id for one of them. */
export function isAmong(chosen: readonly string[], { id, name, sharedName = name }: Named): boolean {
  return chosen.includes(name) || chosen.includes(id) || chosen.includes(sharedName);
}

/** Marks a question or a loss as one that concerns only these columns. Without columns, it concerns the whole file. */
export function aboutColumns<Doubt extends Pick<Question, 'columns'>>(doubt: Doubt, columns: readonly ColumnRecipe[]): Doubt {
  return columns.length === 0 ? doubt : { ...doubt, columns: columns.map(({ id }) => id) };
}

/** Drops the questions and losses that concern only columns which are left out. `chosen` has indexes of {@link choosableOf}. */
export function doubtsAbout(reading: Reading, chosen: readonly number[] | undefined): Pick<Reading, 'questions' | 'losses'> {
  const ids = new Set(choosableOf(reading.recipe).flatMap(({ id }, index) => (chosen?.includes(index) === false ? [] : id)));
  const matters = ({ columns }: Pick<Question, 'columns'>) => columns?.some((id) => ids.has(id)) ?? true;
  return { questions: reading.questions.filter(matters), losses: reading.losses.filter(matters) };
}

export function cleanName(typed: string): string {
  return typed.normalize('NFC').trim();
}

/** Checks a new name, which must come from {@link cleanName}. `all` has the final name of each column, this one included. */
export function nameProblem(name: string, all: readonly string[]): 'invalid' | 'taken' | null {
  if (name === '' || visibleLine(name) !== name || cutTo(name, TITLE_BYTES_MAX) !== name) return 'invalid';
  return all.filter((other) => cleanName(other) === name).length > 1 ? 'taken' : null;
}

/** @throws AppError `DATASET_NO_COLUMN`, `ARGUMENT_INVALID` */
export function withNames(reading: Reading, { names = {} }: ImportOptions): Reading {
  const { recipe } = reading;
  const columns = choosableOf(recipe);
  const decisions = [...reading.decisions];
  const titles = new Map<ColumnRecipe, string>();
  // Apply the entries keyed by column id first.
  // Saved import settings (presets) use ids, and a column number on the command line must override them.
  const isId = (key: string) => Number(columns.some(({ id }) => id === key));
  for (const [key, typed] of Object.entries(names).sort(([left], [right]) => isId(right) - isId(left))) {
    const column = columnOf(recipe, key);
    if (column !== undefined) titles.set(column, cleanName(typed));
    else if (recipe.series.size === 0) throw noColumn(key);
    // A sensor that a preset names may have no row in this file.
    else decisions.push(say`The file has no sensor "${key}", so its new name is not used.`);
  }
  const all = columns.map((column) => titles.get(column) ?? column.name);
  for (const [{ name }, title] of titles) {
    const problem = title === name ? null : nameProblem(title, all);
    if (problem !== null) throw problem === 'taken' ? takenName(title) : badName(name);
  }
  const named = (column: ColumnRecipe): ColumnRecipe => {
    const title = titles.get(column);
    return title === undefined ? column : { ...column, title };
  };
  const series = new Map([...recipe.series].map(([key, column]) => [key, named(column)]));
  const bareDates = recipe.bareDates.flatMap((name) => all.filter((_, index) => columns[index]?.name === name));
  return { ...reading, decisions, recipe: { ...recipe, columns: recipe.columns.map(named), series, bareDates } };
}

/** Returns the options to save for later files, with each new name keyed by its column's id. */
export function namesForLater({ recipe }: Reading, importOptions: ImportOptions): ImportOptions {
  if (importOptions.names === undefined || recipe.series.size > 0) return importOptions;
  const names = recipe.columns.flatMap(({ id, title }) => (title === undefined ? [] : [[id, title]]));
  return { ...importOptions, names: Object.fromEntries(names) };
}

function columnOf(recipe: Recipe, key: string): ColumnRecipe | undefined {
  const columns = choosableOf(recipe);
  const identified = columns.find(({ id }) => id === key);
  if (identified !== undefined || recipe.series.size > 0) return identified;
  const [named, other] = columns.filter(({ name }) => name === key);
  if (named !== undefined && other !== undefined) throw sharedName(key, named.position + 1, other.position + 1);
  return named ?? columns.find(({ position }) => [`${position + 1}`, `(column ${position + 1})`].includes(key));
}
