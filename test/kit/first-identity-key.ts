/** Makes identity keys as a PKG of version 1 does. Homes still hold such keys, so tests check that they keep working. */
import type { Random } from '../../core/base/ports.ts';
import type { PairingEngine } from '../../core/crypto/pairing-engine.ts';
import { randomScalar } from '../../core/crypto/scalar.ts';
import { type IdentityKey, identityKeyOf, type MasterSecret } from '../../core/crypto/scheme-algebra.ts';
import { identityScalar } from '../../core/crypto/scheme-hashes.ts';

/** KeyGen: generates a key for `identity`. Each call returns a different key, but all keys of one identity open the same headers. */
export function generateIdentityKey(engine: PairingEngine, masterSecret: MasterSecret, identity: string, random: Random): IdentityKey {
  for (;;) {
    const key = identityKeyOf(engine, masterSecret, identityScalar(identity), randomScalar(random));
    if (key !== null) return key;
  }
}
