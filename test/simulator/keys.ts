/**
 * The simulator's signatures. In most runs, a signature is a fingerprint (a fast, non-cryptographic hash) of the key and the message. That
 * is a hundred times faster than Ed25519. Nobody in the simulation can forge such a signature, because only a key's owner gets the `sign`
 * function for that key. Some runs use real Ed25519.
 */
import { createPrivateKey, createPublicKey, type KeyObject, sign as signEd25519, verify as verifyEd25519 } from 'node:crypto';
import type { Sign, Verify } from '../../core/consensus/signing.ts';
import { Fingerprint } from './seeded.ts';

export interface Keys {
  publicKey(node: number): Uint8Array;
  signerOf(node: number): Sign;
  readonly verify: Verify;
}

/** Keys that sign with fingerprints. These signatures are not cryptographically secure. */
export const quickKeys: Keys = {
  publicKey(node) {
    const key = new Uint8Array(32);
    new DataView(key.buffer).setUint32(0, node + 1);
    return key;
  },
  signerOf: (node) => (message) => {
    const signature = new Uint8Array(64);
    const { high, low } = new Fingerprint().add(node + 1).addBytes(message);
    const view = new DataView(signature.buffer);
    view.setInt32(0, high);
    view.setInt32(4, low);
    return signature;
  },
  verify(publicKey, message, signature) {
    if (signature.length !== 64) return false;
    const { high, low } = new Fingerprint().add(new DataView(publicKey.buffer, publicKey.byteOffset).getUint32(0)).addBytes(message);
    const view = new DataView(signature.buffer, signature.byteOffset);
    return view.getInt32(0) === high && view.getInt32(4) === low;
  },
};

const pkcs8Prefix = Buffer.from('302e020100300506032b657004220420', 'hex');
const spkiPrefix = Buffer.from('302a300506032b6570032100', 'hex');
const privateKeys = new Map<number, KeyObject>();
const publicKeys = new Map<string, KeyObject>();

function privateKey(node: number): KeyObject {
  const known = privateKeys.get(node);
  if (known !== undefined) return known;
  const seed = Buffer.alloc(32, node + 1);
  const key = createPrivateKey({ key: Buffer.concat([pkcs8Prefix, seed]), format: 'der', type: 'pkcs8' });
  privateKeys.set(node, key);
  return key;
}

/** Ed25519 (RFC 8032) from node:crypto, as in real validators. */
export const ed25519Keys: Keys = {
  publicKey: (node) =>
    new Uint8Array(createPublicKey(privateKey(node)).export({ format: 'der', type: 'spki' }).subarray(spkiPrefix.length)),
  signerOf: (node) => (message) => new Uint8Array(signEd25519(null, message, privateKey(node))),
  verify(publicKey, message, signature) {
    const name = Buffer.from(publicKey).toString('hex');
    let key = publicKeys.get(name);
    if (key === undefined) {
      key = createPublicKey({ key: Buffer.concat([spkiPrefix, publicKey]), format: 'der', type: 'spki' });
      publicKeys.set(name, key);
    }
    return verifyEd25519(null, message, key, signature);
  },
};
