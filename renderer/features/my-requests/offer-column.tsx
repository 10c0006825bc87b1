/** The top of an offer's column in the buyer's table of offers: the owner, the available actions, and who acts next. */

import { useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import { useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  ConfirmDialog,
  formatTime,
  LinkButton,
  Row,
  Stack,
  TaskProgress,
  Text,
  toast,
  usePriceText,
} from '../../ui/index.ts';
import { OfferBadge } from '../my-offers/offer-badge.tsx';
import { Party } from '../names/party.tsx';
import { PurchaseObstacle } from '../queue/notices.tsx';
import { type Agreement, BuyDialog } from './buy-dialog.tsx';
import { type BuyerAction, buyerTurn, type ComparedOffer, isDone, needsConfirmation } from './buyer-turn.ts';
import { useNowSeconds } from './now.ts';
import styles from './offer-comparison.module.css';
import { useFailedTestText } from './request-text.ts';

/** Says where the trade stands, and who acts next. */
export function OfferStatus({ offer }: { readonly offer: ComparedOffer }) {
  const t = useTexts('my-requests');
  const ofPreview = useTexts('previews');
  const language = useLanguage();
  const priceText = usePriceText();
  const failure = useFailedTestText()(offer);
  const { turn } = buyerTurn(offer, useNowSeconds());
  const complaint = offer.record?.complaint;
  const ofKeptData = failure === null ? ofPreview('turn.refused') : t('turn.failedTest');
  return (
    <>
      {failure !== null && <Text tone="danger">{failure}</Text>}
      <Text>{turn === 'refused' && offer.received ? ofKeptData : t(`turn.${turn}`, { price: priceText(offer.price) })}</Text>
      {turn === 'refused' && complaint !== undefined && <Text>{t(`complaint.${complaint}`)}</Text>}
      {offer.dueAt !== null && offer.chainState !== 'open' && (
        <Text size="small">{t('due', { time: formatTime(offer.dueAt * 1000, language) })}</Text>
      )}
    </>
  );
}

interface HeadProps {
  readonly offer: ComparedOffer;
  /** True if this column has the screen's primary button. */
  readonly isPrimary: boolean;
  /** True if the table scrolls to this column. */
  readonly isSought: boolean;
}

export function OfferHead({ offer, isPrimary, isSought }: HeadProps) {
  const t = useTexts('my-requests');
  const { turn, next } = buyerTurn(offer, useNowSeconds());
  const priceText = usePriceText();
  const actions = useBuyerActions(offer);
  const [asked, setAsked] = useState<BuyerAction | null>(null);
  const begin = (action: BuyerAction) => (needsConfirmation(action) ? setAsked(action) : actions.take(action));
  const price = priceText(offer.price);
  const kind = isPrimary ? 'primary' : 'secondary';
  const lacksTests = turn === 'not-promised' || turn === 'not-proved';
  return (
    <th scope="col" ref={isSought ? scrollIntoView : null}>
      <Stack gap={2}>
        <Party address={offer.owner} side="owner" />
        <Text strong>{price}</Text>
        <Row wrap>
          {lacksTests && <Badge tone="danger">{t('cannotBuy')}</Badge>}
          {next !== 'buy' && !lacksTests && <OfferBadge offer={turn === 'openLate' ? { ...offer, chainState: 'unsold' } : offer} />}
          {next !== null && (
            // `key` makes React create a new button when the action changes. Otherwise a press that began on the old action could trigger
            // the new action, which may be a payment.
            <Button key={next} kind={kind} isDisabled={actions.running} onPress={() => begin(next)}>
              {t(`action.${next}`)}
            </Button>
          )}
          {offer.received && (
            <LinkButton to={`/received/${offer.offerId}`} kind={next === null ? kind : 'secondary'}>
              {t('seeData')}
            </LinkButton>
          )}
        </Row>
        <div className={styles.progress}>
          {actions.tasks.map(({ action, task }) => (
            <TaskProgress key={action} task={task} title={t(`doing.${action}`)} />
          ))}
          {!actions.running && actions.tasks.every(({ task }) => task.error === null) && <PurchaseObstacle offer={offer} />}
        </div>
      </Stack>
      {asked === 'buy' && <BuyDialog offer={offer} onBuy={(agreement) => actions.take('buy', agreement)} onClose={() => setAsked(null)} />}
      {asked !== null && asked !== 'buy' && (
        <ConfirmDialog
          isOpen
          onClose={() => setAsked(null)}
          title={t(`ask.${asked}.title`)}
          confirmLabel={t(`action.${asked}`)}
          onConfirm={() => actions.take(asked)}
        >
          <p>{t(`ask.${asked}.text`, { price })}</p>
          <p>{t(`ask.${asked}.consequence`)}</p>
        </ConfirmDialog>
      )}
    </th>
  );
}

/** Runs the buyer's actions on an offer, and returns their tasks for the progress display. */
function useBuyerActions({ offerId }: OfferView) {
  const t = useTexts('my-requests');
  const purchases = {
    buy: useTask('purchase.accept'),
    receive: useTask('purchase.receive'),
    confirm: useTask('purchase.confirm'),
  };
  const [, navigate] = useLocation();
  // When the data arrives, this effect opens it. An effect runs only while the column is mounted.
  // So the app does not redirect a buyer who has already left this screen.
  const hasArrived = purchases.buy.value?.received === true && purchases.buy.value.workState !== 'refused';
  useEffect(() => {
    if (hasArrived) navigate(`/received/${offerId}`);
  }, [hasArrived, navigate, offerId]);
  const perform = async (action: BuyerAction, agreement?: Agreement): Promise<void> => {
    // Report success only if the action has completed. Otherwise the column shows what the action is waiting for.
    if (isDone(action, await purchases[action].run({ offerId, ...agreement }))) toast({ kind: 'success', text: t(`done.${action}`) });
  };
  return {
    running: Object.values(purchases).some(({ running }) => running),
    tasks: Object.entries(purchases).map(([action, task]) => ({ action, task })),
    take: (action: BuyerAction, agreement?: Agreement): void => {
      perform(action, agreement).catch(() => undefined); // the task holds the error, and TaskProgress shows it
    },
  };
}

function scrollIntoView(head: HTMLElement | null): void {
  head?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}
