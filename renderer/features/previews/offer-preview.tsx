/**
 * Shows a buyer the preview of an offer: a chart, and perhaps some rows, that can be seen before paying. It also says whether the network's
 * judges, who decide a sale that the buyer does not confirm, will check the preview against the real data.
 */
import { BadgeCheck, TriangleAlert } from 'lucide-react';
import { useState } from 'react';
import type { ResponseOf } from '../../../core/platform/operations/table.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import { errorViewOf, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, Button, ButtonRow, Dialog, Notice, Row, Skeleton, Stack, Text } from '../../ui/index.ts';
import { hasChart, PreviewChart, PreviewContent } from './preview-content.tsx';

type Fetched = ResponseOf<'offer.preview'>;

/**
 * Loads an offer's preview. `described` is the hash of the offer's description that the buyer is reading.
 * The call fails if the description has changed.
 */
function usePreview(offerId: string, described: string) {
  return useCall('offer.preview', { offerId, described });
}

/**
 * The preview on an offer's card. It shows the chart of the first requested column that has one, and a button that opens the whole preview.
 */
export function OfferChart({ offer, described }: { readonly offer: OfferView; readonly described: string }) {
  const t = useTexts('previews');
  const [isOpen, setOpen] = useState(false);
  const result = usePreview(offer.offerId, described);
  if (result.data === undefined) return <LoadingOrError result={result} />;
  const { preview, isChecked } = result.data;
  const charts = preview.columns.filter(hasChart);
  // A preview truncates long column titles, so fall back to matching the start of the title.
  const asked = offer.answer?.flatMap(
    ({ title }) => charts.find((each) => each.title === title) ?? charts.find((each) => title.startsWith(each.title)) ?? [],
  );
  const column = asked?.[0] ?? charts[0];
  return (
    <Stack gap={2}>
      {column ? <PreviewChart column={column} preview={preview} /> : <Text tone="quiet">{t('chart.none')}</Text>}
      <Row justify="between" wrap>
        <Badge tone={isChecked ? 'success' : 'warning'} icon={isChecked ? <BadgeCheck /> : <TriangleAlert />}>
          {t(isChecked ? 'checked' : 'unchecked')}
        </Badge>
        <Button size="small" onPress={() => setOpen(true)}>
          {t(preview.sample.length > 0 ? 'open.rows' : 'open.chart')}
        </Button>
      </Row>
      <Dialog isOpen={isOpen} onClose={() => setOpen(false)} title={t('title')} size="large" gap={3}>
        <Assurance fetched={result.data} />
        <PreviewContent preview={preview} />
      </Dialog>
    </Stack>
  );
}

/** Tells the buyer, before a purchase, whether the judges will check the offer's preview. */
export function PreviewAssurance({ offerId, described }: { readonly offerId: string; readonly described: string }) {
  const result = usePreview(offerId, described);
  return result.data === undefined ? <LoadingOrError result={result} /> : <Assurance fetched={result.data} />;
}

function Assurance({ fetched: { isChecked, judges } }: { readonly fetched: Fetched }) {
  const t = useTexts('previews');
  return (
    <Notice kind={isChecked ? 'success' : 'warning'} title={t(isChecked ? 'checked' : 'unchecked')}>
      <p>{t(isChecked ? 'checked.text' : 'unchecked.text')}</p>
      {!isChecked && judges.silent.length > 0 && <p>{t('silent', { names: judges.silent.join(', ') })}</p>}
    </Notice>
  );
}

function LoadingOrError({ result: { error, refetch } }: { readonly result: ReturnType<typeof usePreview> }) {
  const t = useTexts('ui');
  const localize = useLocalizedText();
  if (error === null) return <Skeleton lines={3} />;
  const { what, consequence } = errorViewOf(error);
  return (
    <Notice kind="warning" title={localize(what)} gap={2}>
      <p>{localize(consequence)}</p>
      <ButtonRow size="small" onPress={() => void refetch()}>
        {t('error.retry')}
      </ButtonRow>
    </Notice>
  );
}
