/**
 * Takes back the offers whose readings a new version of their dataset has changed or removed. Each such offer is marked in its record, and
 * its job takes it back, so a correction works offline.
 */

import { isAppError } from '../../base/app-error.ts';
import { corrects, correctsPeriod } from '../../dataset/table/changes.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { blockingErrorOf, type MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { datasets } from '../datasets/datasets.ts';
import { lineages } from '../datasets/lineage.ts';
import type { PendingVersion } from '../datasets/updates.ts';
import { histories } from '../datasets/versions.ts';
import { saleDocument } from '../rules/sale-record.ts';
import { sales } from './offers.ts';

type Withdrawn = NonNullable<ResponseOf<'dataset.import'>['withdrawnOffers']>;

/** Takes back these offers of corrected readings, and returns them. An offer that is sold runs to its end, and is left out. */
export async function withdrawCorrected(member: MemberContext, offerIds: readonly string[], caller: Caller): Promise<Withdrawn> {
  const { openHome, agenda } = member;
  const { documents } = openHome;
  // All marks are saved before any slow step, so an interruption loses none of them.
  for (const offerId of offerIds) {
    // The job stops first, because it would save its own copy of the record over the mark.
    await agenda.remove({ kind: 'offer', id: offerId });
    const sale = await documents.load(saleDocument(offerId));
    if (sale !== undefined) await documents.save(saleDocument(offerId), { ...sale, isCorrected: true });
  }

  const withdrawn: Withdrawn = [];
  for (const offerId of offerIds) {
    const job = { kind: 'offer', id: offerId } as const;
    // A correction must work offline, so an error is returned instead of being thrown. The caller cannot cancel this step.
    const obstacle = await agenda.attend(job, { ...caller, signal: member.closing }).then(
      () => blockingErrorOf(member, job),
      (error: unknown) => (isAppError(error) ? viewOfError(error) : Promise.reject(error)),
    );
    const sale = await documents.load(saleDocument(offerId));
    // The feature that made an offer may have removed it in the meantime, which leaves a failed job.
    if (sale === undefined) await agenda.remove(job);
    if (sale === undefined || (sale.state === 'ended' && sale.outcome === 'unsold')) withdrawn.push({ offerId, obstacle: null });
    else if (obstacle !== null) withdrawn.push({ offerId, obstacle });
  }
  if (offerIds.length > 0) member.changed('offers', 'datasets', 'requirements');
  return withdrawn;
}

/** Lists the unended offers that the owner has made by hand, and whose readings the next version corrects. */
export async function correctedOffers(openHome: LocalHome, { versionId, earlierId, changes }: PendingVersion): Promise<string[]> {
  if (!corrects(changes)) return [];
  const versionIds = new Set((await histories(openHome))(earlierId).all.map(({ datasetId }) => datasetId));
  const unended = (await sales(openHome)).filter(({ state, listed }) => state !== 'ended' && !listed);
  const byDataset = Map.groupBy(unended, ({ datasetId }) => datasetId);
  const known = await lineages(openHome);
  const tables = await openHome.tables;
  const offerIds: string[] = [];
  for (const { datasetId } of await datasets(openHome)) {
    const offers = byDataset.get(datasetId);
    const lineage = known.get(datasetId);
    if (offers === undefined || lineage === undefined || !versionIds.has(lineage.root) || !correctsPeriod(changes, lineage.period))
      continue;
    // A part that is thinned, rounded or renamed always differs from the version.
    const compared = await tables.compareImported(datasetId, versionId, {});
    if (corrects(compared.changes)) offerIds.push(...offers.map(({ offerId }) => offerId));
  }
  return offerIds;
}
