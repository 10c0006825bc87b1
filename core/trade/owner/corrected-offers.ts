/**
 * Takes back the offers whose readings a new version of their dataset has changed or removed. Each such offer is marked in its record, and
 * its job takes it back, so a correction works offline. An offer that was made automatically is left to the feature that made it.
 */

import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Changes, corrects, correctsPeriod } from '../../dataset/table/changes.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { blockingErrorOf, type MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { datasets } from '../datasets/datasets.ts';
import { lineages } from '../datasets/lineage.ts';
import { histories } from '../datasets/versions.ts';
import { saleDocument } from '../rules/sale-record.ts';
import { sales } from './offers.ts';
import { unendedSales } from './withdrawal.ts';

type Withdrawn = NonNullable<ResponseOf<'dataset.import'>['withdrawnOffers']>;

/** Takes back the offers that the version `versionId` corrects, and returns them. An offer that is sold runs to its end, and is left out. */
export async function withdrawCorrected(member: MemberContext, versionId: Hex, changes: Changes, caller: Caller): Promise<Withdrawn> {
  const { openHome, agenda } = member;
  const { documents } = openHome;
  const withdrawn: Withdrawn = [];
  // All marks are saved before any slow step, so an interruption loses none of them.
  const offerIds = await markCorrected(member, versionId, changes);
  for (const offerId of offerIds) {
    const job = { kind: 'offer', id: offerId } as const;
    // The version is stored, so the caller cannot cancel this step, and an error is returned instead of being thrown.
    const obstacle = await agenda.attend(job, { ...caller, signal: member.closing }).then(
      () => blockingErrorOf(member, job),
      (error: unknown) => (isAppError(error) ? viewOfError(error) : Promise.reject(error)),
    );
    const sale = await documents.load(saleDocument(offerId));
    if (sale === undefined || (sale.state === 'ended' && sale.outcome === 'unsold')) withdrawn.push({ offerId, obstacle: null });
    else if (obstacle !== null) withdrawn.push({ offerId, obstacle });
  }
  if (offerIds.length > 0) member.changed('offers', 'datasets', 'requirements');
  return withdrawn;
}

async function markCorrected({ openHome, agenda }: MemberContext, versionId: Hex, changes: Changes): Promise<string[]> {
  if (!corrects(changes)) return [];
  const versionIds = new Set((await histories(openHome))(versionId).all.map(({ datasetId }) => datasetId));
  const offeredIds = new Set(
    (await sales(openHome)).filter(({ state, listed }) => state !== 'ended' && !listed).map(({ datasetId }) => datasetId),
  );
  const known = await lineages(openHome);
  const offerIds: string[] = [];
  for (const { datasetId } of await datasets(openHome)) {
    const lineage = known.get(datasetId);
    if (!offeredIds.has(datasetId) || lineage === undefined || !versionIds.has(lineage.root)) continue;
    if (!correctsPeriod(changes, lineage.period) || !(await differs(openHome, datasetId, versionId))) continue;
    for (const { offerId, listed } of await unendedSales(openHome, datasetId)) {
      if (listed) continue;
      // The job stops first, because it would save its own copy of the record over the mark.
      await agenda.remove({ kind: 'offer', id: offerId });
      const sale = await openHome.documents.load(saleDocument(offerId));
      if (sale !== undefined) await openHome.documents.save(saleDocument(offerId), { ...sale, isCorrected: true });
      offerIds.push(offerId);
    }
  }
  return offerIds;
}

/** Whether a dataset has readings that the version lacks. That is also true of a part that is thinned, rounded or renamed. */
async function differs(openHome: LocalHome, datasetId: Hex, versionId: Hex): Promise<boolean> {
  return corrects((await (await openHome.tables).compare(datasetId, versionId, {})).changes);
}
