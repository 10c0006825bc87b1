/**
 * Implements the pairing engine with mcl-wasm, which gives the same results as @noble/curves and is two to three times as fast.
 * The JavaScript wrapper of mcl-wasm supports only one curve per process, and the ledger already uses that wrapper for the curve BN254.
 * This file therefore creates a separate WebAssembly instance for the curve BLS12-381.
 * Invariant: group elements are kept in JavaScript arrays, not in WebAssembly memory. The arrays hold mcl's internal representation.
 */
import createModule from 'mcl-wasm/dist/mcl_c.js';
import { assert } from '../base/assert.ts';
import { equalBytes, fromHex, utf8 } from '../base/bytes.ts';
import { DecodeError } from '../base/codec.ts';
import { once } from '../base/once.ts';
import { decodeGroupElement } from './gt-membership.ts';
import { type G1Element, type G2Element, type GtElement, g1Bytes, g2Bytes, type PairingEngine } from './pairing-engine.ts';
import { encodeScalar, type Scalar } from './scalar.ts';

/** An address in the memory of the WebAssembly module. */
type Address = number;
type UnaryOperation = (result: Address, operand: Address) => number;
type BinaryOperation = (result: Address, left: Address, right: Address) => number;
/** Returns 1 for true and 0 for false. */
type Predicate = (element: Address) => number;
/** Returns the number of bytes written, or 0 on failure. */
type Serializer = (buffer: Address, capacity: number, element: Address) => number;
/** Returns the number of bytes read, or 0 on failure. */
type Deserializer = (element: Address, buffer: Address, length: number) => number;

/** The functions that this file uses: mcl's C interface (bn.h), and the helpers that pass values through the module's stack. */
interface MclModule {
  _mclBn_init(curve: number, compiledFor: number): number;
  _mclBn_setETHserialization(enabled: number): void;
  _mclBn_verifyOrderG1(enabled: number): void;
  _mclBn_verifyOrderG2(enabled: number): void;
  _mclBn_setMapToMode(mode: number): number;
  _mclBnFr_deserialize: Deserializer;
  _mclBnG1_deserialize: Deserializer;
  _mclBnG1_serialize: Serializer;
  _mclBnG1_isZero: Predicate;
  _mclBnG1_add: BinaryOperation;
  _mclBnG1_neg: UnaryOperation;
  _mclBnG1_mulCT: BinaryOperation;
  _mclBnG2_deserialize: Deserializer;
  _mclBnG2_serialize: Serializer;
  _mclBnG2_isZero: Predicate;
  _mclBnG2_add: BinaryOperation;
  _mclBnG2_sub: BinaryOperation;
  _mclBnG2_mulCT: BinaryOperation;
  _mclBnG2_hashAndMapToWithDst(result: Address, message: Address, messageLength: number, tag: Address, tagLength: number): number;
  _mclBnGT_deserialize: Deserializer;
  _mclBnGT_serialize: Serializer;
  _mclBnGT_isEqual(left: Address, right: Address): number;
  _mclBnGT_mul: BinaryOperation;
  _mclBnGT_div: BinaryOperation;
  _mclBnGT_pow: BinaryOperation;
  _mclBn_millerLoopVec(result: Address, left: Address, right: Address, count: number): void;
  _mclBn_finalExp: UnaryOperation;
  stackSave(): Address;
  stackRestore(address: Address): void;
  salloc(words: Uint32Array): Address;
  sallocBytes(bytes: Uint8Array): Address;
  sallocArray(words: readonly Uint32Array[]): Address;
  copyFromHeap32(words: Uint32Array, address: Address): void;
  callGetter(predicate: Predicate, words: Uint32Array): number;
  callGetter2(predicate: (left: Address, right: Address) => number, left: Uint32Array, right: Uint32Array): number;
  callOp1(operation: UnaryOperation, result: Uint32Array, operand: Uint32Array): number;
  callOp2(operation: BinaryOperation, result: Uint32Array, left: Uint32Array, right: Uint32Array): number;
  callSerialize(serializer: Serializer, words: Uint32Array): Uint8Array;
  callDeserialize(deserializer: Deserializer, words: Uint32Array, bytes: Uint8Array): void;
}

const curveBls12381 = 5;
/** The value of mcl's MCLBN_COMPILED_TIME_VAR. It is 10 * 4 + 6, because a scalar has four 64-bit words and a coordinate has six. */
const compiledFor = 46;
/** MCL_MAP_TO_MODE_HASH_TO_CURVE, which selects the method of RFC 9380. */
const mapToModeRfc9380 = 5;

const scalarWords = 8;
const coordinateWords = 12;
const g1Words = 3 * coordinateWords;
const g2Words = 6 * coordinateWords;
const gtWords = 12 * coordinateWords;

const words = (element: G1Element | G2Element | GtElement): Uint32Array => {
  assert(element instanceof Uint32Array, 'the element must come from the mcl engine');
  return element;
};
const asG1 = (value: Uint32Array): G1Element => value as unknown as G1Element;
const asG2 = (value: Uint32Array): G2Element => value as unknown as G2Element;
const asGt = (value: Uint32Array): GtElement => value as unknown as GtElement;

/**
 * Swaps the coefficients c0 and c1 of each Fp2 element. mcl writes c1 first, and our format has c0 first.
 * The same swap converts in both directions.
 */
function swapCoefficients(bytes: Uint8Array): Uint8Array {
  const swapped = new Uint8Array(bytes.length);
  for (let offset = 0; offset < bytes.length; offset += 96) {
    swapped.set(bytes.subarray(offset + 48, offset + 96), offset);
    swapped.set(bytes.subarray(offset, offset + 48), offset + 48);
  }
  return swapped;
}

/** Computes a product of pairings with a single final exponentiation. */
function pairingProduct(module: MclModule, factors: Parameters<PairingEngine['pairingProduct']>): GtElement {
  const result = new Uint32Array(gtWords);
  const stack = module.stackSave();
  try {
    const address = module.salloc(result);
    const left = module.sallocArray(factors.map(([point]) => words(point)));
    const right = module.sallocArray(factors.map(([, point]) => words(point)));
    module._mclBn_millerLoopVec(address, left, right, factors.length);
    module._mclBn_finalExp(address, address);
    module.copyFromHeap32(result, address);
  } finally {
    module.stackRestore(stack);
  }
  return asGt(result);
}

function hashToG2(module: MclModule, message: Uint8Array, tag: string): G2Element {
  const result = new Uint32Array(g2Words);
  const tagBytes = utf8(tag);
  const stack = module.stackSave();
  try {
    const address = module.salloc(result);
    const failed = module._mclBnG2_hashAndMapToWithDst(
      address,
      module.sallocBytes(message),
      message.length,
      module.sallocBytes(tagBytes),
      tagBytes.length,
    );
    assert(failed === 0, 'every message must hash to a point of G2');
    module.copyFromHeap32(result, address);
  } finally {
    module.stackRestore(stack);
  }
  return asG2(result);
}

function instantiate(module: MclModule): PairingEngine {
  const binary = (operation: BinaryOperation, left: Uint32Array, right: Uint32Array) => {
    const result = new Uint32Array(left.length);
    module.callOp2(operation, result, left, right);
    return result;
  };
  const unary = (operation: UnaryOperation, operand: Uint32Array) => {
    const result = new Uint32Array(operand.length);
    module.callOp1(operation, result, operand);
    return result;
  };
  const scalarOf = (scalar: Scalar) => {
    const result = new Uint32Array(scalarWords);
    module.callDeserialize(module._mclBnFr_deserialize, result, encodeScalar(scalar));
    return result;
  };

  /** Decodes a point, and accepts only the canonical encoding. Serializing the decoded point must give the input bytes again. */
  const decode = (
    group: string,
    bytes: Uint8Array,
    length: number,
    wordCount: number,
    deserializer: Deserializer,
    serializer: Serializer,
    isIdentity: Predicate,
  ) => {
    if (bytes.length !== length) throw new DecodeError(`an element of ${group} must have ${length} bytes`);
    const result = new Uint32Array(wordCount);
    try {
      module.callDeserialize(deserializer, result, bytes);
    } catch (error) {
      throw new DecodeError(`not an element of ${group}`, { cause: error });
    }
    if (module.callGetter(isIdentity, result) === 1) throw new DecodeError(`the neutral element of ${group} is refused`);
    if (!equalBytes(module.callSerialize(serializer, result), bytes)) throw new DecodeError(`not the encoding of an element of ${group}`);
    return result;
  };
  const decodeG1 = (bytes: Uint8Array) =>
    asG1(decode('G1', bytes, g1Bytes, g1Words, module._mclBnG1_deserialize, module._mclBnG1_serialize, module._mclBnG1_isZero));
  const decodeG2 = (bytes: Uint8Array) =>
    asG2(decode('G2', bytes, g2Bytes, g2Words, module._mclBnG2_deserialize, module._mclBnG2_serialize, module._mclBnG2_isZero));

  const decodeGt = (bytes: Uint8Array) => {
    // Check subgroup membership with gt-membership.ts, because mcl's own check takes three times as long.
    decodeGroupElement(bytes);
    const result = new Uint32Array(gtWords);
    module.callDeserialize(module._mclBnGT_deserialize, result, swapCoefficients(bytes));
    return asGt(result);
  };

  /** The generators in their standard encodings (draft-irtf-cfrg-pairing-friendly-curves, section 4.2.1). */
  const g1 = decodeG1(fromHex('0x97f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb'));
  const g2 = decodeG2(
    fromHex(
      '0x93e02b6052719f607dacd3a088274f65596bd0d09920b61ab5da61bbdc7f5049334cf11213945d57e5ac7d055d042b7e' +
        '024aa2b2f08f0a91260805272dc51051c6e47ad4fa403b02b4510b647ae3d1770bac0326a805bbefd48056c8c121bdb8',
    ),
  );
  const gt = once(() => pairingProduct(module, [[g1, g2]]));

  return {
    name: 'mcl',

    g1,
    addG1: (left, right) => asG1(binary(module._mclBnG1_add, words(left), words(right))),
    negateG1: (point) => asG1(unary(module._mclBnG1_neg, words(point))),
    multiplyG1: (point, scalar) => asG1(binary(module._mclBnG1_mulCT, words(point), scalarOf(scalar))),

    g2,
    addG2: (left, right) => asG2(binary(module._mclBnG2_add, words(left), words(right))),
    subtractG2: (left, right) => asG2(binary(module._mclBnG2_sub, words(left), words(right))),
    multiplyG2: (point, scalar) => asG2(binary(module._mclBnG2_mulCT, words(point), scalarOf(scalar))),
    hashToG2: (message, tag) => hashToG2(module, message, tag),

    get gt() {
      return gt();
    },
    multiplyGt: (left, right) => asGt(binary(module._mclBnGT_mul, words(left), words(right))),
    divideGt: (left, right) => asGt(binary(module._mclBnGT_div, words(left), words(right))),
    powerGt: (base, exponent) => asGt(binary(module._mclBnGT_pow, words(base), scalarOf(exponent))),
    equalGt: (left, right) => module.callGetter2(module._mclBnGT_isEqual, words(left), words(right)) === 1,

    pairingProduct: (...factors) => pairingProduct(module, factors),

    encodeG1: (point) => module.callSerialize(module._mclBnG1_serialize, words(point)),
    encodeG2: (point) => module.callSerialize(module._mclBnG2_serialize, words(point)),
    encodeGt: (element) => swapCoefficients(module.callSerialize(module._mclBnGT_serialize, words(element))),

    decodeG1,
    decodeG2,
    decodeGt,
  };
}

/** Compiles the WebAssembly module and creates an engine with its own instance. */
export async function createMclEngine(): Promise<PairingEngine> {
  const module: MclModule = await createModule({
    cryptoGetRandomValues: () => assert(false, 'mcl must not request randomness outside the Random port'),
  });
  assert(module._mclBn_init(curveBls12381, compiledFor) === 0, 'mcl must support the curve BLS12-381');
  module._mclBn_setETHserialization(1);
  module._mclBn_verifyOrderG1(1);
  module._mclBn_verifyOrderG2(1);
  assert(module._mclBn_setMapToMode(mapToModeRfc9380) === 0, 'mcl must support the hash-to-curve method of RFC 9380');
  return instantiate(module);
}
