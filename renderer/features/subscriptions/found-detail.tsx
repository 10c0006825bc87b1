/**
 * The detail pane of a "found" subscription: one that is recorded in the network but does not run on this computer, for example after the
 * profile was restored. The user can continue it here.
 * If it belongs to a delegate (an unattended program with its own pseudonym) that is still active, the user must end that delegate first.
 */

import { useMutation } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import type { FoundSubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import { call } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Amount,
  Badge,
  Button,
  ConfirmDialog,
  Count,
  DetailPane,
  ErrorPanel,
  KeyValueList,
  Notice,
  TextField,
  Time,
  Total,
} from '../../ui/index.ts';
import { SubscribeDialog } from './subscribe-dialog.tsx';

interface FoundProps {
  readonly found: FoundSubscriptionView;
  readonly onClose: () => void;
}

export function FoundDetail({ found: listed, onClose }: FoundProps) {
  const t = useTexts('subscriptions');
  const ofListings = useTexts('listings');
  const localize = useLocalizedText();
  const [link, setLink] = useState('');
  const reloading = useMutation({ mutationFn: () => reloadSubscription(listed, link.trim()) });
  const found = reloading.data?.found ?? listed;
  const entry = reloading.data?.entry;
  const { title, problem, delegate, paid, spent, budgetLeft, nextMs } = found;
  const action = (
    <Button kind="primary" busy={reloading.isPending} onPress={() => reloading.mutate()}>
      {t('continue')}
    </Button>
  );
  return (
    <DetailPane title={title ?? t('found.unnamed')} badge={<Badge>{t('found')}</Badge>} actions={action} onClose={onClose} gap={4}>
      <ErrorPanel error={reloading.error} compact />
      <Notice>{t('found.text')}</Notice>
      {problem !== null && <Notice kind="warning">{localize(problem)}</Notice>}
      {listed.title === null && <TextField label={ofListings('link')} value={link} onChange={setLink} maxLength={400} />}
      <KeyValueList
        items={[
          { label: t('deliveries'), value: <Count value={paid} /> },
          { label: t('spent'), value: <Total wei={spent} side="consumer" of={listed.subscriptionId} /> },
          { label: t('found.left'), value: <Amount wei={budgetLeft} at="now" /> },
          nextMs !== null && { label: t('found.next'), value: <Time ms={nextMs} /> },
        ]}
      />
      {entry?.priced.feed &&
        (delegate === null || delegate.isEnded ? (
          <SubscribeDialog entry={entry} cadence={entry.priced.feed} earlier={found} onClose={reloading.reset} />
        ) : (
          <EndDelegate number={delegate.number} onEnded={() => reloading.mutate()} onCancel={reloading.reset} />
        ))}
    </DetailPane>
  );
}

/**
 * Reloads the subscription, because the computer that runs it may have bought more in the meantime.
 * Also returns the feed's catalogue entry, unless the subscription cannot be continued.
 */
async function reloadSubscription(listed: FoundSubscriptionView, link: string) {
  const all = await call('subscription.found', link === '' ? {} : { listing: link });
  const found = all.find(({ subscriptionId }) => subscriptionId === listed.subscriptionId);
  if (found === undefined || found.problem !== null) return { found };
  return { found, entry: await call('listing.get', { listing: link || found.listingId }) };
}

interface EndProps {
  readonly number: number;
  readonly onEnded: () => void;
  readonly onCancel: () => void;
}

/** Asks the user to end the delegate that has run the subscription so far. Otherwise two computers could pay for the same readings. */
function EndDelegate({ number, onEnded, onCancel }: EndProps) {
  const t = useTexts('subscriptions');
  const ofSettings = useTexts('settings');
  const hasEnded = useRef(false);
  const end = async () => {
    await call('delegate.end', { number });
    hasEnded.current = true;
  };
  return (
    <ConfirmDialog
      isOpen
      danger
      title={t('found.end.title')}
      confirmLabel={ofSettings('aside.end')}
      onConfirm={end}
      onClose={() => (hasEnded.current ? onEnded() : onCancel())}
    >
      {t('found.end.text')}
    </ConfirmDialog>
  );
}
