/**
 * Holds the optional native implementations of Ed25519 and secp256k1 signatures, which are about twenty times faster than JavaScript.
 * A process registers them once, when it starts. Without them, the callers use @noble/curves.
 * Invariant: a caller returns the same result with and without native code. The choice cannot change what a test or a simulation does, so
 * it is global state, unlike the clock or the disk, which are passed as arguments.
 */

/** Ed25519 (RFC 8032). Keys have 32 bytes, and signatures have 64. */
export interface NativeEd25519 {
  publicKey(privateKey: Uint8Array): Uint8Array;
  sign(privateKey: Uint8Array, message: Uint8Array): Uint8Array;
  /** Requires a canonical signature, but may accept a public key that has a small order or is not canonical. */
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

/** ECDSA on secp256k1. Public keys are uncompressed, and a signature is r followed by s. Each method throws for invalid input. */
export interface NativeSecp256k1 {
  publicKey(privateKey: Uint8Array): Uint8Array;
  /**
   * Signs deterministically (RFC 6979), with the lower of the two possible values of s.
   * If the digest is not below the group's order, libraries make different but equally valid signatures. This affects one digest in 2^128.
   */
  sign(privateKey: Uint8Array, digest: Uint8Array): { readonly signature: Uint8Array; readonly recoveryId: number };
  recover(digest: Uint8Array, signature: Uint8Array, recoveryId: number): Uint8Array;
}

/** A curve is undefined if this platform has no native code for it. */
export interface NativeCurves {
  readonly ed25519?: NativeEd25519 | undefined;
  readonly secp256k1?: NativeSecp256k1 | undefined;
}

let curves: NativeCurves = {};

export function setNativeCurves(native: NativeCurves): void {
  curves = native;
}

export function nativeCurves(): NativeCurves {
  return curves;
}
