/** The menu of a dataset, with the dialog that renames it. */
import { Archive, ArchiveRestore, Download, FileUp, Lock, Pencil, Scissors, Search, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { DATASET_NAME_LENGTH_MAX } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { useAction, useIsStandalone } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Dialog, DialogButtons, ErrorPanel, Form, Menu, type MenuEntry, TextField, toast, toastError } from '../../ui/index.ts';
import { NewPart } from '../parts/make-part.tsx';
import { nextAction } from './dataset-progress.ts';
import { newestIdOf } from './dataset-versions.tsx';
import { DeleteDialog } from './delete-dialog.tsx';
import { useSaveOriginal } from './save-original.ts';

interface DialogProps {
  readonly dataset: DatasetView;
  readonly onClose: () => void;
}

/** Whether the dataset can be cut into parts, sold and shared. */
export const isTable = ({ columns, isOfVersion1 }: DatasetView): boolean => columns.length > 0 && !isOfVersion1;

export function DatasetMenu({ dataset, onUpload }: { readonly dataset: DatasetView; readonly onUpload: () => void }) {
  const t = useTexts('deleting');
  const ofDatasets = useTexts('datasets');
  const ofParts = useTexts('parts');
  const [, navigate] = useLocation();
  const { datasetId, name, archived } = dataset;
  const saving = useSaveOriginal(datasetId);
  const archive = useAction('dataset.archive');
  const [dialog, setDialog] = useState<'part' | 'rename' | 'delete' | null>(null);
  const onClose = () => setDialog(null);
  const toggle = () =>
    archive
      .run({ datasetId, archived: !archived })
      .then(() => toast({ text: t(archived ? 'unarchived' : 'archived', { name }) }), toastError);
  const link = (id: string, icon: MenuEntry['icon'], route: string) => ({
    id,
    label: ofDatasets(`action.${id}`),
    icon,
    onAction: () => navigate(route),
  });
  // Only the newest version gets new readings, and is matched with requests.
  const isNewest = newestIdOf(dataset) === datasetId && !dataset.sealed;
  const next = useIsStandalone() ? null : nextAction(dataset);
  const original = { label: ofDatasets('original.save'), icon: <Download />, onAction: saving.save };
  const upload = { label: ofDatasets('action.publish'), icon: <Lock />, onAction: onUpload };
  return (
    <>
      <Menu
        label={t('more')}
        items={[
          isNewest && dataset.part === null && link('update', <FileUp />, `/datasets/${datasetId}/update`),
          isNewest && (next === 'offer' || next === 'publish') && link('offer', <Search />, `/open-requirements/for/${datasetId}`),
          isTable(dataset) && { label: ofParts('make'), icon: <Scissors />, onAction: () => setDialog('part') },
          next === 'publish' && !dataset.sealed && !dataset.isZoneUnknown && upload,
          dataset.hasOriginal && original,
          { label: t('rename'), icon: <Pencil />, onAction: () => setDialog('rename') },
          archived
            ? { id: 'archive', label: t('unarchive'), icon: <ArchiveRestore />, onAction: toggle }
            : { id: 'archive', label: t('archive'), detail: t('archive.detail'), icon: <Archive />, onAction: toggle },
          { label: t('delete'), icon: <Trash2 />, danger: true, onAction: () => setDialog('delete') },
        ]}
      />
      {dialog === 'part' && <NewPart dataset={dataset} onClose={onClose} />}
      {dialog === 'rename' && <RenameDialog dataset={dataset} onClose={onClose} />}
      {dialog === 'delete' && <DeleteDialog datasets={[dataset]} onClose={onClose} />}
    </>
  );
}

export function RenameDialog({ dataset, onClose }: DialogProps) {
  const t = useTexts('deleting');
  const rename = useAction('dataset.rename');
  const [name, setName] = useState(dataset.name);
  const save = () => rename.run({ datasetId: dataset.datasetId, name }).then(onClose, () => undefined); // the panel below shows the error
  return (
    <Dialog
      isOpen
      onClose={onClose}
      title={t('rename.title')}
      size="small"
      footer={
        <DialogButtons onCancel={onClose} busy={rename.running} isDisabled={name.trim() === ''} onPress={() => void save()}>
          {t('rename')}
        </DialogButtons>
      }
    >
      <Form onSubmit={() => void save()}>
        <TextField
          label={t('name')}
          value={name}
          onChange={setName}
          help={t('rename.help')}
          maxLength={DATASET_NAME_LENGTH_MAX}
          autoFocus
        />
      </Form>
      <ErrorPanel error={rename.error} compact />
    </Dialog>
  );
}
