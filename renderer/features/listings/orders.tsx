/** A buyer's orders of listed datasets: the dialog that places one, its state, and its detail pane. */
import { useState } from 'react';
import { Link, Redirect } from 'wouter';
import type { OrderView } from '../../../core/features/listings/operations/listings.ts';
import { useCall, useTask } from '../../api/client.ts';
import { UsesCoins, useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  ButtonRow,
  Count,
  DetailPane,
  ErrorPanel,
  formatTime,
  KeyValueList,
  Notice,
  Query,
  Row,
  Select,
  Stack,
  TaskProgress,
  Text,
  usePriceText as useAmountText,
} from '../../ui/index.ts';
import { BeforeTrade } from '../authorities/trust.tsx';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { StatedPeriod } from '../catalogue/listing-facts.tsx';
import { AlreadyReceived } from '../my-requests/already-received.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { Outliers } from '../my-requests/offer-notes.tsx';
import { useOwnLabel } from '../names/own-label.ts';
import { Party, useShownOwner } from '../names/party.tsx';
import { ProtectionButton } from '../protection/protection-button.tsx';
import { Obstacle } from '../queue/notices.tsx';
import { acceptedOf, type PricedEntry } from './accepted.ts';
import { Agreement } from './agreement.tsx';
import { useFacts, usePriceText } from './facts.tsx';

export function OrderDialog({ entry, onClose }: { readonly entry: PricedEntry; readonly onClose: () => void }) {
  const t = useTexts('listings');
  const ofRequests = useTexts('my-requests');
  const priceText = useAmountText();
  const { text: ownerText, ownerName } = useShownOwner(entry.owner);
  const facts = useFacts();
  const placing = useTask('order.place');
  const ownLabel = useOwnLabel();
  const pseudonyms = useCall('identity.get', {}).data?.pseudonyms ?? [];
  const [pseudonym, setPseudonym] = useState('0');
  const [isAgreed, setAgreed] = useState(entry.terms === null);
  const { priced, title } = entry;
  const paying = { price: priceText(priced.price), owner: ownerText };
  const placeOrder = () => placing.run({ ...acceptedOf(entry), ownerName, pseudonymIndex: Number(pseudonym), waitSeconds: 0 });
  return (
    <DecisionDialog title={ofRequests('ask.buy.title')} confirmLabel={t('buy')} onConfirm={isAgreed ? placeOrder : null} onClose={onClose}>
      {placing.running && <TaskProgress task={placing} />}
      <Text strong>{priced.price === '0' ? t('buy.free', paying) : ofRequests('ask.buy.text', paying)}</Text>
      {entry.period && <AlreadyReceived owner={entry.owner} period={entry.period} />}
      <Outliers notes={priced.outliers} />
      <KeyValueList
        items={[
          { label: t('data'), value: title },
          { label: ofRequests('stated.period'), value: <StatedPeriod extent={entry} /> },
          { label: ofRequests('stated.rows'), value: <Count value={entry.rows} /> },
          facts.promises(priced.conditions, priced),
          facts.check(priced),
        ]}
      />
      {priced.price !== '0' && <Text>{ofRequests('ask.buy.consequence')}</Text>}
      {priced.admits === 'approved' && <Notice>{t('needsApproval')}</Notice>}
      {pseudonyms.length > 1 && (
        <Disclosure title={ofRequests('otherPseudonym')}>
          <Select
            label={t('buy.as')}
            value={pseudonym}
            onChange={setPseudonym}
            options={pseudonyms.map(({ index, address }) => ({
              id: String(index),
              label: ownLabel(address, ofRequests('pseudonymName', { code: address.slice(2, 6).toUpperCase() })),
            }))}
            help={ofRequests('pseudonymHelp')}
          />
        </Disclosure>
      )}
      <BeforeTrade />
      <Agreement terms={entry.terms} isAgreed={isAgreed} onChange={setAgreed} />
    </DecisionDialog>
  );
}

const kinds = { waiting: 'info', buying: 'info', paid: 'success', refunded: 'warning', lapsed: 'warning', cancelled: 'info' } as const;

const hasData = ({ state, reason }: OrderView) => state === 'paid' && reason === null;

export function OrderState({ order }: { readonly order: OrderView }) {
  const t = useTexts('listings');
  const language = useLanguage();
  const localize = useLocalizedText();
  const cancelling = useTask('order.cancel');
  const { requestId, state, reason, offerId, deadline } = order;
  return (
    <Stack gap={2}>
      <div role="status">
        <Notice kind={kinds[state]} title={t(`order.${state}`)} gap={2}>
          {reason !== null && <p>{localize(reason)}</p>}
          {state === 'waiting' && (
            <>
              <p>{t('order.until', { time: formatTime(deadline * 1000, language) })}</p>
              <ButtonRow size="small" busy={cancelling.running} onPress={() => cancelling.start({ requestId })}>
                {t('order.cancel')}
              </ButtonRow>
            </>
          )}
          {hasData(order) && <Link to={`/received/${offerId}`}>{t('order.open')}</Link>}
        </Notice>
      </div>
      {cancelling.error === null ? <Obstacle error={order.obstacle} /> : <ErrorPanel error={cancelling.error} compact />}
    </Stack>
  );
}

/** The detail pane of an order. It redirects to the received data as soon as that has arrived. */
export function OrderDetail({ requestId, onClose }: { readonly requestId: string; readonly onClose: () => void }) {
  const t = useTexts('received');
  const priceOf = usePriceText();
  const result = useCall('order.list', { search: requestId });
  const order = result.data?.items.find((each) => each.requestId === requestId);
  if (order !== undefined && hasData(order)) return <Redirect to={`/received/${order.offerId}`} replace />;
  return (
    <DetailPane title={order?.title ?? t('kind.order')} onClose={onClose}>
      <Query result={result}>
        {() =>
          order === undefined ? (
            <Redirect to="/received" replace />
          ) : (
            <Stack>
              <UsesCoins value={order.price !== '0'}>
                <OrderState order={order} />
              </UsesCoins>
              {order.offerId !== null && (
                <Row>
                  <ProtectionButton trade={{ offerId: order.offerId, side: 'consumer' }} />
                </Row>
              )}
              <KeyValueList
                items={[
                  { label: t('owner'), value: <Party address={order.owner} side="owner" /> },
                  { label: t('price'), value: priceOf(order.price) },
                ]}
              />
            </Stack>
          )
        }
      </Query>
    </DetailPane>
  );
}
