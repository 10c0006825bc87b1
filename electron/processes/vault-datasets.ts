/** The vault's handlers for the profile's datasets. */

import { existsSync } from 'node:fs';
import type { Hex } from '../../core/base/bytes.ts';
import type { ReadingAnswers } from '../../core/dataset/import/answers.ts';
import type { Preset } from '../../core/dataset/import/preset.ts';
import { misreadWords } from '../../core/dataset/units/misread.ts';
import { copyWithUnits } from '../../core/services/member/datasets/copy.ts';
import { confirmUnits, datasetNamed, datasets, isRemovable, removeDataset } from '../../core/services/member/datasets/datasets.ts';
import { savePreset } from '../../core/services/member/datasets/import-presets.ts';
import { importTable, requestNamed, sales, tableOfDataset } from '../../core/services/member/trade/selling.ts';
import { requireUpgraded } from '../../core/services/member/trade/tools.ts';
import type { DatasetWork } from '../../core/sharing/dataset-record.ts';
import type { DatasetDocument } from '../../core/version-1/dataset-folder.ts';
import { offers } from '../../core/version-1/offers.ts';
import type { CallContext } from '../link.ts';
import type { DatasetView } from '../views.ts';
import { columnView, tableColumnView } from './data-columns.ts';
import { obstacleOf, progressOf, type Vault, watchOf } from './vault-context.ts';

const name = (datasetId: Hex) => ({ kind: 'dataset', id: datasetId }) as const;

/** Lists all datasets, newest first. */
export async function datasetList(vault: Vault): Promise<DatasetView[]> {
  const works = (await datasets(vault.participant)).sort((left, right) => right.createdAtMs - left.createdAtMs);
  const offered = await offersOf(vault);
  return Promise.all(
    works.map(async (work) => viewOf(vault, work, offered.filter(({ datasetId }) => datasetId === work.datasetId).length)),
  );
}

/** @throws AppError `DATASET_UNKNOWN` */
export async function datasetGet(vault: Vault, datasetId: Hex): Promise<DatasetView> {
  const work = await datasetNamed(vault.participant, datasetId);
  return viewOf(vault, work, (await offersOf(vault)).filter((offer) => offer.datasetId === datasetId).length);
}

/** Imports a file. No data leaves this machine. */
export async function datasetImport(
  vault: Vault,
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
    vault.participant,
    [path, ...morePaths],
    { name: called, pseudonymIndex, answers, units: new Map(), ...picked },
    watch,
  );
  if (request.preset !== undefined) await savePreset(vault.participant.documents, request.preset);
  vault.changed('datasets');
  return viewOf(vault, work, 0);
}

/** Copies a dataset. In the copy, columns without a unit get the unit that the request asks for. */
export async function datasetCopy(vault: Vault, datasetId: Hex, requestId: Hex): Promise<DatasetView> {
  const { participant, matcher } = vault;
  requireUpgraded(participant);
  const { requirement } = await requestNamed(participant, requestId);
  const source = await tableOfDataset(participant, datasetId);
  const work = await copyWithUnits(participant, source, await matcher.columnsOf(source), requirement);
  vault.changed('datasets');
  return viewOf(vault, work, 0);
}

/**
 * Starts to encrypt a dataset and to record it on the chain.
 * The agenda (the vault's queue of background work) runs the remaining steps.
 */
export async function datasetPublish(vault: Vault, datasetId: Hex, context: CallContext): Promise<DatasetView> {
  requireUpgraded(vault.participant);
  // For a version 1 dataset, `tableOfDataset` imports the original file again and returns a new version 2 dataset.
  const work = await tableOfDataset(vault.participant, datasetId, { signal: context.signal });
  if (work.state !== 'ready') await vault.agenda.attend(name(work.datasetId), watchOf(context));
  return datasetGet(vault, work.datasetId);
}

export async function datasetPause(vault: Vault, datasetId: Hex): Promise<DatasetView> {
  await vault.agenda.pause(name(datasetId));
  return datasetGet(vault, datasetId);
}

/** Deletes a dataset that has not been published. @throws AppError `DATASET_ON_CHAIN` */
export async function datasetRemove(vault: Vault, datasetId: Hex): Promise<Record<string, never>> {
  await removeDataset(vault.participant, datasetId, () => vault.agenda.remove(name(datasetId)));
  vault.changed('datasets', 'outbox');
  return {};
}

export async function datasetConfirmUnits(vault: Vault, datasetId: Hex): Promise<Record<string, never>> {
  await confirmUnits(vault.participant, datasetId);
  vault.changed('datasets');
  return {};
}

/** Lists the profile's offers of versions 1 and 2. */
async function offersOf({ participant }: Vault): Promise<readonly { readonly datasetId: Hex }[]> {
  return [...(await offers(participant)), ...(await sales(participant))];
}

async function viewOf(vault: Vault, work: DatasetWork, offered: number): Promise<DatasetView> {
  const { datasetId } = work;
  const entry = vault.agenda.view(name(datasetId));
  const file = work.version === 2 ? await fileOfTable(vault, datasetId) : fileOf(await vault.description({ kind: 'own', datasetId }));
  const committed = work.state === 'imported' ? null : work;
  const encrypted = committed === null || committed.state === 'committed' ? null : committed;
  return {
    datasetId,
    name: work.name,
    ...(file ?? noFile),
    state: work.state,
    publishing: entry !== undefined && entry.state !== 'paused',
    // Once a dataset is ready, the vault downloads the proving keys. Report no obstacle for a ready dataset, even if that download failed.
    // The vault retries the download when the owner makes an offer. The task list still shows the failed download.
    obstacle: file === undefined ? filesMissing : work.state === 'ready' ? null : obstacleOf(vault, name(datasetId)),
    removable: await isRemovable(vault.participant, work),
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

async function fileOfTable({ participant }: Vault, datasetId: Hex): Promise<FileFacts | undefined> {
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
