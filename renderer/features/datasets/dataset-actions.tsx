/** What the owner can do with one dataset or several from the list: in a row's context menu, and in the bar of the selection. */
import { Archive, ArchiveRestore, FileUp, Pencil, Tags, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { type MenuEntry, toast, toastError } from '../../ui/index.ts';
import { RenameDialog } from './dataset-menu.tsx';
import { TagDialog } from './dataset-tags.tsx';
import { DeleteDialog } from './delete-dialog.tsx';

type Datasets = readonly DatasetView[];

/** `bulkActionsOf` returns the actions that suit any number of datasets. The caller must render `dialogs`. */
export function useDatasetActions(onTagged: () => void) {
  const t = useTexts('library');
  const ofDeleting = useTexts('deleting');
  const [, navigate] = useLocation();
  const archiving = useAction('dataset.archive');
  const [dialog, setDialog] = useState<{ readonly kind: 'tags' | 'rename' | 'delete'; readonly datasets: Datasets } | null>(null);
  const onClose = () => setDialog(null);

  const bulkActionsOf = (datasets: Datasets): MenuEntry[] => {
    const [first, ...others] = datasets;
    if (first === undefined) return [];
    const { datasetId, name, archived } = first;
    const report = () => toast({ text: t(archived ? 'unarchived' : 'archived', { count: datasets.length, name }) });
    const moreIds = others.map((each) => each.datasetId);
    const archive = () => archiving.run({ datasetId, moreIds, archived: !archived }).then(report, toastError);
    return [
      { label: t('tags'), icon: <Tags />, onAction: () => setDialog({ kind: 'tags', datasets }) },
      archived
        ? { id: 'archive', label: ofDeleting('unarchive'), icon: <ArchiveRestore />, onAction: archive }
        : { id: 'archive', label: ofDeleting('archive'), icon: <Archive />, onAction: archive },
      { label: ofDeleting('delete'), icon: <Trash2 />, danger: true, onAction: () => setDialog({ kind: 'delete', datasets }) },
    ];
  };
  const singleActionsOf = (dataset: DatasetView): MenuEntry[] => [
    { label: t('update'), icon: <FileUp />, onAction: () => navigate(`/datasets/${dataset.datasetId}/update`) },
    { label: ofDeleting('rename'), icon: <Pencil />, onAction: () => setDialog({ kind: 'rename', datasets: [dataset] }) },
  ];
  return {
    bulkActionsOf,
    actionsOf: (datasets: Datasets) => [...(datasets.length === 1 ? datasets.flatMap(singleActionsOf) : []), ...bulkActionsOf(datasets)],
    dialogs: (
      <>
        {dialog?.kind === 'tags' && <TagDialog datasets={dialog.datasets} onClose={onClose} onSaved={onTagged} />}
        {dialog?.kind === 'rename' && <RenameDialog dataset={dialog.datasets[0] as DatasetView} onClose={onClose} />}
        {dialog?.kind === 'delete' && <DeleteDialog datasets={dialog.datasets} onClose={onClose} />}
      </>
    ),
  };
}
