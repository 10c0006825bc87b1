/**
 * Shares a dataset, or chosen columns and times of it, with one partner. The result is a plan: its `view` shows the owner what would be
 * shared and what becomes public, and its `add` creates the share. Each share of a dataset gets its own hidden listing, the signed
 * description through which the partner orders the data. A share is sealed, so only the owner and the partner can read it.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { watchFor } from '../../../platform/member/work/progress.ts';
import { statedOutliers } from '../../../platform/rules/market/stated-outliers.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import type { Watch } from '../../../platform/rules/workflows/watch.ts';
import { SLOTS_MAX } from '../../../proofs/conditions/requirement.ts';
import { requireDataset, requireKnownZone } from '../../../trade/datasets/datasets.ts';
import { requireUndeleted } from '../../../trade/datasets/deletion-records.ts';
import {
  addPart,
  betweenCuts,
  countOutliers,
  daysOf,
  defaultPartName,
  existingPart,
  makePart,
  originalOf,
  type PlannedPart,
  planPart,
  sameParts,
} from '../../../trade/datasets/parts.ts';
import { newDataset } from '../../../trade/datasets/tables.ts';
import { requireVersion2Dataset } from '../../../trade/datasets/terms-of-use.ts';
import { type DatasetWork, isReadableByOperator } from '../../../trade/rules/datasets/dataset-record.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { newPublicConditions, requireNoNewPublicColumns } from '../../listings/partners/public-conditions.ts';
import { leastConditions } from '../../listings/rules/suggestion.ts';
import { draftOfDataset, runningListing } from '../../listings/selling/dataset-draft.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { type ListingDraft, listingsOf, loadListing, storeShare } from '../../listings/selling/own-listings.ts';
import { firstShareOf, sharesOf } from '../../listings/selling/partners.ts';
import type { ShareChoice } from '../operations/shares.ts';
import { shareError } from '../rules/lookup.ts';
import { otherReadersFinder } from './other-readers.ts';
import { isFreeShare, plannedReaders, publicTrade, requireNoSourceOptions, type SharePlan, seenWithInvitation } from './own-share.ts';

export async function planDatasetShare(
  member: MemberContext,
  selling: Selling,
  choice: ShareChoice,
  signal: AbortSignal,
): Promise<SharePlan> {
  requireNoSourceOptions(choice);
  const { openHome } = member;
  const { fromMs = null, untilMs = null, price = '0', original = false, ranges = false } = choice;
  if (original && (fromMs ?? untilMs ?? choice.columns) !== undefined)
    throw shareError(
      'SHARE_INVALID',
      say`The original file holds all readings, so you cannot include it when you share only some times or columns.`,
    );

  const sourceId = choice.datasetId as Hex;
  const source = await requireDataset(openHome, sourceId);
  await requireVersion2Dataset(openHome, sourceId);
  await requireKnownZone(openHome, sourceId);
  const cut = { columns: choice.columns, fromMs: choice.fromMs, toMs: choice.untilMs };
  const planned = await planPart(openHome, source, cut, original, { signal });
  const columns = planned.plan.columns.map(({ column }) => column);
  const conditions = ranges ? undefined : leastConditions(columns);
  // The title goes into plain mail, so by default it holds neither the dataset's private name nor a column.
  const title = choice.title ?? `Readings ${daysOf(planned.plan) ?? ''}`.trim();

  const isFree = isFreeShare(choice);
  // A share with a price sells the dataset or an existing part as it is, even if an earlier release has uploaded that without a seal.
  const sold = planned.isWhole ? source : await existingPart(openHome, planned);
  const sealed = isFree || sold === undefined || !isReadableByOperator(sold);
  const conditionsNeedingConsent = isFree && !choice.publicConditions ? conditions : undefined;

  const warnings = original ? [...((await originalOf(openHome, planned))?.beyond ?? [])] : [];
  if (warnings.length > 0) warnings.unshift(say`Your partner also gets the original file, which holds more than the table:`);
  const exposure = (await otherReadersFinder(openHome))(planned.footprint);
  if (exposure !== null) warnings.push(exposure);
  if (!isFree && (await runningListing(openHome, sourceId)) !== undefined)
    warnings.push(say`This dataset is also on sale. Ending the share does not end that sale.`);
  return {
    view: {
      ...plannedReaders(sealed),
      kind: 'dataset',
      title,
      price,
      periodSeconds: null,
      fromMs,
      untilMs,
      columns: columns.map((column) => column.title),
      isPriceFixed: false,
      exposure,
      needsConsent: conditionsNeedingConsent ? newPublicConditions(conditionsNeedingConsent) : null,
      becomesPublic: becomesPublic(planned, conditions?.slots[0]?.asks, isFree),
      warnings,
    },
    async add(partner, caller) {
      if (conditionsNeedingConsent) requireNoNewPublicColumns(conditionsNeedingConsent);
      const draftOf = async (datasetId: Hex): Promise<ListingDraft> => {
        member.changed('datasets');
        const request = { datasetId, title, price, conditions, keywords: [], checkOnDelivery: true, admits: 'link' as const };
        const draft = await draftOfDataset(member, request, caller, { partnersOnly: true });
        return { ...draft, sourceId: datasetId === sourceId ? undefined : sourceId };
      };
      const listingOrDraft = await (isFree ? freeDraft : pricedDraft)(openHome, {
        planned,
        partner,
        draftOf,
        watch: watchFor(caller, 'cut'),
      });
      if ('versions' in listingOrDraft) return firstShareOf(newestListing(listingOrDraft)).shareId;
      const { listing } = await selling.publish(listingOrDraft);
      const share = { ...firstShareOf(listing), with: partner, createdAtMs: openHome.clock.nowMs(), fromMs, untilMs };
      await storeShare(openHome, listing.listingId, share);
      return share.shareId;
    },
  };
}

interface Drafting {
  readonly planned: PlannedPart;
  readonly partner: string;
  /** Records a dataset, and drafts the share's listing for it. */
  readonly draftOf: (datasetId: Hex) => Promise<ListingDraft>;
  readonly watch: Watch;
}

/** Returns the listing of the same share if that exists, and otherwise the draft of a new one. */
async function pricedDraft(openHome: LocalHome, { planned, partner, draftOf, watch }: Drafting): Promise<StoredListing | ListingDraft> {
  const { datasetId } = planned.isWhole ? planned.source : (await makePart(openHome, planned, { forOffer: true }, watch)).work;
  const draft = await draftOf(datasetId);
  return (await listingsOf(openHome, datasetId)).find((stored) => isSameShare(stored, draft, partner)) ?? draft;
}

/**
 * Like {@link pricedDraft}, for a free share, which always gets its own copy of the data (a part).
 * A sealed part without a listing is left over from an interrupted attempt, and is reused.
 */
async function freeDraft(openHome: OpenHome, { planned, partner, draftOf, watch }: Drafting): Promise<StoredListing | ListingDraft> {
  let unlisted: Hex | undefined;
  for (const { datasetId, owner, sealed } of await sameParts(openHome, planned)) {
    if (sealed === undefined) continue;
    const stored = await loadListing(openHome, listingIdOf(owner, sealed.listingSalt));
    if (stored === undefined) unlisted = datasetId;
    else if (isRunningWith(stored, partner) && isSameShare(stored, await draftOf(datasetId), partner)) return stored;
  }
  return draftOf(unlisted ?? (await makeSealedPart(openHome, planned, watch)).datasetId);
}

const isRunningWith = (stored: StoredListing, partner: string) => !newestListing(stored).ended && sharesOf(stored)[0]?.with === partner;

function isSameShare(stored: StoredListing, draft: ListingDraft, partner: string): boolean {
  const listing = newestListing(stored);
  const fields = ['datasetId', 'title', 'price', 'terms', 'conditions'] as const;
  const isSame = fields.every((field) => isDeepStrictEqual(listing[field], draft[field]));
  return isSame && isRunningWith(stored, partner);
}

/**
 * Lists what other members will be able to see. `onlyColumn` is the single column that the conditions name.
 * It is undefined if they promise value ranges.
 */
function becomesPublic({ plan, outliers }: PlannedPart, onlyColumn: string | undefined, isFree: boolean): Sentence[] {
  const proved =
    onlyColumn === undefined
      ? say`They can see the names, units, decimal places and rough ranges of up to ${SLOTS_MAX} columns.`
      : say`They can see the name, unit and decimal places of the column "${onlyColumn}".`;
  if (isFree) return [publicTrade, say`They can see the rough size of the encrypted file.`, proved, seenWithInvitation];
  return [
    publicTrade,
    plan.period === null
      ? say`They can see the number of rows, the size of the encrypted file, and any rounding.`
      : say`They can see the number of rows, the first and last day, the size of the encrypted file, and any rounding.`,
    proved,
    ...(outliers.length > 0 ? [say`They can see how many outliers or error codes count as missing.`] : []),
    seenWithInvitation,
  ];
}

/**
 * Cuts the part that a sealed (end-to-end encrypted) share delivers, before its listing exists. Works offline.
 * Each such share has its own part.
 */
function makeSealedPart(openHome: OpenHome, planned: PlannedPart, watch: Watch): Promise<DatasetWork> {
  return betweenCuts(openHome, async () => {
    await requireUndeleted(openHome.documents, planned.source.datasetId);
    const outliers = await countOutliers(openHome, planned, watch);
    const sealed = { listingSalt: toHex(openHome.random.bytes(32)), period: null, outliers: statedOutliers(outliers, []) };
    const work = { ...newDataset(openHome, planned.source.pseudonymIndex, await defaultPartName(openHome, planned)), sealed };
    await addPart(openHome, planned, work, { forOffer: true, outliers }, watch);
    return work;
  });
}
