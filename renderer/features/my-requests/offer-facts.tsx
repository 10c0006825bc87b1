/** The rows of the table of offers: what the owner states, the preview, and the owner's record. */
import type { ReactNode } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Copyable, Count, LocalizedLines, Row, Stack, Text } from '../../ui/index.ts';
import { StatedPeriod } from '../catalogue/listing-facts.tsx';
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
  /** Returns the facts that the cell shows, to find equal rows. Null keeps the row in view, for example because of a warning. */
  readonly facts: (offer: ComparedOffer) => readonly unknown[] | null;
}

/** Returns the rows in their order. The tall preview comes last, so that it pushes no warning out of view. */
export function useFactRows(offers: readonly ComparedOffer[], conditions: readonly ComparisonRow[]): ComparisonRow[] {
  const t = useTexts('catalogue');
  const ofRequest = useTexts('my-requests');
  const ofPreview = useTexts('previews');
  const absent = ({ stated }: ComparedOffer) => {
    if (stated?.sealed) return t('inSeal');
    return t(stated !== undefined && stated.described === undefined ? 'unknown' : 'notStated');
  };
  const preview: ComparisonRow = {
    name: ofPreview('title'),
    facts: () => null,
    cell: (offer) => {
      const described = previewDescriptionHash(offer);
      return described === undefined ? <Text tone="quiet">{ofPreview('none')}</Text> : <OfferChart offer={offer} described={described} />;
    },
  };
  const terms: ComparisonRow = {
    name: t('terms.title'),
    facts: (offer) => [offer.stated?.terms, absent(offer)],
    cell: (offer) => (offer.stated?.described ? <TermsName terms={offer.stated.terms} /> : absent(offer)),
  };
  return [
    {
      name: ofRequest('stated.period'),
      facts: ({ stated }) => (stated?.extent?.coveredPercent === 100 ? stated.extent.period : null),
      cell: (offer) => (offer.stated?.extent ? <StatedPeriod extent={offer.stated.extent} /> : absent(offer)),
    },
    {
      name: ofRequest('stated.rows'),
      facts: ({ stated }) => (stated?.extent ? [stated.extent.rows] : null),
      cell: (offer) => (offer.stated?.extent ? <Count value={offer.stated.extent.rows} /> : absent(offer)),
    },
    { name: t('provedOn'), facts: columnFacts, cell: (offer) => <OfferedColumns offer={offer} /> },
    ...(offers.every(({ stated }) => stated?.described && stated.terms === null) ? [] : [terms]),
    {
      name: t('past.title'),
      facts: ({ owner, sales }) => (sales?.atFault === 0 ? [sales.paid > 0 && owner] : null),
      cell: ({ owner }) => <PastTrades owner={owner} />,
    },
    ...conditions,
    ...(offers.some((offer) => previewDescriptionHash(offer) !== undefined) ? [preview] : []),
  ];
}

function columnFacts({ answer, stated }: ComparedOffer): ComparedOffer['answer'] {
  const notes = stated?.notes;
  return notes && !notes.isCoarse && notes.doubts.length + notes.outliers.length === 0 ? answer : null;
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

export function OfferDetails({ offer }: { readonly offer: ComparedOffer }) {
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
