/** Tests the judge's queue. A person with many sales, or with slow ones, must not delay the sales of others. */

import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import type { TradeOffer } from '../../../../../core/platform/rules/market/market.ts';
import type { Judgement } from '../../../../../core/platform/rules/market/messages.ts';
import { ServiceScheduler } from '../../../../../core/platform/scheduler/service-scheduler.ts';
import type { Complaints } from '../../../../../core/trade/judge/complaints.ts';
import { Judge, type JudgeOptions } from '../../../../../core/trade/judge/judge.ts';

/** A judge whose decisions finish only when the test releases them. */
class SlowJudge extends Judge {
  readonly begun: bigint[] = [];
  readonly #ends = new Map<bigint, { resolve: (judgement: Judgement) => void; reject: (error: Error) => void }>();

  override decide(offerId: bigint): Promise<Judgement> {
    this.begun.push(offerId);
    return new Promise((resolve, reject) => this.#ends.set(offerId, { resolve, reject }));
  }

  end(offerId: bigint): void {
    sold = sold.filter((offer) => offer.offerId !== offerId);
    this.#ends.get(offerId)?.resolve({ ok: true });
  }

  fail(offerId: bigint): void {
    this.#ends.get(offerId)?.reject(new Error('no proxy answers'));
  }
}

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-judge-'));
let sold: TradeOffer[];
let judge: SlowJudge;
beforeEach(() => {
  vi.useFakeTimers();
  sold = [];
  const complaints = { dueSales: async () => sold, collect: async () => undefined } as unknown as Complaints;
  const options = {
    // All pseudonyms that start with 0xa belong to one person.
    applications: { byPseudonym: (owner: Hex) => (owner.startsWith('0xa') ? { applicationId: 'a' } : undefined) },
    log: () => undefined,
    scheduler: new ServiceScheduler(() => undefined).start(),
    folder,
  } as unknown as JudgeOptions;
  judge = new SlowJudge(options, complaints);
});
afterEach(() => vi.useRealTimers());

function sale(offerId: bigint, owner: Hex): void {
  sold.push({ offerId, owner } as TradeOffer);
}
/** Advances the clock to the judge's next scan for sales that are due. */
const nextScan = () => vi.advanceTimersByTimeAsync(10 * 60 * 1000);
const soon = () => vi.advanceTimersByTimeAsync(1);

test('a slow sale delays only other sales of the same person', async () => {
  sale(1n, '0xa1');
  sale(2n, '0xa2');
  await judge.start();
  await soon();
  expect(judge.begun).toEqual([1n]);
  // This sale arrives while the first sale is still being judged.
  sale(3n, '0xb');
  await nextScan();
  expect(judge.begun).toEqual([1n, 3n]);
  judge.end(1n);
  await soon();
  expect(judge.begun).toEqual([1n, 3n, 2n]);
});

test('the person who was served least recently comes first', async () => {
  for (const [index, owner] of (['0xb', '0xc', '0xd', '0xe'] as const).entries())
    for (const part of [0n, 10n]) sale(BigInt(index) + part, owner);
  await judge.start();
  await soon();
  expect(judge.begun).toEqual([0n, 1n, 2n, 3n]);
  sale(20n, '0xf');
  judge.end(2n);
  await soon();
  expect(judge.begun).toEqual([0n, 1n, 2n, 3n, 20n]);
  judge.end(0n);
  judge.end(3n);
  await soon();
  expect(judge.begun.slice(5)).toEqual([10n, 12n]);
});

test("if a check ends in an error, the judge continues with the owner's other sales and retries at the next scan", async () => {
  sale(1n, '0xb');
  sale(2n, '0xb');
  await judge.start();
  await soon();
  judge.fail(1n);
  await soon();
  judge.fail(2n);
  await soon();
  expect(judge.begun).toEqual([1n, 2n]);
  await nextScan();
  expect(judge.begun).toEqual([1n, 2n, 1n]);
});

test('the judge starts by removing the files that a crash left behind', async () => {
  const file = join(folder, 'table');
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, 'readings');
  await judge.start();
  expect(existsSync(file)).toBe(false);
});
