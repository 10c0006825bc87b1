/**
 * Keeps deleted data from being imported again by accident. The files in a watched folder are imported automatically. If the
 * owner deletes such a dataset, and its file later grows or is copied or renamed, the same rows would otherwise be imported once more.
 */

import { basename } from 'node:path';
import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { hashesOfFile } from '../../../platform/tables/import/file-hashes.ts';
import { allDeletions } from '../deletion-records.ts';
import { lineages } from '../lineage.ts';
import type { FileDataset } from '../overlaps.ts';

/**
 * Refuses a file that starts with the content of a deleted dataset's file.
 * The deleted rows themselves cannot be compared, so any file with the same name is refused too, until the owner imports such a file by
 * hand. `names` are the names of the folder's files.
 * @throws AppError `IMPORT_WAS_DELETED`
 */
export async function requireNoDeletedRows(
  openHome: LocalHome,
  { path, names }: { readonly path: string; readonly names: ReadonlySet<string> },
  datasets: readonly FileDataset[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const known = await lineages(openHome);
  const deleted = (await allDeletions(openHome)).flatMap((deletion) => {
    const { file, part } = known.get(deletion.datasetId) ?? {};
    return file && part === null && names.has(file.name) ? { ...deletion, file } : [];
  });
  if (deleted.length === 0) return;

  const name = basename(path);
  const importedAtMs = datasets.find(({ file }) => file.name === name)?.createdAtMs ?? 0;
  const sizes = deleted.map(({ file }) => file.size);
  const { beginnings } = await hashesOfFile(path, sizes, signal);
  const found = deleted.find(({ file, askedAtMs }) => beginnings.has(file.sha256) || (file.name === name && askedAtMs > importedAtMs));
  if (found === undefined) return;
  throw new AppError('IMPORT_WAS_DELETED', {
    what: say`This file may have rows of the dataset "${found.name}", which you have deleted.`,
    consequence: 'The file is not imported yet.',
    remedy: 'If you want its rows, import it by hand.',
  });
}
