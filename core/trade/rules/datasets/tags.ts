/**
 * Tags are the owner's own labels for a dataset. They are in a document of their own, which no step of a trade reads, so they reach no
 * buyer, storage node or delegate. Each version of a dataset has the same tags.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';

export const tagsDocument = documentFamily(
  'tags-',
  z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32), tags: z.array(z.string()) }),
);
