/**
 * Members appear under pseudonyms. A confirmed name is a company's name for which the network's authorities vouch.
 * This file has its schema, and the texts with which commands and saved files show confirmed and unconfirmed names.
 */
import { z } from 'zod';
import { NAME_LENGTH_MAX } from '../../base/company-name.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { address, line } from './shapes.ts';

export const confirmedNameView = z.strictObject({ address, name: line(NAME_LENGTH_MAX), confirmedBy: z.int(), authorities: z.int() });
export type ConfirmedNameView = z.infer<typeof confirmedNameView>;

/** An optional field of a purchase. If it is set, nothing is bought unless the owner has exactly this confirmed name. */
export const demandedName = z.string().optional();

export function describeConfirmedName({ name, confirmedBy, authorities }: ConfirmedNameView): Sentence {
  if (authorities === 1) return say`${name} (name confirmed by the operator)`;
  return say`${name} (name confirmed by ${confirmedBy} of the operator's ${authorities} companies)`;
}

export function recordedBy(confirmed: ConfirmedNameView | null): Sentence {
  return confirmed === null ? say`Recorded by an unnamed member` : say`Recorded by ${describeConfirmedName(confirmed)}`;
}
