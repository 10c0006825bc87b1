/** The menu of a dataset, with the dialog that renames it. */
import { Archive, ArchiveRestore, Pencil, Trash2 } from 'lucide-react';
import { useState } from 'react';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { DATASET_NAME_LENGTH_MAX } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, ErrorPanel, Menu, TextField, toast, toastError } from '../../ui/index.ts';
import { DeleteDialog } from './delete-dialog.tsx';

interface DialogProps {
  readonly dataset: DatasetView;
  readonly onClose: () => void;
}

export function DatasetMenu({ dataset }: { readonly dataset: DatasetView }) {
  const t = useTexts('deleting');
  const { datasetId, name, archived } = dataset;
  const archive = useAction('dataset.archive');
  const [dialog, setDialog] = useState<'rename' | 'delete' | null>(null);
  const onClose = () => setDialog(null);
  const toggle = () =>
    archive
      .run({ datasetId, archived: !archived })
      .then(() => toast({ text: t(archived ? 'unarchived' : 'archived', { name }) }), toastError);
  return (
    <>
      <Menu
        label={t('more')}
        items={[
          { id: 'rename', label: t('rename'), icon: <Pencil />, onAction: () => setDialog('rename') },
          archived
            ? { id: 'archive', label: t('unarchive'), icon: <ArchiveRestore />, onAction: toggle }
            : { id: 'archive', label: t('archive'), detail: t('archive.detail'), icon: <Archive />, onAction: toggle },
          { id: 'delete', label: t('delete'), icon: <Trash2 />, danger: true, onAction: () => setDialog('delete') },
        ]}
      />
      {dialog === 'rename' && <RenameDialog dataset={dataset} onClose={onClose} />}
      {dialog === 'delete' && <DeleteDialog dataset={dataset} onClose={onClose} />}
    </>
  );
}

export function RenameDialog({ dataset, onClose }: DialogProps) {
  const t = useTexts('deleting');
  const ui = useTexts('ui');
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
        <>
          <Button onPress={onClose}>{ui('dialog.cancel')}</Button>
          <Button kind="primary" busy={rename.running} isDisabled={name.trim() === ''} onPress={() => void save()}>
            {t('rename')}
          </Button>
        </>
      }
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void save();
        }}
      >
        <TextField
          label={t('name')}
          value={name}
          onChange={setName}
          help={t('rename.help')}
          maxLength={DATASET_NAME_LENGTH_MAX}
          autoFocus
        />
      </form>
      <ErrorPanel error={rename.error} compact />
    </Dialog>
  );
}
