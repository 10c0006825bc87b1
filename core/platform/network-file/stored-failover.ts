/**
 * If the first chain node (a server through which programs read the chain) does not respond, the program fails over to another one.
 * This module stores that choice in the home, so that the next command does not wait for the unresponsive node again.
 */

import { fallBackTo } from '../../base/app-error.ts';
import { failoverFrom, failoverSchema, rememberFailover } from '../chain/connection/failovers.ts';
import { type Documents, singleDocument } from '../rules/documents/documents.ts';
import type { Network } from '../rules/network/network-file.ts';
import { isDamage } from '../rules/workflows/finished-steps.ts';
import { ifWritable } from '../system/atomic-file.ts';

const document = singleDocument('chain-failover', failoverSchema);

export async function recallFailover(documents: Documents): Promise<void> {
  const stored = await storedIn(documents);
  if (stored !== undefined && failoverFrom(stored.from) === undefined) rememberFailover(stored);
}

export async function storeFailover(documents: Documents, { chain }: Network): Promise<void> {
  const failover = failoverFrom(chain.rpcUrls[0] as string);
  if (failover?.atMs === (await storedIn(documents))?.atMs) return;
  await ifWritable(() => (failover === undefined ? documents.remove(document) : documents.save(document, failover)));
}

/** The document only saves time, so a damaged one counts as missing. */
function storedIn(documents: Documents) {
  return documents.load(document).catch(fallBackTo(undefined, isDamage));
}
