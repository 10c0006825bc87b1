/**
 * Converts the datasets and the received data of version 1 to tables, under their old ids (docs/spec/version-1.md).
 * A folder that cannot be converted is reported and kept. The coins of that version need the chain: see ../../first-market/wind-up.ts.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { AppError, isAppError, isCancelled } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say, verbatim } from '../../../base/sentence.ts';
import { jobDocument } from '../../../platform/member/work/agenda/stored-jobs.ts';
import { hasDocument, hexIdsIn, idsIn, recordReader } from '../../../platform/rules/documents/documents.ts';
import { datasetPaths } from '../../../platform/tables/home-folders.ts';
import { holdsTable, isUnconverted } from '../../../platform/tables/table-folder.ts';
import { asDraft, datasetDocument, renewedDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { firstPurchaseDocument } from '../../first-market/views.ts';
import type { MigrationContext } from '../step.ts';

/** A later attempt can succeed after these errors, so they stop the migration. Any other error must not keep the home closed for good. */
const transientCodes = ['DISK_FULL', 'DISK_NOT_WRITABLE', 'FILE_NOT_READABLE', 'SERVICE_ENDED'] as const;

export async function migrate(context: MigrationContext): Promise<void> {
  const { store, documents, onProgress, warn } = context;
  const folders = ['datasets', 'received'].flatMap((kind) => {
    const parent = join(store.folder, kind);
    const names = existsSync(parent) ? readdirSync(parent) : [];
    return names.map((name) => ({ kind, name, path: join(parent, name) })).filter(({ path }) => isUnconverted(path));
  });
  for (const [done, { kind, name, path }] of folders.entries()) {
    const tables = await context.tables();
    try {
      await (kind === 'datasets' ? tables.convertOwn(`0x${name}`) : tables.convertReceived(name));
    } catch (error) {
      if (isCancelled(error) || transientCodes.some((code) => isAppError(error, code))) throw error;
      warn(conversionFailed(path, error));
    }
    onProgress(done + 1, folders.length);
  }

  // The chain has these records too. An offer's record also holds key shares, which nothing needs.
  for (const prefix of ['offer-', 'requirement-']) for (const name of await documents.list(prefix)) await documents.remove({ name });
  // The wind-up ends a purchase, so its job could only fail.
  for (const id of await idsIn(documents, firstPurchaseDocument)) await documents.remove(jobDocument({ kind: 'purchase', id }));
  for (const datasetId of await hexIdsIn(documents, datasetDocument)) await releaseUnrecorded(context, datasetId);
}

/**
 * Makes a converted dataset an ordinary draft, unless its id may be recorded with the old root, or it has a copy already.
 * Such a dataset keeps `version: 1`, and is offered as a copy under a new id.
 */
async function releaseUnrecorded({ store, documents, warn }: MigrationContext, id: Hex): Promise<void> {
  const work = await recordReader(documents, warn).record(datasetDocument(id));
  if (work?.version !== 1 || !['imported', 'committed', 'encrypted'].includes(work.state)) return;
  if (!holdsTable(datasetPaths.own(store.folder, id)) || (await hasDocument(documents, renewedDocument(id)))) return;
  await documents.save(datasetDocument(id), { ...asDraft(work), version: 2 });
}

function conversionFailed(path: string, cause: unknown): AppError {
  const reason = isAppError(cause) ? cause.sentences.what : verbatim(String(cause));
  return new AppError(
    'DATASET_NOT_CONVERTED',
    {
      what: say`The data in ${path} could not be converted to a table. ${reason}`,
      consequence: 'Its folder is kept as it is. You cannot view, export or offer this data.',
      remedy: 'Save its original file with `vouchsafe dataset save` or `vouchsafe purchase save`, and import that file.',
    },
    { cause },
  );
}
