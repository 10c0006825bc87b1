/** Warns the owner of a share if others can get the same readings in another way (docs/spec/datasets.md, "Readings without a seal"). */
import { type Sentence, say } from '../../../base/sentence.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { copiedDatasets } from '../../../trade/datasets/copy-records.ts';
import { datasets } from '../../../trade/datasets/datasets.ts';
import { footprintOfDataset, readableFinder } from '../../../trade/datasets/unsealed-uploads.ts';
import type { Footprint } from '../../../trade/rules/overlap.ts';
import { comparableFootprint, haveSameReadings } from '../../../trade/rules/same-readings.ts';
import { feedDocument } from '../../feeds/selling/records.ts';
import { footprintsOfFeed } from '../../feeds/selling/spans.ts';
import { newestListing, type StoredListing, storedListings } from '../../listings/listing-records.ts';
import { answersEveryMember } from '../../listings/rules/listing.ts';

/** Returns the readings that a listing sends. With `shareId`, a feed's are narrowed to that share. */
export async function footprintsOfListing({ documents }: LocalHome, stored: StoredListing, shareId?: string): Promise<Footprint[]> {
  const { datasetId, listingId } = newestListing(stored);
  if (datasetId !== null) return [await footprintOfDataset(documents, datasetId)];
  const feed = await documents.load(feedDocument(listingId));
  return feed === undefined ? [] : footprintsOfFeed(feed, stored, shareId);
}

/** Returns a function that gives the warning for a share's readings, or null. */
export async function otherReadersFinder(openHome: LocalHome): Promise<(footprint: Footprint) => Sentence | null> {
  const isReadable = await readableFinder(openHome.documents, await datasets(openHome));
  const listed: Footprint[] = [];
  for (const stored of await storedListings(openHome))
    if (answersEveryMember(newestListing(stored))) listed.push(...(await footprintsOfListing(openHome, stored)));
  for (const { datasetId, isPublic } of await copiedDatasets(openHome))
    if (isPublic) listed.push(await footprintOfDataset(openHome.documents, datasetId));

  return (footprint) => {
    if (isReadable(footprint))
      return say`The operator can read some or all of these readings, because an earlier version of Vouchsafe uploaded them without a seal.`;
    if (listed.some((other) => haveSameReadings(comparableFootprint(footprint), comparableFootprint(other))))
      return say`You also sell some or all of these readings in the catalogue, so any member, including the operator, can get them there.`;
    return null;
  };
}
