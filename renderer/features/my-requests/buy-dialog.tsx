/**
 * The dialog in which a buyer confirms the purchase of an offer. It shows the price, the rows and the period, what has been proved, whether
 * readings were rounded, and the owner's full terms of use, which the buyer must accept.
 */

import { useState } from 'react';
import { checksOf } from '../../../core/proofs/conditions/coverage.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Checkbox, Count, KeyValueList, LocalizedLines, Notice, Query, Text, usePriceText } from '../../ui/index.ts';
import { BeforeTrade } from '../authorities/trust.tsx';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { StatedPeriod } from '../catalogue/listing-facts.tsx';
import { TermsText } from '../catalogue/terms-of-use.tsx';
import { useShownOwner } from '../names/party.tsx';
import { ConditionRows } from '../open-requests/conditions.tsx';
import { PreviewAssurance } from '../previews/offer-preview.tsx';
import { AlreadyReceived } from './already-received.tsx';
import { checkName } from './check-choice.tsx';
import { Disclosure } from './disclosure.tsx';
import { Doubts, Outliers, ProvedColumns } from './offer-notes.tsx';

/** What the buyer agreed to. `described` is the hash of the offer's description. `terms` is the hash of the terms of use, if any. */
export interface Agreement {
  readonly described: string;
  readonly ownerName: string | undefined;
  readonly terms?: string;
}

interface BuyProps {
  readonly offer: OfferView;
  readonly onBuy: (agreement: Agreement) => void;
  readonly onClose: () => void;
}

export function BuyDialog({ offer, onBuy, onClose }: BuyProps) {
  const { offerId, owner, price, words } = offer;
  const ofData = useTexts('received');
  const ofOffer = useTexts('catalogue');
  const t = useTexts('my-requests');
  const priceText = usePriceText();
  const { text: ownerText, ownerName } = useShownOwner(owner);
  const stated = useCall('market.stated', { offerId });
  const notes = stated.data?.notes;
  const extent = stated.data?.extent;
  const hash = stated.data?.terms?.hash;
  const text = useCall('terms.text', { hash: hash ?? '' }, { enabled: hash !== undefined });
  // The buyer accepts the terms with a checkbox. `agreed` is the hash of those terms, so the checkbox clears if the owner replaces them.
  const [agreed, setAgreed] = useState<string>();
  // The dialog covers the offer on the screen, so the buyer would not notice if the owner changed the offer now.
  // The dialog therefore stores the hash of the offer's description once, and never updates it.
  // The purchase uses this stored hash. So if the owner changes the offer later, the purchase fails.
  const [described, setDescribed] = useState<string>();
  if (described === undefined && stated.data?.described !== undefined) setDescribed(stated.data.described);
  const needsReading = Boolean(
    offer.checkOnDelivery || words?.version === 3 || stated.data?.tests === 'promised' || notes?.isCoarse || notes?.doubts.length,
  );
  const canBuy = described !== undefined && (hash === undefined || agreed === hash);
  return (
    <DecisionDialog
      title={t('ask.buy.title')}
      confirmLabel={t('action.buy')}
      onConfirm={canBuy ? () => onBuy({ described, ownerName, ...(hash === undefined ? {} : { terms: hash }) }) : null}
      onClose={onClose}
    >
      <Text strong>{t('ask.buy.text', { price: priceText(price), owner: ownerText })}</Text>
      {extent && (
        <KeyValueList
          items={[
            { label: t('stated.period'), value: <StatedPeriod extent={extent} /> },
            { label: t('stated.rows'), value: <Count value={extent.rows} /> },
          ]}
        />
      )}
      {extent?.period && <AlreadyReceived owner={owner} period={extent.period} />}
      <Text>{t('ask.buy.consequence')}</Text>
      {described !== undefined && stated.data?.preview !== undefined && <PreviewAssurance offerId={offerId} described={described} />}
      <Doubts doubts={notes?.doubts ?? []} />
      <Outliers notes={notes?.outliers ?? []} />
      {notes?.isCoarse && (
        <Notice kind="warning" title={ofData('roundedTitle')}>
          <LocalizedLines lines={notes.rounding} />
        </Notice>
      )}
      <Disclosure title={t('whatIsProved')} isOpen={needsReading}>
        {/* With a doubtful unit, the proof may cover other bounds than the request names. */}
        {words !== null && notes?.doubts.length === 0 && (
          <ConditionRows words={{ ...words, keywords: [], named: false }} checks={checksOf(words, offer)} />
        )}
        <KeyValueList
          items={[
            { label: ofOffer('provedOn'), value: <ProvedColumns offer={offer} /> },
            { label: t('check'), value: t(`check.${checkName(offer, words)}.says`) },
            notes?.isCoarse === false && { label: ofData('rounding'), value: <LocalizedLines lines={notes.rounding} /> },
          ]}
        />
      </Disclosure>
      <BeforeTrade />
      <Query result={stated}>
        {({ terms }) =>
          terms === null ? (
            <Text tone="quiet">{t('ask.buy.noTerms')}</Text>
          ) : (
            <>
              <TermsText terms={terms} />
              <Checkbox
                isSelected={agreed === hash}
                isDisabled={text.data === undefined}
                onChange={(isTicked) => setAgreed(isTicked ? hash : undefined)}
              >
                {t('ask.buy.agree')}
              </Checkbox>
            </>
          )
        }
      </Query>
    </DecisionDialog>
  );
}
