/** The formats of a node's news, which a resting member waits for instead of polling each role (docs/spec/background-work.md). */
import { z } from 'zod';

export const newsPaths = { wait: '/node/news', ticket: '/v2/news-tickets', markers: '/v2/news-markers' };
export const newsHeaders = { tickets: 'vouchsafe-tickets', known: 'vouchsafe-known' };

/** How long the front waits for its roles. News is therefore at most this old when it is sent. */
export const ROLE_TIMEOUT_MS = 2000;

const word = z.string().regex(/^[\w.-]{1,80}$/);
const count = z.int().min(0);

export const ticketSchema = z.object({ ticket: word });

/** How often a pseudonym's slots and mailboxes have changed since its ticket was issued. */
const markersSchema = z.object({ slots: count, letters: count });
export type Markers = z.infer<typeof markersSchema>;
export const noChanges: Readonly<Markers> = { slots: 0, letters: 0 };

/** What a storage node tells its front. `markers` has the tickets' hashes as keys, and is absent if the front knows this `state`. */
export const markerTableSchema = z.object({ state: word, serial: count, markers: z.record(word, markersSchema).optional() });
export type MarkerTable = z.infer<typeof markerTableSchema>;

export const newsSchema = z.object({
  /** The next request sends this back, and waits until the news differs. */
  tag: word,
  /** The newest block's hash, or null if the chain does not answer. */
  head: word.nullable(),
  authority: z.boolean(),
  /** `serial` is that of the storage node's network file. */
  storage: z.array(z.union([markersSchema.extend({ serial: count }), z.enum(['silent', 'no-ticket'])])),
});
export type News = z.infer<typeof newsSchema>;
