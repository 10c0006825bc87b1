/** The menu of a dataset, with the dialogs that rename and delete it. */
import { Archive, ArchiveRestore, Pencil, Trash2 } from 'lucide-react';
import { useState } from 'react';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import { DATASET_NAME_LENGTH_MAX } from '../../../core/sharing/datasets/dataset-record.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  Checkbox,
  ConfirmDialog,
  Dialog,
  ErrorPanel,
  formatTime,
  KeyValueList,
  Menu,
  Query,
  Stack,
  TextField,
  toast,
  toastError,
} from '../../ui/index.ts';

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

function RenameDialog({ dataset, onClose }: DialogProps) {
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

/**
 * Asks for confirmation, and explains what is deleted and what remains.
 * Once the files are gone, a pane with the deletion's progress replaces the dataset's pane and this dialog.
 */
function DeleteDialog({ dataset: { datasetId, name, headerHash }, onClose }: DialogProps) {
  const t = useTexts('deleting');
  const language = useLanguage();
  const [withParts, setWithParts] = useState(false);
  const alone = useCall('deletion.plan', { datasetId });
  const together = useCall('deletion.plan', { datasetId, withParts: true }, { enabled: withParts });
  const deleting = useTask('dataset.delete');
  return (
    <ConfirmDialog
      isOpen
      onClose={onClose}
      title={t('ask.title', { name })}
      confirmLabel={t('delete')}
      danger
      onConfirm={() => deleting.run({ datasetId, withParts })}
    >
      <Query result={alone}>
        {({ parts, ...own }) => {
          const { offers } = (withParts && together.data) || own;
          const until = offers?.keptUntil == null ? null : formatTime(offers.keptUntil * 1000, language);
          const inNetwork = [
            { label: t('ask.offers'), value: offers === null ? t('ask.offline') : t('ask.open', { count: offers.open }) },
            { label: t('nodes'), value: until === null ? t('ask.nodes') : t('ask.nodes-later', { until }) },
            { label: t('ask.stays'), value: t('ask.stays-recorded') },
          ];
          const others = headerHash !== null || withParts ? inNetwork : [{ label: t('ask.stays'), value: t('ask.stays-local') }];
          return (
            <Stack gap={4}>
              <KeyValueList items={[{ label: t('here'), value: t('ask.here') }, ...others]} />
              {parts.length > 0 && (
                <Checkbox isSelected={withParts} onChange={setWithParts} help={t('ask.parts-help')}>
                  {t('ask.parts', { count: parts.length })}
                </Checkbox>
              )}
            </Stack>
          );
        }}
      </Query>
    </ConfirmDialog>
  );
}
