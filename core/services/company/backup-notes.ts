/** Notes which key share an authority holds, and which one its last backups hold. The notes are public, and no backup includes them. */
import { join } from 'node:path';
import { z } from 'zod';
import { ifWritable, writeFileAtomically } from '../../adapters/system/atomic-file.ts';
import { utf8 } from '../../base/bytes.ts';
import { intactJsonIn, putJson } from './files.ts';

/** A share has the number of the change of authorities that made it. Without a note, it counts as the founding's. */
const FIRST_SHARE = 1;
const shareFile = 'share-number.json';
const noteFiles = { manual: 'last-manual-backup.json', scheduled: 'last-scheduled-backup.json' };
const noteSchema = z.object({ savedAtMs: z.int(), share: z.int() });
type BackupNote = z.infer<typeof noteSchema>;
type BackupOrigin = keyof typeof noteFiles;

/** The authority calls this once the share is stored, and the one before it is deleted. */
export function noteShare(pkgHome: string, share: number): Promise<void> {
  return ifWritable(() => putJson(join(pkgHome, shareFile), share));
}

/** `folder` is an authority's home, or holds one. */
export async function shareIn(folder: string): Promise<number> {
  const noted = (home: string) => intactJsonIn(join(home, shareFile), z.int());
  return (await noted(join(folder, 'pkg'))) ?? (await noted(folder)) ?? FIRST_SHARE;
}

/** A backup must succeed on a full disk too. The note is readable by all, because root may save the backup of another user's node. */
export function noteLastBackup(folder: string, origin: BackupOrigin, note: BackupNote): Promise<void> {
  return ifWritable(() => writeFileAtomically(join(folder, noteFiles[origin]), utf8(JSON.stringify(note)), 0o644));
}

/** A damaged note counts as missing, because it must not prevent the backup that replaces it. */
export async function lastBackup(folder: string, origin: BackupOrigin): Promise<{ savedAtMs: number | null; hasOldShare: boolean }> {
  const note = await intactJsonIn(join(folder, noteFiles[origin]), noteSchema);
  return { savedAtMs: note?.savedAtMs ?? null, hasOldShare: (note?.share ?? FIRST_SHARE) < (await shareIn(folder)) };
}
