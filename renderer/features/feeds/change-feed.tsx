/**
 * Three dialogs that change a running feed. `ChangeFeed` edits its name, price, terms and settings. `AddSeries` adds more of the source's
 * series (sensors) as columns. `SupplyColumns` assigns series to the optional columns of a buyer's template that the feed has left empty.
 */

import { useState } from 'react';
import { feedSettingList, gapWaitSetting } from '../../../core/base/feed-settings.ts';
import { type FeedView, feedSettings } from '../../../core/features/feeds/operations/feeds.ts';
import { call, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { feedRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Notice, NumberSelect, Query, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { CoinsField, DescriptionField, Fields } from '../listings/fields.tsx';
import { typedCoins, weiOf } from '../listings/typed.ts';
import { type ColumnDraft, columnChoiceOf, type FeedDraft, matchedColumns } from './feed-draft.ts';
import { including, SettingFields } from './feed-settings.tsx';
import { SeriesPicker } from './series-picker.tsx';
import { Conversions, TemplateMatches } from './template-fields.tsx';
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
  const openNext = useNextScreen();
  const [name, setName] = useField('change-feed.name', feed.name);
  const [settings, setSettings] = useField('change-feed.settings', () => feedSettings.parse(feed));
  const [gapWaitSeconds, setGapWait] = useField('change-feed.gapWaitSeconds', feed.gapWaitSeconds);
  const [typedPrice, setPrice] = useField('change-feed.typedPrice', typedCoins(feed.price, language));
  const [description, setDescription] = useField('change-feed.description', feed.description);
  const [terms, setTerms] = useField<string | null | undefined>('change-feed.terms', undefined);
  const price = weiOf(typedPrice, language);
  const newName = name.trim();
  const changes = {
    ...(newName !== feed.name && { newName }),
    ...(price !== null && price !== feed.price && { price }),
    ...(description !== feed.description && { description }),
    ...(terms !== undefined && { terms }),
    ...(feedSettingList.some(([setting]) => settings[setting] !== feed[setting]) && settings),
    ...(gapWaitSeconds !== null && gapWaitSeconds !== feed.gapWaitSeconds && { gapWaitSeconds }),
  };
  const isComplete = newName !== '' && price !== null && terms?.trim() !== '' && Object.keys(changes).length > 0;
  const save = async () => {
    const changed = await call('feed.change', { name: feed.name, ...changes });
    openNext(feedRoute(changed.name), { replace: true });
  };
  const termsField = (text: string | null) => <TermsField value={terms === undefined ? text : terms} onChange={setTerms} />;
  return (
    <DecisionDialog title={t('change')} confirmLabel={ofListings('publish')} onConfirm={isComplete ? save : null} onClose={onClose}>
      <TextField
        label={t('name')}
        value={name}
        onChange={setName}
        maxLength={80}
        help={t('name.help')}
        autoFocus={feed.hidesColumns === true}
      />
      <Fields>
        {!feed.hidesColumns && (
          <CoinsField label={t('price')} value={typedPrice} onChange={setPrice} help={ofListings('price.help')} autoFocus />
        )}
        <SettingFields settings={settings} onChange={(changed) => setSettings({ ...settings, ...changed })} />
        {gapWaitSeconds !== null && (
          <NumberSelect
            label={t('gapWait')}
            help={t('gapWait.help')}
            value={gapWaitSeconds}
            onChange={setGapWait}
            values={including(gapWaitSetting.choices, feed.gapWaitSeconds)}
            labelOf={(seconds) => localDuration(1000 * seconds, language)}
          />
        )}
      </Fields>
      {settings.keepDays < feed.keepDays && <Notice kind="warning">{t('keepDays.fewer')}</Notice>}
      <DescriptionField value={description} onChange={setDescription} />
      {feed.terms === null ? termsField(null) : <Query result={stored}>{({ text }) => termsField(text)}</Query>}
      <Text tone="quiet">{t(feed.hidesColumns ? 'change.sealed' : 'change.text')}</Text>
    </DecisionDialog>
  );
}

export function AddSeries({ feed, onClose }: ChangeProps) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const [columns, setColumns] = useState<readonly ColumnDraft[]>([]);
  const hasIntervals = feed.cadence.every !== null;
  const taken = feed.columns.map(({ series, title }) => ({ series: series ?? '', title }));
  const save = () => call('feed.change', { name: feed.name, addColumns: columns.map((column) => columnChoiceOf(column, hasIntervals)) });
  return (
    <DecisionDialog
      title={t('extend')}
      confirmLabel={ofListings('publish')}
      onConfirm={columns.length === 0 ? null : save}
      onClose={onClose}
    >
      <SeriesPicker source={feed.source} columns={columns} onChange={setColumns} taken={taken} hasIntervals={hasIntervals} />
      <Text tone="quiet">{t('extend.text')}</Text>
    </DecisionDialog>
  );
}

export function SupplyColumns({ feed, onClose }: ChangeProps) {
  const t = useTexts('feeds');
  const columns = feed.columns.flatMap(({ series, title, unit, kind }) =>
    series === null ? { title, unit, kind, optional: true as const } : [],
  );
  const [matches, setMatches] = useState<FeedDraft['matches']>(() => columns.map(() => ({ series: null })));
  const addColumns = matchedColumns(columns, matches)?.filter(({ series }) => series !== null) ?? [];
  const save = () => call('feed.change', { name: feed.name, addColumns, addedFromMs: Date.now() });
  return (
    <DecisionDialog
      title={t('supply')}
      confirmLabel={t('supply.confirm')}
      onConfirm={addColumns.length === 0 ? null : save}
      onClose={onClose}
    >
      <TemplateMatches source={feed.source} template={{ columns }} matches={matches} onChange={setMatches} />
      <Conversions template={{ columns }} matches={matches} />
      <Text tone="quiet">{t('supply.text')}</Text>
    </DecisionDialog>
  );
}
