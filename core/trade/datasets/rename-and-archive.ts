/**
 * Renames an owner's datasets, and archives them, which hides them from the default list.
 * Both changes concern only this home: the catalogue entry and the buyers' copies stay as they are.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { type DatasetWork, datasetDocument, readName } from '../rules/datasets/dataset-record.ts';
import { requireDataset } from './datasets.ts';
import { partsOf } from './lineage.ts';
import { otherVersionsOf } from './versions.ts';

/** Renames all versions of a dataset. @throws AppError `DATASET_NAME_INVALID`, `DATASET_BUSY`, `DATASET_UNKNOWN` */
export async function renameDataset(member: MemberContext, datasetId: Hex, typed: string): Promise<void> {
  const name = readName(typed);
  await editDatasets(member, [datasetId, ...(await otherVersionsOf(member.openHome, datasetId))], (work) => ({ ...work, name }));
}

/** Gives a part that the program has cut the name that its owner has chosen. A part that is being recorded keeps its name. */
export async function nameAdoptedPart(member: MemberContext, work: DatasetWork, name: string): Promise<void> {
  if (isEditable(member, work)) await editDatasets(member, [work.datasetId], (current) => ({ ...current, name }));
}

/**
 * Archives or unarchives datasets with all their versions. Their parts follow, because lists show them under the datasets.
 * @throws AppError `DATASET_BUSY`, `DATASET_UNKNOWN`
 */
export async function archiveDatasets(member: MemberContext, datasetIds: readonly Hex[], isArchived: boolean): Promise<void> {
  const { openHome } = member;
  const ids: Hex[] = [];
  for (const datasetId of datasetIds)
    for (const id of [datasetId, ...(await otherVersionsOf(openHome, datasetId))]) ids.push(id, ...(await partsOf(openHome, id)));
  await editDatasets(member, [...new Set(ids)], ({ archived: _, ...work }) => (isArchived ? { ...work, archived: true } : work));
}

/**
 * A dataset cannot be edited while it is being published, because that job would overwrite the change with its own copy of the record.
 * A ready dataset has no such step left.
 */
function isEditable({ agenda }: MemberContext, { state, datasetId }: DatasetWork): boolean {
  return state === 'ready' || agenda.view({ kind: 'dataset', id: datasetId })?.state !== 'running';
}

async function editDatasets(member: MemberContext, ids: readonly Hex[], edit: (work: DatasetWork) => DatasetWork) {
  const { openHome } = member;
  const requireEditable = async (datasetId: Hex) => {
    const work = await requireDataset(openHome, datasetId);
    if (isEditable(member, work)) return work;
    throw new AppError('DATASET_BUSY', {
      what: say`The dataset "${work.name}" is being recorded right now.`,
      consequence: 'Nothing was changed.',
      remedy: 'Wait until it is recorded, or pause it. Then try again.',
    });
  };
  for (const id of ids) await requireEditable(id);
  // Each record is read again right before it is saved, because a deletion may have begun meanwhile.
  for (const id of ids) await openHome.documents.save(datasetDocument(id), edit(await requireEditable(id)));
}
