/**
 * Implements the {@link PassphraseHash} port with Argon2id. Native code computes the hash in a separate thread.
 * That code does not load everywhere, for example on a Windows without the Visual C++ runtime. WebAssembly then computes the same hash,
 * but takes more than twice as long, and blocks this thread.
 */
import { once } from '../../base/once.ts';
import type { PassphraseCost, SealingPorts } from '../../crypto/sealed-document.ts';
import { nodeAead } from '../system/node-aead.ts';
import { systemRandom } from '../system/system-random.ts';

const HASH_BYTES = 32;

const loadNative = once(() =>
  import('@node-rs/argon2').catch((error: unknown) =>
    process.emitWarning(`Unlocking is slower, because the native code for Argon2 did not load: ${String(error).split('\n')[0]}`),
  ),
);

async function hashPassphrase(password: Uint8Array, salt: Uint8Array, cost: PassphraseCost): Promise<Uint8Array> {
  const native = await loadNative();
  if (native === undefined) return hashWithoutNativeCode(password, salt, cost);
  const { memoryKibibytes, passes, lanes } = cost;
  return native.hashRaw(password, { salt, memoryCost: memoryKibibytes, timeCost: passes, parallelism: lanes, outputLen: HASH_BYTES });
}

async function hashWithoutNativeCode(password: Uint8Array, salt: Uint8Array, cost: PassphraseCost): Promise<Uint8Array> {
  const { memoryKibibytes, passes, lanes } = cost;
  // hash-wasm throws for an empty passphrase, but a user who enters one must learn that it is wrong.
  if (password.length === 0) {
    const { argon2idAsync } = await import('@noble/hashes/argon2.js');
    return argon2idAsync(password, salt, { m: memoryKibibytes, t: passes, p: lanes, dkLen: HASH_BYTES });
  }
  const { argon2id } = await import('hash-wasm');
  return argon2id({
    password,
    salt,
    memorySize: memoryKibibytes,
    iterations: passes,
    parallelism: lanes,
    hashLength: HASH_BYTES,
    outputType: 'binary',
  });
}

/** The real implementations of the ports that are needed to seal (encrypt and authenticate) documents. */
export const systemSealing: SealingPorts = { aead: nodeAead, passphraseHash: { argon2id: hashPassphrase }, random: systemRandom };
