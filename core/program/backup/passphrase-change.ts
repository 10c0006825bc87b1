/**
 * Changes the passphrase of a home, or of all homes of a node or network. Only each home's key is encrypted again.
 * The key itself, and therefore the data that it encrypts, stays the same.
 */
import { realpath } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { AppError, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { type DocumentLock, requireAcceptablePassphrase } from '../../crypto/sealed-document.ts';
import { isNode } from '../../network/company/node-folder.ts';
import { isNetworkHome } from '../../platform/home/backup-manifest.ts';
import { lockHome } from '../../platform/home/home-lock.ts';
import { HomeStore, requireHome, resealHomeKeys } from '../../platform/home/home-store.ts';
import { homesIn } from './content.ts';

/**
 * Changes the passphrase from `current` to `next`, and returns the number of homes. Repeating the call finishes an interrupted change.
 * @throws AppError `HOME_MISSING`, `HOME_IN_USE`, `HOME_PART_OF_NODE`, `SEALED_*`, `PASSPHRASE_*`, `DISK_*`
 */
export async function changePassphrase(folder: string, current: DocumentLock, next: DocumentLock): Promise<number> {
  if ('passphrase' in next) requireAcceptablePassphrase(next.passphrase);
  const homes = await homesAt(folder);
  using locks = new DisposableStack();
  // Take all locks first, because a running program would keep the old passphrase, and fail when it next opens a home.
  if (isNode(folder)) locks.use(lockHome(folder, 'node.lock'));
  for (const home of homes) locks.use(lockHome(home));
  await resealHomeKeys(homes, current, next).catch((error: unknown) => {
    if (!isAppError(error, 'SEALED_WRONG_PASSPHRASE')) throw error;
    // Retry with the new passphrase, because after an interrupted change it may be the only one that opens all homes.
    return resealHomeKeys(homes, next, next);
  });
  return homes.length;
}

async function homesAt(folder: string): Promise<string[]> {
  const homes: string[] = [];
  for (const name of await homesIn(folder)) if (await HomeStore.exists(join(folder, name))) homes.push(join(folder, name));
  if (homes.length > 0 && !(await HomeStore.exists(folder))) return homes;
  await requireHome(folder);
  const home = await realpath(folder);
  for (const parent of [dirname(home), dirname(dirname(home))])
    if (isNode(parent) && isNetworkHome(relative(parent, home).replaceAll(sep, '/'))) throw partOfNode(parent);
  return [folder];
}

function partOfNode(node: string): AppError {
  return new AppError('HOME_PART_OF_NODE', {
    what: say`The passphrase cannot be changed for this folder alone. The folder belongs to the node in ${node}, and all services of a node share one passphrase.`,
    consequence: 'Nothing was changed.',
    remedy: "Repeat the command with the node's folder.",
  });
}
