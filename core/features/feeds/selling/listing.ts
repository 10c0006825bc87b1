/**
 * Builds and publishes the listing of a feed.
 * A feed sells a machine's readings period by period, and its listing is the signed entry that shows buyers its columns and conditions.
 * The price, the description and the terms of use are stored only in the listing, not in the feed's own document.
 */

import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { type MadeTable, TIME_TITLE } from '../../../dataset/readings/table-of-readings.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { hasDocument } from '../../../platform/rules/documents/documents.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import { eraseDataset } from '../../../trade/datasets/datasets.ts';
import { newDataset } from '../../../trade/datasets/tables.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { conversionsOf } from '../../listings/rules/column-notes.ts';
import { columnsHash } from '../../listings/rules/delivery.ts';
import { type ListedFeed, type Listing, skippedField } from '../../listings/rules/listing.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { addFeedDataset } from './closed-periods.ts';
import type { Conditions } from './conditions.ts';
import { hasLostCorrection, latestCorrection } from './corrected-columns.ts';
import type { StoredFeed } from './records.ts';

export interface ListingContent
  extends Conditions,
    Pick<
      Listing,
      'price' | 'description' | 'keywords' | 'terms' | 'admits' | 'everyReading' | 'rows' | 'partnersOnly' | 'vouched' | 'skipped'
    > {
  readonly hours: ListedFeed['hours'];
  readonly needsApproval?: boolean | undefined;
}

export function listedColumns({ columns }: Pick<StoredFeed, 'columns'>): Listing['columns'] {
  return [{ kind: 'time', title: TIME_TITLE, unit: 's' }, ...columns.map(({ title, unit, kind }) => ({ title, unit, kind }))];
}

/** Returns each column's rule for combining the readings of an interval, such as `mean` or `last`, unless all columns use the default. */
export function listedTakes({ columns, cadence: { every } }: Pick<StoredFeed, 'columns' | 'cadence'>): Pick<ListedFeed, 'takes'> {
  if (every === null) return {};
  const takes = columns.map(({ take = every.take }) => take);
  return takes.every((take) => take === every.take) ? {} : { takes };
}

/**
 * Returns the columns that have no series (no sensor that supplies them) and stay empty, and those that are converted from another unit.
 */
export function listedAdaptions({ columns }: Pick<StoredFeed, 'columns'>): Pick<Listing, 'absent' | 'converted'> {
  const absent = columns.flatMap(({ title, series }) => (series === null ? title : []));
  const converted = columns.flatMap(({ title, converted }) => (converted ? { title, ...converted } : []));
  return { ...(absent.length > 0 && { absent }), ...(converted.length > 0 && { converted }) };
}

/**
 * Publishes a version of the feed's listing, with a preview chart of `example`. Without an example, the listing keeps its present chart.
 * @throws AppError `LISTING_INVALID`
 */
export async function publishFeed(
  openHome: LocalHome,
  selling: Selling,
  feed: StoredFeed,
  content: ListingContent,
  example: MadeTable | null = null,
): Promise<void> {
  const { salt, pseudonymIndex, name: title, cadence, firstPeriod, recordWithinSeconds } = feed;
  const { price, description, keywords, terms, admits, everyReading, rows, conditions, sampling, moreSlots, tests, hours } = content;
  const columns = listedColumns(feed);

  try {
    const datasetId = example && (await addFeedDataset(openHome, newDataset(openHome, pseudonymIndex, title, salt), example));
    await selling.publish({
      salt,
      pseudonymIndex,
      title,
      columns,
      conditions,
      ...(sampling && { sampling }),
      ...(moreSlots && { moreSlots }),
      ...(tests && { tests }),
      ...listedAdaptions(feed),
      ...(feed.corrections && { corrections: latestCorrection(feed) }),
      ...skippedField(content.skipped),
      price,
      description,
      keywords,
      terms,
      admits,
      needsApproval: content.needsApproval,
      ...(content.partnersOnly && { partnersOnly: true }),
      ...(content.vouched && { vouched: content.vouched }),
      ...(feed.sealedData && { sealedData: true }),
      everyReading,
      rows,
      period: null,
      datasetId: null,
      feed: {
        cadence,
        firstPeriod,
        columns: columnsHash(columns),
        ...(recordWithinSeconds && { recordWithinSeconds }),
        ...listedTakes(feed),
        ...(hours !== undefined && { hours }),
      },
      preview: datasetId === null ? undefined : { datasetId, level: 'chart' },
    });
  } finally {
    await removeExample(openHome, feed);
  }
}

/**
 * Returns an error if the published listing has a column or a correction that the local feed lacks.
 * That happens if the owner restores a backup from before that change.
 */
export function lostColumnError(feed: StoredFeed, listing: Listing): AppError | null {
  const { columns, template } = feed;
  if (hasLostCorrection(feed, listing))
    return new AppError('FEED_COLUMN_LOST', {
      what: say`You have corrected a series or unit of this machine, but this computer does not have that correction, for example because a backup was restored.`,
      consequence: 'The machine sends nothing.',
      remedy: say`Correct the machine again. On the command line, use fleet supplied correct.`,
    });
  const lost = listing.columns.slice(1).find(({ title, unit }, index) => {
    const own = columns[index];
    if (own?.title !== title || own.unit !== unit) return true;
    if (listing.absent?.includes(title)) return false;
    // A column also counts as lost if the listing says that it is converted but the feed would not convert it, because its values would
    // have the wrong unit.
    return own.series === null || (own.converted === undefined && conversionsOf(listing).some((each) => each.title === title));
  });
  if (lost === undefined) return null;
  return new AppError('FEED_COLUMN_LOST', {
    what: say`The listing has the column "${lost.title}", but this computer does not know which series of the source supplies its readings.`,
    consequence: 'Subscribers who were promised this column get no deliveries.',
    remedy: template
      ? say`Add the column to the feed again, with the same title. If the buyer has added it, give the newer template too.`
      : say`Add the column to the feed again, with the same title and unit.`,
  });
}

/** Removes the temporary dataset from which the preview chart was made. That dataset is never recorded on the chain. */
export async function removeExample(openHome: LocalHome, { salt, pseudonymIndex }: StoredFeed): Promise<void> {
  const { documents, keysOf } = openHome;
  const datasetId = datasetIdOf(keysOf(pseudonymIndex).account.address, salt);
  if (await hasDocument(documents, datasetDocument(datasetId))) await eraseDataset(openHome, datasetId, { isUnused: true });
}
