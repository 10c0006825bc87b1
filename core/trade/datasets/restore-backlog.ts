/**
 * Tracks a restore from the recovery phrase that has not fetched all datasets yet.
 * Such a restore leaves the older datasets, its *backlog*, to the background work (docs/spec/recovery.md).
 * While the marker document exists, datasets that the chain recorded up to `lastBlock` may be missing from the home.
 */
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Documents, hasDocument, singleDocument } from '../../platform/rules/documents/documents.ts';

const backlogSchema = z.strictObject({ version: z.literal(1), lastBlock: z.int().min(0), percent: z.int().min(0).max(100) });
export const backlogDocument = singleDocument('restore-backlog', backlogSchema);

export function hasBacklog(documents: Pick<Documents, 'list'>): Promise<boolean> {
  return hasDocument(documents, backlogDocument);
}

export function loadBacklog(documents: Documents): Promise<z.infer<typeof backlogSchema> | undefined> {
  return documents.load(backlogDocument);
}

export function saveBacklog(documents: Documents, lastBlock: number, percent: number): Promise<void> {
  return documents.save(backlogDocument, { version: 1, lastBlock, percent });
}

/**
 * Throws while a backlog exists. Call this before a step that compares readings with all of the member's datasets.
 * @throws AppError `RESTORE_UNFINISHED`
 */
export async function requireNoBacklog(documents: Documents): Promise<void> {
  if (!(await hasBacklog(documents))) return;
  throw new AppError('RESTORE_UNFINISHED', {
    what: 'Your older datasets are still being restored, so Vouchsafe cannot check yet whether they hold the same readings as this data.',
    consequence: 'Until the restore has finished, Vouchsafe makes no exclusive offer and imports nothing from a watched folder.',
    remedy: 'Leave the app or `vouchsafe run` running until the restore has finished.',
  });
}
