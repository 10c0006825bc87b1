/**
 * Declares the calls with which a buyer publishes and closes requests for data, and an owner finds the requests that its datasets can meet.
 * The code calls a request a "requirement", and its field `words` holds the conditions.
 * A slot is a requested column, and a claim is a condition on it.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * See operation.ts for the details.
 */

import { z } from 'zod';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { vault } from '../../platform/operations/operation.ts';
import { pageRequest, pageView, searchRequest } from '../../platform/operations/page.ts';
import { address, done, errorView, id32, line, localizedText, requirementRef, seconds, wei } from '../../platform/operations/shapes.ts';
import { boundOf, requirementSchemaFor, testChecks } from '../../proofs/conditions/requirement.ts';
import { healthyParts } from '../../proofs/quality/tests.ts';
import { columnView } from './datasets.ts';
import { contentsView } from './parts.ts';

/** The JSON description of a request's conditions, as defined in core/proofs/conditions/requirement.ts. */
export const requirementDescriptionView = requirementSchemaFor(line);
export type RequirementDescriptionView = z.infer<typeof requirementDescriptionView>;
/** A request's conditions as the buyer typed them. The texts are not sanitised, because a command must publish them unchanged. */
const typedRequirement = requirementSchemaFor((lengthMax) => z.string().max(lengthMax));

/** Returns the texts of a request that a search covers. */
export function requestTexts(requestId: string, requirement: RequirementDescriptionView | null): string[] {
  if (requirement === null) return [requestId];
  const units = requirement.slots.flatMap((slot) => (slot.kind === 'number' ? [slot.unit, unitForPeople(slot.unit)] : []));
  const conditions = requirement.slots.flatMap(({ asks, claims }) => [asks, ...claims.map(boundOf)]);
  return [requestId, requirement.title ?? '', ...requirement.keywords, ...conditions, ...units];
}

export const termsView = z.strictObject({
  price: wei,
  /** The amount that an owner must deposit with an offer. */
  deposit: wei,
  deadline: seconds,
  /** No other buyer may buy the same data until this time. The value is 0 if the request is not exclusive. */
  exclusiveUntil: seconds,
  /** Whether owners need not prove every reading. The readings are then checked only after delivery. */
  checkOnDelivery: z.boolean().exactOptional(),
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
   * True if the request can get no more offers, because its market contract is closed.
   * That happens when a network that began with one key service divides that service among several companies.
   */
  marketClosed: z.boolean(),
  publisher: address,
  words: requirementDescriptionView.nullable(),
  terms: termsView,
  requirementHash: line(80).nullable(),
  /** The hash of the whole request, with its buyer and key, for `offer.make`. Only `requirement.get` sets it, for another member's request. */
  requestHash: id32.exactOptional(),
  publishedInBlock: z.int().nullable(),
  /** The number of offers so far. */
  offers: z.int(),
  obstacle: errorView.nullable(),
  /** Set while the request waits for the network. It is then sent automatically. */
  isQueued: z.literal(true).exactOptional(),
});
export type RequirementView = z.infer<typeof requirementView>;
/** The result of matching one of the user's datasets against a request (core/trade/owner/matcher.ts). */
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
    'zone-unknown',
    'fails',
    'no-column',
    'unknown-tests',
    'untested',
    'unreadable',
  ]),
  columns: z.array(z.int().nullable()),
  ready: z.boolean(),
  /** Set if the whole dataset cannot be offered, and the verdict applies only to the columns and time range that the request asks for. */
  onlyAsPart: z.literal(true).exactOptional(),
});
export type MatchView = z.infer<typeof matchView>;
/**
 * These verdicts mean that a dataset's values meet every condition of a request.
 * The dataset's column names may still differ from the requested names, or a unit may be missing.
 */
export const matchingVerdicts: readonly MatchView['verdict'][] = ['meets', 'other-names', 'no-unit'];
/**
 * How well the user's datasets fit a request, from best to worst.
 * `nearly` means that the values meet the conditions, but the owner must first confirm its columns or their units.
 * `offered` means that the user has made an offer, and has no other dataset for the request.
 */
export const fits = ['fits', 'nearly', 'offered', 'no'] as const;
/**
 * An open request, and how well the user's datasets fit it. `best` is the best dataset that can be offered.
 * If the list was filtered by one dataset, it is always that dataset's match.
 */
export const openRequestView = z.strictObject({ requirement: requirementView, fit: z.enum(fits), best: matchView.nullable() });
export type OpenRequestView = z.infer<typeof openRequestView>;
/** What a dry run has found for one quality test. core/proofs/quality/findings.ts explains the fields. */
const triedTestView = z.strictObject({
  holds: z.boolean(),
  found: line(400),
  faults: z.array(
    z.strictObject({
      firstRow: z.int(),
      lastRow: z.int(),
      period: contentsView.shape.period,
      least: line(400),
      greatest: line(400),
      part: z.enum(healthyParts).exactOptional(),
    }),
  ),
});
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
      doubt: localizedText.nullable(),
      claims: z.array(
        z.strictObject({
          holds: z.boolean(),
          /** The dataset's actual value, in the claim's unit. It is null for a text, because only the hash of the text is known. */
          found: line(400).nullable(),
          /** The bound and the actual value in the column's own unit. Null if converting them would not change the numbers. */
          own: z.strictObject({ bound: line(400), found: line(400) }).nullable(),
        }),
      ),
      /** The results of the slot's quality tests. Empty if the column does not fit. */
      tests: z.array(triedTestView),
    }),
  ),
  /** All columns of the dataset. The user can choose among them to replace the matched columns. */
  columns: z.array(columnView),
});
export type DryRunView = z.infer<typeof dryRunView>;

/** The longest duration of a request, in days. The market refuses a later deadline. */
export const DAYS_MAX = 366;
/** The longest duration of a request and of its exclusivity that the app's form offers, in days. */
export const publicationLimits = { days: 365, exclusiveDays: 3650 } as const;

export const matchOperations = {
  /** The open requests of all buyers, the best fit first, and then the earliest deadline. `open` counts them without the filters. */
  'requirement.open': vault.query(
    searchRequest.extend({
      filter: z.enum(['can-meet', 'offered']).optional(),
      /** Matches only this dataset. */
      datasetId: id32.optional(),
      /**
       * Skips the matching against datasets, and lists the oldest request first.
       * Requests whose text contradicts their hash are included, without `words`.
       */
      unranked: z.boolean().optional(),
    }),
    pageView(openRequestView).extend({
      open: z.int(),
      /** The number of further open requests that only a newer version of Vouchsafe can read. Missing if there is none. */
      needsUpdate: z.int().exactOptional(),
    }),
    ['datasets', 'requirements', 'offers'],
  ),
  /** The user's datasets, the best match for the request first. */
  'requirement.matches': vault.query(pageRequest.extend({ requestId: id32, datasetId: id32.optional() }), pageView(matchView), [
    'datasets',
    'requirements',
    'offers',
  ]),
  /** For each dataset, the number of open requests that it can be offered for. */
  'requirement.wanted': vault.query(z.strictObject({ datasetIds: z.array(id32) }), z.array(z.int()), [
    'datasets',
    'requirements',
    'offers',
  ]),
} as const;

export const requestOperations = {
  /** The user's drafts, open requests and closed requests, each with the latest deadline first. `all` and `open` ignore the filters. */
  'requirement.mine': vault.query(
    searchRequest.extend({
      /** Lists only drafts, and open requests that have no offer. */
      filter: z.literal('waiting').optional(),
      /** Returns only what is stored on this computer, without reading the chain. */
      stored: z.boolean().optional(),
    }),
    pageView(requirementView).extend({ all: z.int(), open: z.int() }),
    ['requirements', 'offers'],
  ),
  'requirement.get': vault.query(requirementRef, requirementView, ['requirements', 'offers']),
  'requirement.check': vault.query(
    z.strictObject({ words: typedRequirement, checkOnDelivery: termsView.shape.checkOnDelivery }),
    z.strictObject({
      /** Why publishing would be refused. */
      problem: localizedText.nullable(),
      /** How the quality tests would be checked, if there are any. `reason` says why the network cannot give the demanded proofs. */
      tests: z.strictObject({ check: z.enum(testChecks), reason: localizedText.nullable() }).exactOptional(),
      /** Set if the request would be published in version 3. */
      version: z.literal(3).exactOptional(),
    }),
    ['requirements', 'offers'],
  ),
  'requirement.publish': vault.task(
    z.strictObject({
      words: typedRequirement,
      price: wei,
      days: z.int().min(1).max(DAYS_MAX),
      /** The number of days after the request's deadline during which nobody else may buy the data. 0 means no exclusivity. */
      exclusiveDays: z.int().min(0).max(publicationLimits.exclusiveDays),
      /** The end of the exclusivity as a time. It takes the place of `exclusiveDays`, and must be after the deadline. */
      exclusiveUntil: z.int().optional(),
      checkOnDelivery: termsView.shape.checkOnDelivery,
      pseudonymIndex: z.int().min(0),
      /** Only saves the draft, which `requirement.continue` then publishes. */
      draft: z.boolean().optional(),
    }),
    requirementView.extend({
      /** Set for a draft. It says that the buyer's balance is less than the price. */
      lacksCoins: z.boolean().optional(),
      /** Whether this is the request of an earlier call with the same input, which failed or was interrupted. */
      isResumed: z.boolean().optional(),
    }),
    { renewsMembership: true },
  ),
  'requirement.continue': vault.task(requirementRef, requirementView, { renewsMembership: true }),
  'requirement.discard': vault.action(requirementRef, done, { renewsMembership: true }),
  'requirement.close': vault.task(requirementRef, done, { cancellable: false, renewsMembership: true, sendsTransaction: true }),
} as const;
