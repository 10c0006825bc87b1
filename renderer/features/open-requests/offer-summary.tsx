/** The facts that an owner reads before an offer, and the details behind them. */
import type { PreviewLevel } from '../../../core/dataset/table/preview-shape.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { OfferContentsView } from '../../../core/trade/operations/parts.ts';
import type { TermsView } from '../../../core/trade/operations/requests.ts';
import { localeOf } from '../../../electron/language.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { formatCoins, formatCount, formatTime, KeyValueList, LinesNotice, LocalizedLines, Price, Stack } from '../../ui/index.ts';
import { Judges, useConsentFacts } from '../authorities/trust.tsx';
import { useTermsName } from '../catalogue/terms-of-use.tsx';
import { CheckedKeys } from '../ceremony/contributors.tsx';
import { Contents } from '../parts/contents.tsx';
import { zoneName, zoneOfDataset } from '../parts/part-draft.ts';

/** The summary lists at most this many column names, so that they do not crowd out the other facts. The details show all columns. */
const NAMES_MAX = 8;

interface Offered {
  readonly contents: OfferContentsView;
  /** The dataset from which the offered columns and rows are taken. */
  readonly source: DatasetView;
}

interface SummaryProps extends Offered {
  readonly terms: TermsView;
  readonly hasOriginal: boolean;
  readonly preview: PreviewLevel | null;
}

export function OfferSummary({ contents: { columns, rows, period, original }, source, terms, hasOriginal, preview }: SummaryProps) {
  const t = useTexts('open-requests');
  const ofPreviews = useTexts('previews');
  const language = useLanguage();
  const consentFacts = useConsentFacts(t('make.stop'), { dataset: source });
  const zone = zoneOfDataset(source);
  const times = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'short', timeZone: zoneName(zone) });
  const share = (some: number, all: number) => ({ some: formatCount(some, language), all: formatCount(all, language) });
  const listed = columns.slice(0, NAMES_MAX).map(({ name, unit }) => columnName({ title: name, unit }));
  const names = [...listed, ...(columns.length > NAMES_MAX ? ['…'] : [])].join(', ');
  const file = hasOriginal ? original : null;
  const gets = (
    <>
      <span>{t('make.columns', { ...share(columns.length, source.columns.length), names })}</span>
      <span>{t('make.rows', share(rows, source.rows))}</span>
      {period !== null && <span>{`${times.formatRange(period.firstMs, period.lastMs)} (${zone.place})`}</span>}
      {file !== null && <span>{t('make.with-original', { name: file.name })}</span>}
      {preview !== null && <span>{t('make.with-preview', { level: ofPreviews(`level.${preview}`) })}</span>}
      {terms.exclusiveUntil > 0 && <strong>{t('make.sole', { time: formatTime(terms.exclusiveUntil * 1000, language) })}</strong>}
    </>
  );
  const deposit = formatCoins(terms.deposit, language);
  return (
    <>
      <KeyValueList
        items={[
          { label: t('make.gets'), value: gets },
          { label: t('make.price'), value: <Price wei={terms.price} at="now" />, help: t('make.deposit', { deposit }) },
          ...consentFacts,
        ]}
      />
      {file !== null && <LinesNotice kind="warning" title={t('make.beyond')} lines={file.beyond} />}
    </>
  );
}

export function OfferDetails({ contents, source }: Offered) {
  const t = useTexts('open-requests');
  const termsName = useTermsName();
  const terms = useCall('terms.attached', { datasetId: contents.offeredId ?? source.datasetId }).data;
  const trust = useCall('network.status', {}).data?.trust;
  const more = [
    ...(terms === undefined ? [] : [{ label: t('make.terms'), value: terms === null ? t('make.no-terms') : termsName(terms) }]),
    { label: t('make.public'), value: <LocalizedLines lines={contents.becomesPublic} /> },
  ];
  return (
    <Stack gap={3}>
      <Contents contents={contents} source={source} more={more} />
      {trust && <Judges trust={trust} />}
      {trust && <CheckedKeys {...trust} />}
    </Stack>
  );
}
