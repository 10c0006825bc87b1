/**
 * A message box is a secret that is encrypted for one recipient. Boxes use HPKE (RFC 9180) with X25519, HKDF-SHA256 and AES-256-GCM.
 * HPKE runs in base mode, which does not authenticate the sender. A caller that needs to know the sender must add a signature.
 * Invariant: the HPKE `info` includes the box's purpose and context, such as an offer or a dataset.
 * A box therefore cannot be decrypted for another purpose or in another context.
 */
import { x25519 } from '@noble/curves/ed25519.js';
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { concatBytes } from '../base/bytes.ts';
import { Encoder } from '../base/codec.ts';
import { once } from '../base/once.ts';
import type { Random } from '../base/ports.ts';
import { say } from '../base/sentence.ts';

type BoxPurpose =
  | 'proxy-share'
  | 'key-part'
  | 'preview'
  | 'listing'
  | 'listing-preview'
  | 'sealed-listing'
  | 'inner-key'
  | 'complaint'
  | 'channel-key'
  | 'fleet-letter'
  | 'fleet-status';

export const boxPlaintextBytesMax = 1 << 20;
const boxVersion = 1;
const encapsulatedBytes = 32;
const tagBytes = 16;
/** A box is this many bytes longer than its plaintext. The extra bytes are the version, the encapsulated key and the authentication tag. */
export const boxOverheadBytes = 1 + encapsulatedBytes + tagBytes;

/** An X25519 key. */
export interface MessageKey {
  /** 32 bytes. */
  readonly privateKey: Uint8Array;
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
}

/**
 * States the one use for which a box can be decrypted.
 * `context` must identify that use unambiguously. Examples are an encoded grant context and an identity.
 */
export interface BoxLabel {
  readonly purpose: BoxPurpose;
  readonly context: Uint8Array;
}

/** Loads the HPKE library on first use, because it has 47 modules and most commands never need it. */
const loadSuite = once(async () => {
  const { Aes256Gcm, CipherSuite, HkdfSha256 } = await import('@hpke/core');
  const { DhkemX25519HkdfSha256 } = await import('@hpke/dhkem-x25519');
  return new CipherSuite({ kem: new DhkemX25519HkdfSha256(), kdf: new HkdfSha256(), aead: new Aes256Gcm() });
});

/** Derives the key pair from a 32-byte X25519 private key. */
export function messageKeyFrom(privateKey: Uint8Array): MessageKey {
  assert(privateKey.length === 32, 'an X25519 private key must have 32 bytes');
  return { privateKey, publicKey: x25519.getPublicKey(privateKey) };
}

/** Returns the HPKE `info` of a box (docs/spec/formats.md, "Message boxes"). */
export function boxInfo(label: BoxLabel): Uint8Array {
  return new Encoder().text('vouchsafe:1:box').text(label.purpose).bytes(label.context).finish();
}

/**
 * Encrypts `plaintext` (at most {@link boxPlaintextBytesMax} bytes) for the holder of `recipientPublicKey`. `associatedData` is
 * authenticated, but is not stored in the box.
 * @throws AppError `BOX_RECIPIENT_INVALID` if the key is not a usable X25519 public key
 */
export async function sealBox(
  random: Random,
  recipientPublicKey: Uint8Array,
  label: BoxLabel,
  plaintext: Uint8Array,
  associatedData: Uint8Array = new Uint8Array(),
): Promise<Uint8Array> {
  assert(plaintext.length <= boxPlaintextBytesMax, 'a box must hold at most 1 MiB');
  // RFC 9180, section 4, allows deriving the ephemeral key pair from 32 random bytes.
  const ephemeralSeed = random.bytes(32);
  const suite = await loadSuite();
  try {
    const { enc, ct } = await suite.seal(
      {
        recipientPublicKey: await suite.kem.deserializePublicKey(bufferOf(recipientPublicKey)),
        info: bufferOf(boxInfo(label)),
        ekm: bufferOf(ephemeralSeed),
      },
      bufferOf(plaintext),
      bufferOf(associatedData),
    );
    return concatBytes(new Uint8Array([boxVersion]), new Uint8Array(enc), new Uint8Array(ct));
  } catch (cause) {
    throw new AppError(
      'BOX_RECIPIENT_INVALID',
      {
        what: 'The message key of the recipient is not a usable X25519 public key.',
        consequence: 'Nothing was encrypted and nothing was sent.',
        remedy:
          "Fetch the recipient's registration (enrolment) from the network again. If it still has this key, the recipient must register again.",
      },
      { cause },
    );
  }
}

/**
 * Returns the plaintext. Returns null if the box was changed, or if the key, label or associated data is wrong.
 * @throws AppError `BOX_NEWER_VERSION`
 */
export async function openBox(
  key: MessageKey,
  label: BoxLabel,
  box: Uint8Array,
  associatedData: Uint8Array = new Uint8Array(),
): Promise<Uint8Array | null> {
  const version = box[0];
  if (version !== undefined && version > boxVersion) {
    throw new AppError(
      'BOX_NEWER_VERSION',
      {
        what: say`The message has format version ${version}, but this version of Vouchsafe reads only format version ${boxVersion}.`,
        consequence: 'It was left unopened.',
        remedy: 'Update Vouchsafe and fetch the message again.',
      },
      { data: { version } },
    );
  }
  if (version !== boxVersion || box.length < boxOverheadBytes || box.length > boxPlaintextBytesMax + boxOverheadBytes) return null;
  const suite = await loadSuite();
  const recipientKey = {
    privateKey: await suite.kem.deserializePrivateKey(bufferOf(key.privateKey)),
    publicKey: await suite.kem.deserializePublicKey(bufferOf(key.publicKey)),
  };
  try {
    const plaintext = await suite.open(
      { recipientKey, enc: bufferOf(box.subarray(1, 1 + encapsulatedBytes)), info: bufferOf(boxInfo(label)) },
      bufferOf(box.subarray(1 + encapsulatedBytes)),
      bufferOf(associatedData),
    );
    return new Uint8Array(plaintext);
  } catch {
    return null; // HPKE does not distinguish a wrong key, a wrong label and a changed byte
  }
}

/** Copies the bytes. On a Node `Buffer`, `slice` would return a view of a shared pool, which holds other data too. */
function bufferOf(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}
