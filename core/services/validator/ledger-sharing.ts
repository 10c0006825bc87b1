/** Decides which validators of one process share a ledger (docs/spec/shared-ledger.md). */
import { basename, dirname, resolve } from 'node:path';
import { isNode } from '../company/node-folder.ts';

/** Returns the ledger folders of the `colocated` homes that share with `home`. The list is empty if `home` shares with none. */
export function sharedLedgerFolders(home: string, colocated: readonly string[]): string[] {
  const sharing = colocated.filter((other) => sharingKey(other) === sharingKey(home));
  return sharing.length < 2 ? [] : sharing.map((each) => resolve(each, 'ledger'));
}

function sharingKey(home: string): string {
  const path = resolve(home);
  const parent = dirname(path);
  if (basename(parent) === 'validators' && isNode(dirname(parent))) return parent;
  const parity = groupParity(path);
  return parity === undefined ? path : `${parent} ${parity}`;
}

/** No other company can refill a sole operator's ledger, so its odd and even groups keep one each. Undefined for any other validator. */
export function groupParity(home: string): number | undefined {
  const group = /^validator-(\d+)-\d+$/.exec(basename(home))?.[1];
  return group === undefined ? undefined : Number(group) % 2;
}
