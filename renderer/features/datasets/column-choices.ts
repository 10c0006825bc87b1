/**
 * Holds the user's choices for each column of a file in the import form: whether to import the column, and its unit and name.
 * This module also turns those choices into import options. A preset is a set of import settings saved from an earlier file.
 */

import { cleanName, isAmong, nameProblem } from '../../../core/dataset/import/columns/renaming.ts';
import { type ImportOptions, withOptions } from '../../../core/dataset/import/options.ts';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { COLUMNS_MAX } from '../../../core/dataset/table/constants.ts';
import type { DoubtsView } from '../../../core/platform/operations/import-doubts.ts';
import type { InspectionView } from '../../../electron/views.ts';

export type FoundColumn = InspectionView['columns'][number];
export type SeenColumn = Pick<FoundColumn, 'name' | 'unit'>;
type Found = Pick<InspectionView, 'columns' | 'layout'>;

export interface ColumnChoice {
  readonly isRecorded: boolean;
  /** The unit that the user chose for the column. Null means that the import uses the unit found in the file. */
  readonly unit: string | null;
  /** The new name as typed. If it is empty, the column keeps its name. */
  readonly title: string;
}

/** The columns that give the time of a row are always imported. */
export function isRowTime({ number }: FoundColumn, { time }: InspectionView['layout']): boolean {
  return number !== null && time.includes(number - 1);
}

export function choicesFor({ columns, layout }: Found, preset: Preset | undefined): readonly ColumnChoice[] {
  return columns.map((column, index) => ({
    unit: null,
    title: column.title ?? preset?.answers.names?.[column.id] ?? '',
    isRecorded: isRowTime(column, layout) || (preset?.columns ? isAmong(preset.columns, column) : index < COLUMNS_MAX - 1),
  }));
}

/** Returns the choices after the file was read again. They start afresh if the file now has other columns. */
export function choicesAfter(choices: readonly ColumnChoice[], before: readonly SeenColumn[], now: Found, preset: Preset | undefined) {
  const namesOf = (columns: readonly SeenColumn[]) => JSON.stringify(columns.map(({ name }) => name));
  if (namesOf(before) !== namesOf(now.columns)) return choicesFor(now, preset);
  return now.columns.map((column, index): ColumnChoice => {
    const { isRecorded, unit, title } = choices[index] as ColumnChoice;
    // If the detected unit has changed, the user has just answered a question about it.
    // That answer replaces any unit that the user typed earlier.
    return {
      isRecorded: isRecorded || isRowTime(column, now.layout),
      unit: column.unit === before[index]?.unit ? unit : null,
      title,
    };
  });
}

export function finalName({ name }: FoundColumn, choice: ColumnChoice | undefined): string {
  return (choice?.isRecorded === true && cleanName(choice.title)) || name;
}

export function nameProblems(columns: readonly FoundColumn[], choices: readonly ColumnChoice[]) {
  const all = columns.map((column, index) => finalName(column, choices[index]));
  return all.map((name, index) => (name === columns[index]?.name ? null : nameProblem(name, all)));
}

/**
 * Adds the typed units and names to the import options.
 * Each unit also records the file's unit that it replaces, so a preset applies it only to later files that state the same unit.
 */
export function withChoices(known: ImportOptions, columns: readonly FoundColumn[], choices: readonly ColumnChoice[]): ImportOptions {
  const units = columns.flatMap(({ id, type, unit, fileUnit }, index) => {
    const chosen = choices[index]?.unit?.trim() ?? unit;
    return type !== 'number' || chosen === unit ? [] : [[id, { unit: chosen, insteadOf: fileUnit }]];
  });
  const { names: earlier = {}, ...others } = known;
  const hasSensors = columns.some(({ number }) => number === null);
  const names = [
    // Keep a preset's names for sensors that do not occur in this file.
    ...Object.entries(hasSensors ? earlier : {}).filter(([key]) => columns.every(({ id }) => id !== key)),
    ...columns
      .map((column, index) => [column.id, finalName(column, choices[index])])
      .filter(([, name], index) => name !== columns[index]?.name),
  ];
  const importOptions = names.length === 0 ? others : { ...others, names: Object.fromEntries(names) };
  return units.length === 0 ? importOptions : withOptions(importOptions, { units: Object.fromEntries(units) });
}

/** Drops the questions or losses that concern only columns which are left out. */
export function aboutChosen<Doubt extends Pick<DoubtsView['losses'][number], 'columns'>>(
  doubts: readonly Doubt[],
  columns: readonly FoundColumn[],
  choices: readonly ColumnChoice[],
): readonly Doubt[] {
  const leftOut = columns.filter((_, index) => !choices[index]?.isRecorded).map(({ id }) => id);
  return doubts.filter((doubt) => !doubt.columns?.every((id) => leftOut.includes(id)));
}
