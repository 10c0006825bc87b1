/**
 * Sends a named series of payments, and tracks their sum across restarts. For example, a member uses one series to top up a delegate, the
 * home that trades for it on an unattended computer. Payments go through the outbox, which stores and sends the member's transactions.
 * Invariant: each payment is stored before it is signed, and counted exactly once, even after a crash.
 * Callers must not use a series concurrently.
 */

import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { gasPrices } from '../../platform/chain/transactions/fees.ts';
import { weiText } from '../../platform/member/home/delegation.ts';
import type { ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { documentFamily, type StoredDocument } from '../../platform/rules/documents/documents.ts';

const seriesSchema = z.strictObject({
  version: z.literal(1),
  /** Either `settled` or `paying-COUNT`. The latter makes the outbox keep its entry for the pending payment (see home/awaited-steps.ts). */
  state: z.string(),
  /** The number of payments that were begun. It is part of the name under which the outbox stores the latest payment. */
  count: z.int(),
  paid: weiText,
  pending: z.strictObject({ to: hexOfLength(20), wei: weiText }).nullable(),
});
const seriesDocument = documentFamily('payments-', seriesSchema);
type Series = z.infer<typeof seriesSchema>;

/** A payment to an account uses 21,000 gas. The rest is room for the sender's margins and for rising fees. */
const RESERVE_GAS = 100_000n;

/** Returns the coins that an account must keep for the fee of one payment. It is 0 on a chain without fees. */
export const feeReserve = withChainErrors(async ({ index }: ReadingHome): Promise<bigint> => {
  const { base, tip } = await gasPrices(index.provider);
  return RESERVE_GAS * (base + tip);
});

export class Payments {
  readonly #openHome: TradingHome;
  readonly #document: StoredDocument<typeof seriesSchema>;

  constructor(openHome: TradingHome, name: string) {
    this.#openHome = openHome;
    this.#document = seriesDocument(name);
  }

  /** Returns the sum of the payments that are known to be final. */
  async paid(): Promise<bigint> {
    return BigInt((await this.#load()).paid);
  }

  /** Lowers the stored sum to at most `wei`. This is needed after the chain has lost payments. */
  async limitTo(wei: bigint): Promise<void> {
    const series = await this.#load();
    if (BigInt(series.paid) > wei) await this.#save({ ...series, paid: String(wei) });
  }

  /** Finishes an interrupted payment, or drops it if it was never signed. Returns the sum. Call this before choosing an amount. */
  async settle(from: ChainAccount, signal: AbortSignal): Promise<bigint> {
    const series = await this.#load();
    if (series.pending === null) return BigInt(series.paid);
    if (await this.#openHome.outbox.has(`${this.#document.name}-${series.count}`)) await this.#send(series, from, signal);
    else await this.#save({ ...series, pending: null });
    return this.paid();
  }

  async pay(from: ChainAccount, to: Hex, wei: bigint, signal: AbortSignal): Promise<void> {
    await this.settle(from, signal);
    const known = await this.#load();
    const series = { ...known, count: known.count + 1, pending: { to, wei: String(wei) } };
    await this.#save(series);
    await this.#send(series, from, signal);
  }

  async #send(series: Series, from: ChainAccount, signal: AbortSignal): Promise<void> {
    if (series.pending === null) return;
    const { to, wei } = series.pending;
    const value = BigInt(wei);
    await this.#openHome.outbox.perform(`${this.#document.name}-${series.count}`, from, { method: 'transfer', to, value }, signal);
    await this.#save({ ...series, paid: String(BigInt(series.paid) + value), pending: null });
  }

  async #load(): Promise<Series> {
    const stored = await this.#openHome.documents.load(this.#document);
    return stored ?? { version: 1, state: 'settled', count: 0, paid: '0', pending: null };
  }

  #save(series: Series): Promise<void> {
    const state = series.pending === null ? 'settled' : `paying-${series.count}`;
    return this.#openHome.documents.save(this.#document, { ...series, state });
  }
}
