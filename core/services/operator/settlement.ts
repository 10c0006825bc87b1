/**
 * Builds the operator's monthly statements, which show how much each member owes or is owed.
 * The operator can mark a member's total as paid outside the network. The operator's home stores these marks in a sealed document.
 */
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { takeTurns } from '../../base/in-turn.ts';
import type { Clock } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import type { Documents } from '../../sharing/documents.ts';
import { hexOfLength } from '../../sharing/enrolment.ts';
import {
  type MonthlyStatement,
  monthlyStatements,
  monthPattern,
  noteLengthMax,
  type SettledMember,
  type TradePayment,
} from '../../sharing/settlement.ts';

const marksDocument = 'settlement';
const mark = z.strictObject({
  month: z.string().regex(monthPattern),
  applicationId: hexOfLength(16),
  paid: z.string().regex(/^-?\d+$/),
  note: z.string().max(noteLengthMax),
  atMs: z.int(),
});
const marksSchema = z.strictObject({ version: z.literal(1), marks: z.array(mark) });

interface SettlementPorts {
  readonly hasOwnChain: boolean;
  readonly documents: Documents;
  readonly clock: Clock;
  members(): Promise<readonly SettledMember[]>;
  payments(): Promise<readonly TradePayment[]>;
}

export class Settlement {
  readonly #ports: SettlementPorts;
  readonly #inTurn = takeTurns();

  constructor(ports: SettlementPorts) {
    this.#ports = ports;
  }

  /** Returns all statements, newest month first. @throws AppError `SETTLEMENT_NOT_NEEDED`, `CHAIN_UNREACHABLE`, `SERVICE_*` */
  async statements(): Promise<MonthlyStatement[]> {
    const { hasOwnChain, payments, members, clock } = this.#ports;
    if (hasOwnChain) return monthlyStatements(await payments(), await members(), await this.#marks(), clock.nowMs());
    throw new AppError('SETTLEMENT_NOT_NEEDED', {
      what: 'This network uses an external chain, so it has no settlement.',
      consequence: 'Nothing was changed.',
      remedy: 'Members pay each other in the coins of that chain. You need not do anything.',
    });
  }

  /**
   * Marks a member's monthly total as paid outside the network. If `outside` is null, removes the mark.
   * The mark applies only to the amount `paid`. If more trades end later, their amounts still show as unpaid.
   * @throws AppError `SETTLEMENT_LINE_UNKNOWN`, and the errors of {@link statements}
   */
  mark(month: string, applicationId: Hex, outside: { readonly paid: string; readonly note: string } | null): Promise<void> {
    const { documents, clock } = this.#ports;
    return this.#inTurn(async () => {
      const lines = (await this.statements()).find((statement) => statement.month === month)?.lines ?? [];
      if (!lines.some((line) => line.applicationId === applicationId))
        throw new AppError('SETTLEMENT_LINE_UNKNOWN', {
          what: say`The statement of ${month} has no such member.`,
          consequence: 'Nothing was changed.',
          remedy: 'Choose a member from the statement.',
        });
      const marks = (await this.#marks()).filter((known) => known.month !== month || known.applicationId !== applicationId);
      if (outside !== null) marks.push({ month, applicationId, ...outside, atMs: clock.nowMs() });
      await documents.save(marksDocument, marksSchema, { version: 1, marks });
    });
  }

  async #marks() {
    return (await this.#ports.documents.load(marksDocument, marksSchema))?.marks ?? [];
  }
}
