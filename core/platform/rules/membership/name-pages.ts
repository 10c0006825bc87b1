/**
 * A confirmed name is a signed statement of which company holds a pseudonym.
 * Storage nodes serve these statements to members in pages, whose format and limits are defined here (docs/spec/membership.md).
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { nameEntrySchema } from './confirmed-name.ts';

export const PAGE_NAMES = 50;
/** The most names that a storage node stores. A member's home can keep that many in a single document. */
export const NAMES_MAX = 5000;

/** The answer to `GET /v2/names/:from`. `next` is the first address of the next page. */
export const namePageSchema = z.object({
  version: z.literal(2),
  entries: z.array(nameEntrySchema).max(PAGE_NAMES),
  next: hexOfLength(20).nullable(),
});
export type NamePage = z.infer<typeof namePageSchema>;
