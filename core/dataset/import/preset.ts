/** A preset stores the owner's choices and the import's decisions about a file. Later imports reuse them for files with the same header. */
import type { ImportOptions } from './options.ts';

export interface Preset {
  readonly name: string;
  /** The column names of the files that the preset applies to. */
  readonly header: readonly string[];
  readonly answers: ImportOptions;
  /** Overrides the file's units. Each key is the name of a column or of a sensor. */
  readonly units: Readonly<Record<string, string>>;
  /** The names of the columns or sensors to import, or null to import all of them. One of several equal names is given as an id. */
  readonly columns: readonly string[] | null;
  /** The topics of the questions and losses that the owner saw and accepted (doubts.ts). */
  readonly accepted?: readonly string[];
}

/** Returns the options for a further file. They leave out the start time, because it is true only of the first file. */
export function optionsOfPreset(preset: Pick<Preset, 'answers'> | undefined): ImportOptions {
  const { start, ...options }: ImportOptions = preset?.answers ?? {};
  return start === undefined ? options : { ...options, needsStart: true };
}

/** Returns the newest preset for this header. A file without column names matches no preset. */
export function presetFor(presets: readonly Preset[], header: readonly string[]): Preset | undefined {
  if (header.every((name) => name === '')) return undefined;
  return presets.findLast(
    (preset) => preset.header.length === header.length && preset.header.every((name, index) => name === header[index]),
  );
}

/**
 * Whether a preset also fits a header with additional columns. If the preset refers to columns by number, its columns must not have moved.
 */
export function fitsWider({ header: own, answers, units, columns }: Preset, header: readonly string[]): boolean {
  const { codes: _codes, decided: _decided, missing: _missing, readings: _readings, ...aboutColumns } = answers;
  const usesNumbers = /"(?:\d+|\(column \d+\))"/.test(JSON.stringify([aboutColumns, units, columns]));
  return own.every((name, index) => (usesNumbers ? header[index] === name : header.includes(name)));
}
