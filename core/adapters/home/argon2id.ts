/**
 * Implements the {@link PassphraseHash} port with native Argon2id. The hash runs in another thread.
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

/** The system's implementations of the sealing ports. */
export const systemSealing: SealingPorts = { aead: nodeAead, passphraseHash: nativePassphraseHash, random: systemRandom };
