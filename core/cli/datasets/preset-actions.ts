/**
 * Implements `vouchsafe dataset preset ...`, and finds presets for `dataset import` and `inspect`.
 * A *preset* is a saved set of import options for files with the same header.
 */

import type { ImportOptions } from '../../dataset/import/options.ts';
import { type Preset, presetFor } from '../../dataset/import/preset.ts';
import type { Inputs } from '../../platform/tables/import/input-file.ts';
import { readHeader } from '../../platform/tables/import/inspect.ts';
import { requirePreset } from '../../trade/operations/datasets.ts';
import { withStored } from '../homes/stored-handlers.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { addEntries, addResult, print } from '../output/output.ts';

export async function listPresets(options: HomeOptions): Promise<void> {
  const all = await withStored(options, (handlers) => handlers['preset.list']());
  addEntries('dataset preset list', all);
  if (all.length === 0) print(`No preset yet. Save one with: ${command('dataset import FILE --save-preset NAME', options.home)}`);
  for (const { name, header } of all) print(`${name}  for files with the columns ${header.join(', ').slice(0, 100)}`);
}

export async function removeNamed(name: string, options: HomeOptions): Promise<void> {
  await withStored(options, (handlers) => handlers['preset.remove']({ name }));
  addResult('dataset preset remove', { name, removed: true });
  print('The preset was removed. Datasets that were imported with it stay.');
}

export async function saveFile(name: string, file: string, options: HomeOptions): Promise<void> {
  await withStored(options, (handlers) => handlers['preset.save']({ name, path: file, keepsExisting: true }));
  addResult('dataset preset save', { name, file });
  print(`The preset is saved in ${file}. A colleague loads it with: vouchsafe dataset preset load FILE`);
}

export async function loadFile(file: string, options: HomeOptions): Promise<void> {
  const { name } = await withStored(options, (handlers) => handlers['preset.load']({ path: file }));
  addResult('dataset preset load', { name });
  print(`The preset is loaded. Use it with: ${command(`dataset import FILE --preset ${shellWord(name)}`, options.home)}`);
}

/** Looks up a preset by its name (`named`). If no name is given, suggests a preset that matches the column names in `files`. */
export async function findPreset(
  all: readonly Preset[],
  files: Inputs,
  named: string | undefined,
  importOptions: ImportOptions,
): Promise<{ readonly chosen?: Preset; readonly suggested?: string }> {
  if (named !== undefined) return { chosen: requirePreset(all, named) };
  const found = all.length === 0 ? undefined : presetFor(all, await readHeader(files, importOptions));
  return found === undefined ? {} : { suggested: found.name };
}

export function presetHint(name: string): string {
  return `A preset matches the header of this file. Use it with: --preset ${shellWord(name)}`;
}
