/**
 * The buyer's check of bought data, which a judge repeats after a complaint (docs/spec/trade.md#complaints).
 * Invariant: the check reads only the sale that the purchase has stored. That is why it gets a `LocalHome`, which has no chain.
 */

import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { isFree } from '../../base/coins.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import type { TableKey } from '../../platform/tables/payload-file.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import type { ColumnMapping } from '../../proofs/conditions/column-mapping.ts';
import { hasTests, type Requirement, SLOTS_MAX } from '../../proofs/conditions/requirement.ts';
import { promisesTests } from '../../proofs/quality/promise.ts';
import { firstFailed } from '../../proofs/quality/table-tests.ts';
import { isAsPreviewed } from '../market/previews/previews.ts';
import { conditionsOf } from '../market/requests/published-requests.ts';
import { failedTestReason, falseColumnReason, TESTS_WITHOUT_COLUMNS } from '../rules/failed-tests.ts';
import { statedIn } from '../rules/offer-description.ts';
import { offeredBound } from '../rules/offered-size.ts';
import type { Refusal, StoredSale } from '../rules/purchase-workflow.ts';
import type { SaleFacts } from '../rules/seals/sale-facts.ts';
import { loadOrigin, saveOrigin, savePositions } from './origin.ts';
import type { BuyerPolicy } from './policy.ts';

/** Decrypts, checks and stores the data of a sale. Returns null if it passes. A damaged file or a full disk causes an error instead. */
export async function checkData(
  openHome: LocalHome,
  policy: BuyerPolicy,
  requestId: Hex,
  sale: StoredSale,
  outerKey: TableKey,
  watch: Watch,
): Promise<Refusal | null> {
  const { facts } = sale;
  const { offerId, datasetId, offerText, ciphertextHash } = facts;
  const options = transferOf(openHome, watch);
  // `tables.receive` creates the purchase's folder only after it has unpacked and checked the data.
  // So if the folder exists, only the offer's claims are left to check.
  const wasReceived = hasReceived(openHome, offerId);
  // Keep the owner's address that was used to check stored data. A forged chain must not be able to replace that owner.
  const owner = (wasReceived ? (await loadOrigin(openHome, offerId))?.owner : undefined) ?? facts.owner;
  const opening = await policy.open(offerText, owner);
  if ('reason' in opening) return { reason: opening.reason, mayComplain: false };
  const origin = { ...opening.origin, owner, requestId, datasetId, stated: statedIn(offerText) };
  const { requirement, mapping, asked } = await conditionsOf(facts);

  if (!wasReceived) {
    await saveOrigin(openHome, offerId, origin);
    await savePositions(openHome, offerId, asked?.positions ?? null);
    // The judges do not know the buyer's own bound, so only a free sale, which has no complaints, may fail because of it.
    const bound = isFree(sale.price) ? policy.bound : offeredBound(offerText);
    const recorded = { datasetId, datasetRoot: BigInt(facts.datasetRoot), ciphertextHash };
    const expected = { origin: { owner, sealedFor: null }, ...opening.expected, ...recorded, asked, bound };
    const key = { ...outerKey, innerKey: sale.innerKey === null ? undefined : fromHex(sale.innerKey), ...opening.key };
    const verdict = await (await openHome.tables).receive(offerId, datasetId, key, expected, options);
    if (!verdict.ok) return { reason: verdict.reason, mayComplain: true };
  }

  const checkClaims = async () => {
    const reason = await policy.checkAfterDelivery(offerText, origin);
    if (reason !== null) return reason;
    const delivered = requirement && (await checkDeliveredTests(openHome, facts, requirement, mapping, options));
    // The positions of an offer with a false column can point at any column, or beyond the table.
    if (delivered?.findings.falseColumn !== undefined) await savePositions(openHome, offerId, null);
    const hasFalsePreview = !(await isAsPreviewed(openHome, offerId, offerText, watch.signal));
    const findings = { ...delivered?.findings, ...(hasFalsePreview && { hasFalsePreview }) };
    if (Object.keys(findings).length > 0) await saveOrigin(openHome, offerId, { ...origin, ...findings });
    return delivered?.reason ?? (hasFalsePreview ? FALSE_PREVIEW : null);
  };
  const reason = await checkClaims();
  if (reason === null) return null;
  return { reason, mayComplain: !wasReceived || (await isSameData(openHome, facts, watch)) };
}

async function isSameData(openHome: LocalHome, { offerId, datasetId, datasetRoot }: SaleFacts, watch: Watch): Promise<boolean> {
  const { root } = await (await openHome.tables).recompute(offerId, datasetId, transferOf(openHome, watch));
  return root === BigInt(datasetRoot);
}

/**
 * Throws if data was already received under this offer id, and the sale has other data.
 * This can happen after the network is restored from a backup, and the old data would then be mistaken for the new.
 */
export async function requireSameData(openHome: LocalHome, facts: SaleFacts, watch: Watch): Promise<void> {
  if (!hasReceived(openHome, facts.offerId) || (await isSameData(openHome, facts, watch))) return;
  throw new AppError('OFFER_OTHER_DATA', {
    what: 'The network was restored from a backup, and this offer now has different data from what you received for it earlier.',
    consequence: 'Nothing was paid.',
    remedy: 'Do not buy this offer.',
  });
}

/** What received data lacks. Both findings are indexes: of the first false further slot, and of the first failed test. */
interface DeliveredTests {
  readonly findings: { readonly falseColumn?: number; readonly failedTest?: number };
  /** Set only if the sold offer has broken a promise, because the judges refund nothing else. */
  readonly reason: string | null;
}

/** Checks the further columns and the tests of received data, in the same order as a judge. */
async function checkDeliveredTests(
  openHome: LocalHome,
  { offerId, requestText, offerText }: SaleFacts,
  requirement: Requirement,
  mapping: ColumnMapping | null,
  options: TransferOptions,
): Promise<DeliveredTests> {
  if (!hasTests(requirement)) return { findings: {}, reason: null };
  const isPromised = promisesTests(requirement, requestText, offerText);
  if (mapping === null) return { findings: {}, reason: isPromised ? TESTS_WITHOUT_COLUMNS : null };
  const tables = await openHome.tables;
  const hasFurtherColumns = requirement.slots.length > SLOTS_MAX;
  const [falseColumn] = hasFurtherColumns ? await tables.falseReceivedColumns(offerId, requirement, mapping, options) : [];
  if (falseColumn !== undefined)
    return { findings: { falseColumn }, reason: isPromised ? falseColumnReason(requirement, falseColumn) : null };
  const positions = mapping.columns.map(({ position }) => position);
  const failedTest = firstFailed(await tables.evaluateReceivedTests(offerId, requirement, positions, options));
  if (failedTest === null) return { findings: {}, reason: null };
  return { findings: { failedTest }, reason: isPromised ? failedTestReason(requirement, failedTest) : null };
}
