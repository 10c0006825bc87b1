/**
 * Lists the outlets of a home, the folder with a member's keys and data. Outlets are all the ways in which readings are sent out: shares
 * with a partner, feeds from a machine, and uploaded datasets. Each outlet has a footprint, which describes its columns and times, and may
 * be sealed (end-to-end encrypted). exposure.ts uses the list to warn if sealed readings are also uploaded without a seal. In the app, a
 * profile has a second home, the delegate, which keeps selling while the app is locked. The two homes exchange their outlets.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { copiedDatasets } from '../../../trade/datasets/copy-records.ts';
import { datasets } from '../../../trade/datasets/datasets.ts';
import { allDeletions } from '../../../trade/datasets/deletion-records.ts';
import { lineages } from '../../../trade/datasets/lineage.ts';
import { datasetNameOf } from '../../../trade/datasets/offer-parts.ts';
import { linkedFilesFinder } from '../../../trade/datasets/shared-rows.ts';
import type { DatasetWork } from '../../../trade/rules/datasets/dataset-record.ts';
import { renewedDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import type { Footprint } from '../../../trade/rules/overlap.ts';
import { formerSeries } from '../../feeds/selling/corrected-columns.ts';
import { feedDocument, seriesOf } from '../../feeds/selling/records.ts';
import { spansOf } from '../../feeds/selling/spans.ts';
import { newestListing, storedListings } from '../../listings/listing-records.ts';
import {
  comparableFootprint,
  footprintOfSeries,
  haveSameReadings,
  type Outlet,
  outletSchema,
  SERIES_READING,
} from '../../listings/rules/seals/exposure.ts';
import { sharesOf } from '../../listings/selling/partners.ts';

export const outletList = z.array(outletSchema);
const otherHomeDocument = singleDocument('other-home-outlets', z.strictObject({ version: z.literal(1), outlets: outletList }));

export const hasSeals = ({ membership }: OpenHome): boolean => membership.identity.hasSeals === true;

/** Whether a dataset has certainly not been uploaded. Once it is encrypted, it may already be on its way to the storage nodes. */
export const isNotYetUploaded = ({ state }: DatasetWork): boolean => state === 'imported' || state === 'committed';

export async function footprintComparer(openHome: LocalHome): Promise<(footprint: Footprint) => Footprint> {
  const linkedTo = await linkedFilesFinder(openHome);
  return (footprint) => comparableFootprint(footprint, footprint.files.flatMap(linkedTo));
}

/** Lists the outlets of both homes. The id of a share's outlet is that of the share. */
export async function profileOutlets(member: MemberContext): Promise<{ readonly sealed: Outlet[]; readonly unsealed: Outlet[] }> {
  const all = await knownOutlets(member);
  return { sealed: all.filter(({ isSealed }) => isSealed), unsealed: all.filter(({ isSealed }) => !isSealed) };
}

/** Returns the outlets of both homes. This home's own entries take precedence, because the other home may report them back. */
async function knownOutlets(member: MemberContext): Promise<Outlet[]> {
  return newestOf(await otherHomeOutlets(member.openHome), await ownOutlets(member));
}

function newestOf(earlier: readonly Outlet[], later: readonly Outlet[]): Outlet[] {
  return [...new Map([...earlier, ...later].map((outlet) => [outlet.id, outlet])).values()];
}

async function ownOutlets(member: MemberContext): Promise<Outlet[]> {
  return [...(await datasetOutlets(member)), ...(await feedOutlets(member.openHome))];
}

async function datasetOutlets({ openHome, agenda }: MemberContext): Promise<Outlet[]> {
  const known = await lineages(openHome);
  const comparable = await footprintComparer(openHome);
  const outlets: Outlet[] = [];
  const add = async (datasetId: Hex, outlet: Omit<Outlet, 'footprint'>) => {
    // The footprint comes from the lineage, the record of a dataset's origin.
    // A dataset that is offered as a copy has none, so we use that of its copy.
    const lineage = known.get(datasetId) ?? known.get((await openHome.documents.load(renewedDocument(datasetId)))?.datasetId ?? '0x');
    if (lineage !== undefined) outlets.push({ ...outlet, footprint: comparable(lineage) });
  };

  const sealedIds = new Set<Hex>();
  for (const stored of await storedListings(openHome)) {
    const { datasetId, sealedData, title } = newestListing(stored);
    if (!sealedData || datasetId === null) continue;
    sealedIds.add(datasetId);
    const name = (await datasetNameOf(openHome, stored.sourceId ?? datasetId)) ?? title;
    for (const { shareId } of sharesOf(stored)) await add(datasetId, { id: shareId, name, isSealed: true });
  }

  const mayBeUploaded = (work: DatasetWork) =>
    !isNotYetUploaded(work) || agenda.view({ kind: 'dataset', id: work.datasetId })?.state === 'running';
  const uploaded = (await datasets(openHome)).filter((work) => work.sealed === undefined && mayBeUploaded(work));
  const deleted = (await allDeletions(openHome)).filter(({ datasetId, sent, ofFeed }) => sent && !ofFeed && !sealedIds.has(datasetId));
  for (const { datasetId, name } of [...uploaded, ...deleted])
    await add(datasetId, { id: datasetId, name: (await datasetNameOf(openHome, datasetId)) ?? name, isSealed: false });
  return outlets;
}

async function feedOutlets(openHome: LocalHome): Promise<Outlet[]> {
  const listings = new Map((await storedListings(openHome)).map((stored) => [newestListing(stored).listingId, stored]));
  return (await openHome.records(feedDocument)).flatMap((feed) => {
    const stored = listings.get(feed.listingId);
    const series = [...seriesOf(feed.columns), ...formerSeries(feed)];
    return (stored === undefined ? [] : spansOf(feed, stored)).map(({ id, ...span }) => ({
      id,
      name: feed.name,
      isSealed: feed.sealedData === true,
      footprint: footprintOfSeries(feed.source, series, span),
    }));
  });
}

async function otherHomeOutlets(openHome: LocalHome): Promise<Outlet[]> {
  return (await openHome.documents.load(otherHomeDocument))?.outlets ?? [];
}

/**
 * Returns the outlets that the profile's other home must know.
 * A delegate is told only about readings from sources, and from the datasets that it has copied.
 */
export async function reportOutlets(member: MemberContext): Promise<Outlet[]> {
  const { openHome } = member;
  if (openHome.delegate !== undefined) return ownOutlets(member);
  const known = await lineages(openHome);
  const comparable = await footprintComparer(openHome);
  const copied = (await copiedDatasets(openHome)).flatMap(({ datasetId }) => known.get(datasetId) ?? []).map(comparable);
  const isRelevant = ({ footprint }: Outlet) =>
    footprint.reading === SERIES_READING || copied.some((copy) => haveSameReadings(copy, footprint));
  // This includes outlets that an earlier delegate has reported, so a new delegate learns of them.
  return (await knownOutlets(member)).filter(isRelevant);
}

/**
 * Stores the outlets that the profile's other home has reported.
 * Earlier ones are kept, because a new delegate does not have those of its predecessor.
 */
export async function noteOutlets(member: MemberContext, reported: readonly Outlet[]): Promise<void> {
  const { openHome } = member;
  const before = await otherHomeOutlets(openHome);
  const outlets = newestOf(before, reported);
  if (isDeepStrictEqual(outlets, before)) return;
  if (outlets.some(({ isSealed }) => isSealed)) await openHome.membership.noteSeals();
  await openHome.documents.save(otherHomeDocument, { version: 1, outlets });
  member.changed('shares');
}
