/** Compares native signatures with those of @noble/curves, also for input that a dishonest signer has crafted. */
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import { secp256k1 } from '@noble/curves/secp256k1.js';
import { bytesToNumberLE, numberToBytesBE, numberToBytesLE } from '@noble/curves/utils.js';
import { sha512 } from '@noble/hashes/sha2.js';
import { computeAddress } from 'ethers/transaction';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { concatBytes, toHex } from '../../../../../core/base/bytes.ts';
import { addressOfPrivateKey } from '../../../../../core/crypto/key-derivation.ts';
import { nativeCurves, setNativeCurves } from '../../../../../core/crypto/native-curves.ts';
import { requestKeyFrom, signWithRequestKey, verifyRequestSignature } from '../../../../../core/crypto/request-key.ts';
import { AccountKey, signDigest, signerOfDigest } from '../../../../../core/platform/rules/chain/signatures.ts';
import { enableNativeCurves } from '../../../../../core/platform/system/node-curves.ts';
import { nodeEd25519 } from '../../../../../core/platform/system/node-ed25519.ts';

const bytes32 = fc.uint8Array({ minLength: 32, maxLength: 32 });

/** Runs `work` without native code and with it, and returns the result after checking that both agree. */
function inBothWays<Result>(work: () => Result): Result {
  setNativeCurves({});
  const reference = work();
  enableNativeCurves();
  expect(work()).toStrictEqual(reference);
  return reference;
}

describe('Ed25519', () => {
  const { BASE, Fn, Fp } = ed25519.Point;
  const smallOrderPoints = ED25519_TORSION_SUBGROUP.map((point) => ed25519.Point.fromHex(point));

  function verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    const verdict = inBothWays(() => verifyRequestSignature(publicKey, message, signature));
    expect(verdict).toBe(ed25519.verify(signature, message, publicKey, { zip215: false }));
    return verdict;
  }

  /** Signs as RFC 8032 does, but with any encodings of the key and of the nonce's point. */
  function craft(secret: bigint, publicKey: Uint8Array, nonce: bigint, noncePoint: Uint8Array, message: Uint8Array): Uint8Array {
    const challenge = bytesToNumberLE(sha512(concatBytes(noncePoint, publicKey, message)));
    return concatBytes(noncePoint, numberToBytesLE(Fn.create(nonce + challenge * secret), 32));
  }

  test('makes the same keys and signatures, and refuses a changed bit', async () => {
    const property = fc.property(bytes32, fc.uint8Array(), fc.nat(8 * 96 - 1), (seed, message, bit) => {
      const key = inBothWays(() => requestKeyFrom(seed));
      const signature = inBothWays(() => signWithRequestKey(key, message));
      expect(nodeEd25519.verify(key.publicKey, message, signature)).toBe(true);
      const changed = concatBytes(key.publicKey, signature).map((byte, index) => (index === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
      expect(verify(changed.subarray(0, 32), message, changed.subarray(32))).toBe(false);
    });
    await fc.assert(property, { numRuns: 40 });
  });

  test('refuses every encoding of a key of small order, for which anybody can sign', () => {
    const coordinates = [...smallOrderPoints.map(({ y }) => y), Fp.ORDER, Fp.ORDER + 1n];
    for (const encoding of coordinates.flatMap((y) => [y, y + 2n ** 255n])) {
      const publicKey = numberToBytesLE(encoding, 32);
      // Such a signature meets the native equation for at least one message in eight.
      for (let index = 0; index < 32; index++) {
        const message = Uint8Array.of(index);
        expect(verify(publicKey, message, craft(0n, publicKey, 1n, BASE.toBytes(), message))).toBe(false);
      }
    }
  });

  test('refuses a signature that is not canonical', () => {
    const publicKey = BASE.multiply(7n).toBytes();
    const message = Uint8Array.of(1);
    for (const zero of [Fp.ORDER + 1n, 1n + 2n ** 255n])
      expect(verify(publicKey, message, craft(7n, publicKey, 0n, numberToBytesLE(zero, 32), message))).toBe(false);
    const signature = craft(7n, publicKey, 1n, BASE.toBytes(), message);
    expect(verify(publicKey, message, signature)).toBe(true);
    signature.set(numberToBytesLE(bytesToNumberLE(signature.subarray(32)) + Fn.ORDER, 32), 32);
    expect(verify(publicKey, message, signature)).toBe(false);
  });

  test('accepts a signature whose signer has added a point of small order, as released versions do', () => {
    const message = Uint8Array.of(1);
    for (const point of smallOrderPoints) {
      const publicKey = BASE.multiply(7n).add(point).toBytes();
      expect(verify(publicKey, message, craft(7n, publicKey, 1n, BASE.add(point).toBytes(), message))).toBe(true);
    }
  });
});

describe('secp256k1', () => {
  const { ORDER } = secp256k1.Point.Fn;
  const scalar = fc.bigInt(1n, ORDER - 1n).map((value) => numberToBytesBE(value, 32));

  test('is native on the platforms for which the package has a binary', () => {
    enableNativeCurves();
    const hasBinary = ['darwin-arm64', 'linux-x64', 'win32-x64'].includes(`${process.platform}-${process.arch}`);
    expect(nativeCurves().secp256k1 !== undefined).toBe(hasBinary);
  });

  test('makes the same addresses and signatures', async () => {
    const property = fc.property(scalar, scalar.map(toHex), (privateKey, digest) => {
      const address = inBothWays(() => addressOfPrivateKey(privateKey));
      expect(inBothWays(() => computeAddress(new AccountKey(privateKey)).toLowerCase())).toBe(address);
      const signature = inBothWays(() => signDigest({ privateKey, address }, digest));
      expect(inBothWays(() => signerOfDigest(signature, digest))).toBe(address);
    });
    await fc.assert(property, { numRuns: 40 });
  });

  test('recovers the same signer, or none, from any signature', async () => {
    const edges = [0n, 1n, secp256k1.Point.BASE.x, ORDER / 2n, ORDER / 2n + 1n, 2n ** 255n, ORDER - 1n, ORDER, 2n ** 256n - 1n];
    const word = fc.oneof(bytes32, fc.constantFrom(...edges.map((value) => numberToBytesBE(value, 32))));
    const ending = fc.constantFrom<number[]>([], [0], [1], [2], [27], [28], [29], [37], [27, 0]);
    const property = fc.property(word, word, ending, word, (r, s, v, digest) => {
      inBothWays(() => signerOfDigest(toHex(concatBytes(r, s, Uint8Array.from(v))), toHex(digest)));
    });
    await fc.assert(property, { numRuns: 500 });
  });
});
