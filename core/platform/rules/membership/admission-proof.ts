/**
 * Lets a newcomer prove that it holds an admission, the operator's advance approval that came with its invitation
 * (docs/spec/membership.md#admissions). The admission's secret is a private key, so the newcomer sends a signature instead of the secret.
 * The signature covers the network, the authority that admits members, and the applicant.
 * A copy of it therefore admits nobody else, and works nowhere else.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { requestKeyFrom, signWithRequestKey, verifyRequestSignature } from '../../../crypto/request-key.ts';
import type { Network } from '../network/network-file.ts';
import type { Admission } from './admission.ts';

export interface AdmissionProof {
  /** The public key of the admission's secret. */
  readonly key: Hex;
  readonly signature: Hex;
}

interface Parties {
  readonly network: { readonly chain: Pick<Network['chain'], 'chainId'>; readonly pkg: Pick<Network['pkg'], 'parametersHash'> };
  /** The account of the authority that is asked. */
  readonly authority: Hex;
  readonly applicantKey: Hex;
}

function signedBytes({ network, authority, applicantKey }: Parties): Uint8Array {
  return utf8(['vouchsafe:admission:1', network.chain.chainId, network.pkg.parametersHash, authority, applicantKey].join('\n'));
}

export function admissionKeyOf({ secret }: Pick<Admission, 'secret'>): Hex {
  return toHex(requestKeyFrom(fromHex(secret)).publicKey);
}

export function admissionIdOf(key: Hex): Hex {
  return toHex(sha256(fromHex(key)).subarray(0, 8));
}

export function proveAdmission({ secret, authority }: Admission, parties: Omit<Parties, 'authority'>): AdmissionProof {
  const pair = requestKeyFrom(fromHex(secret));
  return { key: toHex(pair.publicKey), signature: toHex(signWithRequestKey(pair, signedBytes({ ...parties, authority }))) };
}

export function isAdmissionProved({ key, signature }: AdmissionProof, parties: Parties): boolean {
  return verifyRequestSignature(fromHex(key), signedBytes(parties), fromHex(signature));
}
