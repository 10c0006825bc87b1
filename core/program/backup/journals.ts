/**
 * Lists the files of a home's journals, which store the readings of its sources, and marks a journal that was restored.
 * A source keeps writing and deleting during a backup. It only appends to a segment, and ignores a torn end, so any prefix is valid.
 */
import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { restoredName, segmentsIn } from '../../features/sources/journal/segment.ts';
import { isBackupPath } from '../../platform/home/backup-manifest.ts';
import { unlessMissing, writeFileAtomically } from '../../platform/system/atomic-file.ts';

const journalsFolder = 'journals';

interface JournalFile {
  readonly path: string;
  readonly diskPath: string;
  /** The number of the segment to which the file belongs. Infinity for a file in which the source notes its progress. */
  readonly segment: number;
}

export const isJournalPath = (path: string): boolean => path.startsWith(`${journalsFolder}/`);

/** Lists the files newest first. A source deletes its oldest segment first, so pinning the files in this order leaves no hole. */
export async function journalFiles(home: string): Promise<JournalFile[]> {
  const found: JournalFile[] = [];
  for (const { id, folder, names } of await journalsIn(home))
    for (const name of names) {
      const path = `${journalsFolder}/${id}/${name}`;
      const segment = /^\d/.test(name) ? Number.parseInt(name, 10) : Infinity;
      if (isBackupPath('person', path)) found.push({ path, diskPath: join(folder, name), segment });
    }
  return found.sort((left, right) => right.segment - left.segment || 0);
}

/** Returns the number of bytes that the readings of a home's sources add to its backup. */
export async function readingBytesIn(home: string): Promise<number> {
  return (await journalFiles(home)).reduce((sum, { diskPath }) => sum + (statSync(diskPath, { throwIfNoEntry: false })?.size ?? 0), 0);
}

/** Notes where each journal of a restored home ends. A feed must not revise a period with readings of which a part may be lost. */
export async function markRestoredJournals(home: string): Promise<void> {
  for (const { folder, names } of await journalsIn(home)) {
    const last = segmentsIn(names).at(-1);
    if (last !== undefined) await writeFileAtomically(join(folder, restoredName(last)), new Uint8Array());
  }
}

async function journalsIn(home: string): Promise<{ id: string; folder: string; names: string[] }[]> {
  const ids = (await readdir(join(home, journalsFolder)).catch(unlessMissing)) ?? [];
  const valid = ids.filter((name) => /^[0-9a-f]{16}$/.test(name));
  return Array.fromAsync(valid, async (id) => {
    const folder = join(home, journalsFolder, id);
    return { id, folder, names: (await readdir(folder).catch(unlessMissing)) ?? [] };
  });
}
