/**
 * Implements the {@link PassphraseHash} port with native Argon2id. The hash is computed in a separate thread.
 * The native code is more than twice as fast as WebAssembly.
 */
import { hashRaw } from '@node-rs/argon2';
import type { SealingPorts } from '../../crypto/sealed-document.ts';
import { nodeAead } from '../system/node-aead.ts';
import { systemRandom } from '../system/system-random.ts';

const nativePassphraseHash: SealingPorts['passphraseHash'] = {
  argon2id: (password, salt, cost) =>
    hashRaw(password, { salt, memoryCost: cost.memoryKibibytes, timeCost: cost.passes, parallelism: cost.lanes, outputLen: 32 }),
};

/** The real implementations of the ports that are needed to seal (encrypt and authenticate) documents. */
export const systemSealing: SealingPorts = { aead: nodeAead, passphraseHash: nativePassphraseHash, random: systemRandom };
