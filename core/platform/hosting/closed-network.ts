/**
 * In a closed network, only members, services and auditors may read the chain (docs/spec/chain-access.md).
 * Authorities and storage nodes share the check in this module, which refuses members who were revoked long ago.
 */
import { AppError } from '../../base/app-error.ts';
import type { ChainIndex } from '../chain/index/chain-index.ts';
import { REVOKED_ACCESS_MS } from '../rules/chain/chain-access.ts';
import type { ChainEntity } from '../rules/chain/chain-reader.ts';

/** Whether the pseudonym was revoked more than 37 days ago. */
export async function hasLostAccess(index: Pick<ChainIndex, 'events'>, entity: ChainEntity, nowMs: number): Promise<boolean> {
  if (!entity.revoked) return false;
  const [revocation] = (await index.events({ about: [entity.pseudonym], names: ['Revoked'] }, { limit: 1 })).items;
  return revocation === undefined || nowMs >= 1000 * revocation.atSeconds + REVOKED_ACCESS_MS;
}

export function accessEnded(): AppError {
  return new AppError('CHAIN_ACCESS_REFUSED', {
    what: 'Your membership was revoked, and your access to this network has ended.',
    consequence: 'Nothing was read. The data on your computer is unchanged.',
    remedy: 'Ask the operator of the network.',
  });
}
