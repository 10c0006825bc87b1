/** The pages in which storage nodes serve confirmed names (docs/spec/names.md). */
import { z } from 'zod';
import { nameEntrySchema } from './confirmed-name.ts';
import { hexOfLength } from './enrolment.ts';

export const PAGE_NAMES = 50;
/** A node stores at most this many entries. They fit into one document of a home. */
export const NAMES_MAX = 5000;

/** The answer to `GET /v2/names/:from`. `next` is the first address of the next page. */
export const namePageSchema = z.object({
  version: z.literal(2),
  entries: z.array(nameEntrySchema).max(PAGE_NAMES),
  next: hexOfLength(20).nullable(),
});
export type NamePage = z.infer<typeof namePageSchema>;
