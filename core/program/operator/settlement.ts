/**
 * Members trade in the network's coins, and settle in real money outside Vouchsafe. This module builds the operator's monthly statements,
 * in which each *line* shows how much one member owes or is owed. A member is identified by the id of its application to join. The operator
 * can mark a member's total as paid, and these marks are stored in an encrypted document.
 */
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Clock } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import {
  type EntryView,
  type Letterhead,
  type LetterheadChange,
  letterheadView,
  type SettledMonthView,
  type SettlementLineView,
  type SettlementView,
} from '../../network/operations/statements.ts';
import {
  carriesRemainders,
  type Entry,
  type MonthlyStatement,
  type MonthSpan,
  monthlyStatements,
  monthOf,
  monthPattern,
  noteLengthMax,
  type PaidMark,
  type SettledMember,
  type SettlementLine,
  spanOfMonth,
} from '../../network/rules/settlement.ts';
import { currencyCode, moneyText, type Rates } from '../../platform/rules/accounting/rates.ts';
import type { TradePayment } from '../../platform/rules/chain/chain-index.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { statementNumberOf, tradingName } from '../statements/statement-entries.ts';

const mark = z.strictObject({
  month: z.string().regex(monthPattern),
  applicationId: hexOfLength(16),
  paid: z.string().regex(/^-?\d+$/),
  money: z.strictObject({ amount: moneyText, currency: currencyCode }).optional(),
  note: z.string().max(noteLengthMax),
  atMs: z.int(),
  carries: z.boolean().optional(),
});
const marksDocument = singleDocument('settlement', z.strictObject({ version: z.literal(1), marks: z.array(mark) }));
const letterheadDocument = singleDocument('letterhead', z.strictObject({ version: z.literal(1), letterhead: letterheadView }));

interface SettlementPorts<Payment extends TradePayment> {
  readonly networkName: string;
  readonly rates: Rates | undefined;
  readonly hasOwnChain: boolean;
  readonly documents: Documents;
  readonly clock: Clock;
  members(): Promise<readonly SettledMember[]>;
  confirmedNames(): Promise<SettlementView['confirmed']>;
  payments(span: MonthSpan): Promise<readonly Payment[]>;
  /** Returns the payments, with equal payments of the same day merged into one. That is enough detail for totals. */
  dailyPayments(span: Partial<MonthSpan>): Promise<readonly TradePayment[]>;
  entryViews(entries: readonly Entry<Payment>[]): Promise<EntryView[]>;
}

export function noSettlement(): AppError {
  return new AppError('SETTLEMENT_NOT_NEEDED', {
    what: 'There is nothing to settle, because this network uses an external chain (a blockchain that Vouchsafe does not run).',
    consequence: 'Nothing was changed.',
    remedy: 'Members pay each other in the coins of that chain. You need not do anything.',
  });
}

function lineUnknown(month: string): AppError {
  return new AppError('SETTLEMENT_LINE_UNKNOWN', {
    what: say`The statement of ${month} has no such member.`,
    consequence: 'Nothing was changed.',
    remedy: 'Choose a member from the statement.',
  });
}

function describeLine({ bought, sold, deposits, owed, paid, open, entries: _, ...line }: SettlementLine): SettlementLineView {
  return { ...line, bought: `${bought}`, sold: `${sold}`, deposits: `${deposits}`, owed: `${owed}`, paid: `${paid}`, open: `${open}` };
}

export class Settlement<Payment extends TradePayment> {
  readonly #ports: SettlementPorts<Payment>;
  readonly #mutex = createQueue();

  constructor(ports: SettlementPorts<Payment>) {
    this.#ports = ports;
  }

  /** Returns the totals of one month or of all, newest first. @throws AppError `SETTLEMENT_NOT_NEEDED`, `CHAIN_UNREACHABLE`, `SERVICE_*` */
  statements(month?: string): Promise<MonthlyStatement[]> {
    return this.#statementsOf(() => this.#ports.dailyPayments(month === undefined ? {} : spanOfMonth(month)));
  }

  /** Returns {@link statements} with the amounts as strings, for the app and the command line. */
  async months(month?: string): Promise<SettledMonthView[]> {
    return (await this.statements(month)).map((statement) => ({ ...statement, lines: statement.lines.map(describeLine) }));
  }

  /** Returns a month with every trade, for all members or for one. @throws AppError `SETTLEMENT_LINE_UNKNOWN` */
  async statement(month: string, applicationId?: Hex): Promise<SettlementView> {
    const { networkName: network, rates, clock, payments, entryViews } = this.#ports;
    const all = (await this.#statementsOf(() => payments(spanOfMonth(month))))[0]?.lines ?? [];
    const chosen = all.filter((line) => line.applicationId === (applicationId ?? line.applicationId));
    if (applicationId !== undefined && chosen.length === 0) throw lineUnknown(month);
    const names = await this.#ports.confirmedNames();
    const lines = await Promise.all(
      chosen.map(async (line) => ({
        ...describeLine(line),
        entries: await entryViews(line.entries),
        confirmedName: tradingName(line.entries, names),
      })),
    );
    const currency = rates?.currency ?? null;
    const entries = lines.flatMap((line) => line.entries);
    const number = statementNumberOf(month, currency, entries);
    const others = new Set(entries.map(({ other }) => other));
    const confirmed = names.filter(({ address }) => others.has(address));
    return {
      network,
      number,
      month,
      isOver: month < monthOf(clock.nowMs()),
      currency,
      letterhead: await this.letterhead(),
      lines,
      confirmed,
    };
  }

  /**
   * Returns the texts that are printed on statements: the issuer, the closing and the recipients.
   * @throws AppError `SETTLEMENT_NOT_NEEDED`
   */
  async letterhead(): Promise<Letterhead> {
    const { hasOwnChain, documents } = this.#ports;
    if (!hasOwnChain) throw noSettlement();
    return (await documents.load(letterheadDocument))?.letterhead ?? { issuer: '', closing: '', recipients: {} };
  }

  /** Updates the letterhead. An omitted text is kept, and an empty text removes the stored one. */
  setLetterhead(change: LetterheadChange): Promise<void> {
    return this.#mutex(async () => {
      const stored = await this.letterhead();
      const recipients = Object.entries({ ...stored.recipients, ...change.recipients }).filter(([, text]) => text.trim() !== '');
      const letterhead = {
        issuer: change.issuer?.trim() ?? stored.issuer,
        closing: change.closing?.trim() ?? stored.closing,
        recipients: Object.fromEntries(recipients),
      };
      await this.#ports.documents.save(letterheadDocument, { version: 1, letterhead });
    });
  }

  /**
   * Marks a member's monthly total as paid outside the network. If `outside` is null, removes the mark.
   * The mark applies only to the amount `paid`. If more trades end later, their amounts still show as unpaid.
   * @throws AppError `SETTLEMENT_LINE_UNKNOWN`, and the errors of {@link statements}
   */
  mark(month: string, applicationId: Hex, outside: Pick<PaidMark, 'paid' | 'money' | 'note'> | null): Promise<void> {
    const { documents, clock } = this.#ports;
    return this.#mutex(async () => {
      const lines = (await this.statements(month))[0]?.lines ?? [];
      if (!lines.some((line) => line.applicationId === applicationId)) throw lineUnknown(month);
      const stored = await this.#marks();
      const marks = stored.filter((known) => known.month !== month || known.applicationId !== applicationId);
      if (outside !== null)
        marks.push({ month, applicationId, ...outside, atMs: clock.nowMs(), carries: carriesRemainders(month, stored) });
      await documents.save(marksDocument, { version: 1, marks });
    });
  }

  async #statementsOf<Paid extends TradePayment>(payments: () => Promise<readonly Paid[]>): Promise<MonthlyStatement<Paid>[]> {
    const { hasOwnChain, members, clock, rates } = this.#ports;
    if (!hasOwnChain) throw noSettlement();
    return monthlyStatements(await payments(), await members(), await this.#marks(), clock.nowMs(), rates);
  }

  async #marks() {
    return (await this.#ports.documents.load(marksDocument))?.marks ?? [];
  }
}
