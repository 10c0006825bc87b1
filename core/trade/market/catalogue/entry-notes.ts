/** Only the storage nodes hold the catalogue. The home notes its own entries, so that "Who has this data?" knows them offline too. */
import { z } from 'zod';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { hexOfLength } from '../../../platform/rules/membership/enrolment.ts';

export const ownEntryDocument = documentFamily(
  'own-entry-',
  z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32), title: z.string(), atMs: z.int(), isRemoved: z.boolean() }),
);
