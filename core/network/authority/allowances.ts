/**
 * Even a free trade needs a few coins. Each authority (a service that admits members) therefore looks for members' accounts that have none,
 * and sends them a small amount, the allowance (docs/spec/authorities.md#allowances).
 * Invariant: an authority pays an account only once. The payment is stored before it is signed.
 * Invariant: the order of the payments depends only on the addresses, so it does not reveal which accounts belong to the same member.
 */
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { ALLOWANCE_WEI } from '../../base/coins.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Clock } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { type Documents, documentFamily, hexIdsIn } from '../../platform/rules/documents/documents.ts';
import type { Outbox } from '../../platform/rules/workflows/outbox.ts';

/**
 * An account with less than this counts as empty.
 * An owner who shares data for free may send its partner a small advance, which is below this amount.
 */
const EMPTY_WEI = ALLOWANCE_WEI / 100n;
/**
 * An authority stops paying allowances when its account's nonce reaches this number.
 * The nonce is on the chain, so the limit holds even if the authority loses its stored records.
 */
export const ALLOWANCE_NONCE_MAX = 1_000_000;
/**
 * How long the first authority waits before it pays, because a new account often gets coins from its member or the operator anyway.
 * Each later authority in the list waits this much longer than the one before.
 */
export const TURN_MS = 30_000;
/** The additional wait if the operator has granted the account starting coins. */
export const STARTING_COINS_MS = 10 * 60_000;
/** How often all balances are read again. We must poll, because an account that spends its last coins emits no event. */
export const SWEEP_MS = 10 * 60_000;

const paymentSchema = z.strictObject({
  version: z.literal(1),
  /**
   * Part of the name under which the outbox stores the transaction. The outbox sends each name only once.
   * So this number increases if the payment must be sent again, because the network was restored from a backup that lacks it.
   */
  attempt: z.int(),
  /** Null until the payment is final. */
  block: z.strictObject({ number: z.int(), hash: hexOfLength(32).nullable() }).nullable(),
});
const allowanceDocument = documentFamily('allowance-', paymentSchema);
type Payment = z.infer<typeof paymentSchema>;

export interface AllowancePorts {
  readonly account: ChainAccount;
  readonly documents: Documents;
  readonly outbox: Pick<Outbox, 'has' | 'perform'>;
  readonly clock: Clock;
  /** Returns this authority's index in the network's list of authorities, or -1 if it has left the network. */
  position(): number;
  enrolled(): Promise<readonly Hex[]>;
  isLiveMember(account: Hex): Promise<boolean>;
  awaitsStartingCoins(account: Hex): Promise<boolean>;
  balances(accounts: readonly Hex[]): Promise<readonly { readonly coins: bigint; readonly credit: bigint }[]>;
  nonce(): Promise<number>;
  /** Returns null if the chain has no such block. */
  blockHash(number: number): Promise<Hex | null>;
}

export class Allowances {
  readonly #ports: AllowancePorts;
  /** The accounts whose balances were read since the last sweep began. */
  readonly #seen = new Set<Hex>();
  /** The accounts that should get the allowance, and since when. */
  readonly #waiting = new Map<Hex, number>();
  /** The accounts whose payments were found on the chain. */
  readonly #paid = new Set<Hex>();
  #sweptAtMs = Number.NEGATIVE_INFINITY;
  #mayBeInterrupted = true;

  constructor(ports: AllowancePorts) {
    this.#ports = ports;
  }

  /**
   * Finishes interrupted payments, looks for empty accounts, and pays those that have waited long enough.
   * @throws AppError `AUTHORITY_NEEDS_COINS`, `ALLOWANCES_USED_UP`, `CHAIN_*`
   */
  async round(signal: AbortSignal): Promise<void> {
    const { account: own, position } = this.#ports;
    if (position() < 0) return;
    await this.#finishInterrupted(signal);
    await this.#findWaiting();
    // Each authority has its own order, so two of them rarely pay one account at the same moment.
    const rank = (account: Hex) => BigInt(account) ^ BigInt(own.address);
    for (const [account, sinceMs] of [...this.#waiting].sort(([left], [right]) => (rank(left) < rank(right) ? -1 : 1))) {
      signal.throwIfAborted();
      if (!(await this.#isDue(account, sinceMs))) continue;
      if ((await this.#emptyAmong([account])).length > 0 && (await this.#isOwed(account))) await this.#pay(account, signal);
      this.#waiting.delete(account);
    }
  }

  async #finishInterrupted(signal: AbortSignal): Promise<void> {
    if (!this.#mayBeInterrupted) return;
    const { documents, outbox } = this.#ports;
    for (const account of await hexIdsIn(documents, allowanceDocument)) {
      const payment = await this.#load(account);
      if (payment?.block === null && (await outbox.has(outboxStepName(account, payment)))) await this.#send(account, payment, signal);
    }
    this.#mayBeInterrupted = false;
  }

  async #findWaiting(): Promise<void> {
    const { clock, enrolled } = this.#ports;
    if (Math.abs(clock.nowMs() - this.#sweptAtMs) >= SWEEP_MS) {
      this.#seen.clear();
      this.#sweptAtMs = clock.nowMs();
    }
    const unseen = (await enrolled()).filter((account) => !this.#seen.has(account) && !this.#paid.has(account));
    const empty = await this.#emptyAmong(unseen);
    const nowMs = clock.nowMs();
    for (const account of empty) if (!this.#waiting.has(account) && (await this.#isOwed(account))) this.#waiting.set(account, nowMs);
    for (const account of unseen) this.#seen.add(account);
  }

  async #emptyAmong(accounts: readonly Hex[]): Promise<Hex[]> {
    const held = (await this.#ports.balances(accounts)).map(({ coins, credit }) => coins + credit);
    return accounts.filter((_, position) => (held[position] as bigint) < EMPTY_WEI);
  }

  async #isOwed(account: Hex): Promise<boolean> {
    const { blockHash, isLiveMember } = this.#ports;
    const block = (await this.#load(account))?.block;
    if (block && (await blockHash(block.number)) === block.hash) this.#paid.add(account);
    return !this.#paid.has(account) && isLiveMember(account);
  }

  async #isDue(account: Hex, sinceMs: number): Promise<boolean> {
    const { clock, position, awaitsStartingCoins } = this.#ports;
    const lateMs = Math.abs(clock.nowMs() - sinceMs) - (1 + position()) * TURN_MS;
    return lateMs >= 0 && (lateMs >= STARTING_COINS_MS || !(await awaitsStartingCoins(account)));
  }

  async #pay(account: Hex, signal: AbortSignal): Promise<void> {
    const { account: own, balances, nonce } = this.#ports;
    if ((await nonce()) >= ALLOWANCE_NONCE_MAX) throw allowancesUsedUp(account);
    const [held] = await balances([own.address]);
    if ((held?.coins ?? 0n) < ALLOWANCE_WEI) throw needsCoins(own.address);
    const payment: Payment = { version: 1, attempt: ((await this.#load(account))?.attempt ?? 0) + 1, block: null };
    this.#mayBeInterrupted = true;
    await this.#ports.documents.save(allowanceDocument(account), payment);
    await this.#send(account, payment, signal);
    this.#mayBeInterrupted = false;
  }

  async #send(to: Hex, payment: Payment, signal: AbortSignal): Promise<void> {
    const { account, outbox, documents, blockHash } = this.#ports;
    const transfer = { method: 'transfer', to, value: ALLOWANCE_WEI } as const;
    const { blockNumber: number } = await outbox.perform(outboxStepName(to, payment), account, transfer, signal).catch((error: unknown) => {
      throw isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS') ? needsCoins(account.address) : error;
    });
    await documents.save(allowanceDocument(to), { ...payment, block: { number, hash: await blockHash(number) } });
  }

  #load(account: Hex): Promise<Payment | undefined> {
    return this.#ports.documents.load(allowanceDocument(account));
  }
}

const outboxStepName = (account: Hex, { attempt }: Payment) => `${allowanceDocument(account).name}-${attempt}`;
const consequence = say`Members without coins cannot give or get free shares.`;

function needsCoins(authority: Hex): AppError {
  return new AppError('AUTHORITY_NEEDS_COINS', {
    what: say`Members need a tiny amount of coins even for free shares, and the authority has no coins left to give them.`,
    consequence,
    remedy: say`Send it one coin from the treasury, with "vouchsafe network fund ${authority} 1".`,
  });
}

function allowancesUsedUp(account: Hex): AppError {
  return new AppError('ALLOWANCES_USED_UP', {
    what: say`The authority gives members the tiny amount of coins that free shares need, and has reached its limit for that.`,
    consequence,
    remedy: say`Send coins to the member yourself, with "vouchsafe network fund ${account} 0.01".`,
  });
}
