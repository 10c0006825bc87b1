/**
 * The interface for AES-256-GCM (NIST SP 800-38D), with 96-bit nonces and 128-bit tags.
 * Callers must never reuse a (key, nonce) pair. Each key is derived for only one file or document.
 * Nonces therefore need to be unique only within that file or document, and need not be random.
 */

export const aeadKeyBytes = 32;
export const aeadNonceBytes = 12;
export const aeadTagBytes = 16;

/** A key that is ready for use. The caller supplies the output arrays and can reuse them, so memory use does not grow with file size. */
export interface AeadKey {
  /** Encrypts into `sealed`, which is {@link aeadTagBytes} longer than `plaintext` and ends with the tag. */
  sealInto(sealed: Uint8Array, nonce: Uint8Array, associatedData: Uint8Array, plaintext: Uint8Array): void;
  /**
   * Decrypts into `plaintext`, which is {@link aeadTagBytes} shorter than `sealed`. If the tag is invalid, zeroes `plaintext` and
   * returns false.
   */
  openInto(plaintext: Uint8Array, nonce: Uint8Array, associatedData: Uint8Array, sealed: Uint8Array): boolean;
}

/** Creates an {@link AeadKey} from {@link aeadKeyBytes} raw bytes. */
export interface Aead {
  key(bytes: Uint8Array): AeadKey;
}
