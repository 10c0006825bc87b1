/** Concurrent callers prove each segment once. The files are real, and the test decides when a proof ends. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { randomKey } from '../../../../../core/platform/system/keyed-file.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { proveSegments } from '../../../../../core/platform/tables/readings-ahead.ts';
import type { ReadingsProofs } from '../../../../../core/proofs/conditions/statements.ts';
import { type Prover, proofShape } from '../../../../../core/proofs/proof.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

const home = mkdtempSync(join(tmpdir(), 'vouchsafe-readings-'));
afterAll(() => rmSync(home, { recursive: true }));
const SEGMENTS = 3;
const KEY: Hex = `0x${'11'.repeat(32)}`;
const patiently = { timeout: 60_000 };
const point = ['1', '2', '1'];
const pair = ['1', '0'];
const proof = proofShape.parse({ pi_a: point, pi_b: [pair, pair, pair], pi_c: point, protocol: 'groth16', curve: 'bn128' });
const proofs: ReadingsProofs = { summary: 0n, states: [], statement: (segment) => ({ publicSignals: [BigInt(segment)], inputs: {} }) };

/** Makes a dataset whose proofs wait for `gate`. */
function heldProofs() {
  const datasetId: Hex = `0x00${randomKey().slice(4)}`;
  const gate = Promise.withResolvers<void>();
  const prove = vi.fn<Prover['prove']>(async (_circuit, _statement, options) => {
    const cancelled = new Promise((_, reject) => options?.signal?.addEventListener('abort', () => reject(options.signal?.reason)));
    await Promise.race([gate.promise, cancelled]);
    return proof;
  });
  const prover = { prove } as unknown as Prover;
  const open = new HomeTables(home, loadPoseidon, testKeys);
  const call = ({ name = '0', key = KEY, tables = open } = {}) => {
    const controller = new AbortController();
    const onDone = vi.fn();
    const segments = { datasetId, circuit: 'readings', name, proofs, from: 0, until: SEGMENTS };
    const outcome = proveSegments({ tables, prover, key }, segments, controller.signal, onDone).then(
      (proved) => proved.map(({ publicSignals }) => publicSignals).join(),
      (error: unknown) => error,
    );
    return { outcome, onDone, cancel: () => controller.abort('cancelled') };
  };
  const begun = (count: number) => expect.poll(() => prove.mock.calls.length, patiently).toBe(count);
  return { gate, prove, call, begun };
}

test.each([1, 3, 20])('proves each segment once for %i callers, and reports each segment to each caller', async (count) => {
  const { gate, prove, call } = heldProofs();
  gate.resolve();
  for (const { outcome, onDone } of Array.from({ length: count }, () => call())) {
    expect(await outcome).toBe('0,1,2');
    expect(onDone).toHaveBeenCalledTimes(SEGMENTS);
  }
  expect(prove).toHaveBeenCalledTimes(SEGMENTS);
});

test('loses no proof if the first caller cancels', async () => {
  const { gate, prove, call, begun } = heldProofs();
  const first = call();
  await begun(2);
  const second = call();
  first.cancel();
  expect(await first.outcome).toBe('cancelled');
  gate.resolve();
  expect(await second.outcome).toBe('0,1,2');
  expect(first.onDone).not.toHaveBeenCalled();
  expect(prove).toHaveBeenCalledTimes(SEGMENTS);
});

test('stops the prover if all callers cancel, and begins again for a new caller', async () => {
  const { gate, prove, call, begun } = heldProofs();
  const callers = [call(), call()];
  await begun(2);
  for (const { cancel } of callers) cancel();
  for (const { outcome } of callers) expect(await outcome).toBe('cancelled');
  expect(prove.mock.settledResults.map(({ type }) => type)).toEqual(['rejected', 'rejected']);
  gate.resolve();
  expect(await call().outcome).toBe('0,1,2');
});

test('gives all callers the error of a failed proof, and tries again for the next caller', async () => {
  const { gate, prove, call } = heldProofs();
  prove.mockRejectedValueOnce('crashed');
  for (const { outcome } of [call(), call()]) expect(await outcome).toBe('crashed');
  gate.resolve();
  expect(await call().outcome).toBe('0,1,2');
});

test('shares no proof between columns or proving keys, and finds the stored ones after a restart', async () => {
  const { gate, prove, call } = heldProofs();
  gate.resolve();
  await Promise.all([call(), call({ name: '1' }), call({ key: `0x${'22'.repeat(32)}` })].map(({ outcome }) => outcome));
  expect(prove).toHaveBeenCalledTimes(3 * SEGMENTS);
  expect(await call({ tables: new HomeTables(home, loadPoseidon, testKeys) }).outcome).toBe('0,1,2');
  expect(prove).toHaveBeenCalledTimes(3 * SEGMENTS);
});
