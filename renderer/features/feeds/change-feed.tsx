/** The dialogs that make a new version of a feed: with another price or other terms, or with more series. */
import { useState } from 'react';
import type { FeedView } from '../../../core/operations/feeds.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Query, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { CoinsField, DescriptionField } from '../listings/fields.tsx';
import { typedCoins, weiOf } from '../listings/typed.ts';
import { type ColumnDraft, columnChoiceOf } from './feed-draft.ts';
import { SeriesPicker } from './series-picker.tsx';
import { TermsField } from './terms-field.tsx';

interface ChangeProps {
  readonly feed: FeedView;
  readonly onClose: () => void;
}

export function ChangeFeed({ feed, onClose }: ChangeProps) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const stored = useCall('terms.text', { hash: feed.terms?.hash ?? '' }, { enabled: feed.terms !== null });
  const [typedPrice, setPrice] = useState(typedCoins(feed.price, language));
  const [description, setDescription] = useState(feed.description);
  const [terms, setTerms] = useState<string | null>();
  const price = weiOf(typedPrice, language);
  const save =
    price === null || terms?.trim() === ''
      ? null
      : () => call('feed.change', { name: feed.name, price, description, ...(terms !== undefined && { terms }) });
  const termsField = (text: string | null) => <TermsField value={terms === undefined ? text : terms} onChange={setTerms} />;
  return (
    <DecisionDialog title={t('change')} confirmLabel={ofListings('publish')} onConfirm={save} onClose={onClose}>
      <CoinsField label={t('price')} value={typedPrice} onChange={setPrice} help={ofListings('price.help')} autoFocus />
      <DescriptionField value={description} onChange={setDescription} />
      {feed.terms === null ? termsField(null) : <Query result={stored}>{({ text }) => termsField(text)}</Query>}
      <Text tone="quiet">{t('change.text')}</Text>
    </DecisionDialog>
  );
}

export function AddSeries({ feed, onClose }: ChangeProps) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const [columns, setColumns] = useState<readonly ColumnDraft[]>([]);
  const save = () => call('feed.change', { name: feed.name, addColumns: columns.map(columnChoiceOf) });
  return (
    <DecisionDialog
      title={t('extend')}
      confirmLabel={ofListings('publish')}
      onConfirm={columns.length === 0 ? null : save}
      onClose={onClose}
    >
      <SeriesPicker source={feed.source} columns={columns} onChange={setColumns} taken={feed.columns.map(({ series }) => series)} />
      <Text tone="quiet">{t('extend.text')}</Text>
    </DecisionDialog>
  );
}
