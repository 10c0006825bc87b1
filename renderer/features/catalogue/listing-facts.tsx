/** Shows the columns, period, row count, keywords and terms of use of a catalogue entry. */

import type { Extent } from '../../../core/dataset/table/extent.ts';
import type { ListingView } from '../../../core/operations/catalogue.ts';
import { localeOf } from '../../../electron/language.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Count, KeyValueList } from '../../ui/index.ts';
import { TermsName } from './terms-of-use.tsx';

export function Period({ period }: Pick<Extent, 'period'>) {
  const t = useTexts('catalogue');
  const days = new Intl.DateTimeFormat(localeOf[useLanguage()], { dateStyle: 'medium', timeZone: 'UTC' });
  return <span>{period === null ? t('noPeriod') : days.formatRange(new Date(period[0]), new Date(period[1]))}</span>;
}

export function ListingFacts({ listing: { columns, moreColumns, period, rows, keywords, terms } }: { readonly listing: ListingView }) {
  const t = useTexts('catalogue');
  return (
    <KeyValueList
      items={[
        {
          label: t('columns'),
          value: columns.map(columnName).join(', '),
          ...(moreColumns === 0 ? {} : { help: t('moreColumns', { count: moreColumns }) }),
        },
        { label: t('period'), value: <Period period={period} /> },
        { label: t('rows'), value: <Count value={rows} /> },
        ...(keywords.length === 0 ? [] : [{ label: t('keywords'), value: keywords.join(', ') }]),
        { label: t('terms.title'), value: <TermsName terms={terms} /> },
      ]}
    />
  );
}
