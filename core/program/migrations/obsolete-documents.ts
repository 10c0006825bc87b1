/** Removes the documents that nothing reads. */

import { z } from 'zod';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { MigrationContext } from './step.ts';

/** The index of the chain has the same requests. */
const requestCopyDocument = documentFamily('seen-request-', z.unknown());
/** Such a consent may be older than its offer or than a restore of the network, so it must not count (rule L5). */
const overlapAcceptedDocument = documentFamily('overlap-accepted-', z.unknown());

export async function migrate({ documents }: MigrationContext): Promise<void> {
  for (const prefix of [requestCopyDocument.prefix, 'seen-requirement-', overlapAcceptedDocument.prefix])
    for (const name of await documents.list(prefix)) await documents.remove({ name });
}
