/**
 * Validators that run in one process can share a ledger (the database of blocks), so that each block is stored only once.
 * This module decides from their homes' paths which of them do (docs/spec/ledger.md#the-shared-ledger).
 */
import { basename, dirname, resolve } from 'node:path';
import { isFounded } from '../company/node-folder.ts';

/**
 * Returns the ledger folders of those `colocated` homes (the ones in this process) that share a ledger with `home`.
 * The list is empty if `home` shares with no other.
 */
export function sharedLedgerFolders(home: string, colocated: readonly string[]): string[] {
  const sharing = colocated.filter((other) => sharingKey(other) === sharingKey(home));
  // If several ledgers are equally good, the first is kept.
  // Put the node's own validators first, because the homes from `network create` may be deleted later.
  sharing.sort((left, right) => Number(isOfNode(right)) - Number(isOfNode(left)));
  return sharing.length < 2 ? [] : sharing.map((each) => resolve(each, 'ledger'));
}

function sharingKey(home: string): string {
  const path = resolve(home);
  const parent = dirname(path);
  if (isOfNode(path)) return isFounded(dirname(parent)) ? `${dirname(parent)} 1` : parent;
  const parity = groupParity(path);
  return parity === undefined ? path : `${parent} ${parity}`;
}

/**
 * Returns whether this validator is one of a company node's own.
 * Only the path is checked, because a sandboxed process cannot read `node.json`.
 */
function isOfNode(home: string): boolean {
  return basename(dirname(resolve(home))) === 'validators' && /^validator-\d+$/.test(basename(home));
}

/**
 * Returns 0 or 1 for a validator from `network create`, depending on its group, and undefined for any other.
 * Odd and even groups keep separate ledgers, because a sole operator has no other company from which to repair a damaged one.
 */
export function groupParity(home: string): number | undefined {
  const group = /^validator-(\d+)-\d+$/.exec(basename(home))?.[1];
  return group === undefined ? undefined : Number(group) % 2;
}
