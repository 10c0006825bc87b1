/** Makes and checks the 65-byte signatures of a chain account. */
import { Signature, SigningKey } from 'ethers/crypto';
import { computeAddress } from 'ethers/transaction';
import { type Hex, toHex } from '../base/bytes.ts';
import type { ChainAccount } from '../crypto/key-derivation.ts';

export function signDigest({ privateKey }: ChainAccount, digest: string): Hex {
  return new SigningKey(toHex(privateKey)).sign(digest).serialized as Hex;
}

/** Returns the address that has signed, or null for a malformed signature. */
export function signerOfDigest(signature: Hex, digest: string): Hex | null {
  try {
    return computeAddress(SigningKey.recoverPublicKey(digest, signature)).toLowerCase() as Hex;
  } catch {
    return null; // ethers throws for a malformed signature
  }
}

/** The signature must have its canonical encoding. */
export function isDigestSignedBy(account: Hex, signature: Hex, digest: string): boolean {
  return signerOfDigest(signature, digest) === account && Signature.from(signature).serialized === signature;
}
