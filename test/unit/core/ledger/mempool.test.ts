/** Tests admission, ordering and eviction in the mempool. */
import { describe, expect, it } from 'vitest';
import { type Hex, toBigEndian, toHex } from '../../../../core/base/bytes.ts';
import { ALLOWANCE_WEI } from '../../../../core/base/coins.ts';
import {
  accountBlockGasMax,
  accountTransactionsMax,
  accountWaitingGasMax,
  fundedWeiMin,
  mempoolBytesMax,
  mempoolTransactionsMax,
  nonceGapMax,
  transactionGasMax,
  unfundedTransactionGasMax,
} from '../../../../core/ledger/limits.ts';
import { Mempool } from '../../../../core/ledger/mempool.ts';
import type { SignedTransaction } from '../../../../core/ledger/transaction.ts';

const address = (number: number): Hex => toHex(toBigEndian(BigInt(number), 20));
let serial = 0;

function transaction(sender: number, nonce: number, value = 0n, gasLimit = 21_000n): SignedTransaction {
  return {
    hash: toHex(toBigEndian(BigInt(++serial), 32)),
    raw: new Uint8Array(100),
    type: 0,
    chainId: 1,
    sender: address(sender),
    nonce,
    gasLimit,
    to: address(99),
    value,
    data: new Uint8Array(0),
    accessList: [],
    fees: { gasPrice: 0n },
    signature: { r: 1n, s: 1n, v: 37n },
  };
}

/** Creates a pool. By default, each account has just enough coins to count as funded. */
function pool(nonces: Record<string, number> = {}, balances: Record<string, bigint> = {}): Mempool {
  return new Mempool(
    (of) => ({ nonce: nonces[of] ?? 0, balance: balances[of] ?? fundedWeiMin }),
    () => 0,
  );
}

const order = (mempool: Mempool, skipped = new Set<Hex>()): [Hex, number][] =>
  [...mempool.executable({ skipped, gasUsed: new Map() })].map(({ sender, nonce }) => [sender, nonce]);

const reasonOf = (mempool: Mempool, of: SignedTransaction): string => {
  const verdict = mempool.add(of);
  return verdict.kind === 'refused' ? verdict.reason : verdict.kind;
};

describe('the mempool', () => {
  it('serves the offers of 300 unfunded accounts that are not preferred, three in a block, and lets funded accounts go first', () => {
    const senders = Array.from({ length: 300 }, (_, index) => 1000 + index);
    const nonces: Record<string, number> = {};
    const mempool = pool(nonces, Object.fromEntries(senders.map((sender) => [address(sender), ALLOWANCE_WEI])));
    for (const sender of senders) expect(reasonOf(mempool, transaction(sender, 0, 1n, 680_000n))).toBe('added');
    const served: Hex[] = [];
    for (let block = 0; block < 100; block++) {
      mempool.add(transaction(1, block));
      const gasUsed = new Map<Hex, bigint>();
      for (const { sender } of mempool.executable({ skipped: new Set(), gasUsed })) gasUsed.set(sender, 543_263n);
      const [first, ...others] = gasUsed.keys();
      expect(first).toBe(address(1));
      served.push(...others);
      for (const sender of gasUsed.keys()) nonces[sender] = (nonces[sender] ?? 0) + 1;
      mempool.advance(new Set(gasUsed.keys()));
    }
    expect(served).toEqual(senders.map(address));
  });

  it('serves accounts in turn, in order of arrival, and sorts the transactions of each account by nonce', () => {
    const mempool = pool();
    for (const [sender, nonce] of [
      [1, 1],
      [2, 0],
      [1, 0],
      [3, 1],
      [2, 1],
      [1, 2],
    ] as const)
      expect(mempool.add(transaction(sender, nonce)).kind).toBe('added');
    expect(order(mempool)).toEqual([
      [address(2), 0],
      [address(1), 0],
      [address(2), 1],
      [address(1), 1],
      [address(1), 2],
    ]);
    expect(order(mempool, new Set([address(1)]))).toEqual([
      [address(2), 0],
      [address(2), 1],
    ]);
    expect(mempool.nextNonce(address(1))).toBe(3);
    expect(mempool.nextNonce(address(3))).toBe(0);
  });

  it('treats a transaction as executable only if no earlier nonce is missing', () => {
    const nonces: Record<string, number> = {};
    const mempool = pool(nonces);
    mempool.add(transaction(1, 1));
    expect(mempool.hasExecutable()).toBe(false);
    const first = transaction(1, 0);
    mempool.add(first);
    expect(mempool.hasExecutable()).toBe(true);
    nonces[address(1)] = 1;
    mempool.remove(first.hash);
    expect(mempool.advance(new Set([address(1)]))).toEqual([]);
    expect(order(mempool)).toEqual([[address(1), 1]]);
    nonces[address(1)] = 2;
    expect(mempool.advance(new Set([address(1)]))).toHaveLength(1);
    expect([mempool.size, mempool.hasExecutable()]).toEqual([0, false]);
  });

  it('refuses transactions that cannot or must not be executed', () => {
    const mempool = pool({ [address(1)]: 5 });
    const reason = (of: SignedTransaction): string => reasonOf(mempool, of);
    expect(reason(transaction(1, 4))).toMatch(/^nonce too low/);
    expect(reason(transaction(1, 6 + nonceGapMax))).toMatch(/^nonce too high/);
    const held = transaction(1, 5, fundedWeiMin - 4n);
    expect(reason(held)).toBe('added');
    expect(reason(held)).toBe('known');
    expect(reason(transaction(1, 5))).toMatch(/^replacement/);
    expect(reason(transaction(1, 6, 5n))).toMatch(/^insufficient funds/);
    expect(reason(transaction(1, 6, 4n))).toBe('added');
  });

  it('allows replacing a transaction that waits for a missing earlier nonce', () => {
    const mempool = pool();
    const early = transaction(1, 3, fundedWeiMin);
    mempool.add(early);
    expect(mempool.add(transaction(1, 3, 8n))).toMatchObject({ kind: 'added', evicted: [{ hash: early.hash }] });
    expect([mempool.size, mempool.get(early.hash)]).toEqual([1, undefined]);
  });

  it('limits the transactions per account', () => {
    const mempool = pool();
    for (let nonce = 0; nonce < accountTransactionsMax; nonce++) expect(mempool.add(transaction(1, nonce)).kind).toBe('added');
    expect(mempool.add(transaction(1, accountTransactionsMax))).toMatchObject({ kind: 'refused', quota: true });
    const heavy = accountWaitingGasMax / transactionGasMax;
    for (let nonce = 0; nonce < heavy; nonce++) expect(mempool.add(transaction(2, nonce, 0n, transactionGasMax)).kind).toBe('added');
    expect(mempool.add(transaction(2, Number(heavy), 0n, transactionGasMax))).toMatchObject({
      kind: 'refused',
      quota: true,
      reason: expect.stringMatching(/gas in waiting .*\. The transaction was refused\. Wait /),
    });
    expect(mempool.add(transaction(2, Number(heavy), 0n, accountWaitingGasMax % transactionGasMax)).kind).toBe('added');
  });

  it('gives an account without coins room for one small transaction', () => {
    const poor = { [address(1)]: fundedWeiMin - 1n };
    const nonces = { [address(1)]: 0 };
    const mempool = pool(nonces, poor);
    const refusal = /^account 0x0+1 holds less than 0\.01 coin, so .*\. The transaction was refused\. .*\.$/;
    expect(reasonOf(mempool, transaction(1, 0, 0n, unfundedTransactionGasMax + 1n))).toMatch(refusal);
    expect(reasonOf(mempool, transaction(1, 1))).toMatch(refusal);
    const enrolment = transaction(1, 0, 0n, unfundedTransactionGasMax);
    expect(reasonOf(mempool, enrolment)).toBe('added');
    expect(reasonOf(mempool, enrolment)).toBe('known');
    expect(mempool.add(transaction(1, 1))).toMatchObject({ kind: 'refused', quota: true, reason: expect.stringMatching(refusal) });
    nonces[address(1)] = 1;
    mempool.remove(enrolment.hash);
    mempool.advance(new Set([address(1)]));
    expect(reasonOf(mempool, transaction(1, 1))).toBe('added');
    poor[address(1)] = fundedWeiMin;
    expect(reasonOf(mempool, transaction(1, 2, 0n, transactionGasMax))).toBe('added');
  });

  it('restores transactions that it accepted earlier, even if their account has since spent its coins', () => {
    const mempool = pool({}, { [address(1)]: 0n });
    for (const nonce of [0, 1, 3]) expect(mempool.restore(transaction(1, nonce, 0n, transactionGasMax)).kind).toBe('added');
    expect(order(mempool)).toEqual([
      [address(1), 0],
      [address(1), 1],
    ]);
  });

  it('serves funded accounts first, including newly funded ones', () => {
    const balances: Record<string, bigint> = { [address(1)]: 0n, [address(2)]: 0n };
    const mempool = pool({}, balances);
    for (const sender of [1, 2, 3]) mempool.add(transaction(sender, 0));
    mempool.add(transaction(3, 1));
    const senders = (): Hex[] => order(mempool).map(([sender]) => sender);
    expect(senders()).toEqual([3, 3, 1, 2].map(address));
    balances[address(2)] = fundedWeiMin;
    expect(senders()).toEqual([2, 3, 3, 1].map(address));
  });

  it('reports transactions that a block skipped in favour of later ones', () => {
    const mempool = pool({}, { [address(4)]: 0n });
    const early = transaction(1, 0);
    const behindGap = transaction(2, 1);
    const poor = transaction(4, 0);
    for (const waiting of [early, behindGap, poor]) mempool.add(waiting);
    const together = transaction(3, 0);
    mempool.add(together);
    // All four transactions arrived with no block between them. Other validators may have received them in a different order.
    // So a block that includes only the last transaction has not skipped the others.
    expect(mempool.passedOver([together])).toEqual([]);
    mempool.remove(together.hash);
    const later = transaction(5, 0);
    mempool.add(later);
    expect(mempool.passedOver([])).toEqual([]);
    // This pool never saw the block's transaction, so it cannot tell whether that transaction arrived after the pending ones.
    expect(mempool.passedOver([transaction(6, 0)])).toEqual([]);
    expect(mempool.passedOver([later])).toEqual([early.hash]);
    // An account does not count as skipped if the block includes any transaction from that account.
    expect(mempool.passedOver([later, transaction(1, 0)])).toEqual([]);
  });

  it('lets an account exceed its gas quota in a block only after the other funded accounts are served', () => {
    const mempool = pool({}, { [address(3)]: 0n });
    for (const nonce of [0, 1, 2]) mempool.add(transaction(1, nonce, 0n, accountBlockGasMax / 2n));
    mempool.restore(transaction(3, 0, 0n, accountBlockGasMax));
    for (const nonce of [0, 1, 2]) mempool.add(transaction(2, nonce));
    mempool.add(transaction(4, 0));
    const gasUsed = new Map<Hex, bigint>();
    const taken: [Hex, number][] = [];
    for (const { sender, nonce, gasLimit } of mempool.executable({ skipped: new Set(), gasUsed })) {
      gasUsed.set(sender, (gasUsed.get(sender) ?? 0n) + gasLimit);
      taken.push([sender, nonce]);
    }
    expect(taken).toEqual([
      [address(1), 0],
      [address(2), 0],
      [address(4), 0],
      [address(1), 1],
      [address(2), 1],
      [address(2), 2],
      [address(1), 2],
      [address(3), 0],
    ]);
  });

  it('starts the next block with the accounts that the last block left out', () => {
    const nonces: Record<string, number> = {};
    const mempool = pool(nonces);
    const first = transaction(1, 0);
    for (const of of [first, transaction(1, 1), transaction(2, 0), transaction(3, 0)]) mempool.add(of);
    nonces[address(1)] = 1;
    mempool.remove(first.hash);
    mempool.advance(new Set([address(1)]));
    expect(order(mempool).map(([sender]) => sender)).toEqual([2, 3, 1].map(address));
  });

  it('evicts transactions of unfunded accounts, newest first, when funded accounts need the room', () => {
    const poor = Object.fromEntries([1, 3, 4, 5, 6].map((sender) => [address(sender), 0n]));
    const mempool = pool({}, poor);
    const first = transaction(1, 0);
    const second = transaction(1, 1);
    const behindGap = transaction(1, 3);
    const fundedBehindGap = transaction(2, 1);
    for (const of of [first, second, behindGap]) mempool.restore(of);
    const early = transaction(3, 0);
    const late = transaction(4, 0);
    for (const of of [fundedBehindGap, early, late]) mempool.add(of);
    let newcomer = 100;
    while (mempool.size < mempoolTransactionsMax) mempool.add(transaction(newcomer++, 0));
    const evictedBy = (of: SignedTransaction): unknown => {
      const verdict = mempool.add(of);
      return verdict.kind === 'added' ? verdict.evicted.map(({ hash }) => hash) : verdict.kind;
    };
    const last = transaction(5, 0);
    expect(evictedBy(last)).toEqual([behindGap.hash]);
    expect(evictedBy(transaction(6, 0))).toBe('refused');
    expect(evictedBy(transaction(newcomer++, 9))).toBe('refused');
    for (const { hash } of [last, late, early, second, first, fundedBehindGap])
      expect(evictedBy(transaction(newcomer++, 0))).toEqual([hash]);
    expect(mempool.add(transaction(newcomer++, 0))).toMatchObject({ kind: 'refused', quota: true });
  });

  it.each([100, 131_072])('takes room from the largest holder when a few accounts fill it with transactions of %i bytes', (bytes) => {
    const mempool = pool();
    const raw = new Uint8Array(bytes);
    const nextOf = (sender: number) => ({ ...transaction(sender, mempool.nextNonce(address(sender))), raw });
    const share = Math.min(mempoolTransactionsMax, mempoolBytesMax / bytes) / 32;
    for (let sender = 1; sender <= 31; sender++) for (let count = 0; count < share; count++) mempool.add(nextOf(sender));
    for (let count = 0; count < share; count++) mempool.add(nextOf(7));
    expect(reasonOf(mempool, nextOf(100))).toBe('added');
    expect(mempool.nextNonce(address(7))).toBe(2 * share - 1);
    expect(reasonOf(mempool, nextOf(7))).toContain('full');
  });

  it('makes room for a member without coins when fresh keys have filled it', () => {
    const mempool = new Mempool(
      () => ({ nonce: 0, balance: 0n }),
      () => 0,
      ({ sender }) => sender === address(1),
    );
    for (let sender = 2; mempool.size < mempoolTransactionsMax; sender++) mempool.add(transaction(sender, 0));
    expect(reasonOf(mempool, transaction(1, 0))).toBe('added');
    expect(order(mempool)[0]).toEqual([address(1), 0]);
  });

  it('keeps executable transactions when it is full, and evicts those that wait for a missing earlier nonce', () => {
    const mempool = pool();
    const behindGap = transaction(1, 1);
    mempool.add(behindGap);
    for (let sender = 2; mempool.size < mempoolTransactionsMax; sender++) mempool.add(transaction(sender, 0));
    expect(mempool.add(transaction(1_000_000, 1))).toMatchObject({ kind: 'refused', reason: expect.stringContaining('full') });
    expect(mempool.add(transaction(1_000_000, 0))).toMatchObject({ kind: 'added', evicted: [{ hash: behindGap.hash }] });
    expect(mempool.add(transaction(1_000_001, 0))).toMatchObject({ kind: 'refused' });
    expect(mempool.size).toBe(mempoolTransactionsMax);
  });
});

it('counts the wait of the oldest executable transaction, and none behind a nonce gap', () => {
  let nowMs = 0;
  const mempool = new Mempool(
    () => ({ nonce: 0, balance: fundedWeiMin }),
    () => nowMs,
  );
  const oldest = transaction(2, 0);
  const waits = [transaction(1, 5), oldest, transaction(3, 0), transaction(2, 1)].map((next) => {
    mempool.add(next);
    nowMs += 10;
    return mempool.waitingMs();
  });
  expect(waits).toEqual([0, 10, 20, 30]);
  mempool.remove(oldest.hash);
  expect(mempool.waitingMs()).toBe(20);
});
