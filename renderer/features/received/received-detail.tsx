/**
 * The detail pane of a dataset that a buyer has received. Its tabs show the readings, how the trade was protected, and where the data came
 * from. The buyer can save the data and release the payment.
 */
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import { receivedName } from '../../../core/features/listings/operations/listings.ts';
import type { ReceivedView } from '../../../core/trade/operations/purchases.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localInteger } from '../../model/figures.ts';
import { Button, ConfirmDialog, DetailPane, formatTime, Notice, Tabs, TaskProgress, toast, usePriceText } from '../../ui/index.ts';
import { TagBadges } from '../datasets/dataset-tags.tsx';
import { buyerTurn, isDone } from '../my-requests/buyer-turn.ts';
import { useNowSeconds } from '../my-requests/now.ts';
import { Protection } from '../protection/protection.tsx';
import { QualityTab } from '../quality/quality-tab.tsx';
import { PurchaseObstacle } from '../queue/notices.tsx';
import { Viewer } from '../viewer/viewer.tsx';
import { askedRange } from './asked-range.ts';
import { PaymentBadge } from './payment-badge.tsx';
import { ReceivedMenu } from './received-menu.tsx';
import { OriginWarnings, ReceivedOrigin } from './received-origin.tsx';
import { useSaving } from './saving.tsx';

export function ReceivedDetail({ received, onClose }: { readonly received: ReceivedView; readonly onClose: () => void }) {
  const t = useTexts('received');
  const language = useLanguage();
  const { offerId, rows, state } = received;
  const ofProtection = useTexts('protection');
  const [, navigate] = useLocation();
  const named = useRoute('/received/:id/:tab')[1]?.tab;
  const tab = named === 'quality' || named === 'protection' || named === 'about' ? named : 'overview';
  const saving = useSaving(received);
  const qualityTab = <QualityTab subject={{ kind: 'purchase', id: offerId }} name={receivedName(received)} />;
  return (
    <DetailPane
      title={receivedName(received)}
      badge={
        <>
          <PaymentBadge state={state} />
          <TagBadges tags={received.tags ?? []} />
        </>
      }
      lead={t('rowsCount', { count: rows, rows: localInteger(rows, language) })}
      onClose={onClose}
      wide
      actions={
        <>
          {saving.menu}
          <ReceivedMenu received={received} onDeleted={onClose} />
        </>
      }
      gap={3}
    >
      {saving.status}
      <OriginWarnings offerId={offerId} />
      <Payment offerId={offerId} />
      <Tabs
        label={receivedName(received)}
        selected={tab}
        onSelect={(id) => navigate(`/received/${offerId}/${id}`, { replace: true })}
        tabs={[
          { id: 'overview', label: t('overview'), content: <Readings received={received} /> },
          { id: 'quality', label: t('quality'), content: qualityTab },
          { id: 'protection', label: ofProtection('tab'), content: <Protection trade={{ offerId, side: 'consumer' }} /> },
          { id: 'about', label: t('about'), content: <ReceivedOrigin received={received} /> },
        ]}
      />
    </DetailPane>
  );
}

/** Asks the buyer to release the payment once the data has arrived and passed its checks. */
function Payment({ offerId }: { readonly offerId: string }) {
  const t = useTexts('received');
  const language = useLanguage();
  const priceText = usePriceText();
  const now = useNowSeconds();
  const offer = useCall('offer.get', { offerId });
  const confirming = useTask('purchase.confirm');
  const [isAsking, setAsking] = useState(false);
  const confirm = async () => {
    // `purchase.confirm` can return before the confirmation has reached the network. So check its result before reporting success.
    if (isDone('confirm', await confirming.run({ offerId }))) toast({ kind: 'success', text: t('confirmed') });
  };
  const progress = (
    <>
      <TaskProgress task={confirming} title={t('confirming')} />
      {!confirming.running && offer.data && <PurchaseObstacle offer={offer.data} />}
    </>
  );
  if (offer.data === undefined || buyerTurn(offer.data, now).next !== 'confirm') return progress;
  const { dueAt, price } = offer.data;
  return (
    <>
      <Notice
        kind="warning"
        title={t('confirmTitle')}
        action={
          <Button kind="primary" isDisabled={confirming.running} onPress={() => setAsking(true)}>
            {t('confirm')}
          </Button>
        }
      >
        {t('confirmText')} {dueAt !== null && t('confirmUntil', { time: formatTime(dueAt * 1000, language) })}
      </Notice>
      {progress}
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('confirmAsk')}
        confirmLabel={t('confirm')}
        onConfirm={() => {
          confirm().catch(() => undefined); // the task holds the error, and TaskProgress shows it
        }}
      >
        {t('confirmConsequence', { price: priceText(price) })}
      </ConfirmDialog>
    </>
  );
}

function Readings({ received }: { readonly received: ReceivedView }) {
  const { data: offer } = useCall('offer.get', { offerId: received.offerId });
  return (
    <Viewer
      subject={{ kind: 'purchase', id: received.offerId }}
      name={receivedName(received)}
      bandOf={({ title, unit }) => offer && askedRange(offer, { name: title, unit })}
    />
  );
}
