/**
 * Form fields with which a buyer chooses a feed, when creating a fleet of machines or adding a machine to one.
 * The buyer can paste the feed's link, select an existing subscription, or choose a file.
 */

import type { ReactNode } from 'react';
import { useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, Select, TextField, usePersonName } from '../../ui/index.ts';

type Way = 'editor' | 'link' | 'subscription' | 'file';

interface OtherWay {
  readonly label: string;
  readonly field: ReactNode;
}

/**
 * Returns the fields and the current choice. `listing` is null until a link or a subscription is chosen.
 * The caller provides the file field, and holds the chosen file. For a new fleet it also provides the editor, which comes first.
 */
export function useFeedChoice(label: string, file: OtherWay, editor?: OtherWay) {
  const t = useTexts('fleets');
  const ofListings = useTexts('listings');
  const nameOf = usePersonName();
  const subscriptions = useCall('subscription.list', { withoutFleets: true });
  const [way, setWay] = useField<Way>('feed-choice.way', editor ? 'editor' : 'link');
  const [link, setLink] = useField('feed-choice.link', '');
  const [listingId, setListingId] = useField<string | null>('feed-choice.listingId', null);
  const feeds = new Map(subscriptions.data?.map((each) => [each.listingId, each]));
  const subscribed = [...feeds].map(([id, { title, owner }]) => ({ id, label: title, detail: nameOf(owner, 'owner') }));
  const ways = [
    ...(editor ? [{ id: 'editor', label: editor.label }] : []),
    { id: 'link', label: t('by.link') },
    ...(subscribed.length === 0 ? [] : [{ id: 'subscription', label: t('by.subscription') }]),
    { id: 'file', label: file.label },
  ];
  const fields = (
    <>
      <ErrorPanel error={subscriptions.error} compact />
      <Select label={label} value={way} onChange={(id) => setWay(id as Way)} options={ways} />
      {way === 'link' && (
        <TextField label={ofListings('link')} value={link} onChange={setLink} placeholder="vouchsafe://listing/…" maxLength={400} />
      )}
      {way === 'subscription' && <Select label={t('subscription')} value={listingId} onChange={setListingId} options={subscribed} />}
      {way === 'file' && file.field}
      {way === 'editor' && editor?.field}
    </>
  );
  return { way, fields, listing: { link: link.trim() || null, subscription: listingId, file: null, editor: null }[way] };
}
