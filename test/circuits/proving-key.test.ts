/**
 * Tests the prover with proving keys that are unusual, malformed, or built to reveal the witness.
 * The tests give the prover the correct hash of each key, so no key is refused because of its hash.
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { bn254 } from '@noble/curves/bn254.js';
import { numberToBytesLE } from '@noble/curves/utils.js';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { preparedKeys } from '../../circuits/prepared-keys.ts';
import type { ArtifactFile } from '../../core/platform/proving/artifact-files.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { type ProofEngine, WITNESS_HEADER_BYTES } from '../../core/platform/proving/proof-engine.ts';
import { ProofJobs } from '../../core/platform/proving/proof-jobs.ts';
import { createProver, decimalInputs } from '../../core/platform/proving/prover.ts';
import { SnarkjsProver } from '../../core/platform/proving/snarkjs-prover.ts';
import { createWasmProver } from '../../core/platform/proving/wasm-prover.ts';
import { provingFiles, readingsExample } from './readings-example.ts';
import { calculateWitness, witnessValues } from './witness.ts';

const circuit = 'small-readings';
const files = await provingFiles(circuit);
const { verifyingKey } = await preparedKeys(circuit);
const hash = await loadPoseidon();
const statement = readingsExample(circuit, hash);
const folder = mkdtempSync(path.join(os.tmpdir(), 'vouchsafe-proving-key-'));
const ALL = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
/** The fast prover cannot read the matrices before the header, so this order forces the fallback to snarkjs. */
const FOR_SNARKJS = [1, 4, 2, 3, 5, 6, 7, 8, 9, 10];
const G1_BYTES = 64;
/** The byte ranges of points in section 2 of the key file. */
const header = { alpha1: [84, 148], beta1: [148, 212], gamma2: [340, 468], delta1: [468, 532], delta2: [532, 660] } as const;

let provingKey = files.provingKey;
const prover = createProver(async () => ({ ...files, provingKey }));
const engine = createWasmProver() as ProofEngine;
afterAll(async () => {
  await Promise.all([prover.close(), engine.close()]);
  rmSync(folder, { recursive: true });
});

/** Returns the key file with its sections in the given `order`. `changes` maps a section's type to a function that changes its content. */
function keyWith(order: readonly number[], changes: Record<number, (content: Buffer) => Buffer> = {}): Buffer {
  const original = readFileSync(files.provingKey.path);
  const sections = new Map<number, Buffer>();
  for (let at = 12; at < original.length; at += 12 + original.readUInt32LE(at + 4))
    sections.set(original.readUInt32LE(at), original.subarray(at + 12, at + 12 + original.readUInt32LE(at + 4)));
  const words = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  const parts = order.flatMap((type) => {
    const content = changes[type]?.(sections.get(type) as Buffer) ?? (sections.get(type) as Buffer);
    return [words(type, content.length, 0), content];
  });
  return Buffer.concat([Buffer.from('zkey'), words(1, order.length), ...parts]);
}

function saved(bytes: Buffer): ArtifactFile {
  const file = path.join(folder, 'key');
  writeFileSync(file, bytes);
  return { path: file, bytes: bytes.length, sha256: `0x${createHash('sha256').update(bytes).digest('hex')}` };
}

describe('the key loader', () => {
  it('accepts sections in the order in which snarkjs writes them', async () => {
    provingKey = saved(keyWith([1, 2, 4, 3, 9, 8, 5, 6, 7, 10]));
    expect(await prover.verify(verifyingKey, statement.publicSignals, await prover.prove(circuit, statement))).toBe(true);
    expect(await prover.engine()).toBe('webassembly');
  });

  it.each<[string, () => Buffer]>([
    ['a truncated file', () => keyWith(ALL).subarray(0, -1000)],
    ['a missing section', () => keyWith(ALL.filter((type) => type !== 7))],
    ['matrices before the header', () => keyWith([1, 4, 2, 3, 5, 6, 7, 8, 9])],
    ['a second header', () => keyWith([...ALL, 2])],
    ['repeated matrices', () => keyWith([...ALL, 4])],
    ['too few points', () => keyWith(ALL, { 9: (points) => points.subarray(64) })],
    ['too many points', () => keyWith(ALL, { 5: (points) => Buffer.concat([points, points]) })],
    ['a section larger than the file', () => keyWith(ALL).fill(255, 16, 24)],
    ['a row outside the domain', () => keyWith(ALL, { 4: (entries) => entries.fill(255, 8, 12) })],
    ['a column outside the witness', () => keyWith(ALL, { 4: (entries) => entries.fill(255, 12, 16) })],
  ])('refuses %s', async (_, key) => {
    await expect(engine.load(saved(key()))).rejects.toThrow('the fast prover cannot use this proving key');
  });
});

it('the fast prover erases the witness from its memory after a proof, also after a cancelled one', async () => {
  const instances = vi.spyOn(WebAssembly, 'Instance');
  const watched = createWasmProver() as ProofEngine;
  const [, imports] = instances.mock.calls[0] ?? [];
  const { memory } = (imports as { env: { memory: WebAssembly.Memory } }).env;
  instances.mockRestore();
  onTestFinished(() => watched.close());
  await watched.load(files.provingKey);
  const before = Buffer.from(new Uint8Array(memory.buffer));
  const witness = await calculateWitness(circuit, statement.inputs);
  const values = witness.subarray(WITNESS_HEADER_BYTES);
  // Values derived from the witness have many forms, so every byte that a proof has changed must be zero.
  const leftover = () => new Uint8Array(memory.buffer).findIndex((byte, address) => byte !== 0 && byte !== before[address]);

  const proving = watched.prove(witness, new AbortController().signal);
  expect(Buffer.from(memory.buffer).includes(values)).toBe(true);
  await proving;
  expect(leftover()).toBe(-1);

  const stop = new AbortController();
  const cancelled = watched.prove(witness, stop.signal);
  stop.abort(new Error('cancelled'));
  await expect(cancelled).rejects.toThrow('cancelled');
  expect(leftover()).toBe(-1);
});

/** Returns a point of G2's curve that is outside the prime-order group, in the encoding of a key file. */
function pointOutsideGroup(): Buffer {
  const { Fp, Fp2 } = bn254.fields;
  const x = Fp2.ONE;
  const y = Fp2.sqrt(Fp2.add(x, bn254.G2.Point.CURVE().b));
  return Buffer.concat([x.c0, x.c1, y.c0, y.c1].map((value) => numberToBytesLE(Fp.create(value << 256n), 32)));
}

/** Returns a change of section 8 that gives a private wire a wrong point. Point C then leaks the wire's value, unless that is 0. */
function leaking(wire: number): (points: Buffer) => Buffer {
  const start = (wire - 1 - statement.publicSignals.length) * G1_BYTES;
  return (points) => points.fill(Buffer.from(points.subarray(0, G1_BYTES)), start, start + G1_BYTES);
}

describe('a hostile key', () => {
  const refusal = (reason: string) => ({ code: 'PROOF_KEY_FAULTY', data: { reason } });
  const notHidden = refusal('the proving key would not hide the data');
  const invalid = refusal('the proof does not verify');
  const other = readingsExample(circuit, hash, 1);
  /** A private wire that is 0 for `statement`, but not for `other`. */
  let wire: number;

  beforeAll(async () => {
    const values = witnessValues(await calculateWitness(circuit, statement.inputs));
    const otherValues = witnessValues(await calculateWitness(circuit, other.inputs));
    wire = values.findIndex((value, index) => value === 0n && otherValues[index] !== 0n);
  });

  it.each<[string, () => Buffer | number]>([
    ['is zero', () => 0],
    ['is outside its group', pointOutsideGroup],
  ])('yields no proof if delta %s', async (_, delta) => {
    provingKey = saved(keyWith(ALL, { 2: (points) => points.fill(delta(), ...header.delta2) }));
    await expect(prover.prove(circuit, statement)).rejects.toMatchObject(notHidden);
  });

  it('cannot turn off the verification with points at infinity', async () => {
    const withZeros = (points: Buffer) => points.fill(0, ...header.alpha1).fill(0, ...header.gamma2);
    provingKey = saved(keyWith(ALL, { 2: withZeros, 8: leaking(wire) }));
    await expect(prover.prove(circuit, other)).rejects.toMatchObject(invalid);
  });

  it('yields no proof from snarkjs if its two copies of delta disagree', async () => {
    const withOtherDelta = (points: Buffer) => points.fill(Buffer.from(points.subarray(...header.alpha1)), ...header.delta1);
    provingKey = saved(keyWith(FOR_SNARKJS, { 2: withOtherDelta }));
    await expect(prover.prove(circuit, statement)).rejects.toMatchObject(invalid);
  });

  it('cannot put a private value into a proof, but can fail for chosen data', async () => {
    provingKey = saved(keyWith(ALL, { 8: leaking(wire) }));
    expect(await prover.verify(verifyingKey, statement.publicSignals, await prover.prove(circuit, statement))).toBe(true);
    await expect(prover.prove(circuit, other)).rejects.toMatchObject(invalid);
  });

  it('gets no slow second attempt after an invalid proof', async () => {
    const jobs = new ProofJobs();
    onTestFinished(() => jobs.close());
    const secondAttempt = vi.spyOn(SnarkjsProver.prototype, 'load');
    const proved = { inputs: decimalInputs(other.inputs), publicSignals: other.publicSignals.map(String) };
    const job = { kind: 'prove', ...proved, ...files, provingKey: saved(keyWith(ALL, { 8: leaking(wire) })) } as const;
    expect(await jobs.perform(job, new AbortController().signal)).toMatchObject({ kind: 'faulty-key' });
    expect(secondAttempt).not.toHaveBeenCalled();
  });

  it('cannot make point A of a proof predictable, even if the key forces the fallback to snarkjs', async () => {
    const withoutDelta = (points: Buffer) => points.fill(0, ...header.beta1).fill(0, ...header.delta1);
    provingKey = saved(keyWith(FOR_SNARKJS, { 2: withoutDelta, 6: (points) => points.fill(0) }));
    const first = await prover.prove(circuit, statement);
    const second = await prover.prove(circuit, statement);
    expect(await prover.engine()).toBe('snarkjs');
    expect(await prover.verify(verifyingKey, statement.publicSignals, first)).toBe(true);
    expect(first.pi_a).not.toEqual(second.pi_a);
  });
});
