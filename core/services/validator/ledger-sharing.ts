/** Decides which validators of one process share a ledger (docs/spec/shared-ledger.md). */
import { basename, dirname, resolve } from 'node:path';
import { isFounded } from '../company/node-folder.ts';

/** Returns the ledger folders of the `colocated` homes that share with `home`. The list is empty if `home` shares with none. */
export function sharedLedgerFolders(home: string, colocated: readonly string[]): string[] {
  const sharing = colocated.filter((other) => sharingKey(other) === sharingKey(home));
  // Of equal ledgers the first one stays. That must be the node's own, because its first validators may be deleted.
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

/** Only the path counts, because a confined role cannot see `node.json`. */
function isOfNode(home: string): boolean {
  return basename(dirname(resolve(home))) === 'validators' && /^validator-\d+$/.test(basename(home));
}

/** No other company can refill a sole operator's ledger, so its odd and even groups keep one each. Undefined for any other validator. */
export function groupParity(home: string): number | undefined {
  const group = /^validator-(\d+)-\d+$/.exec(basename(home))?.[1];
  return group === undefined ? undefined : Number(group) % 2;
}
