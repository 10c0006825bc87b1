/** The detail pane of an owner's offer: progress, whose turn it is, price, deposit and available actions. */
import { Play } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { isFree } from '../../../core/base/coins.ts';
import { isMyTurn, isOver } from '../../../core/trade/operations/offer-states.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import { useCall, useTask } from '../../api/client.ts';
import { UsesCoins, useTexts } from '../../app/texts.ts';
import {
  Amount,
  Button,
  ConfirmDialog,
  Copyable,
  DetailPane,
  Due,
  KeyValueList,
  LinkButton,
  LoadingPane,
  Menu,
  Notice,
  Price,
  ProgressList,
  Query,
  Row,
  Section,
  TaskProgress,
  toast,
} from '../../ui/index.ts';
import { Party } from '../names/party.tsx';
import { ConditionRows } from '../open-requests/conditions.tsx';
import { KeyTradeNotice } from '../protection/key-trade-notice.tsx';
import { ProtectionButton } from '../protection/protection-button.tsx';
import { Obstacle, QueuedNotice } from '../queue/notices.tsx';
import { ActivityTimeline } from './activity-timeline.tsx';
import { OfferBadge } from './offer-badge.tsx';
import { canContinue, stagesOf, turnKey } from './offer-turn.ts';
import { rateDayOf } from './rate-day.ts';

export function OfferDetail({ offerId }: { readonly offerId: string }) {
  const t = useTexts('my-offers');
  const [, navigate] = useLocation();
  const offer = useCall('offer.get', { offerId });
  const close = () => navigate('/grants');
  if (offer.data === undefined) {
    return <LoadingPane title={t('detail')} onClose={close} result={offer} />;
  }
  return (
    <UsesCoins value={!isFree(offer.data.price)}>
      <OwnOffer offer={offer.data} onClose={close} />
    </UsesCoins>
  );
}

function OwnOffer({ offer, onClose }: { readonly offer: OfferView; readonly onClose: () => void }) {
  const t = useTexts('my-offers');
  const { offerId, datasetName, consumer, chainState, dueAt, obstacle, words } = offer;
  const resume = useTask('offer.continue');
  const part = useCall('dataset.get', { datasetId: offer.datasetId }).data?.part;
  const datasetId = part?.forOffer && part.sourceName !== null ? part.sourceId : offer.datasetId;
  const isNamed = useCall('person.names', {}).data?.some(({ address, name }) => address === consumer && name !== null);
  const myTurn = isMyTurn(offer);
  return (
    <DetailPane
      title={datasetName ?? t('unnamed')}
      badge={<OfferBadge offer={offer} />}
      onClose={onClose}
      actions={
        <>
          {canContinue(offer) && (
            <Button kind="primary" icon={<Play />} busy={resume.running} onPress={() => resume.start({ offerId })}>
              {t('action.continue')}
            </Button>
          )}
          {chainState === 'paid' && !isFree(offer.price) && (
            <LinkButton to="/earnings" kind="primary">
              {t('action.earnings')}
            </LinkButton>
          )}
          {offer.possibleSteps.includes('revoke') && <TakeBack offerId={offer.offerId} />}
        </>
      }
      gap={6}
    >
      {offer.isQueued ? (
        <QueuedNotice subject={offerId} error={obstacle} onCancelled={onClose} />
      ) : (
        <Notice kind={turnTone(offer, myTurn)} title={t(offer.sale?.isTakenBack ? 'state.revoked' : `state.${chainState}`)} gap={1}>
          <span>{t(`turn.${turnKey(offer)}`)}</span>
          {dueAt === null || isOver(offer) ? null : (
            <Row wrap>
              <span>{t('due')}</span>
              <Due seconds={dueAt} />
            </Row>
          )}
        </Notice>
      )}
      {resume.running || resume.error !== null ? (
        <TaskProgress task={resume} title={t('continuing')} />
      ) : (
        !offer.isQueued && !offer.isInProgress && <Obstacle error={obstacle} />
      )}
      <ProgressList label={t('progress')} steps={stagesOf(offer).map(({ id, state, text }) => ({ id, state, label: t(text) }))} />
      <KeyTradeNotice trade={offer} />
      <Row>
        <ProtectionButton trade={{ offerId, side: 'owner' }} />
      </Row>
      <Section title={words?.title || t('asked')} gap={4}>
        {words === null ? null : <ConditionRows words={words} />}
        <KeyValueList items={[{ label: t('consumer'), value: <Party address={consumer} side="consumer" /> }]} />
        <Row wrap>
          <LinkButton to={`/open-requirements/${offer.requestId}`}>{t('open-requirement')}</LinkButton>
          <LinkButton to={`/datasets/${datasetId}`}>{t('open-dataset')}</LinkButton>
          <LinkButton to={`/people/${consumer}`}>{t(isNamed ? 'rename-buyer' : 'name-buyer')}</LinkButton>
        </Row>
      </Section>
      <PriceAndDeposit offer={offer} />
      <OfferHistory offerId={offerId} />
    </DetailPane>
  );
}

function turnTone({ chainState }: OfferView, myTurn: boolean): 'info' | 'warning' | 'success' | 'danger' {
  if (chainState === 'paid') return 'success';
  if (chainState === 'at-fault' || chainState === 'no-verdict') return 'danger';
  return myTurn ? 'warning' : 'info';
}

/** Lets the user take the offer back. That cannot be undone, so it needs a confirmation, and the offer's own page has it in a menu. */
export function TakeBack({ offerId, isButton = false }: { readonly offerId: string; readonly isButton?: boolean }) {
  const t = useTexts('my-offers');
  const task = useTask('offer.step');
  const [isAsking, setAsking] = useState(false);
  const label = t('step.revoke.offer.button');
  return (
    <>
      {isButton && <Button onPress={() => setAsking(true)}>{label}</Button>}
      {!isButton && <Menu label={t('action.more')} items={[{ id: 'revoke', label, danger: true, onAction: () => setAsking(true) }]} />}
      {isAsking && (
        <ConfirmDialog
          isOpen
          onClose={() => setAsking(false)}
          title={t('step.revoke.offer.title')}
          confirmLabel={label}
          danger
          onConfirm={async () => {
            await task.run({ offerId, step: 'revoke' });
            toast({ kind: 'success', text: t('step.done', { step: label }) });
          }}
        >
          {t('step.revoke.offer.consequence')}
        </ConfirmDialog>
      )}
    </>
  );
}

function PriceAndDeposit({ offer }: { readonly offer: OfferView }) {
  const { price, deposit, chainState } = offer;
  const t = useTexts('my-offers');
  const over = isOver({ chainState });
  const at = rateDayOf(offer);
  if (isFree(price)) return <KeyValueList items={[{ label: t('money.price'), value: <Price wei={price} /> }]} />;
  return (
    <Section title={t('money.title')}>
      <KeyValueList
        items={[
          {
            label: t('money.price'),
            value: <Price wei={price} at={at} />,
            help: t(over ? 'money.price-over' : chainState === 'none' || chainState === 'open' ? 'money.price-open' : 'money.price-locked'),
          },
          {
            label: t('money.deposit'),
            value: <Amount wei={deposit} at={at} />,
            help: t(chainState === 'paid' ? 'money.deposit-back' : over ? 'money.deposit-over' : 'money.deposit-help'),
          },
        ]}
      />
    </Section>
  );
}

function OfferHistory({ offerId }: { readonly offerId: string }) {
  const t = useTexts('my-offers');
  const activity = useCall('activity.list', { offerId });
  return (
    <Section title={t('timeline')}>
      <Query result={activity}>
        {({ items }) =>
          items.length === 0 ? (
            <p>{t('timeline-none')}</p>
          ) : (
            <ActivityTimeline label={t('timeline')} entries={items} ids={[{ label: t('offer-id'), value: <Copyable text={offerId} /> }]} />
          )
        }
      </Query>
    </Section>
  );
}
