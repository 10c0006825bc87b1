/** Answers the operations on the profile's datasets. */

import { existsSync } from 'node:fs';
import type { Hex } from '../../../base/bytes.ts';
import type { ReadingAnswers } from '../../../dataset/import/answers.ts';
import type { Preset } from '../../../dataset/import/preset.ts';
import { misreadWords } from '../../../dataset/units/misread.ts';
import type { DatasetView } from '../../../operations/datasets.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import { columnView } from '../../../version-1/column-view.ts';
import type { DatasetDocument } from '../../../version-1/dataset-folder.ts';
import { offers } from '../../../version-1/offers.ts';
import type { CallContext } from '../../hosting/link.ts';
import { copyWithUnits } from '../datasets/copy.ts';
import { confirmUnits, datasetNamed, datasets, isRemovable, removeDataset } from '../datasets/datasets.ts';
import { importPresets, removePreset, savePreset } from '../datasets/import-presets.ts';
import { importTable, tableOfDataset } from '../datasets/tables.ts';
import type { Answers } from '../member.ts';
import { type Member, obstacleOf, progressOf, watchOf } from '../member.ts';
import { requestNamed } from '../trade/requests-seen.ts';
import { sales } from '../trade/selling.ts';
import { requireUpgraded } from '../trade/tools.ts';
import { tableColumnView } from './column-view.ts';
import type { WatchedFiles } from './watched-folder.ts';

const name = (datasetId: Hex) => ({ kind: 'dataset', id: datasetId }) as const;

export function datasetAnswers(member: Member, watched: WatchedFiles): Omit<Answers<'dataset.' | 'preset.'>, 'dataset.activity'> {
  const { documents } = member.participant;
  return {
    'dataset.list': () => datasetList(member),
    'dataset.get': ({ datasetId }) => datasetGet(member, datasetId as Hex),
    'dataset.import': async (request, context) => {
      const dataset = await datasetImport(member, request, context);
      for (const file of [request.path, ...(request.morePaths ?? [])]) await watched.note(file, dataset.datasetId as Hex);
      return dataset;
    },
    'dataset.copyWithUnits': ({ datasetId, requestId }) => datasetCopy(member, datasetId as Hex, requestId as Hex),
    'dataset.publish': ({ datasetId }, context) => datasetPublish(member, datasetId as Hex, context),
    'dataset.pause': ({ datasetId }) => datasetPause(member, datasetId as Hex),
    'dataset.confirm-units': ({ datasetId }) => datasetConfirmUnits(member, datasetId as Hex),
    'dataset.remove': ({ datasetId }) => datasetRemove(member, datasetId as Hex),
    'preset.list': async () => [...(await importPresets(documents))],
    'preset.remove': async ({ name }) => {
      await removePreset(documents, name);
      member.changed('datasets');
      return {};
    },
  };
}

/** Lists all datasets, newest first. */
export async function datasetList(member: Member): Promise<DatasetView[]> {
  const works = (await datasets(member.participant)).sort((left, right) => right.createdAtMs - left.createdAtMs);
  const offered = await offersOf(member);
  return Promise.all(
    works.map(async (work) => viewOf(member, work, offered.filter(({ datasetId }) => datasetId === work.datasetId).length)),
  );
}

/** @throws AppError `DATASET_UNKNOWN` */
export async function datasetGet(member: Member, datasetId: Hex): Promise<DatasetView> {
  const work = await datasetNamed(member.participant, datasetId);
  return viewOf(member, work, (await offersOf(member)).filter((offer) => offer.datasetId === datasetId).length);
}

/** Imports a file. No data leaves this machine. */
export async function datasetImport(
  member: Member,
  request: {
    readonly path: string;
    /** Further files, which are joined with the first file into one table. */
    readonly morePaths?: readonly string[];
    readonly name: string;
    readonly columns: readonly number[] | null;
    readonly answers?: ReadingAnswers;
    readonly preset?: Preset;
    readonly pseudonymIndex: number;
  },
  { signal, onProgress }: CallContext,
): Promise<DatasetView> {
  const { path, morePaths = [], name: called, columns, pseudonymIndex, answers = {} } = request;
  const picked = columns === null ? {} : { picked: columns };
  const watch = { signal, onTransfer: progressOf('import', onProgress) };
  const work = await importTable(
    member.participant,
    [path, ...morePaths],
    { name: called, pseudonymIndex, answers, units: new Map(), ...picked },
    watch,
  );
  if (request.preset !== undefined) await savePreset(member.participant.documents, request.preset);
  member.changed('datasets');
  return viewOf(member, work, 0);
}

/** Copies a dataset. In the copy, columns without a unit get the unit that the request asks for. */
export async function datasetCopy(member: Member, datasetId: Hex, requestId: Hex): Promise<DatasetView> {
  const { participant, matcher } = member;
  requireUpgraded(participant);
  const { requirement } = await requestNamed(participant, requestId);
  const source = await tableOfDataset(participant, datasetId);
  const work = await copyWithUnits(participant, source, await matcher.columnsOf(source), requirement);
  member.changed('datasets');
  return viewOf(member, work, 0);
}

/**
 * Starts to encrypt a dataset and to record it on the chain.
 * The agenda runs the remaining steps.
 */
export async function datasetPublish(member: Member, datasetId: Hex, context: CallContext): Promise<DatasetView> {
  requireUpgraded(member.participant);
  // For a version 1 dataset, `tableOfDataset` imports the original file again and returns a new version 2 dataset.
  const work = await tableOfDataset(member.participant, datasetId, { signal: context.signal });
  if (work.state !== 'ready') await member.agenda.attend(name(work.datasetId), watchOf(context));
  return datasetGet(member, work.datasetId);
}

export async function datasetPause(member: Member, datasetId: Hex): Promise<DatasetView> {
  await member.agenda.pause(name(datasetId));
  return datasetGet(member, datasetId);
}

/** Deletes a dataset that has not been published. @throws AppError `DATASET_ON_CHAIN` */
export async function datasetRemove(member: Member, datasetId: Hex): Promise<Record<string, never>> {
  await removeDataset(member.participant, datasetId, () => member.agenda.remove(name(datasetId)));
  member.changed('datasets', 'outbox');
  return {};
}

export async function datasetConfirmUnits(member: Member, datasetId: Hex): Promise<Record<string, never>> {
  await confirmUnits(member.participant, datasetId);
  member.changed('datasets');
  return {};
}

/** Lists the profile's offers of versions 1 and 2. */
async function offersOf({ participant }: Member): Promise<readonly { readonly datasetId: Hex }[]> {
  return [...(await offers(participant)), ...(await sales(participant))];
}

async function viewOf(member: Member, work: DatasetWork, offered: number): Promise<DatasetView> {
  const { datasetId } = work;
  const entry = member.agenda.view(name(datasetId));
  const file = work.version === 2 ? await fileOfTable(member, datasetId) : fileOf(await member.description({ kind: 'own', datasetId }));
  const committed = work.state === 'imported' ? null : work;
  const encrypted = committed === null || committed.state === 'committed' ? null : committed;
  return {
    datasetId,
    name: work.name,
    ...(file ?? noFile),
    state: work.state,
    publishing: entry !== undefined && entry.state !== 'paused',
    // Once a dataset is ready, the program downloads the proving keys. Report no obstacle for a ready dataset, even if that download failed.
    // The program retries the download when the owner makes an offer. The task list still shows the failed download.
    obstacle: file === undefined ? filesMissing : work.state === 'ready' ? null : obstacleOf(member, name(datasetId)),
    removable: await isRemovable(member.participant, work),
    owner: work.owner,
    createdAtMs: work.createdAtMs,
    datasetRoot: committed?.datasetRoot ?? null,
    headerHash: encrypted?.headerHash ?? null,
    ciphertextHash: encrypted?.ciphertextHash ?? null,
    recordedInBlock: work.state === 'recorded' || work.state === 'ready' ? work.recordedInBlock : null,
    offers: offered,
  };
}

type FileFacts = Pick<DatasetView, 'fileName' | 'fileBytes' | 'fileSha256' | 'rows' | 'columns' | 'misreadUnits'>;

/** The placeholder for a dataset whose files are missing. */
const noFile: FileFacts = { fileName: '', fileBytes: 0, fileSha256: `0x${'00'.repeat(32)}`, rows: 0, columns: [], misreadUnits: [] };

async function fileOfTable({ participant }: Member, datasetId: Hex): Promise<FileFacts | undefined> {
  const tables = await participant.tables;
  if (!existsSync(tables.ownFolder(datasetId))) return undefined;
  const { columns, rows, original } = await tables.document(datasetId);
  const { name: fileName, size: fileBytes, sha256: fileSha256 } = original ?? { name: '', size: 0, sha256: noFile.fileSha256 };
  const misreadUnits = (await tables.misreadUnits(datasetId)).map(misreadWords);
  return { fileName, fileBytes, fileSha256, rows, columns: columns.map(tableColumnView), misreadUnits };
}

function fileOf(document: DatasetDocument | undefined): FileFacts | undefined {
  if (document === undefined) return undefined;
  const { file, rows, schema } = document;
  return {
    fileName: file.name,
    fileBytes: file.size,
    fileSha256: file.sha256,
    rows,
    columns: schema.columns.map(columnView),
    misreadUnits: [],
  };
}

const filesMissing: DatasetView['obstacle'] = {
  code: 'DATASET_FILES_MISSING',
  what: 'The files of this dataset are not on this machine.',
  consequence: 'You cannot view or prove the dataset here. Its record in the network and its copies at the storage nodes are unchanged.',
  remedy: 'Restore the files from a backup.',
  data: {},
};
