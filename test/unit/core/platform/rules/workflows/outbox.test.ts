/**
 * Tests the outbox, which signs, stores and sends the transaction of each workflow step. The outbox performs a step exactly once, unless
 * the caller asks it to repeat a finished step. This rule must hold even if steps run concurrently, the chain is unreachable, or two
 * machines use the same recovery phrase.
 */
import { beforeEach, expect, test, vi } from 'vitest';
import { AppError } from '../../../../../../core/base/app-error.ts';
import { type Hex, toBigEndian, toHex } from '../../../../../../core/base/bytes.ts';
import type {
  ChainCall,
  ContractCall,
  SignedTransaction,
  TransactionFate,
  TransactionSender,
} from '../../../../../../core/platform/rules/chain/chain.ts';
import { Outbox } from '../../../../../../core/platform/rules/workflows/outbox.ts';
import { freshPseudonym, MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

const { account } = freshPseudonym();
const call = (method: 'claim' | 'expire' | 'refund' | 'revoke'): ContractCall => ({ contract: 'sharingMarket', method, arguments: [1] });
const withdrawal = (to: Hex): ContractCall => ({ contract: 'sharingMarket', method: 'withdraw', arguments: [to] });
const step = call('claim');
const powerLoss = new Error('power loss');

let documents: MemoryDocuments;
let nonce: number;
/** Maps the hash of each signed transaction to its contract call. */
let calls: Map<Hex, ChainCall>;
let delivered: Hex[];
/** Has one entry each time a transaction is signed or sent. The entry includes the nonce. */
let log: string[];
/** Decides what happens to the next transaction that the outbox sends. */
let onDelivery: (transaction: SignedTransaction) => TransactionFate;

const final = ({ hash }: SignedTransaction): TransactionFate => {
  nonce++;
  return { kind: 'final', transaction: { hash, blockNumber: delivered.length, gasUsed: 21_000n } };
};

const sender: TransactionSender = {
  nextNonce: async () => nonce,
  prepare: async (call, _key, at) => {
    log.push(`sign ${call.method} ${at}`);
    const hash = toHex(toBigEndian(BigInt(calls.size + 1), 32));
    calls.set(hash, call);
    return { raw: hash, hash, from: account.address, nonce: at };
  },
  carries: ({ hash }, call) => calls.get(hash) === call,
  deliver: async (transaction) => {
    log.push(`send ${transaction.nonce}`);
    delivered.push(transaction.hash);
    return onDelivery(transaction);
  },
};

/** Simulates a restart by creating a new outbox on the same documents. */
const outbox = () => new Outbox(documents, sender);

beforeEach(() => {
  documents = new MemoryDocuments();
  nonce = 0;
  calls = new Map();
  delivered = [];
  log = [];
  onDelivery = final;
});

test('performs a step once', async () => {
  const first = await outbox().perform('claim-1', account, step);
  expect(await outbox().perform('claim-1', account, step)).toEqual(first);
  expect([calls.size, delivered.length]).toEqual([1, 1]);
});

test('repeats a finished step on request', async () => {
  const first = await outbox().perform('claim-1', account, step);
  const second = await outbox().performAgain('claim-1', account, step);
  expect(second.hash).not.toBe(first.hash);
  expect((await outbox().performAgain('claim-1', account, step)).hash).not.toBe(second.hash);
  expect([calls.size, delivered.length]).toEqual([3, 3]);
});

test.each(['perform', 'performAgain'] as const)('%s resends the same bytes after a crash', async (method) => {
  onDelivery = () => {
    throw powerLoss;
  };
  await expect(outbox()[method]('claim-1', account, step)).rejects.toBe(powerLoss);
  onDelivery = final;
  const { hash } = await outbox()[method]('claim-1', account, step);
  expect(delivered).toEqual([hash, hash]);
  expect(calls.size).toBe(1);
});

test('signs again if another transaction has used the nonce, but does not retry a reverted transaction', async () => {
  onDelivery = (transaction) => (delivered.length === 1 ? { kind: 'replaced' } : final(transaction));
  await outbox().performAgain('claim-1', account, step);
  expect(calls.size).toBe(2);
  onDelivery = ({ hash }) => ({ kind: 'reverted', reason: 'WrongState', hash });
  await expect(outbox().performAgain('claim-1', account, step)).rejects.toMatchObject({ code: 'CHAIN_TRANSACTION_REJECTED' });
  expect(calls.size).toBe(3);
});

test.each(['final', 'reverted'] as const)('pays a new recipient only after an earlier, interrupted payment has become %s', async (kind) => {
  const first = withdrawal('0x01');
  const second = withdrawal('0x02');
  onDelivery = () => {
    throw powerLoss;
  };
  await expect(outbox().performAgain('withdraw', account, first)).rejects.toBe(powerLoss);
  onDelivery = (transaction) =>
    calls.get(transaction.hash) === first && kind === 'reverted'
      ? { kind, reason: 'NothingToWithdraw', hash: transaction.hash }
      : final(transaction);
  const { hash } = await outbox().performAgain('withdraw', account, second);
  expect(calls.get(hash)).toBe(second);
  expect(delivered.map((each) => calls.get(each))).toEqual([first, first, second]);
});

test("finishes an interrupted transaction at start-up, and does not run the account's other steps at the same time", async () => {
  const other = withdrawal('0x01');
  onDelivery = () => {
    throw powerLoss;
  };
  await expect(outbox().performAgain('withdraw', account, other)).rejects.toBe(powerLoss);
  onDelivery = final;
  const started = outbox();
  await Promise.all([started.finish(), started.perform('claim-1', account, step)]);
  await started.finish();
  expect(delivered.map((each) => calls.get(each)).sort((left) => (left === other ? -1 : 1))).toEqual([other, other, step]);
  expect(calls.size).toBe(2);
});

test("sends an account's transactions one at a time, and continues after a failure", async () => {
  const started = outbox();
  onDelivery = (transaction) =>
    delivered.length === 1 ? { kind: 'reverted', reason: 'WrongState', hash: transaction.hash } : final(transaction);
  const results = await Promise.allSettled(
    (['expire', 'refund', 'revoke'] as const).map((name) => started.perform(name, account, call(name))),
  );
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled']);
  expect(log).toEqual(['sign expire 0', 'send 0', 'sign refund 0', 'send 0', 'sign revoke 1', 'send 1']);
});

test('keeps a signed transaction while the chain is down, and resends it after a restart', async () => {
  const unreachable = new AppError('CHAIN_UNREACHABLE', { what: 'The chain does not answer.', consequence: '', remedy: '' });
  onDelivery = () => {
    throw unreachable;
  };
  await expect(outbox().perform('step', account, step)).rejects.toBe(unreachable);
  onDelivery = final;
  const { gasUsed } = await outbox().perform('step', account, step);
  expect(gasUsed).toBe(21_000n);
  expect(log).toEqual(['sign claim 0', 'send 0', 'send 0']);
});

test('signs nothing if a transaction cannot be prepared, and allows a retry', async () => {
  const rejected = new AppError('CHAIN_TRANSACTION_REJECTED', { what: 'no', consequence: '', remedy: '' });
  const refusing = { ...sender, prepare: () => Promise.reject(rejected) };
  await expect(new Outbox(documents, refusing).perform('step', account, step)).rejects.toBe(rejected);
  expect([...documents.texts.keys()]).toEqual([]);
  await outbox().perform('step', account, step);
  expect(log).toEqual(['sign claim 0', 'send 0']);
});

test('keeps no transaction of a step that was cancelled before the transaction was stored', async () => {
  const stop = new AbortController();
  const cancelling: TransactionSender = {
    ...sender,
    prepare: (...values) => sender.prepare(...values).finally(() => stop.abort()),
    deliver: () => Promise.reject(stop.signal.reason),
  };
  await expect(new Outbox(documents, cancelling).perform('buy', account, step, stop.signal)).rejects.toMatchObject({ name: 'AbortError' });
  await outbox().finish();
  expect(delivered).toEqual([]);
});

test('reports that a recovery phrase is in use on two machines, instead of retrying forever', async () => {
  onDelivery = () => ({ kind: 'replaced' });
  await expect(outbox().perform('step', account, step)).rejects.toMatchObject({
    code: 'CHAIN_ACCOUNT_IN_USE',
  });
  expect(log.length).toBeLessThan(20);
});

test.each([1, 2, 3].flatMap((write) => ['before', 'after'].map((moment) => [moment, write] as const)))(
  'signs one transaction that takes effect, and keeps no document of it, if the power fails %s write %i',
  async (moment, write) => {
    let writes = 0;
    const failing = async (change: () => Promise<void>) => {
      const isLast = ++writes === write;
      if (!isLast || moment === 'after') await change();
      if (isLast) throw powerLoss;
    };
    const save = documents.save.bind(documents);
    const remove = documents.remove.bind(documents);
    vi.spyOn(documents, 'save').mockImplementation((...values) => failing(() => save(...values)));
    vi.spyOn(documents, 'remove').mockImplementation((name) => failing(() => remove(name)));
    await expect(outbox().perform('step', account, step)).rejects.toBe(powerLoss);
    expect(await outbox().has('step')).toBe(write > 1 || moment === 'after');
    await outbox().finish();
    const { hash } = await outbox().perform('step', account, step);
    expect(new Set(delivered)).toEqual(new Set([hash]));
    expect(await documents.list('')).toEqual(['finished-steps']);
  },
);

test('asks the guard for the nonce before each signature, and signs nothing after its refusal', async () => {
  const refusal = new Error('the budget is used up');
  const guard = vi.fn().mockResolvedValueOnce(7).mockRejectedValueOnce(refusal);
  onDelivery = () => ({ kind: 'replaced' });
  await expect(outbox().perform('buy-1', account, step, undefined, guard)).rejects.toBe(refusal);
  expect(log).toEqual(['sign claim 7', 'send 7']);
  expect(await outbox().pending()).toEqual([]);
});

test('finishes an unsent transaction before it asks a guard, and never signs a guarded one again by itself', async () => {
  onDelivery = () => {
    throw powerLoss;
  };
  await expect(outbox().perform('buy-1', account, step, undefined, async () => 0)).rejects.toBe(powerLoss);
  onDelivery = (transaction) => (transaction.nonce === 0 ? { kind: 'replaced' } : final(transaction));
  log = [];
  await outbox().perform('buy-2', account, call('expire'), undefined, async () => log.push('guard'));
  await outbox().finish();
  expect(log).toEqual(['send 0', 'guard', 'sign expire 2', 'send 2']);
});
