/**
 * The dialog that makes an ordinary dataset from the readings that a source (a connected machine or folder) has collected.
 * The owner chooses the time range, the series and the interval of the rows.
 */

import { useState } from 'react';
import type { CadenceView } from '../../../core/features/listings/operations/listings.ts';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Hint, Select, shortHex, TaskProgress, Text, TextField, toast } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Fields } from '../listings/fields.tsx';
import { rangeOf, type Stretch, StretchFields } from '../listings/stretch-fields.tsx';
import { computerZone, typedDay } from '../listings/typed.ts';
import { typedTime } from '../parts/part-draft.ts';
import type { Range } from '../viewer/ranges.ts';
import { type ColumnDraft, columnChoiceOf } from './feed-draft.ts';
import { RowFields, type Rows } from './feed-settings.tsx';
import { SeriesPicker } from './series-picker.tsx';

const rowsMs = [1000, 10_000, 60_000, 300_000, 900_000, 3_600_000];

interface MakeDatasetProps {
  readonly source: Pick<SourceView, 'name' | 'firstMs' | 'lastMs'>;
  /**
   * The readings that the owner selected for sale.
   * If set, the dialog starts with this selection, and afterwards opens the page that sells the dataset.
   */
  readonly forSale?: { readonly columns: readonly ColumnDraft[]; readonly range: Range; readonly every: CadenceView['every'] };
  readonly onClose: () => void;
}

export function MakeDataset({ source, forSale, onClose }: MakeDatasetProps) {
  const language = useLanguage();
  const localize = useLocalizedText();
  const ofParts = useTexts('parts');
  const t = useTexts('feeds');
  const ofDatasets = useTexts('datasets');
  const openNext = useNextScreen();
  const importing = useTask('source.import');
  const pseudonyms = useCall('identity.get', {}).data?.pseudonyms ?? [];
  const [pseudonym, setPseudonym] = useState('0');
  const [name, setName] = useField('make-dataset.name', '');
  const [columns, setColumns] = useField<readonly ColumnDraft[]>('make-dataset.columns', forSale?.columns ?? []);
  const [stretch, setStretch] = useField<Stretch & Rows>('make-dataset.stretch', () => ({
    from: forSale ? typedTime(forSale.range.from, computerZone(), language) : typedDay(source.firstMs ?? Date.now()),
    to: forSale ? typedTime(forSale.range.to, computerZone(), language) : typedDay(source.lastMs ?? Date.now()),
    everyMs: forSale?.every?.ms ?? 0,
    take: forSale?.every?.take ?? 'mean',
  }));
  const change = (changed: Partial<Stretch & Rows>) => setStretch({ ...stretch, ...changed });
  const range = rangeOf(stretch);
  const make = async (times: NonNullable<typeof range>) => {
    const { datasetId, rounded, warnings } = await importing.run({
      ...times,
      name: source.name,
      pseudonymIndex: Number(pseudonym),
      ...(columns.length > 0 && { columns: columns.map((column) => columnChoiceOf(column, stretch.everyMs > 0)) }),
      ...(stretch.everyMs > 0 && { every: { ms: stretch.everyMs, take: stretch.take } }),
      ...(name.trim() !== '' && { datasetName: name.trim() }),
    });
    if (rounded.length > 0) toast({ text: t('dataset.rounded', { titles: rounded.join(', ') }), stays: true });
    if (warnings.length > 0) toast({ text: warnings.map(localize).join(' '), stays: true });
    openNext(`/datasets/${datasetId}${forSale ? '/sell' : ''}`);
  };
  return (
    <DecisionDialog
      title={t('dataset')}
      confirmLabel={forSale ? ofParts('make.sell') : t('dataset.confirm')}
      onConfirm={range && (() => make(range))}
      onClose={onClose}
    >
      {importing.running && <TaskProgress task={importing} />}
      <TextField label={t('name')} value={name} onChange={setName} maxLength={200} help={t('dataset.name.help')} />
      <Fields>
        <StretchFields stretch={stretch} onChange={change} />
        <RowFields rows={stretch} rowsMs={rowsMs} onChange={change} />
      </Fields>
      {pseudonyms.length > 1 && (
        <Select
          label={ofDatasets('naming.pseudonym')}
          value={pseudonym}
          onChange={setPseudonym}
          help={ofDatasets('naming.pseudonym-help')}
          options={pseudonyms.map(({ index, address }) => ({ id: String(index), label: shortHex(address) }))}
        />
      )}
      <div>
        <Text strong>{t('series')}</Text>
        <Hint>{t('dataset.series')}</Hint>
        <SeriesPicker source={source.name} columns={columns} onChange={setColumns} taken={[]} hasIntervals={stretch.everyMs > 0} />
      </div>
    </DecisionDialog>
  );
}
