/**
 * Compares the tables in two evidence files, to find readings that were recorded again and sold twice (docs/spec/evidence.md#comparing).
 * Only buyers can read what they have bought, so they supply the files. Both are verified first, and no connection is needed.
 */
import { basename } from 'node:path';
import { AppError, isAppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { type Comparison, compareTables } from '../../dataset/table/compare.ts';
import type { Table } from '../../dataset/table/table.ts';
import { secondsView } from '../../platform/operations/shapes.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { ComparisonView } from '../operations/evidence.ts';
import { type Verification, type Verified, withVerified } from './verify.ts';

type ComparedTrade = ComparisonView['trades'][number];

/** @throws AppError `EVIDENCE_NOT_COMPARABLE`, and the errors of `verifyEvidence` with the name of the file */
export async function compareEvidence(
  { path, otherPath, ...common }: Omit<Verification, 'saveData'> & { readonly otherPath: string },
  options: TransferOptions = {},
): Promise<ComparisonView> {
  let verifying = path;
  try {
    return await withVerified({ ...common, path }, options, (first) => {
      const table = tableOf(first);
      verifying = otherPath;
      return withVerified({ ...common, path: otherPath }, options, async (second) => {
        if (first.view.offerId === second.view.offerId)
          throw notComparable(say`Both files prove the same trade.`, say`Choose the evidence of two different trades.`);
        const trades = [describeTrade(path, first), describeTrade(otherPath, second)];
        const comparison = await compareTables(table, tableOf(second));
        const columns = comparison.columns.map(({ titles, ...counts }) => ({ titles: [...titles], ...counts }));
        const findings = [...describeOverlap(comparison), ...adviseOn(comparison, trades)];
        return { trades, rows: [...comparison.rows], common: comparison.common, columns, findings };
      });
    });
  } catch (error) {
    if (!isAppError(error)) throw error;
    const { code, sentences, data, cause } = error;
    const remedy = code === 'EVIDENCE_OTHER_NETWORK' ? say`Both trades must belong to one network. ${sentences.remedy}` : sentences.remedy;
    const what = { template: '{0}: {1}', values: [basename(verifying), sentences.what] };
    throw new AppError(code, { what, consequence: 'Nothing was compared.', remedy }, { data, cause });
  }
}

function tableOf({ table }: Verified): Table {
  if (table !== null) return table;
  throw notComparable(say`This evidence does not include the data.`, say`Ask the sender for evidence that includes the data.`);
}

function notComparable(what: Sentence, remedy: Sentence): AppError {
  return new AppError('EVIDENCE_NOT_COMPARABLE', { what, consequence: 'Nothing was compared.', remedy });
}

function describeTrade(path: string, { view: { verdict, offerId, owner, buyer, outcome, summary }, trade }: Verified): ComparedTrade {
  const boughtAt = trade.steps.purchase.block?.atSeconds ?? null;
  const exclusiveUntil = trade.terms.exclusiveUntil === 0n ? null : secondsView(trade.terms.exclusiveUntil);
  return { file: basename(path), verdict, offerId, owner, buyer, outcome, summary, boughtAt, exclusiveUntil };
}

function describeOverlap({ rows, common, columns }: Comparison): Sentence[] {
  return [
    say`Compared: ${rows[0]} and ${rows[1]} rows, of which ${common} have the same time or row number.`,
    ...columns.map(({ titles, compared, equal }) => say`"${titles[0]}" and "${titles[1]}": ${equal} of ${compared} readings are equal.`),
  ];
}

function adviseOn({ columns }: Comparison, trades: readonly ComparedTrade[]): Sentence[] {
  if (columns.length === 0)
    return [
      say`No pair of columns has equal values in at least half of the readings. This comparison misses a copy with shifted times or changed values.`,
    ];
  const byChance = say`Columns whose values hardly change can be equal by chance.`;
  if (trades.every(({ exclusiveUntil }) => exclusiveUntil === null))
    return [byChance, say`Neither trade was exclusive, so these trades did not forbid a second sale.`];
  return [
    byChance,
    say`If an exclusive trade was completed, and the other was bought before that exclusive period ended, the data may have been sold twice.`,
    say`The network's operator can name the owner behind each pseudonym, and revoke its membership. Send the operator this result. Send the files only if it may read the data.`,
  ];
}
