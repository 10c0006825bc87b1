/**
 * The dialog with which an owner extracts chosen columns and a time range from a dataset.
 * The extract, called a part, is saved as a dataset of its own.
 */

import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { DATASET_NAME_LENGTH_MAX } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useTexts } from '../../app/texts.ts';
import { TaskProgress, TextField, toast } from '../../ui/index.ts';
import { fixedColumns, PartDialog } from './part-dialog.tsx';
import { emptyPartDraft, type PartDraft } from './part-draft.ts';

interface NewPartProps {
  readonly dataset: DatasetView;
  /**
   * Set if the part is made in order to sell it.
   * The dialog then starts with this selection, and afterwards opens the page for selling the new part.
   */
  readonly forSale?: PartDraft;
  /** The selection to start with. The default is all columns and rows. */
  readonly first?: PartDraft;
  readonly onClose: () => void;
}

export function NewPart({ dataset, forSale, first = forSale, onClose }: NewPartProps) {
  const t = useTexts('parts');
  const openNext = useNextScreen();
  const [name, setName] = useField('part.name', '');
  const cutting = useTask('dataset.cut');
  const fixed = fixedColumns(dataset);
  const make = (cut: CutChoice) =>
    cutting.start({ datasetId: dataset.datasetId, cut, ...(name.trim() !== '' && { name: name.trim() }) }, (part) => {
      toast({ kind: 'success', text: t(part.isNew ? 'make.done' : 'make.exists', { name: part.name }) });
      onClose();
      openNext(`/datasets/${part.datasetId}${forSale ? '/sell' : ''}`);
    });
  return (
    <PartDialog
      title={t('make.title', { name: dataset.name })}
      lead={t('make.lead')}
      dataset={dataset}
      first={first ?? { ...emptyPartDraft, columns: dataset.columns.flatMap(({ source }) => (fixed.includes(source) ? [] : source)) }}
      confirmLabel={t(forSale ? 'make.sell' : 'make.confirm')}
      busy={cutting.running}
      onConfirm={(_, cut) => make(cut)}
      onClose={onClose}
      status={cutting.running || cutting.error !== null ? <TaskProgress task={cutting} /> : null}
    >
      <TextField label={t('make.name')} value={name} onChange={setName} maxLength={DATASET_NAME_LENGTH_MAX} help={t('make.name-help')} />
    </PartDialog>
  );
}
