/**
 * Members trade in the network's coins, and settle in real money outside Vouchsafe.
 * For a network that runs its own chain, this file computes the monthly statements, which list every member's purchases, sales and net
 * amount. Coins that the network's treasury hands out are not included.
 * Invariant: in each month, the net amounts of all members add up to zero. Amounts of coins are in wei, their smallest unit.
 */
import type { Hex } from '../../base/bytes.ts';
import { roundedWei } from '../../base/coins.ts';
import { isZeroMoney, negatedMoney, type Rates, rateAt, sumOfMoney, worthOfEach } from '../../platform/rules/accounting/rates.ts';
import type { IndexedPayment, TradePayment } from '../../platform/rules/chain/chain-index.ts';

/** A calendar month in UTC, such as 2026-03. */
export const monthPattern = /^\d{4}-(?:0[1-9]|1[0-2])$/;
export const noteLengthMax = 200;

export interface SettledMember {
  readonly applicationId: Hex;
  readonly name: string;
  readonly contact: string;
  readonly addresses: readonly Hex[];
}

/** The operator's record of a payment outside the network, for one member and month. */
export interface PaidMark {
  readonly month: string;
  readonly applicationId: Hex;
  /** The amount in wei. It is positive if the member received money, and negative if the member paid. */
  readonly paid: string;
  /** The real money that was paid. If an exchange rate is corrected later, the difference becomes outstanding again. */
  readonly money?: { readonly amount: string; readonly currency: string } | undefined;
  readonly note: string;
  readonly atMs: number;
  /** Whether the month's amounts carried the remainders of rounding. The marks of 0.7.0 and earlier lack this field. */
  readonly carries?: boolean | undefined;
}

/** A payment as seen by the pseudonym (a member's account) `own`. `wei` and `money` are negative for the payer. */
export interface Entry<Payment extends TradePayment = TradePayment> {
  readonly payment: Payment;
  readonly kind: 'bought' | 'sold' | 'deposit-lost' | 'deposit-received';
  readonly own: Hex;
  readonly other: Hex;
  readonly wei: bigint;
  readonly rate: string | null;
  readonly money: string | null;
}

interface Sums<Amount> {
  readonly bought: Amount;
  readonly sold: Amount;
  /** Deposits received minus deposits lost. */
  readonly deposits: Amount;
  readonly owed: Amount;
}

/**
 * One member's totals for one month, in wei. `owed` is the member's net amount, and `open` is `owed` minus `paid`.
 * A negative `owed` or `open` means that the member has to pay.
 */
export interface SettlementLine<Payment extends TradePayment = TradePayment> extends Omit<SettledMember, 'addresses'>, Sums<bigint> {
  readonly paid: bigint;
  readonly open: bigint;
  /** The same totals in the currency. A total is null if one of its trades has no rate. */
  readonly money: Sums<string | null> & { readonly paid: string | null; readonly open: string | null };
  readonly isSettled: boolean;
  readonly entries: readonly Entry<Payment>[];
  readonly note: string;
  readonly markedAtMs: number | null;
}

export interface MonthlyStatement<Payment extends TradePayment = TradePayment> {
  readonly month: string;
  /** Whether the month has ended. Until the month ends, more trades can be added to the statement. */
  readonly isOver: boolean;
  readonly currency: string | null;
  readonly lines: readonly SettlementLine<Payment>[];
}

/** Returns the statements of all months with trades, the newest first. */
export function monthlyStatements<Payment extends TradePayment>(
  payments: readonly Payment[],
  members: readonly SettledMember[],
  marks: readonly PaidMark[],
  nowMs: number,
  rates?: Rates,
): MonthlyStatement<Payment>[] {
  const holders = new Map(members.flatMap((member) => member.addresses.map((address) => [address, member] as const)));
  // The list of members comes from the key service, and can lack a pseudonym if that service was restored from an old backup.
  // That pseudonym's trades are listed under its address.
  for (const address of payments.flatMap(({ from, to }) => [from, to]))
    if (!holders.has(address))
      holders.set(address, { applicationId: address.slice(0, 34) as Hex, name: address, contact: '', addresses: [address] });
  return [...Map.groupBy(payments, ({ atSeconds }) => monthOf(atSeconds * 1000))]
    .map(([month, ofMonth]) => {
      const entries = entriesOf(ofMonth, rates, carriesRemainders(month, marks)).flat();
      const markOf = (member: SettledMember) => marks.find((mark) => mark.month === month && mark.applicationId === member.applicationId);
      const lines = [...Map.groupBy(entries, ({ own }) => holders.get(own) as SettledMember)]
        .map(([member, own]) => lineOf(member, own, rates, markOf(member)))
        .sort((one, other) => one.name.localeCompare(other.name));
      return { month, isOver: month < monthOf(nowMs), currency: rates?.currency ?? null, lines };
    })
    .sort((one, other) => other.month.localeCompare(one.month));
}

/** Returns false for a finished month that was marked as paid with each trade rounded on its own, so that month keeps its figures. */
export function carriesRemainders(month: string, marks: readonly PaidMark[]): boolean {
  return !marks.some((mark) => mark.month === month && !mark.carries && monthOf(mark.atMs) > month);
}

/**
 * Returns each payment as the payer's entry and the payee's entry. Both have the same rounded amount, so money adds up to zero too.
 * The remainders of rounding stay within a month and a pair of pseudonyms, because both members and the operator see all those payments.
 */
export function entriesOf<Payment extends TradePayment>(
  payments: readonly Payment[],
  rates: Rates | undefined,
  carries = true,
): Entry<Payment>[][] {
  const amounts = new Map<Payment, string | null>();
  const groups = Map.groupBy(payments, ({ kind, from, to, atSeconds }) => [kind, from, to, monthOf(atSeconds * 1000)].join());
  for (const group of groups.values()) {
    const prices = group.sort(byRequest).map(({ wei, atSeconds, count = 1 }) => ({ wei, atSeconds, count }));
    for (const [index, money] of worthOfEach(rates, prices, carries).entries()) amounts.set(group[index] as Payment, money);
  }
  return payments.map((payment) => {
    const { kind, from, to, atSeconds, count = 1 } = payment;
    const wei = BigInt(count) * payment.wei;
    const rate = rateAt(rates, atSeconds)?.value ?? null;
    const money = amounts.get(payment) ?? null;
    return [
      { payment, kind: kind === 'price' ? 'bought' : 'deposit-lost', own: from, other: to, wei: -wei, rate, money: negatedMoney(money) },
      { payment, kind: kind === 'price' ? 'sold' : 'deposit-received', own: to, other: from, wei, rate, money },
    ];
  });
}

/** Gives all programs the same order. It keeps a request's trades together, so one feed's remainders do not pile up on another feed. */
function byRequest(one: Partial<IndexedPayment>, other: Partial<IndexedPayment>): number {
  return Number(BigInt(one.requestId ?? 0) - BigInt(other.requestId ?? 0)) || Number((one.offerId ?? 0n) - (other.offerId ?? 0n));
}

/** Adds up one member's entries, in wei and in money. */
export function sumsOf(entries: readonly Entry[], rates: Rates | undefined): Sums<bigint> & { readonly money: Sums<string | null> } {
  const sum = (start: string) => {
    const chosen = entries.filter(({ kind }) => kind.startsWith(start));
    const amounts = chosen.map(({ money }) => money);
    return { wei: chosen.reduce((total, { wei }) => total + wei, 0n), money: rates ? sumOfMoney(amounts, rates.digits) : null };
  };
  const bought = sum('bought');
  const sold = sum('sold');
  const deposits = sum('deposit');
  const owed = sum('');
  return {
    bought: -bought.wei,
    sold: sold.wei,
    deposits: deposits.wei,
    owed: owed.wei,
    money: { bought: negatedMoney(bought.money), sold: sold.money, deposits: deposits.money, owed: owed.money },
  };
}

function lineOf<Payment extends TradePayment>(
  { applicationId, name, contact }: SettledMember,
  entries: readonly Entry<Payment>[],
  rates: Rates | undefined,
  mark?: PaidMark,
): SettlementLine<Payment> {
  const sums = sumsOf(entries, rates);
  const paid = BigInt(mark?.paid ?? 0);
  const open = sums.owed - paid;
  const paidMoney = rates ? moneyPaid(mark, rates, open === 0n ? sums.money.owed : null) : null;
  const openMoney = rates ? sumOfMoney([sums.money.owed, negatedMoney(paidMoney)], rates.digits) : null;
  return {
    applicationId,
    name,
    contact,
    ...sums,
    paid,
    open,
    entries,
    money: { ...sums.money, paid: paidMoney, open: openMoney },
    isSettled: openMoney === null ? roundedWei(open) === 0n : isZeroMoney(openMoney),
    note: mark?.note ?? '',
    markedAtMs: mark?.atMs ?? null,
  };
}

/**
 * Returns the real money that was marked as paid.
 * If the mark has no amount in this currency, returns `monthTotal`: the month's total if the mark covers all its coins, and otherwise null.
 */
function moneyPaid(mark: PaidMark | undefined, { currency, digits }: Rates, monthTotal: string | null): string | null {
  if (mark === undefined) return sumOfMoney([], digits);
  return mark.money?.currency === currency && (mark.money.amount.split('.')[1] ?? '').length === digits ? mark.money.amount : monthTotal;
}

export function monthOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 7);
}

export interface MonthSpan {
  readonly sinceSeconds: number;
  readonly beforeSeconds: number;
}

export function spanOfMonth(month: string): MonthSpan {
  const start = new Date(`${month}-01T00:00Z`);
  return { sinceSeconds: start.getTime() / 1000, beforeSeconds: new Date(start).setUTCMonth(start.getUTCMonth() + 1) / 1000 };
}
