/**
 * Up to 0.7.0, a dataset's root and upload held its original file. This step takes the file out of each dataset that is not uploaded yet,
 * and keeps it in the home. A dataset that was already committed or encrypted becomes a draft again, and a queued job publishes its table.
 * Proofs of readings stay valid, because they do not cover the file. A part keeps its original, because the owner has chosen to add it.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexIdsIn } from '../../platform/rules/documents/documents.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { HomeFolders } from '../../platform/tables/home-folders.ts';
import { holdsTable, readTableDocument, setOriginalSent } from '../../platform/tables/table-folder.ts';
import { importSettingsDocument, withHiddenChanges } from '../../trade/datasets/import-presets.ts';
import { asDraft, type DatasetWork, datasetDocument, lineageDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

export async function migrate(context: MigrationContext): Promise<void> {
  const { documents, warn } = context;
  for (const id of await hexIdsIn(documents, importSettingsDocument)) await noteHiddenChanges(context, id);
  for (const id of await hexIdsIn(documents, datasetDocument)) {
    const work = await loadUnlessDamaged(context, datasetDocument(id));
    if (work?.version !== 2 || work.sealed || !['imported', 'committed', 'encrypted'].includes(work.state)) continue;
    try {
      await keepOriginalAtHome(context, work);
    } catch (error) {
      if (!isAppError(error, 'STORED_DATA_DAMAGED')) throw error;
      warn(error);
    }
  }
}

/** Earlier lineages do not say that an original holds corrected readings, or the earlier names of columns. */
async function noteHiddenChanges(context: MigrationContext, datasetId: Hex): Promise<void> {
  const stored = await loadUnlessDamaged(context, importSettingsDocument(datasetId));
  const lineage = await loadUnlessDamaged(context, lineageDocument(datasetId));
  if (stored === undefined || lineage === undefined) return;
  const noted = withHiddenChanges(lineage, stored.settings);
  if (noted.beyond?.isCorrected || noted.beyond?.isRenamed) await context.documents.save(lineageDocument(datasetId), noted);
}

async function keepOriginalAtHome(context: MigrationContext, work: DatasetWork): Promise<void> {
  const { store, documents } = context;
  const { datasetId } = work;
  const folders = new HomeFolders(store.folder, (name) => store.folderKey(name));
  // After a crash, an import can still be in its temporary folder.
  const folder = existsSync(folders.ownFolder(datasetId)) ? folders.ownFiles(datasetId) : folders.importedFiles(datasetId);
  if (!holdsTable(folder.path) || (await readTableDocument(folder)).original === null) return;
  const lineage = await loadUnlessDamaged(context, lineageDocument(datasetId));
  if (lineage?.part) return;

  if (work.state !== 'imported') await documents.save(datasetDocument(datasetId), asDraft(work));
  const ciphertext = folders.ciphertextPath(datasetId);
  await writing(ciphertext, () => rm(ciphertext, { force: true }));
  await setOriginalSent(folder, false);
  if (lineage !== undefined) await documents.save(lineageDocument(datasetId), { ...lineage, hasOriginal: false });
}
