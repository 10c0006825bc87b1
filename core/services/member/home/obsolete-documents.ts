/** Removes the documents that released versions have left in a home, and that nothing reads. */
import { z } from 'zod';
import { ifWritable } from '../../../adapters/system/atomic-file.ts';
import { type Documents, documentFamily, idsIn } from '../../../sharing/documents.ts';

/** Such a confirmation may be older than its offer, or than a restore of the network, so no draft adopts it (L5). */
export const overlapAcceptedDocument = documentFamily('overlap-accepted-', z.unknown());

export function removeObsoleteDocuments(documents: Documents): Promise<void> {
  return ifWritable(async () => {
    for (const id of await idsIn(documents, overlapAcceptedDocument)) await documents.remove(overlapAcceptedDocument(id));
  });
}
