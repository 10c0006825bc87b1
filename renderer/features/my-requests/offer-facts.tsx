/** The rows below the conditions in the table of offers: the preview, what the owner states, and the owner's record. */
import type { ReactNode } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Copyable, Count, LocalizedLines, Row, Stack, Text } from '../../ui/index.ts';
import { Period } from '../catalogue/listing-facts.tsx';
import { PastTrades } from '../catalogue/past-trades.tsx';
import { TermsName } from '../catalogue/terms-of-use.tsx';
import { OfferChart } from '../previews/offer-preview.tsx';
import { KeyTradeNotice } from '../protection/key-trade-notice.tsx';
import { ProtectionButton } from '../protection/protection-button.tsx';
import type { ComparedOffer } from './buyer-turn.ts';
import { Disclosure } from './disclosure.tsx';
import { Doubts, Outliers, ProvedColumns } from './offer-notes.tsx';

export interface ComparisonRow {
  readonly name: ReactNode;
  readonly cell: (offer: ComparedOffer) => ReactNode;
}

export function useFactRows(offers: readonly ComparedOffer[]): ComparisonRow[] {
  const t = useTexts('catalogue');
  const ofRequest = useTexts('my-requests');
  const ofPreview = useTexts('previews');
  const absent = ({ stated }: ComparedOffer) => {
    if (stated?.sealed) return t('inSeal');
    return t(stated !== undefined && stated.described === undefined ? 'unknown' : 'notStated');
  };
  const preview: ComparisonRow = {
    name: ofPreview('title'),
    cell: (offer) => {
      const described = previewDescriptionHash(offer);
      return described === undefined ? <Text tone="quiet">{ofPreview('none')}</Text> : <OfferChart offer={offer} described={described} />;
    },
  };
  const terms: ComparisonRow = {
    name: t('terms.title'),
    cell: (offer) => (offer.stated?.described ? <TermsName terms={offer.stated.terms} /> : absent(offer)),
  };
  return [
    ...(offers.some((offer) => previewDescriptionHash(offer) !== undefined) ? [preview] : []),
    {
      name: ofRequest('stated.period'),
      cell: (offer) => (offer.stated?.extent ? <Period period={offer.stated.extent.period} /> : absent(offer)),
    },
    {
      name: ofRequest('stated.rows'),
      cell: (offer) => (offer.stated?.extent ? <Count value={offer.stated.extent.rows} /> : absent(offer)),
    },
    { name: t('provedOn'), cell: (offer) => <OfferedColumns offer={offer} /> },
    ...(offers.every(({ stated }) => stated?.described && stated.terms === null) ? [] : [terms]),
    { name: t('past.title'), cell: ({ owner }) => <PastTrades owner={owner} /> },
    { name: ofRequest('offerId'), cell: (offer) => <Details offer={offer} /> },
  ];
}

/**
 * Returns the hash of the offer's description, which is needed to show the preview of its data.
 * Returns undefined if the offer has no preview, or is neither open nor sold.
 */
function previewDescriptionHash({ stated, chainState }: ComparedOffer): string | undefined {
  return stated?.preview !== undefined && (chainState === 'open' || chainState === 'sold') ? stated.described : undefined;
}

function OfferedColumns({ offer }: { readonly offer: ComparedOffer }) {
  const notes = offer.stated?.notes;
  return (
    <Stack gap={2}>
      <ProvedColumns offer={offer} isBrief={notes?.isCoarse === false} />
      {notes?.isCoarse && <LocalizedLines lines={notes.rounding} />}
      <Doubts doubts={notes?.doubts ?? []} />
      <Outliers notes={notes?.outliers ?? []} />
    </Stack>
  );
}

function Details({ offer }: { readonly offer: ComparedOffer }) {
  const t = useTexts('my-requests');
  const notes = offer.stated?.notes;
  return (
    <Disclosure title={t('details')}>
      {notes?.isCoarse === false && <LocalizedLines lines={notes.rounding} />}
      {(['offerId', 'datasetId'] as const).map((name) => (
        <Row key={name} wrap>
          <Text tone="quiet">{t(name)}</Text>
          <Copyable text={offer[name]} label={t(name)} />
        </Row>
      ))}
      <KeyTradeNotice trade={offer} />
      <ProtectionButton trade={{ offerId: offer.offerId, side: 'consumer' }} size="small" />
    </Disclosure>
  );
}
