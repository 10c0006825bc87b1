/**
 * Monthly account statements for a network that runs its own chain. Each statement lists every member's purchases, sales and net amount.
 * Invariant: in each month, the net amounts of all members add up to zero. The statements leave out coins from the treasury.
 */
import type { Hex } from '../base/bytes.ts';

/** A calendar month in UTC, such as 2026-03. */
export const monthPattern = /^\d{4}-(?:0[1-9]|1[0-2])$/;
export const noteLengthMax = 200;

/** A payment at the end of a trade. It is either the price, or a deposit that the owner lost. */
export interface TradePayment {
  readonly kind: 'price' | 'deposit';
  readonly from: Hex;
  readonly to: Hex;
  readonly wei: bigint;
  readonly atSeconds: number;
}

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
  readonly note: string;
  readonly atMs: number;
}

/**
 * One member's totals for one month, in wei. `owed` is the member's net amount, and `open` is `owed` minus `paid`.
 * A negative `owed` or `open` means that the member has to pay.
 */
export interface SettlementLine extends Omit<SettledMember, 'addresses'> {
  readonly bought: bigint;
  readonly sold: bigint;
  /** Deposits received minus deposits lost. */
  readonly deposits: bigint;
  readonly owed: bigint;
  readonly paid: bigint;
  readonly open: bigint;
  readonly note: string;
  readonly markedAtMs: number | null;
}

export interface MonthlyStatement {
  readonly month: string;
  /** Whether the month has ended. Until the month ends, more trades can be added to the statement. */
  readonly isOver: boolean;
  readonly lines: readonly SettlementLine[];
}

/** Returns the statements of all months with trades, the newest first. */
export function monthlyStatements(
  payments: readonly TradePayment[],
  members: readonly SettledMember[],
  marks: readonly PaidMark[],
  nowMs: number,
): MonthlyStatement[] {
  const holders = new Map(members.flatMap((member) => member.addresses.map((address) => [address, member] as const)));
  // A PKG that was restored from an old backup may not know a pseudonym. That pseudonym's trades are listed under its address.
  for (const address of payments.flatMap(({ from, to }) => [from, to]))
    if (!holders.has(address))
      holders.set(address, { applicationId: address.slice(0, 34) as Hex, name: address, contact: '', addresses: [address] });
  return [...Map.groupBy(payments, ({ atSeconds }) => monthOf(atSeconds * 1000))]
    .map(([month, ofMonth]) => {
      const traders = new Set(ofMonth.flatMap(({ from, to }) => [holders.get(from), holders.get(to)] as SettledMember[]));
      const markOf = (member: SettledMember) => marks.find((mark) => mark.month === month && mark.applicationId === member.applicationId);
      const lines = [...traders].map((member) => lineOf(member, ofMonth, markOf(member)));
      return { month, isOver: month < monthOf(nowMs), lines: lines.sort((one, other) => one.name.localeCompare(other.name)) };
    })
    .sort((one, other) => other.month.localeCompare(one.month));
}

function lineOf(
  { applicationId, name, contact, addresses }: SettledMember,
  payments: readonly TradePayment[],
  mark?: PaidMark,
): SettlementLine {
  const own = new Set(addresses);
  const sum = (kind: TradePayment['kind'], side: 'from' | 'to') =>
    payments.reduce((total, payment) => (payment.kind === kind && own.has(payment[side]) ? total + payment.wei : total), 0n);
  const bought = sum('price', 'from');
  const sold = sum('price', 'to');
  const deposits = sum('deposit', 'to') - sum('deposit', 'from');
  const owed = sold - bought + deposits;
  const paid = BigInt(mark?.paid ?? 0);
  return {
    applicationId,
    name,
    contact,
    bought,
    sold,
    deposits,
    owed,
    paid,
    open: owed - paid,
    note: mark?.note ?? '',
    markedAtMs: mark?.atMs ?? null,
  };
}

function monthOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 7);
}
