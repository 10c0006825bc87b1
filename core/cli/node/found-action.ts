/** Implements `vouchsafe node found`. */
import { join } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import { isFoundedWith, proposeFounding, waitUntilFounded } from '../../services/node/founding.ts';
import { type FoundingProgress, foundingStep } from '../../sharing/nodes/founding-progress.ts';
import { addResult, print, printMessage } from '../output.ts';
import { type HomeOptions, lockOf } from '../unlock.ts';

interface FoundOptions extends HomeOptions {
  readonly name?: string;
  readonly wait: boolean;
}

export async function found(addresses: readonly string[], options: FoundOptions): Promise<void> {
  const { home, name } = options;
  const lock = await lockOf(options);
  const onProgress = progressPrinter();
  addResult<'node found'>({ id: null, code: null, words: null, founded: false, file: null });
  const order = { home, lock, addresses, name, onProvingKeys: (text: string) => printMessage(text) };
  const progress = await proposeFounding(order).catch(async (error: unknown) => {
    // The founding has ended, before or during this command.
    if (isAppError(error) && (await isFoundedWith(home, addresses))) return null;
    throw error;
  });
  if (progress !== null) {
    const { id, code } = progress;
    const words = english(progress.words);
    addResult<'node found'>({ id, code, words });
    print(words, '', 'Each other company compares the code, and runs:', `  vouchsafe authorities approve ${id} --home FOLDER`, '');
    printMessage('Your node does the rest by itself, also without this command. Repeat the command to see the progress.');
    onProgress(progress);
    if (!options.wait) return;
  }
  const network = await waitUntilFounded({ home, lock, onProgress });
  const file = join(home, 'network.json');
  addResult<'node found'>({ founded: true, file });
  print(`The network "${network.name}" is running. Give this file to everyone who joins: ${file}`);
  print('Each company should now save a backup of its node.');
}

function progressPrinter(): (progress: FoundingProgress) => void {
  let printed = '';
  return (progress) => {
    const { error } = progress;
    const doing = english(foundingStep(progress));
    const line = error === null ? doing : `${doing} ${english(error)} Your node keeps trying.`;
    if (line !== printed) printMessage(line);
    printed = line;
  };
}
