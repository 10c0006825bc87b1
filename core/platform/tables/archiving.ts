/**
 * Moves finished deliveries into the home's archive. A delivery is one bought period of a feed, such as an hour of readings.
 * Each arrives as a folder and a few documents, so a subscriber would otherwise collect a great many small files.
 */
import { existsSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type ArchivedDelivery, archiveOf } from '../home/archive.ts';
import { documentFile, type HomeStore } from '../home/home-store.ts';
import { memberKindsWhere } from '../rules/documents/document-kinds.ts';
import { writeFailure } from '../system/atomic-file.ts';
import { folderName } from './home-folders.ts';
import { isArchived } from './received-files.ts';

/** An archived table is read into memory as a whole, so a larger one keeps its folder. */
export const TABLE_BYTES_MAX = 8 << 20;
/** The approximate size of one batch. Writing a batch blocks the process, and needs this much free disk space. */
const COMMIT_BYTES = 16 << 20;
const archivedKinds = ['detail', 'record'].flatMap((part) => memberKindsWhere(({ inArchive }) => inArchive === part));

export type FinishedDelivery = Omit<ArchivedDelivery, 'hasData'>;

/**
 * Archives the deliveries in batches. The archive must exist.
 * After a crash or a failure, all data is still readable, and the call can be repeated.
 * @throws AppError `DISK_*`
 */
export async function archiveDeliveries(store: HomeStore, deliveries: readonly FinishedDelivery[]): Promise<void> {
  const left = deliveries.toReversed();
  while (left.length > 0) {
    const batch: FinishedDelivery[] = [];
    for (let bytes = 0; bytes < COMMIT_BYTES && left.length > 0;) {
      const delivery = left.pop() as FinishedDelivery;
      batch.push(delivery);
      bytes += tableBytes(join(store.folder, folderName.received(delivery.offerId)));
    }
    const documents = batch.flatMap(({ offerId }) => archivedKinds.map((prefix) => prefix + offerId));
    await store.moveOut(documents, () => move(store.folder, batch, documents.map(documentFile)));
  }
}

/**
 * Adds the files to the archive, and then deletes them.
 * This is synchronous, so no other task can delete a file between reading and storing it.
 */
function move(home: string, deliveries: readonly FinishedDelivery[], documents: readonly string[]): void {
  const folders = deliveries.map(({ offerId }) => folderName.received(offerId)).filter((name) => fitsArchive(join(home, name)));
  const paths = [...folders.flatMap((name) => [`${name}/table`, `${name}/table.json`]), ...documents];
  const rows = deliveries.map((delivery) => {
    const folder = join(home, folderName.received(delivery.offerId));
    return { ...delivery, hasData: existsSync(folder) || isArchived(folder) };
  });
  const present = paths.filter((path) => existsSync(join(home, path)));
  archiveOf(home).add(rows, present);
  try {
    for (const path of [...folders, ...documents]) rmSync(join(home, path), { recursive: true, force: true });
  } catch (cause) {
    throw writeFailure(home, cause);
  }
}

/** Whether a folder can be archived. It must be small, and have no original file, which feeds never send. */
function fitsArchive(folder: string): boolean {
  return tableBytes(folder) <= TABLE_BYTES_MAX && !existsSync(join(folder, 'original'));
}

function tableBytes(folder: string): number {
  return statSync(join(folder, 'table'), { throwIfNoEntry: false })?.size ?? 0;
}
