/**
 * Members appear on the chain under pseudonyms. A confirmed name is a public statement of which company holds a pseudonym.
 * It is valid if the pseudonym itself and a majority of the network's authorities have signed it.
 * This file creates and checks those signatures (docs/spec/membership.md#confirmed-names).
 */
import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { authoritiesMax } from '../../../base/limits.ts';
import { majorityOf } from '../../../base/quorums.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { orderedSignatures, signerOf } from '../authorities/calls.ts';
import { signTypedData } from '../chain/typed-data.ts';
import type { Network } from '../network/network-file.ts';
import { contractDomain } from './enrolment.ts';
import { companyNameSchema } from './name-messages.ts';

const nameTypes = {
  ConfirmedName: [
    { name: 'pseudonym', type: 'address' },
    { name: 'name', type: 'string' },
  ],
};

/** `consent` is the pseudonym's own signature. `signatures` are those of authorities. */
export const nameEntrySchema = z.strictObject({
  pseudonym: hexOfLength(20),
  name: companyNameSchema,
  consent: hexOfLength(65),
  signatures: z.array(hexOfLength(65)).max(authoritiesMax),
});
export type NameEntry = z.infer<typeof nameEntrySchema>;

export type NameNetwork = Pick<Network, 'chain' | 'contracts' | 'authorities'>;
type Claim = Pick<NameEntry, 'pseudonym' | 'name'>;

export function nameDigest({ chain, contracts }: NameNetwork, claim: Claim): Hex {
  return TypedDataEncoder.hash(contractDomain(BigInt(chain.chainId), contracts.entityRegistry), nameTypes, claim) as Hex;
}

export function signName(account: ChainAccount, { chain, contracts }: NameNetwork, claim: Claim): Hex {
  return signTypedData(account, { chainId: chain.chainId, verifyingContract: contracts.entityRegistry }, nameTypes, claim);
}

export function hasConsent(network: NameNetwork, entry: NameEntry): boolean {
  return signerOf(nameDigest(network, entry), entry.consent) === entry.pseudonym;
}

/** Returns one signature for each current authority that has signed. */
export function currentSignatures(network: NameNetwork, entry: NameEntry): Hex[] {
  const accounts = network.authorities?.members.map(({ account }) => account) ?? [];
  return orderedSignatures(nameDigest(network, entry), [...new Set(entry.signatures)], accounts);
}

/**
 * Returns the entry with only the signatures of current authorities.
 * Returns null unless the pseudonym and a majority of those authorities have signed it (rule N5).
 */
export function validEntry(network: NameNetwork, entry: NameEntry): NameEntry | null {
  if (network.authorities === undefined || !hasConsent(network, entry)) return null;
  const signatures = currentSignatures(network, entry);
  return signatures.length >= majorityOf(network.authorities.members.length) ? { ...entry, signatures } : null;
}

export function namesUnsupported(): AppError {
  return new AppError('NAMES_UNSUPPORTED', {
    what: 'This network cannot confirm names yet.',
    consequence: 'Nothing was published.',
    remedy: 'Ask the operator to split the single key service (PKG) of the network into authority services.',
  });
}
