/**
 * Builds the small chart that the catalogue shows next to a listing. It comes from the listing's preview, a coarse summary of the data that
 * buyers may see before paying. The thumbnail keeps only one column, with the lowest and highest value of each group of rows.
 */

import { memoizedByKey } from '../../../platform/member/home/memo.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { describePreview } from '../../../trade/market/previews/previews.ts';
import { readListing, readListingPreview } from './read-listings.ts';

type Thumbnail = NonNullable<ResponseOf<'listing.thumbnail'>>;

/** Thumbnails are cached, because a version never changes and its preview can have 256 kB. */
const thumbnails = memoizedByKey<Thumbnail | null>(500);

/**
 * Returns a listing's thumbnail, or null if there is nothing to draw.
 * It prefers the first column whose values vary, because a flat line says little.
 * @throws AppError `PREVIEW_MISSING`
 */
export function thumbnailOf(openHome: TradingHome, { listingId, version }: RequestOf<'listing.thumbnail'>): Promise<Thumbnail | null> {
  return thumbnails(openHome, `${listingId} ${version}`, async () => {
    const preview = await readListingPreview(openHome, await readListing(openHome, listingId, version));
    if (preview === null) return null;
    const charts = describePreview(preview).columns.map(
      ({ title, unit, runs }): Thumbnail => ({
        title,
        unit,
        ranges: (runs ?? []).map(({ least, greatest }) => (least === null || greatest === null ? null : [Number(least), Number(greatest)])),
      }),
    );
    const levels = ({ ranges }: Thumbnail) => new Set(ranges.flatMap((range) => range ?? [])).size;
    return charts.find((chart) => levels(chart) > 1) ?? charts.find((chart) => levels(chart) > 0) ?? null;
  });
}
