/** Implements `vouchsafe dataset watch ...`. These commands only set up the watched folder. `vouchsafe run` imports its files. */

import { resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import type { ErrorView } from '../../platform/operations/shapes.ts';
import { quietSecondsMax, type WatchedFolderView } from '../../trade/operations/datasets.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { command, shellWord, whileRunning } from '../output/command-hints.ts';
import { addResult, print } from '../output/output.ts';

export async function show(options: HomeOptions): Promise<void> {
  report(await withMember(options, (call) => call('watch.get', {})), options.home);
}

/** Chooses the folder. If the folder is watched already, only the given options change. */
export async function start(folder: string, options: HomeOptions & { readonly wait?: string; readonly upload?: boolean }): Promise<void> {
  if (folder === '') throw argumentInvalid('the path of the folder is empty');
  const quietSeconds = options.wait === undefined ? undefined : wholeNumber(options.wait, '--wait', 1, quietSecondsMax);
  const watched = await withMember(options, async (call) => {
    await call('watch.begin', { path: resolve(folder) });
    return call('watch.change', { quietSeconds, uploads: options.upload });
  });
  report(watched, options.home);
}

export async function stop(options: HomeOptions): Promise<void> {
  report(await withMember(options, (call) => call('watch.end', {})), options.home);
}

/** Asks the owner to decide about a folder from which an earlier release has uploaded. */
export function undecidedUploadLines(folder: WatchedFolderView['folder'], home: string): string[] {
  if (folder?.uploads !== null) return [];
  return [
    'The watched folder has stopped uploading, and waits for your decision. Its files are still imported.',
    `To upload their tables, run this, or decline with --no-upload: ${command(`dataset watch start ${shellWord(folder.path)} --upload`, home)}`,
  ];
}

function report({ folder, files }: WatchedFolderView, home: string): void {
  addResult('dataset watch show', { folder, files });
  if (folder === null) {
    print(`No folder is watched. Choose one with: ${command('dataset watch start FOLDER', home)}`);
    return;
  }
  print(`The watched folder is ${folder.path}`);
  const done = folder.uploads ? 'imported and published' : 'imported';
  print(`A new file that matches a preset is ${done} once it has not changed for ${folder.quietSeconds} s.`);
  print(...undecidedUploadLines(folder, home));
  print(...whileRunning('Files are imported only', home));
  const printBlockingError = (error: ErrorView | null) => error && print(`  ! ${english(error.what)} ${english(error.remedy)}`);
  printBlockingError(folder.error);
  for (const { name, state, datasetId, repeats, error } of files) {
    print(`${state.padEnd(9)}  ${name}${datasetId === null ? '' : `  ${datasetId}`}`);
    if (repeats !== null) print(`  It repeats rows of the dataset "${repeats}".`);
    printBlockingError(error);
  }
}
