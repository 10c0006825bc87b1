/**
 * Signs the contract calls with which the companies that run a network act together, and checks their signatures.
 * Each company signs through its own service, called an authority.
 * The contract `Authorities` executes a call once a majority of the authorities has signed it.
 */
import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { signDigest, signerOfDigest } from '../chain/signatures.ts';
import { contractDomain } from '../membership/enrolment.ts';

export const callSchema = z.strictObject({
  target: hexOfLength(20),
  /** The amount in wei, as a decimal. */
  value: z.string().regex(/^(0|[1-9][0-9]{0,75})$/),
  data: hexUpTo(128 * 1024),
  /** The last second in which the call is valid, in Unix time. */
  until: z.int().positive(),
});
export type AuthoritiesCall = z.infer<typeof callSchema>;

/** Identifies one deployed `Authorities` contract. */
export interface CallDomain {
  readonly chainId: bigint;
  readonly contract: Hex;
}

const callTypes = {
  Call: [
    { name: 'target', type: 'address' },
    { name: 'value', type: 'uint256' },
    { name: 'data', type: 'bytes' },
    { name: 'until', type: 'uint64' },
  ],
};

/** Half the group order of secp256k1. The contracts refuse a signature whose value s is larger than this. */
const S_MAX = 0x7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0n;

/** Returns the EIP-712 hash of a call. */
export function callDigest({ chainId, contract }: CallDomain, call: AuthoritiesCall): Hex {
  return TypedDataEncoder.hash(contractDomain(chainId, contract, '3'), callTypes, call) as Hex;
}

export function signCall(account: ChainAccount, domain: CallDomain, call: AuthoritiesCall): Hex {
  return signDigest(account, callDigest(domain, call));
}

/**
 * Returns the signer, or null if the contracts would refuse the signature.
 * The contracts accept fewer encodings of a signature than the library ethers does.
 */
export function signerOf(digest: Hex, signature: Hex): Hex | null {
  if (!/^0x[0-9a-f]{128}1[bc]$/.test(signature) || BigInt(`0x${signature.slice(66, 130)}`) > S_MAX) return null;
  return signerOfDigest(signature, digest);
}

/**
 * Returns one valid signature for each signer that is in `accounts`, and drops all other signatures.
 * The result is sorted by account, as the contract requires.
 */
export function orderedSignatures(digest: Hex, signatures: readonly Hex[], accounts: readonly Hex[]): Hex[] {
  const bySigner = new Map(signatures.map((signature) => [signerOf(digest, signature), signature]));
  return accounts.toSorted().flatMap((account) => bySigner.get(account) ?? []);
}
