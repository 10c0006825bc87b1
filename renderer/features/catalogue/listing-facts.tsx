/** Shows the columns, period, row count, keywords and terms of use of a catalogue entry. */

import type { Extent } from '../../../core/dataset/table/extent.ts';
import type { CadenceView } from '../../../core/features/listings/operations/listings.ts';
import type { CatalogueEntryView } from '../../../core/trade/operations/catalogue.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Count, KeyValueList, Stack, Text } from '../../ui/index.ts';
import { useFacts } from '../listings/facts.tsx';
import { TermsName } from './terms-of-use.tsx';

interface OfFeed {
  /** Set if the entry is a feed. */
  readonly feed?: CadenceView | null;
}

export function Period({ period, feed = null }: Pick<Extent, 'period'> & OfFeed) {
  const t = useTexts('catalogue');
  const days = new Intl.DateTimeFormat(localeOf[useLanguage()], { dateStyle: 'medium', timeZone: 'UTC' });
  if (feed !== null) return <span>{t('since', { day: days.format(feed.firstMs) })}</span>;
  return <span>{period === null ? t('noPeriod') : days.formatRange(new Date(period[0]), new Date(period[1]))}</span>;
}

/** Shows a period, and how much of it has readings. No proof covers that share. */
export function StatedPeriod({ extent: { period, coveredPercent: percent } }: { readonly extent: Extent }) {
  const t = useTexts('catalogue');
  return (
    <Stack gap={1}>
      <Period period={period} />
      {period && <Text size="small">{percent === undefined ? t('coveredUnknown') : t('covered', { percent })}</Text>}
    </Stack>
  );
}

export function ListingFacts({ listing, feed = null }: { readonly listing: CatalogueEntryView } & OfFeed) {
  const t = useTexts('catalogue');
  const facts = useFacts();
  const { columns, moreColumns, period, rows, keywords, terms } = listing;
  const extent =
    feed === null
      ? [
          { label: t('period'), value: <StatedPeriod extent={listing} /> },
          { label: t('rows'), value: <Count value={rows} /> },
        ]
      : [
          { label: t('feed'), value: <Period period={period} feed={feed} /> },
          ...facts.cadence(feed),
          // Hide a row count of 1.
          // It is the placeholder of a feed that started without past readings, when its usual number of rows was unknown.
          ...(rows > 1 ? [{ label: t('typicalRows'), value: <Count value={rows} /> }] : []),
        ];
  return (
    <KeyValueList
      items={[
        {
          label: t('columns'),
          value: columns.map(columnName).join(', '),
          ...(moreColumns === 0 ? {} : { help: t('moreColumns', { count: moreColumns }) }),
        },
        ...extent,
        keywords.length !== 0 && { label: t('keywords'), value: keywords.join(', ') },
        { label: t('terms.title'), value: <TermsName terms={terms} /> },
      ]}
    />
  );
}
