/**
 * Runs a single-party Groth16 setup and writes the keys in the "zkey" format of snarkjs. Anyone who knows the setup's secrets can forge
 * proofs, so these keys are for development networks only. Other networks need a multi-party setup ceremony.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { invert } from '@noble/curves/abstract/modular.js';
import type { VerifyingKey } from '../core/proofs/verifying-key.ts';

/**
 * The number of random bytes for the four secrets tau, alpha, beta and delta. Each secret starts as a little-endian number of 64 bytes,
 * which is reduced modulo the field order. The number is twice as long as a field element, so the reduction leaves no noticeable bias.
 */
export const SECRET_BYTES = 4 * 64;

const PAGE_BYTES = 65536;

/** The exports of groth16/development-key.cpp. Each C++ pointer is passed as a number. */
interface KeyModule {
  readonly __heap_base: { readonly value: number };
  usable(): number;
  make(secrets: number, r1cs: number, size: number): number;
  address(): number;
}

/** Makes the proving key for the circuit `r1cs`, and writes it to `file`. Overwrites `secrets` with zeros. Returns the verifying key. */
export function writeProvingKey(r1cs: Uint8Array, secrets: Uint8Array, file: string): VerifyingKey {
  const memory = new WebAssembly.Memory({ initial: 32 + Math.ceil(r1cs.length / PAGE_BYTES), maximum: 65536, shared: true });
  const code = new WebAssembly.Module(readFileSync(new URL('./groth16/development-key.wasm', import.meta.url)));
  const module = new WebAssembly.Instance(code, { env: { memory } }).exports as unknown as KeyModule;
  if (module.usable() === 0)
    throw new Error('This computer cannot make proving keys: its processor has no fused multiply-add instruction.');
  const secretsAt = Math.ceil(module.__heap_base.value / 64) * 64;
  const r1csAt = secretsAt + SECRET_BYTES;
  try {
    new Uint8Array(memory.buffer).set(secrets, secretsAt);
    secrets.fill(0);
    new Uint8Array(memory.buffer).set(r1cs, r1csAt);
    // WebAssembly returns values of 2^31 and above as negative numbers.
    const length = module.make(secretsAt, r1csAt, r1cs.length) >>> 0;
    if (length === 0) throw new Error('The r1cs file is damaged, or was not compiled for the curve BN254.');
    const key = Buffer.from(new Uint8Array(memory.buffer, module.address() >>> 0, length));
    writeFileSync(file, key);
    return verifyingKey(key);
  } finally {
    new Uint8Array(memory.buffer).fill(0);
  }
}

/** Extracts the verifying key from sections 2 and 3 of a proving key, and converts the coordinates from Montgomery form. */
function verifyingKey(key: Buffer): VerifyingKey {
  const number = (at: number): bigint => [24, 16, 8, 0].reduce((value, word) => (value << 64n) | key.readBigUInt64LE(at + word), 0n);
  const header = 12 + (12 + 4) + 12;
  const order = number(header + 4);
  const radixInverse = invert(1n << 256n, order);
  const coordinate = (at: number): string => ((number(at) * radixInverse) % order).toString();
  const g1 = (at: number): string[] => [coordinate(at), coordinate(at + 32), '1'];
  const g2 = (at: number): string[][] => [
    [coordinate(at), coordinate(at + 32)],
    [coordinate(at + 64), coordinate(at + 96)],
    ['1', '0'],
  ];
  const publicCount = key.readUInt32LE(header + 76);
  const points = header + 84;
  return {
    protocol: 'groth16',
    curve: 'bn128',
    nPublic: publicCount,
    vk_alpha_1: g1(points),
    vk_beta_2: g2(points + 128),
    vk_gamma_2: g2(points + 256),
    vk_delta_2: g2(points + 448),
    IC: Array.from({ length: publicCount + 1 }, (_, index) => g1(points + 576 + 12 + 64 * index)),
  } as VerifyingKey;
}
