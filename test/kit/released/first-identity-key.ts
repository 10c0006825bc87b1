/** Makes identity keys in the same way as a version 1 PKG. Members' homes still contain such keys, so tests check that the keys work. */
import type { Random } from '../../../core/base/ports.ts';
import type { PairingEngine } from '../../../core/crypto/pairing-engine.ts';
import { randomScalar } from '../../../core/crypto/scalar.ts';
import { type IdentityKey, identityKeyOf, type MasterSecret } from '../../../core/crypto/scheme-algebra.ts';
import { identityScalar } from '../../../core/crypto/scheme-hashes.ts';

/** KeyGen: generates a key for `identity`. Each call returns a different key, but all keys of one identity decrypt the same headers. */
export function generateIdentityKey(engine: PairingEngine, masterSecret: MasterSecret, identity: string, random: Random): IdentityKey {
  for (;;) {
    const key = identityKeyOf(engine, masterSecret, identityScalar(identity), randomScalar(random));
    if (key !== null) return key;
  }
}
