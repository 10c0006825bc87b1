/** Lets an owner add a dataset to the catalogue, edit the entry or remove it. */

import { useState } from 'react';
import { TITLE_LENGTH_MAX } from '../../../core/proofs/conditions/requirement.ts';
import type { CatalogueEntryView } from '../../../core/trade/operations/catalogue.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { call, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { keywordsOf } from '../../model/keywords.ts';
import { Button, ConfirmDialog, Menu, Query, Text, TextField } from '../../ui/index.ts';
import { useOwnListing } from '../listings/dataset-price.tsx';
import styles from './catalogue.module.css';
import { DecisionDialog } from './decision-dialog.tsx';
import { ListingFacts } from './listing-facts.tsx';

export function DatasetListing({ dataset: { datasetId, state } }: { readonly dataset: DatasetView }) {
  const t = useTexts('catalogue');
  const [open, setOpen] = useState<'form' | 'removal' | null>(null);
  const own = useCall('catalogue.own', { datasetId }, { enabled: state === 'ready' });
  const { data: terms } = useCall('terms.attached', { datasetId });
  const listed = own.data ?? null;
  const hasPrice = useOwnListing(datasetId).listed !== null;
  if (hasPrice && listed === null) return null;
  const close = () => setOpen(null);
  const isKnown = state !== 'ready' || own.isSuccess;
  const status = isKnown && listed === null ? 'unlisted' : own.status;
  return (
    <div className={styles.setting}>
      <div>
        <Text strong>{t('title')}</Text>
        <Text tone="quiet">{t(`own.${status}`, { title: listed?.title ?? '' })}</Text>
        {listed !== null && terms !== undefined && listed.terms?.hash !== terms?.hash && <Text tone="warning">{t('own.otherTerms')}</Text>}
      </div>
      {own.isError && <Button onPress={() => void own.refetch()}>{t('retry')}</Button>}
      {isKnown && <Button onPress={() => setOpen('form')}>{t(listed === null ? 'add' : 'update')}</Button>}
      {listed !== null && <Menu label={t('more')} items={[{ label: t('remove'), onAction: () => setOpen('removal') }]} />}
      {open === 'form' && <ListingForm datasetId={datasetId} listed={listed} isUploaded={state === 'ready'} onClose={close} />}
      <ConfirmDialog
        isOpen={open === 'removal'}
        onClose={close}
        title={t('removeTitle')}
        confirmLabel={t('remove')}
        onConfirm={() => call('catalogue.remove', { datasetId })}
      >
        {t('removeText')}
      </ConfirmDialog>
    </div>
  );
}

interface FormProps {
  readonly datasetId: string;
  readonly listed: CatalogueEntryView | null;
  readonly isUploaded: boolean;
  readonly onClose: () => void;
}

function ListingForm({ datasetId, listed, isUploaded, onClose }: FormProps) {
  const t = useTexts('catalogue');
  const ofDatasets = useTexts('datasets');
  const proposal = useCall('catalogue.proposal', { datasetId });
  const [typed, setTyped] = useField('entry.typed', listed?.title);
  const [keywords, setKeywords] = useField('entry.keywords', listed?.keywords.join(', ') ?? '');
  const title = (typed ?? proposal.data?.title ?? '').trimStart();
  const add = async () => {
    if (!isUploaded) await call('dataset.publish', { datasetId });
    await call('catalogue.add', { datasetId, title, keywords: keywordsOf(keywords) });
  };
  const label = t(listed === null ? 'add' : 'update');
  return (
    <DecisionDialog title={label} confirmLabel={label} onConfirm={proposal.isSuccess && title !== '' ? add : null} onClose={onClose}>
      <Text>{t('addLead')}</Text>
      {!isUploaded && <Text>{ofDatasets('action.publish-help')}</Text>}
      <TextField label={t('entryTitle')} value={title} onChange={setTyped} maxLength={TITLE_LENGTH_MAX} />
      <TextField label={t('keywords')} value={keywords} onChange={setKeywords} help={t('keywordsHelp')} />
      <Query result={proposal}>{(listing) => <ListingFacts listing={listing} />}</Query>
    </DecisionDialog>
  );
}
