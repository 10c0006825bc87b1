/**
 * The dialog in which an owner chooses a part of a dataset, which means some of its columns and a time range.
 * The part is either saved as a new dataset or used for an offer.
 * The form's values (the draft) are converted to a cut, the description from which the backend makes the part and a live preview of it.
 */

import type { ReactNode } from 'react';
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { errorViewOf, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Dialog, formatCount, Section, Text, useSettled } from '../../ui/index.ts';
import { ColumnPicker } from './column-picker.tsx';
import { Contents } from './contents.tsx';
import { type PartDraft, readPart, zoneOfDataset } from './part-draft.ts';
import styles from './parts.module.css';
import { PeriodPicker } from './period-picker.tsx';

interface PartDialogProps {
  readonly title: string;
  readonly lead: string;
  readonly dataset: DatasetView;
  readonly first: PartDraft;
  /** For an offer: the request, and the positions of the columns that answer it. The part then stays within the requested time range. */
  readonly asked?: { readonly requestId: string; readonly columns: number[] };
  readonly confirmLabel: string;
  readonly busy?: boolean;
  readonly onConfirm: (draft: PartDraft, cut: CutChoice) => void;
  readonly onClose: () => void;
  /** Extra form fields, shown below the preview of the contents. */
  readonly children?: ReactNode;
  /** If set, replaces the summary beside the buttons. */
  readonly status?: ReactNode;
}

/** Returns the positions of the columns that cannot be removed from the part: time columns, and those that the request asks for. */
export function fixedColumns({ columns }: DatasetView, asked: readonly number[] = []): number[] {
  return columns.flatMap(({ source, type }) => (type === 'time' || asked.includes(source) ? source : []));
}

export function PartDialog(props: PartDialogProps) {
  const { title, lead, dataset, first, asked, confirmLabel, busy = false, onConfirm, onClose, children, status } = props;
  const t = useTexts('parts');
  const ui = useTexts('ui');
  const language = useLanguage();
  const localize = useLocalizedText();
  const [draft, setDraft] = useField('part.draft', first);
  const change = (part: Partial<PartDraft>) => setDraft({ ...draft, ...part });
  const fixed = fixedColumns(dataset, asked?.columns);
  const reading = readPart(draft, zoneOfDataset(dataset), fixed);
  const { cut, limited, contents, error, isCurrent } = useContents(dataset, reading.cut, asked);
  const numbers = dataset.columns.filter(({ type }) => type === 'number');
  const latest = [...fixed, ...draft.columns].findLast((position) => dataset.columns[position]?.type === 'number');
  const lacksColumns = asked === undefined && draft.columns.length === 0 && fixed.length < dataset.columns.length;
  const refusal = error && errorViewOf(error);
  const problem = lacksColumns ? t('columns.needed') : refusal && `${localize(refusal.what)} ${localize(refusal.remedy)}`;
  const summary = contents && t('summary', { rows: formatCount(contents.rows, language), columns: contents.columns.length });
  return (
    <Dialog
      isOpen
      size="large"
      isDismissable={false}
      title={title}
      lead={lead}
      onClose={onClose}
      footer={
        <>
          <div className={styles.status} aria-live="polite" aria-busy={cut !== null && !isCurrent}>
            {status ?? <Text tone={problem ? 'danger' : 'quiet'}>{problem ?? summary}</Text>}
          </div>
          <Button onPress={onClose}>{ui('dialog.cancel')}</Button>
          <Button kind="primary" busy={busy} isDisabled={!isCurrent || problem !== null} onPress={() => cut && onConfirm(draft, cut)}>
            {confirmLabel}
          </Button>
        </>
      }
    >
      <div className={styles.pickers}>
        <ColumnPicker columns={dataset.columns} fixed={fixed} draft={draft} onChange={change} />
        {dataset.columns.some(({ type }) => type === 'time') ? (
          <PeriodPicker
            dataset={dataset}
            drawn={dataset.columns[latest ?? -1] ?? numbers[0]}
            draft={draft}
            reading={reading}
            limited={limited}
            hasRows={error === null}
            onChange={change}
          />
        ) : (
          <Text tone="quiet">{t('period.none')}</Text>
        )}
      </div>
      <div className={styles.result}>
        {contents !== undefined && !lacksColumns && (
          <Section title={t(asked === undefined ? 'holds' : 'gets')}>
            <Contents contents={contents} source={dataset} />
          </Section>
        )}
      </div>
      {children}
    </Dialog>
  );
}

/**
 * Loads a preview of the part that the cut would produce, once the user stops editing.
 * `isCurrent` is true if the result belongs to the latest cut.
 */
function useContents({ datasetId, columns }: DatasetView, chosen: CutChoice | null, asked: PartDialogProps['asked']) {
  // If all columns are chosen, omit the list of columns.
  // The backend then skips columns that are empty in the time range, whereas it would refuse a list that names such a column.
  const isAll = asked === undefined && columns.every(({ source, type }) => type === 'time' || chosen?.columns?.includes(source));
  const cut = chosen && isAll ? { ...chosen, columns: undefined } : chosen;
  const settled = useSettled(cut);
  const when = (isWanted: boolean) => ({ enabled: isWanted && settled !== null, keepPrevious: true });
  const ofPart = useCall('dataset.contents', { datasetId, cut: settled ?? {} }, when(asked === undefined));
  const ofOffer = useCall(
    'offer.contents',
    { requestId: '', columns: null, ...asked, datasetId, part: settled ?? {} },
    when(asked !== undefined),
  );
  const { data, error, isPlaceholderData } = asked === undefined ? ofPart : ofOffer;
  const isAnswered = (data !== undefined && !isPlaceholderData) || error !== null;
  const isCurrent = cut !== null && isAnswered && JSON.stringify(settled) === JSON.stringify(cut);
  return { cut, limited: ofOffer.data?.cut, contents: cut === null ? undefined : data, error, isCurrent };
}
