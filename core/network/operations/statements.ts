/**
 * Members trade in the network's coins, and settle in real money at exchange rates that the operator sets.
 * This file has the schemas of the monthly statements, and declares the calls with which a member reads its own statements and the rates.
 * Amounts of coins are in wei, and the fields named `money` hold real money. Days and months are in UTC.
 * The app runs `vault` calls in the process that holds the member's keys. See operation.ts for the details.
 */
import { z } from 'zod';
import { confirmedNameView } from '../../platform/operations/confirmed-names.ts';
import { vault } from '../../platform/operations/operation.ts';
import {
  address,
  applicationIdText,
  id32,
  line,
  nothing,
  offerIdText,
  periodText,
  roleName,
  seconds,
  wei,
} from '../../platform/operations/shapes.ts';
import { currencyCode, moneyText, ratesSchema, rateText } from '../../platform/rules/accounting/rates.ts';
import { monthPattern } from '../rules/settlement.ts';

export const monthText = z.string().regex(monthPattern);
/** An amount that is owed to a member. The amount is negative if the member has to pay. */
export const owedWei = z.string().regex(/^(0|-?[1-9][0-9]{0,77})$/);

/** The month and a checksum of the trades, such as 2026-03-9F3A21C7. */
export const statementNumber = z.string().regex(/^\d{4}-\d\d-[0-9A-F]{8}$/);

export const addressLengthMax = 1000;
export const closingLengthMax = 2000;
/** What the operator writes on statements. Each text can have several lines, and is empty until it is set. */
export const letterheadView = z.strictObject({
  issuer: line(addressLengthMax),
  /** The text about tax and payment. */
  closing: line(closingLengthMax),
  /** The names and postal addresses of members, by application. */
  recipients: z.record(applicationIdText, line(addressLengthMax)),
});
export type Letterhead = z.infer<typeof letterheadView>;
/** A change to the letterhead. Omitted fields keep their values. */
export const letterheadChange = letterheadView.partial();
export type LetterheadChange = z.infer<typeof letterheadChange>;

/** One trade from the side of one member. `rate` and `money` are null if the trade ended before the first rate. */
const entryView = z.strictObject({
  atSeconds: seconds,
  kind: z.enum(['bought', 'sold', 'deposit-lost', 'deposit-received']),
  offerId: offerIdText,
  /** The title of the request, or its columns if it has none. The text is empty for a trade on the first market. */
  subject: line(200),
  /** The listing that the request names. */
  listingId: id32.nullable(),
  /** The pseudonym of the other side. */
  other: address,
  wei: owedWei,
  rate: rateText.nullable(),
  money: moneyText.nullable(),
});
export type EntryView = z.infer<typeof entryView>;

/** The sums of one member and month. They are null if a trade that they include has no rate. */
const moneySums = z.strictObject({
  bought: moneyText.nullable(),
  sold: moneyText.nullable(),
  deposits: moneyText.nullable(),
  owed: moneyText.nullable(),
});

const weiSums = { bought: wei, sold: wei, deposits: owedWei, owed: owedWei };
const ofMonth = z.strictObject({ month: monthText, isOver: z.boolean(), currency: currencyCode.nullable() });

/** One member's line in the operator's statement of a month. */
const settlementLineView = z.strictObject({
  applicationId: applicationIdText,
  name: line(1000),
  contact: line(1000),
  ...weiSums,
  paid: owedWei,
  open: owedWei,
  money: moneySums.extend({ paid: moneyText.nullable(), open: moneyText.nullable() }),
  isSettled: z.boolean(),
  note: line(200),
  markedAtMs: z.int().nullable(),
});
export type SettlementLineView = z.infer<typeof settlementLineView>;
export const settledMonthView = ofMonth.extend({ lines: z.array(settlementLineView) });
export type SettledMonthView = z.infer<typeof settledMonthView>;
/** The operator's statement of a month, with every trade. */
export const settlementView = ofMonth.extend({
  network: line(80),
  number: statementNumber,
  letterhead: letterheadView,
  /** `confirmedName` is the name under which the others have traded with this member. */
  lines: z.array(settlementLineView.extend({ entries: z.array(entryView), confirmedName: line(1000).nullable() })),
  /** The names of the other parties, as this operator has confirmed and signed them. */
  confirmed: z.array(confirmedNameView.pick({ address: true, name: true })),
});
export type SettlementView = z.infer<typeof settlementView>;

/**
 * A member's own totals for one month. `isSettled` says whether the network settles in real money.
 * It is false on an external chain, where the coins themselves are the payment.
 */
const ownMonth = ofMonth.extend({
  ...weiSums,
  trades: z.int(),
  money: moneySums,
  isSettled: z.boolean(),
  /** Set while offline, to the time of the stored data. Later trades and rates are missing. */
  asOfMs: z.int().exactOptional(),
});
export type OwnMonth = z.infer<typeof ownMonth>;
const ownStatement = ownMonth.extend({
  network: line(80),
  number: statementNumber,
  /** The confirmed name under which the member has traded, or otherwise the name with which it joined. */
  member: line(1000).nullable(),
  entries: z.array(entryView),
  /** The names that the other parties have now. */
  confirmed: z.array(confirmedNameView),
});
export type OwnStatement = z.infer<typeof ownStatement>;

export const statementOperations = {
  /** Returns the exchange rates. They are in the stored network file, so this works offline. */
  'statement.rates': vault.query(nothing, ratesSchema.nullable(), ['network']),
  /**
   * Converts `wei`, a total of the member's sales or purchases, to real money.
   * The total covers all trades, those of a `period` (a local month or year), or those `of` one listing or subscription.
   * `money` is null if a trade has no rate, or if the trades do not add up to `wei`.
   */
  'statement.worth': vault.query(
    z.strictObject({ wei, side: roleName, period: periodText.optional(), of: line(66).optional() }),
    z.strictObject({ money: moneyText.nullable() }),
    [],
  ),
  /** Lists the months in which the member traded, newest first. Trades of its unattended installations (delegates) count too. */
  'statement.list': vault.query(nothing, z.array(ownMonth), ['offers']),
  'statement.get': vault.query(z.strictObject({ month: monthText }), ownStatement, []),
} as const;
