/** Plans and makes the share of a dataset, which has a listing of its own. */
import { isDeepStrictEqual } from 'node:util';
import type { Hex } from '../../../../base/bytes.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { ShareChoice } from '../../../../operations/shares.ts';
import { SLOTS_MAX, TITLE_LENGTH_MAX } from '../../../../proofs/conditions/words.ts';
import { leastConditions } from '../../../../sharing/listings/suggestion.ts';
import { requireDataset } from '../../data/datasets/datasets.ts';
import { makePart, type PlannedPart, planPart } from '../../data/datasets/parts.ts';
import { requireVersion2Dataset } from '../../data/terms-of-use.ts';
import { newestListing, type StoredListing } from '../../home/listing-records.ts';
import { shareError } from '../../market/shares/lookup.ts';
import type { Member } from '../../work/member.ts';
import { watchFor } from '../../work/progress.ts';
import { draftOfDataset, runningListing } from '../listings/dataset-draft.ts';
import type { Selling } from '../listings/listings.ts';
import { type ListingDraft, listingsOf, storeShare } from '../listings/own-listings.ts';
import { firstShareOf, sharesOf } from '../listings/partners.ts';
import { originalOf } from '../offers/contents.ts';
import { publicTrade, type SharePlan, seenWithInvitation } from './own-share.ts';

export async function planDatasetShare(member: Member, selling: Selling, choice: ShareChoice): Promise<SharePlan> {
  const { participant } = member;
  const { fromMs = null, untilMs = null, price = '0', original = false, ranges = false } = choice;
  if (original && (fromMs ?? untilMs ?? choice.columns) !== undefined)
    throw shareError('SHARE_INVALID', say`The original file holds all readings, so it cannot go with chosen times or columns.`);

  const sourceId = choice.datasetId as Hex;
  const source = await requireDataset(participant, sourceId);
  await requireVersion2Dataset(participant, sourceId);
  const planned = await planPart(participant, source, { columns: choice.columns, fromMs: choice.fromMs, toMs: choice.untilMs }, original);
  const columns = planned.plan.columns.map(({ column }) => column);
  const conditions = ranges ? undefined : leastConditions(columns);
  const title = source.name.slice(0, TITLE_LENGTH_MAX).toWellFormed();

  const warnings = original ? [...((await originalOf(participant, planned))?.beyond ?? [])] : [];
  if (warnings.length > 0) warnings.unshift(say`Your partner also gets the original file, which holds more than the table:`);
  if ((await runningListing(participant, sourceId)) !== undefined)
    warnings.push(say`This dataset is also on sale. Ending the share does not end that sale.`);
  return {
    view: {
      kind: 'dataset',
      title,
      price,
      periodSeconds: null,
      fromMs,
      untilMs,
      columns: columns.map((column) => column.title),
      isPriceFixed: false,
      becomesPublic: becomesPublic(planned, conditions?.slots[0]?.asks),
      warnings,
    },
    async add(partner, caller) {
      const part = planned.isWhole ? undefined : await makePart(participant, planned, { forOffer: true }, watchFor(caller, 'cut'));
      const datasetId = part?.work.datasetId ?? sourceId;
      member.changed('datasets');
      const request = { datasetId, title, price, conditions, keywords: [], checkOnDelivery: true };
      const draft = await draftOfDataset(member, { ...request, admits: 'link' }, caller, { partnersOnly: true });

      const same = (await listingsOf(participant, datasetId)).find((stored) => isSameShare(stored, draft, partner));
      if (same !== undefined) return firstShareOf(newestListing(same)).shareId;
      const { listing } = await selling.publish({ ...draft, sourceId: part && sourceId });
      const share = { ...firstShareOf(listing), with: partner, createdAtMs: participant.clock.nowMs(), fromMs, untilMs };
      await storeShare(participant, listing.listingId, share);
      return share.shareId;
    },
  };
}

function isSameShare(stored: StoredListing, draft: ListingDraft, partner: string): boolean {
  const listing = newestListing(stored);
  const isSame = (['datasetId', 'price', 'terms', 'conditions'] as const).every((field) => isDeepStrictEqual(listing[field], draft[field]));
  return isSame && !listing.ended && sharesOf(stored)[0]?.with === partner;
}

/** `onlyColumn` is the one column that the conditions name, unless they promise ranges. */
function becomesPublic({ plan, outliers }: PlannedPart, onlyColumn: string | undefined): Sentence[] {
  return [
    publicTrade,
    plan.period === null
      ? say`They can see the number of rows, the size of the encrypted file, and any rounding.`
      : say`They can see the number of rows, the first and last day, the size of the encrypted file, and any rounding.`,
    onlyColumn === undefined
      ? say`They can see the names, units, decimal places and rough ranges of up to ${SLOTS_MAX} columns.`
      : say`They can see the name, unit and decimal places of the column "${onlyColumn}".`,
    ...(outliers.length > 0 ? [say`They can see how many outliers or error codes count as missing.`] : []),
    seenWithInvitation,
  ];
}
