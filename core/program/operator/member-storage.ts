/**
 * Shows how much each member keeps at the company's own storage nodes, and frees the storage of revoked members.
 * Storage nodes count by pseudonym (account). Only this program adds a member's pseudonyms up.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { MemberUsageView } from '../../network/operations/operator-views.ts';
import { orderFreeing } from '../../trade/storage-node/state.ts';
import { readFootprints } from '../storage-node/footprints.ts';
import type { Member } from './operator.ts';

interface Membership {
  members(): Promise<Pick<Member, 'applicationId' | 'name' | 'state' | 'addresses'>[]>;
  isRevoked(pseudonym: Hex): Promise<boolean>;
}

/** Lists the members, largest first, each with the most that one storage node holds for it. An unknown pseudonym gets its own entry. */
export async function memberUsage(home: string, membership: Membership): Promise<MemberUsageView[]> {
  const nodes = storageHomes(home).map((folder) => new Map(readFootprints(folder).map((row) => [row.owner, row])));
  const members = (await membership.members()).filter(({ addresses }) => addresses.length > 0);
  const known = new Set(members.flatMap(({ addresses }) => addresses));
  const unknown = new Set(nodes.flatMap((node) => [...node.keys()]).filter((owner) => !known.has(owner)));
  const others = [...unknown].map((address) => ({ applicationId: null, name: address, state: null, addresses: [address] }));
  const views = [...members, ...others].map(({ applicationId, name, state, addresses }) => {
    const held = nodes.map((node) => addresses.flatMap((address) => node.get(address) ?? []));
    const bytes = Math.max(...held.map((rows) => rows.reduce((sum, row) => sum + row.bytes, 0)));
    const isRevoked = state === 'revoked';
    const isFreed = isRevoked && held.flat().every((row) => row.isFreed);
    return { applicationId, name, pseudonyms: addresses.length, bytes, isRevoked, isFreed };
  });
  return views.sort((left, right) => right.bytes - left.bytes);
}

/**
 * Frees the storage of all revoked members at once, because an order for one member would tell the storage nodes its pseudonyms.
 * The order names only pseudonyms that the chain shows as revoked. The others are counted as `waiting`.
 */
export async function freeRevokedStorage(home: string, membership: Membership): Promise<{ pseudonyms: number; waiting: number }> {
  const homes = storageHomes(home);
  const wanted = (await membership.members()).flatMap(({ state, addresses }) => (state === 'revoked' ? addresses : []));
  const revoked: Hex[] = [];
  for (const pseudonym of wanted) if (await membership.isRevoked(pseudonym)) revoked.push(pseudonym);
  for (const folder of homes) orderFreeing(folder, revoked);
  return { pseudonyms: revoked.length, waiting: wanted.length - revoked.length };
}

function storageHomes(home: string): string[] {
  const names = readdirSync(home).filter((name) => /^proxy-\d+$/.test(name));
  if (names.length > 0) return names.map((name) => join(home, name));
  throw new AppError('HOME_NOT_A_SERVICE', {
    what: say`The folder ${home} contains no storage node.`,
    consequence: 'Nothing was changed.',
    remedy: 'Ask a company that runs storage nodes in this network.',
  });
}
