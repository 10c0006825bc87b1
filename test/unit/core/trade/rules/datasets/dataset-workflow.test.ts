/** A dataset becomes ready only after enough proxies store it and the chain has its record. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { AppError } from '../../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import type { ErrorCode } from '../../../../../../core/base/error-codes/index.ts';
import { setUp } from '../../../../../../core/crypto/identity-encryption.ts';
import { addressOfPrivateKey } from '../../../../../../core/crypto/key-derivation.ts';
import { createMclEngine } from '../../../../../../core/crypto/mcl-engine.ts';
import type { ChainDataRecord } from '../../../../../../core/platform/rules/chain/chain-reader.ts';
import { unrecordedLifetimeMs } from '../../../../../../core/platform/rules/messages/proxy-messages.ts';
import type { TransferOptions } from '../../../../../../core/platform/rules/messages/service-ports.ts';
import { advance } from '../../../../../../core/platform/rules/workflows/workflow.ts';
import type { DatasetWork, ReadyDataset } from '../../../../../../core/trade/rules/datasets/dataset-record.ts';
import { contextOfDataset, type DatasetPorts, datasetMachine } from '../../../../../../core/trade/rules/datasets/dataset-workflow.ts';
import { generateIdentityKey } from '../../../../../kit/released/first-identity-key.ts';
import { seededRandom } from '../../../../../kit/runner/seeded-random.ts';

const failure = (code: ErrorCode) => new AppError(code, { what: 'It failed.', consequence: 'None.', remedy: 'None.' });
const bytes = (last: number, length: number): Hex => `0x${String(last).padStart(2 * length, '0')}`;
const START_MS = 1_800_000_000_000;
const engine = await createMclEngine();
const random = seededRandom('dataset workflow');
const { masterSecret, publicParameters } = setUp(engine, random);
const privateKey = random.bytes(32);
const account = { privateKey, address: addressOfPrivateKey(privateKey) };
const imported = { state: 'imported', datasetId: bytes(1, 32), salt: bytes(2, 32), owner: account.address } as DatasetWork;

/** Creates a network with a threshold of two proxies. `send` stands for the transaction that records the dataset. */
function publish(online: readonly boolean[], send: () => void = () => undefined, recorded: Partial<ChainDataRecord> = {}) {
  const clock = { elapsedMs: 0, nowMs: () => START_MS + clock.elapsedMs };
  const saved: DatasetWork[] = [];
  const progress: number[] = [];
  const signals: (AbortSignal | undefined)[] = [];
  const givenUp: number[] = [];
  const uploaded: number[] = [];
  const proxies = online.map((isOnline, position) => ({
    uploadedBytes: async (): Promise<number> => (isOnline ? 0 : setImmediate().then(() => Promise.reject(failure('SERVICE_UNREACHABLE')))),
    putHeader: async () => undefined,
    giveUpIfSilent: () => givenUp.push(position),
    uploadCiphertext: async ({ onProgress, signal }: TransferOptions) => {
      signals.push(signal);
      uploaded.push(position);
      onProgress?.(900, 900);
    },
  }));
  const perform = async () => {
    send();
    return { blockNumber: 12 };
  };
  const ports = {
    documents: { save: async (_: unknown, work: DatasetWork) => saved.push(work) },
    files: {
      commit: async () => ({ datasetRoot: 4n, payloadBytes: 800, manifestHash: bytes(6, 32) }),
      encrypt: async () => ({ sha256: bytes(5, 32), bytes: 900 }),
      ciphertextPath: () => 'encrypted',
    },
    network: { chain: { chainId: 1 }, contracts: { dataRecords: bytes(3, 20) }, threshold: 2 },
    engine,
    parameters: publicParameters,
    chain: { dataRecord: async () => ({ ...saved.at(-1), datasetRoot: 4n, ...recorded }) },
    outbox: { perform },
    pkg: { identityKey: async (_: unknown, identity: string) => generateIdentityKey(engine, masterSecret, identity, random) },
    proxies: () => proxies,
    keysOf: () => ({ account }),
    clock,
    random,
    transfer: { onProgress: (done: number) => progress.push(done) },
  } as unknown as DatasetPorts;
  return { run: () => advance(datasetMachine(ports), imported), saved, progress, signals, givenUp, clock, ports, proxies, uploaded };
}

function reject(): never {
  throw failure('CHAIN_TRANSACTION_REJECTED');
}

test('stores each step, uploads to as many proxies as the threshold, and reports their mean progress', async () => {
  const { run, saved, progress, uploaded } = publish([true, true, true]);
  const ready = (await run()) as ReadyDataset;
  expect(saved.map(({ state }) => state)).toEqual(['committed', 'encrypted', 'uploaded', 'recorded', 'ready']);
  expect(ready).toMatchObject({ recordedAt: START_MS / 1000, recordedInBlock: 12, ciphertextBytes: 900, hasInnerKey: true });
  expect(contextOfDataset(ready)).toMatchObject({ datasetRoot: bytes(4, 32), plaintextLength: 8258n, chunkSize: 65_536 });
  expect(uploaded).toEqual([0, 1]);
  expect(progress).toEqual([450, 900]);
});

test('passes a cancellation on to the uploads', async () => {
  const { run, ports, signals } = publish([true, true]);
  const controller = new AbortController();
  Object.assign(ports.transfer, { signal: controller.signal, onProgress: () => controller.abort('cancelled') });
  await run();
  expect(signals.map((signal) => signal?.reason)).toEqual(['cancelled', 'cancelled']);
});

test('begins no upload after a cancellation', async () => {
  const { run, ports, uploaded } = publish([true, true]);
  Object.assign(ports.transfer, { signal: AbortSignal.abort('cancelled') });
  await expect(run()).rejects.toBe('cancelled');
  expect(uploaded).toEqual([]);
});

test('needs as many proxies as the threshold, and then gives up on silent ones', async () => {
  const { run, givenUp } = publish([true, false, true]);
  expect(await run()).toMatchObject({ state: 'ready' });
  expect(givenUp).toEqual([1]);
  await expect(publish([true, false, false]).run()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
});

test('prefers the proxies that have a part of the file', async () => {
  const { run, proxies, uploaded } = publish([true, true, true, true]);
  for (const [position, proxy] of proxies.entries()) proxy.uploadedBytes = async () => [0, 100, 0, 900][position] ?? 0;
  await run();
  expect(uploaded).toEqual([3, 1]);
});

test.each([
  ['takes the next proxy if an upload fails at once', 0, 9, [1, 2]],
  ['resumes an interrupted upload at the same proxy', 100, 2, [1, 0]],
  ['takes the next proxy if an upload is interrupted three times', 100, 3, [1, 2]],
])('%s', async (_, partBytes, failures, expected) => {
  const { run, proxies, uploaded } = publish([true, true, true, true]);
  const { uploadCiphertext } = proxies[0] as (typeof proxies)[number];
  let attempts = 0;
  Object.assign(proxies[0] ?? {}, {
    uploadedBytes: async () => (attempts > 0 ? partBytes : 0),
    uploadCiphertext: (file: TransferOptions) =>
      ++attempts > failures ? uploadCiphertext(file) : Promise.reject(failure('SERVICE_UNREACHABLE')),
  });
  await run();
  expect(uploaded).toEqual(expected);
});

test('does not report the interruption of an upload that has succeeded since', async () => {
  const { run, proxies } = publish([true, true]);
  const interruptions = [failure('SERVICE_UNREACHABLE')];
  for (const [position, proxy] of proxies.entries()) {
    proxy.uploadedBytes = async () => 100;
    proxy.uploadCiphertext = async () => {
      const error = position === 0 ? interruptions.pop() : failure('PROXY_STORAGE_FULL');
      if (error !== undefined) throw error;
    };
  }
  await expect(run()).rejects.toMatchObject({ code: 'PROXY_STORAGE_FULL' });
});

test('continues if another account has sent the same record first', async () => {
  expect(await publish([true, true], reject).run()).toMatchObject({ state: 'ready', recordedInBlock: null });
});

test.each<Partial<ChainDataRecord>>([{ owner: '0x09' }, { datasetRoot: 9n }, { headerHash: '0x09' }, { ciphertextHash: '0x09' }])(
  'stops if the chain has a different record (%o)',
  async (recorded) => {
    await expect(publish([true, true], reject, recorded).run()).rejects.toMatchObject({ code: 'CHAIN_TRANSACTION_REJECTED' });
  },
);

test.each([
  [unrecordedLifetimeMs / 2, 2],
  [unrecordedLifetimeMs / 2 + 1, 4],
])('if the dataset is recorded %i ms after its encryption, two proxies get %i uploads', async (elapsedMs, uploads) => {
  const { run, clock, signals } = publish([true, true], () => Object.assign(clock, { elapsedMs }));
  await run();
  expect(signals).toHaveLength(uploads);
});
