/**
 * Shows an owner the listing with which a dataset is on sale: its price, link, buyers and earnings.
 * Each offer locks a deposit, so the owner can also limit the total of those deposits here.
 */
import { useState } from 'react';
import type { OwnListingView } from '../../../core/features/listings/operations/listings.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { call, useCall } from '../../api/client.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  ConfirmButton,
  ErrorPanel,
  formatCoins,
  KeyValueList,
  LinkButton,
  Row,
  Stack,
  Text,
  Total,
  toast,
  toastError,
} from '../../ui/index.ts';
import styles from '../catalogue/catalogue.module.css';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { Obstacle } from '../queue/notices.tsx';
import { useQueue } from '../queue/use-queue.ts';
import { Buyers } from './buyers.tsx';
import { useFacts, usePriceText } from './facts.tsx';
import { CoinsField } from './fields.tsx';
import { typedCoins, weiOf } from './typed.ts';

/** `listed` is the dataset's listing that has not ended, or null. */
export function useOwnListing(datasetId: string) {
  const result = useCall('listing.mine', { datasetId });
  return { result, listed: result.data?.items.find(({ priced }) => !priced.ended) ?? null };
}

export function DatasetPrice({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('listings');
  const ofCatalogue = useTexts('catalogue');
  const priceOf = usePriceText();
  const { result, listed } = useOwnListing(dataset.datasetId);
  const isQueued = useQueue().entries.some(
    ({ kind, subject, state }) => kind === 'listing' && subject === dataset.datasetId && state !== 'failed',
  );
  const { data: terms } = useCall('terms.attached', { datasetId: dataset.datasetId });
  return (
    <Stack gap={3}>
      <div className={styles.setting}>
        <div>
          <Text strong>{t('price')}</Text>
          {result.isSuccess && (
            <Text tone="quiet">{listed === null ? t(isQueued ? 'price.queued' : 'price.none') : priceOf(listed.priced.price)}</Text>
          )}
          {listed !== null && terms !== undefined && listed.terms?.hash !== terms?.hash && (
            <Text tone="warning">{ofCatalogue('own.otherTerms')}</Text>
          )}
        </div>
        {listed !== null && <LinkButton to={`/datasets/${dataset.datasetId}/sell`}>{t('sell.change')}</LinkButton>}
      </div>
      <ErrorPanel error={result.error} compact />
      <Obstacle error={listed?.obstacle} />
      {listed !== null && <Listed listed={listed} />}
    </Stack>
  );
}

export function StopSelling({ listingId }: { readonly listingId: string }) {
  const t = useTexts('listings');
  return (
    <ConfirmButton label={t('end')} title={t('end.title')} onConfirm={() => call('listing.end', { listingId })}>
      {t('end.text')}
    </ConfirmButton>
  );
}

function Listed({ listed: { priced, buyers, earned, owner } }: { readonly listed: OwnListingView }) {
  const t = useTexts('listings');
  const promises = useFacts().promises(priced.conditions, priced);
  const [limit, setLimit] = useState<string | null>(null);
  const { listingId, admits, needsApproval, link } = priced;
  const isCopy = owner === useProfile()?.delegate;
  const ofCopy = useApp().settings.keepRunning ? 'on' : 'off';
  return (
    <>
      <KeyValueList
        items={[
          { label: t('admits'), value: t(admits === 'link' && needsApproval ? 'admits.linkApproved' : `admits.${admits}`) },
          { label: t('whileLocked'), value: t(`whileLocked.${isCopy ? ofCopy : 'own'}`) },
          { label: t('link'), value: <ListingLink link={link} /> },
          { label: t('earned'), value: <Total wei={earned} side="owner" of={listingId} /> },
          { label: t('deposits'), value: <Deposits onChange={setLimit} /> },
        ]}
      />
      {limit !== null && <LimitForm current={limit} onClose={() => setLimit(null)} />}
      {buyers.length > 0 && (
        <div>
          <Text strong>{t('buyers')}</Text>
          <Buyers admits={admits} buyers={buyers} onDecide={(decision) => call('listing.approve', { listingId, ...decision })} />
        </div>
      )}
      <Disclosure title={promises.label}>{promises.value}</Disclosure>
    </>
  );
}

export function ListingLink({ link }: { readonly link: string }) {
  const t = useTexts('listings');
  const copy = () => call('app.copy', { text: link }).then(() => toast({ text: t('link.copied'), kind: 'success' }), toastError);
  return (
    <Button size="small" onPress={() => void copy()}>
      {t('link.copy')}
    </Button>
  );
}

/** `onChange` gets the current limit when the user wants to change it. */
function Deposits({ onChange }: { readonly onChange: (limit: string) => void }) {
  const t = useTexts('listings');
  const language = useLanguage();
  const { data, error } = useCall('listing.deposits', {});
  if (data === undefined) return <ErrorPanel error={error} compact />;
  return (
    <Row wrap>
      {t('deposits.locked', { locked: formatCoins(data.locked, language), limit: formatCoins(data.limit, language) })}
      <Button size="small" onPress={() => onChange(data.limit)}>
        {t('deposits.change')}
      </Button>
    </Row>
  );
}

function LimitForm({ current, onClose }: { readonly current: string; readonly onClose: () => void }) {
  const t = useTexts('listings');
  const language = useLanguage();
  const [typed, setTyped] = useState(typedCoins(current, language));
  const limit = weiOf(typed, language);
  return (
    <DecisionDialog
      title={t('deposits.change')}
      confirmLabel={t('save')}
      onConfirm={limit === null ? null : () => call('listing.limitDeposits', { limit })}
      onClose={onClose}
    >
      <CoinsField label={t('deposits.limit')} value={typed} onChange={setTyped} help={t('deposits.help')} autoFocus />
    </DecisionDialog>
  );
}
