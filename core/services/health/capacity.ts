/** Counts whether some of a network's services are enough for trading. */
import { resilienceOf } from '../../consensus/resilience.ts';
import { majorityOf } from '../../crypto/key-parts.ts';
import type { Network } from '../../sharing/network-file.ts';
import type { Abilities, Service } from './abilities.ts';

export const works = ({ ability }: Service) => ability === 'able';
export const mayWork = ({ ability }: Service) => ability !== 'unable';

/** How many more services of each kind can fail. A negative number means too few, and an external chain has no limit. */
export type Spare = Readonly<Record<'validators' | 'endpoints' | 'authorities' | 'storage' | 'catalogue', number>>;

export function spareOf(network: Network, abilities: Abilities, counts: (service: Service) => boolean): Spare {
  const { groups, endpoints, authorities, storage } = abilities;
  const isExternal = network.chain.genesisHash === null;
  const { makesBlocks, membersToSpare } = resilienceOf(
    groups.map((group) => ({ members: group.length, able: group.filter(counts).length })),
  );
  const validators = groups.length > 0 && makesBlocks ? membersToSpare : -1;
  const receipts = 2 * network.threshold - 1;
  const servesReads = (service: Service) => counts(service.problem?.code === 'storage-full' ? { ...service, ability: 'able' } : service);
  return {
    validators: isExternal ? Number.POSITIVE_INFINITY : validators,
    endpoints: isExternal ? Number.POSITIVE_INFINITY : endpoints.filter(counts).length - 1,
    authorities: authorities.filter(counts).length - majorityOf(authorities.length),
    storage: storage.filter(counts).length - receipts,
    // A listing may have reached only as many nodes as an offer, and its reader must hear one of them.
    catalogue: storage.filter(servesReads).length - (storage.length - receipts + 1),
  };
}

export function isEnough(spare: Spare): boolean {
  return Object.values(spare).every((count) => count >= 0);
}

/** A long wait overrules the validators' reports, because it also shows the faults that no report names. */
export function paceOf(waitingMs: number | null): 'normal' | 'slow' | 'stopped' {
  if (waitingMs === null || waitingMs < 60_000) return 'normal';
  return waitingMs < 5 * 60_000 ? 'slow' : 'stopped';
}
