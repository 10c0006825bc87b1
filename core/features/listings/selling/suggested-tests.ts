/** Suggests the test `healthy` for a dataset's listing: for each measurement that passes it, as long as the tests fit into an order. */
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { roleByName } from '../../../dataset/column-role.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { ResponseOf } from '../../../platform/operations/table.ts';
import { qualityKeysForRequests } from '../../../platform/rules/network/quality-keys.ts';
import { inNewestEdition, type Requirement } from '../../../proofs/conditions/requirement.ts';
import { describePart, describeSignal } from '../../../proofs/quality/findings.ts';
import { HEALTHY } from '../../../proofs/quality/tests.ts';
import { hasValidTests, splitTests, withColumnTests } from '../rules/listed-tests.ts';
import { fitsInOrders } from '../rules/order.ts';
import type { ColumnHealth } from '../table-methods.ts';

/** Returns why `healthy` is not suggested for a column, or null. */
function objectionTo({ passes, failedPart, signal, ...column }: ColumnHealth): Sentence | null {
  // A coarse sensor, or one that sends on change, is still a measurement.
  const isUnsuited = signal !== null && !(passes && (signal === 'coarse' || signal === 'on-change'));
  if (isUnsuited) return say`This column seems to be ${describeSignal(signal)}, which the test does not suit.`;
  if (!passes) return say`This column fails the test: ${describePart(failedPart)}.`;
  const isMeasurement = (roleByName(column) ?? 'measurement') === 'measurement';
  return isMeasurement ? null : say`The name or unit suggests a counter, a code or a state, which the test does not suit.`;
}

function fitsInListing(conditions: Requirement): boolean {
  const promise = splitTests(conditions);
  return promise !== null && hasValidTests(promise) && fitsInOrders(promise);
}

export async function suggestTests(
  openHome: LocalHome,
  datasetId: Hex,
  base: Requirement,
  signal: AbortSignal,
): Promise<ResponseOf<'listing.suggestTests'>> {
  const health = await (await openHome.tables).columnHealth(datasetId, { signal });
  let conditions = inNewestEdition(base);
  const columns = health.map((column, index) => {
    const { title, unit, passes } = column;
    const objection = objectionTo(column);
    if (objection !== null) return { title, unit, passes, objection };
    const extended = withColumnTests(conditions, health, (other) => (other === index ? [HEALTHY] : []));
    if (!fitsInListing(extended))
      return { title, unit, passes, objection: say`This column passes, but the listing has no room for more tests.` };
    conditions = extended;
    return { title, unit, passes, objection };
  });
  return { columns, conditions, testRecords: qualityKeysForRequests(openHome.network)?.address ?? null };
}
