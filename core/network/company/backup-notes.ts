/**
 * An authority (one company's key service) gets a new share of the network's master secret whenever the list of authorities changes, which
 * makes its earlier backups outdated. So does closing the network, because an earlier backup would restore it as open.
 * To detect this, small note files record the current share, and what the last backups hold. No backup includes these notes.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { utf8 } from '../../base/bytes.ts';
import { ifWritable, writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { intactJsonIn, putJson } from './files.ts';

/**
 * A share is numbered by the change of authorities that created it.
 * If there is no note, we assume the first share, from the network's founding.
 */
const FIRST_SHARE = 1;
const shareFile = 'share-number.json';
const noteFiles = { manual: 'last-manual-backup.json', scheduled: 'last-scheduled-backup.json' };
const noteSchema = z.object({ savedAtMs: z.int(), share: z.int(), isClosed: z.boolean().default(false) });
const closedFileSchema = z.object({ network: z.object({ closed: z.literal(true) }) });
type BackupNote = z.infer<typeof noteSchema>;
type BackupOrigin = keyof typeof noteFiles;

/** Records the number of the current share. The authority calls this once that share is stored and the previous one is deleted. */
export function noteShare(pkgHome: string, share: number): Promise<void> {
  return ifWritable(() => putJson(join(pkgHome, shareFile), share));
}

/** Returns the number of the current share. `folder` is an authority's home, or the folder that contains it. */
async function shareIn(folder: string): Promise<number> {
  const noted = (home: string) => intactJsonIn(join(home, shareFile), z.int());
  return (await noted(join(folder, 'pkg'))) ?? (await noted(folder)) ?? FIRST_SHARE;
}

/** Returns what a backup of `folder` would hold now. */
export async function contentToNote(folder: string): Promise<Omit<BackupNote, 'savedAtMs'>> {
  const closedFile = await intactJsonIn(join(folder, 'network.json'), closedFileSchema);
  return { share: await shareIn(folder), isClosed: closedFile !== undefined };
}

/**
 * Records the time and content of a backup. A failure to write is ignored, because a backup must succeed even if the home's disk is
 * full. The note is readable by all users, because root may back up another user's node.
 */
export function noteLastBackup(folder: string, origin: BackupOrigin, note: BackupNote): Promise<void> {
  return ifWritable(() => writeFileAtomically(join(folder, noteFiles[origin]), utf8(JSON.stringify(note)), 0o644));
}

/**
 * Returns the time of the last manual or scheduled backup, and whether that backup is outdated.
 * A damaged note counts as missing, because it must not prevent the backup that replaces it.
 */
export async function lastBackup(folder: string, origin: BackupOrigin): Promise<{ savedAtMs: number | null; isOutdated: boolean }> {
  const note = await intactJsonIn(join(folder, noteFiles[origin]), noteSchema);
  const { share, isClosed } = await contentToNote(folder);
  const isOutdated = (note?.share ?? FIRST_SHARE) < share || (isClosed && !note?.isClosed);
  return { savedAtMs: note?.savedAtMs ?? null, isOutdated };
}
