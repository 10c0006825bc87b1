/** A member's operations on requests: its own, and those of other members. */

import { z } from 'zod';
import { requirementWords } from '../proofs/conditions/words.ts';
import { columnView } from './datasets.ts';
import { action, query, task } from './operation.ts';
import { address, done, errorView, final, id32, line, nothing, requirementRef, said, seconds, wei } from './shapes.ts';

/** The JSON description of a request's conditions, as defined in core/proofs/conditions/words.ts. */
export const requirementWordsView = requirementWords(line);
export type RequirementWordsView = z.infer<typeof requirementWordsView>;
export const termsView = z.strictObject({
  price: wei,
  /** The amount that an owner must deposit with an offer. */
  deposit: wei,
  deadline: seconds,
  /** No other buyer may buy the same data until this time. The value is 0 if the request is not exclusive. */
  exclusiveUntil: seconds,
});
export type TermsView = z.infer<typeof termsView>;
export const requirementView = z.strictObject({
  requestId: id32,
  /** `drafted` and `proved` are local states. `open` and `closed` come from the chain. */
  state: z.enum(['drafted', 'proved', 'open', 'closed']),
  mine: z.boolean(),
  /** Whether the user can close the request before its deadline. */
  closable: z.boolean(),
  /**
   * True if the request is the user's own and can get no more offers, because its market is closed.
   * The market was closed when the PKG's master secret was split among several authorities.
   */
  marketClosed: z.boolean().optional(),
  publisher: address,
  words: requirementWordsView.nullable(),
  terms: termsView,
  /** The money that is still locked for a request of version 1. */
  escrow: wei,
  requirementHash: line(80).nullable(),
  publishedInBlock: z.int().nullable(),
  /** The number of offers so far. */
  offers: z.int(),
  obstacle: errorView.nullable(),
});
export type RequirementView = z.infer<typeof requirementView>;
/** The result of matching one of the user's datasets against a request (core/services/member/trade/matcher.ts). */
export const matchView = z.strictObject({
  datasetId: id32,
  datasetName: line(200),
  verdict: z.enum([
    'meets',
    'other-names',
    'no-unit',
    'answered',
    'unchecked',
    'offered',
    'reserved',
    'sold',
    'doubt',
    'fails',
    'no-column',
    'unreadable',
  ]),
  columns: z.array(z.int().nullable()),
  ready: z.boolean(),
});
export type MatchView = z.infer<typeof matchView>;
/**
 * These verdicts mean that a dataset's values meet every condition of a request.
 * The dataset's column names may still differ from the requested names, or a unit may be missing.
 */
export const matchingVerdicts: readonly MatchView['verdict'][] = ['meets', 'other-names', 'no-unit'];
/**
 * The result of checking a dataset against a request. A slot is a requested column, and a claim is a condition on that column. Slots
 * and claims are listed in the same order as in the request.
 */
export const dryRunView = z.strictObject({
  /** Whether a proof can be made. If a slot has a `doubt`, the owner must first accept how the proof converts the units. */
  holds: z.boolean(),
  slots: z.array(
    z.strictObject({
      /** The index of the matching dataset column, or null if there is none. */
      column: z.int().nullable(),
      /** Whether that column measures the requested quantity. */
      fits: z.boolean(),
      /** Says why a proof may not mean what the buyer asked for. */
      doubt: said.nullable(),
      claims: z.array(
        z.strictObject({
          holds: z.boolean(),
          /** The dataset's actual value, in the claim's unit. It is null for a text, because only the hash of the text is known. */
          found: line(400).nullable(),
          /** The bound and the actual value in the column's own unit, if they are other numbers in that unit. */
          own: z.strictObject({ bound: line(400), found: line(400) }).nullable(),
        }),
      ),
    }),
  ),
  /** All columns of the dataset. The user can choose among them to replace the matched columns. */
  columns: z.array(columnView),
});
export type DryRunView = z.infer<typeof dryRunView>;

/** The maximum duration of a request and of its exclusivity, in days. */
export const publicationLimits = { days: 365, exclusiveDays: 3650 } as const;

export const requestOperations = {
  'requirement.open': query(nothing, z.array(z.strictObject({ requirement: requirementView, matches: z.array(matchView) }))),
  'requirement.mine': query(nothing, z.array(requirementView)),
  'requirement.get': query(requirementRef, requirementView),
  'requirement.check': query(z.strictObject({ words: requirementWordsView }), z.strictObject({ problem: said.nullable() })),
  'requirement.publish': task(
    z.strictObject({
      words: requirementWordsView,
      price: wei,
      days: z.int().min(1).max(publicationLimits.days),
      /** The number of days after the request's deadline during which nobody else may buy the data. 0 means no exclusivity. */
      exclusiveDays: z.int().min(0).max(publicationLimits.exclusiveDays),
      pseudonymIndex: z.int().min(0),
    }),
    requirementView,
  ),
  'requirement.continue': task(requirementRef, requirementView),
  'requirement.discard': action(requirementRef, done),
  'requirement.close': task(requirementRef, done, false),
  'requirement.reclaim': task(requirementRef, final, false),
} as const;
