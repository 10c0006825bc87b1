/**
 * The detail pane of an entry in the buyer's catalogue. An entry with a price shows its description, price and chart, and lets the buyer
 * buy or subscribe. For an entry without a price, the buyer can publish a request for the data instead.
 */
import { useState } from 'react';
import type { ListedView } from '../../../core/trade/operations/catalogue.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, DetailPane, ErrorPanel, KeyValueList, LinkButton, LoadingPane, Notice, Skeleton, Stack, Text } from '../../ui/index.ts';
import type { PricedEntry } from '../listings/accepted.ts';
import { usePriceText } from '../listings/facts.tsx';
import { OrderDialog, OrderState } from '../listings/orders.tsx';
import { listedKey } from '../my-requests/draft-sources.ts';
import { Readings } from '../previews/preview-content.tsx';
import { SubscribeDialog } from '../subscriptions/subscribe-dialog.tsx';
import { ListingBody, useOwnerFacts } from './listing-body.tsx';
import { ListingFacts } from './listing-facts.tsx';
import { TrackRecord } from './track-record.tsx';

interface Closable {
  readonly onClose: () => void;
}

export function EntryWithoutPrice({ entry, onClose }: Closable & { readonly entry: ListedView }) {
  const t = useTexts('catalogue');
  const ownerFacts = useOwnerFacts(entry.owner);
  return (
    <DetailPane
      title={entry.title}
      onClose={onClose}
      actions={
        <LinkButton to={`/requirements/new/catalogue/${listedKey(entry)}`} kind="primary">
          {t('ask')}
        </LinkButton>
      }
      gap={5}
    >
      <ListingFacts listing={entry} />
      <KeyValueList items={ownerFacts} />
      <Text tone="quiet">{t('unproved')}</Text>
    </DetailPane>
  );
}

/**
 * Shows the entry whose id or link is `listing`.
 * If the catalogue's list has already loaded that entry, pass it as `known` to avoid another call.
 */
export function EntryWithPrice({
  listing,
  known,
  onClose,
}: Closable & { readonly listing: string; readonly known: PricedEntry | undefined }) {
  const t = useTexts('catalogue');
  const result = useCall('listing.get', { listing }, { enabled: known === undefined });
  const entry = known ?? result.data;
  if (entry !== undefined) return <Priced entry={entry} onClose={onClose} />;
  return <LoadingPane title={t('entry')} onClose={onClose} result={result} />;
}

function Priced({ entry, onClose }: Closable & { readonly entry: PricedEntry }) {
  const t = useTexts('listings');
  const ofSubscriptions = useTexts('subscriptions');
  const priceOf = usePriceText();
  // Holds the version of the entry with which the purchase dialog opened.
  // If the owner changes the listing meanwhile, the purchase fails instead of using terms that the buyer has not seen.
  const [deciding, setDeciding] = useState<PricedEntry | null>(null);
  const { priced } = entry;
  const { listingId, feed, ended } = priced;
  const orders = useCall('order.list', { listingId }, { enabled: feed === null }).data?.items ?? [];
  const current = orders.find(({ state }) => state === 'waiting' || state === 'buying' || state === 'paid');
  const order = current ?? orders[0];
  const subscription = useCall('subscription.list', { listingId }, { enabled: feed !== null }).data?.find(
    ({ state }) => state !== 'stopped' && state !== 'ended',
  );
  const action =
    subscription === undefined ? (
      <Button kind="primary" onPress={() => setDeciding(entry)}>
        {feed === null ? t('buy') : ofSubscriptions('subscribe')}
      </Button>
    ) : (
      <LinkButton kind="primary" to={`/subscriptions/${subscription.subscriptionId}`}>
        {ofSubscriptions('open')}
      </LinkButton>
    );
  const close = () => setDeciding(null);
  return (
    <DetailPane
      title={entry.title}
      lead={
        <Text as="span" size="large" strong>
          {priceOf(priced.price, feed)}
        </Text>
      }
      onClose={onClose}
      actions={!ended && !current && action}
    >
      <Stack gap={4}>
        {ended && <Notice kind="warning">{t('ended')}</Notice>}
        {order !== undefined && <OrderState order={order} />}
        <ListingBody listing={entry} priced={priced} owner={entry.owner}>
          {feed !== null && <TrackRecord priced={priced} />}
          {priced.preview !== null && <Preview entry={entry} />}
        </ListingBody>
      </Stack>
      {deciding !== null &&
        (deciding.priced.feed === null ? (
          <OrderDialog entry={deciding} onClose={close} />
        ) : (
          <SubscribeDialog entry={deciding} cadence={deciding.priced.feed} onClose={close} />
        ))}
    </DetailPane>
  );
}

function Preview({ entry: { priced } }: { readonly entry: PricedEntry }) {
  const { data, error, refetch } = useCall('listing.preview', { listing: priced.link });
  if (data === undefined)
    return error === null ? <Skeleton lines={3} /> : <ErrorPanel error={error} compact onRetry={() => void refetch()} />;
  return data !== null && <Readings preview={data} />;
}
