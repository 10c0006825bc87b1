/**
 * An acknowledgement tells a customer which periods of one machine the maker holds (docs/spec/channels.md).
 * It is the maker's whole state for the channel, so the newest one replaces all earlier ones, and a lost one does no harm.
 */
import { z } from 'zod';
import { revisionRun } from '../../feeds/rules/revisions.ts';
import { periodNumber } from '../../listings/rules/listing.ts';
import { messageRefusals } from '../../subscriptions/rules/sent-periods.ts';
import type { EnvelopeKind } from './envelope.ts';

export const HELD_RUNS_MAX = 20_000;
export const REFUSALS_MAX = 5000;

export type MessageRefusal = (typeof messageRefusals)[number];

const acknowledgementSchema = z.object({
  /** The time in milliseconds, or above the previous serial. The customer ignores a lower serial than one that it has seen. */
  serial: z.int().min(0),
  /** The acknowledgement says nothing about periods before this one. */
  from: periodNumber,
  held: z.array(revisionRun).max(HELD_RUNS_MAX),
  refused: z.array(z.object({ run: revisionRun, cause: z.enum(messageRefusals).catch('invalid') })).max(REFUSALS_MAX),
  takesRevisions: z.boolean(),
  /** The maker's limits for the template's columns, by position. They only decide when the customer sends a status early. */
  limits: z.array(z.object({ column: z.int().min(0).max(1023), low: z.number().nullable(), high: z.number().nullable() })).max(1024),
});
export type Acknowledgement = z.infer<typeof acknowledgementSchema>;

export const acknowledgement: EnvelopeKind<Acknowledgement> = {
  purpose: 'channel-acknowledgement',
  author: 'buyer',
  schema: acknowledgementSchema,
  bytesMax: 1 << 20,
};
