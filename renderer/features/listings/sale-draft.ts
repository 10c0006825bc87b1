/** The state of the form with which an owner puts a dataset on sale, and its conversion into a request for `listing.add`. */
import type { PreviewLevel } from '../../../core/dataset/table/preview-shape.ts';
import type { Admitted, OwnListingView } from '../../../core/features/listings/operations/listings.ts';
import { exceedsProvingBudget, splitTests } from '../../../core/features/listings/rules/listed-tests.ts';
import type { ResponseOf } from '../../../core/platform/operations/table.ts';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import { keywordsOf } from '../../model/keywords.ts';
import type { ColumnTests } from '../my-requests/column-tests.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { type TypedBounds, withBounds } from './bounds.ts';
import type { ReadTests } from './sale-tests.ts';
import { typedCoins, weiOf } from './typed.ts';

export type Suggestion = ResponseOf<'listing.suggest'>;

export interface SaleDraft {
  readonly title: string;
  readonly price: string;
  readonly description: string;
  readonly keywords: string;
  readonly admits: Admitted;
  /** Whether each buyer needs the owner's approval. It applies only if `admits` is `link`. */
  readonly needsApproval: boolean;
  /** Null until the owner chooses for a new listing. */
  readonly checkOnDelivery: boolean | null;
  readonly preview: PreviewLevel | null;
  /** Whether buyers also get the original file. */
  readonly original: boolean;
  /** Whether a listing that a correction has suspended keeps selling its readings. */
  readonly uncorrected: boolean;
  /** The conditions with which the form began. `leftOut` and `bounds` hold the owner's changes, by column index. */
  readonly conditions: RequirementDescriptionView;
  readonly leftOut: readonly number[];
  readonly bounds: Readonly<Record<number, TypedBounds>>;
  /** The quality tests of each number column, once the owner has changed one. */
  readonly tests?: readonly ColumnTests[];
}

/** Returns the form's initial state: the values of the existing listing, or the defaults for a new one. */
export function saleDraftOf({ conditions, entry, original }: Suggestion, listed: OwnListingView | null, language: string): SaleDraft {
  return {
    title: listed?.title ?? entry.title,
    price: listed === null ? '' : typedCoins(listed.priced.price, language),
    description: listed?.priced.description ?? '',
    keywords: listed?.keywords.join(', ') ?? '',
    admits: listed?.priced.admits ?? 'all',
    needsApproval: listed?.priced.needsApproval === true,
    checkOnDelivery: listed && !listed.priced.everyReading,
    preview: listed?.priced.preview ?? null,
    // A suspended listing can include the file although the owner has never chosen it.
    original: original?.isIncluded === true && listed?.suspended === undefined,
    uncorrected: false,
    conditions: listed?.priced.conditions ?? conditions,
    leftOut: [],
    bounds: {},
  };
}

/** Returns the conditions with the owner's changes applied, or null while a typed bound is invalid. */
export function conditionsIn({ conditions, leftOut, bounds }: SaleDraft, language: string): RequirementDescriptionView | null {
  const slots = conditions.slots
    .map((slot, index) => withBounds(slot, bounds[index] ?? {}, decimalMarkOf(language)))
    .filter((_, index) => !leftOut.includes(index));
  return slots.every((slot) => slot !== null) ? { ...conditions, slots } : null;
}

/** Returns the owner's choice, or otherwise what `listing.add` chooses for a dataset with so many rows. */
export function isCheckedOnDelivery(draft: SaleDraft, tested: ReadTests | undefined, rows: number): boolean {
  const promise = splitTests(tested?.conditions ?? draft.conditions);
  return draft.checkOnDelivery ?? (promise !== null && exceedsProvingBudget(promise, rows));
}

/**
 * Returns the request without its dataset, or the name of the first field that is missing or unclear.
 * `tested` is undefined until the dataset's columns have been tested.
 */
export function buildListingRequest(draft: SaleDraft, tested: ReadTests | undefined, language: string) {
  const { title, description, admits, checkOnDelivery, preview, original, uncorrected } = draft;
  const price = weiOf(draft.price, language);
  if (price === null) return 'price';
  if (title.trim() === '') return 'title';
  if (conditionsIn(draft, language) === null) return 'conditions';
  if (tested === undefined) return 'untested';
  const { conditions, problems } = tested;
  if (conditions === null) return problems.size > 0 ? 'conditions' : 'tooManyTests';
  return {
    title,
    description,
    price,
    admits,
    conditions,
    preview,
    original,
    uncorrected,
    keywords: keywordsOf(draft.keywords),
    ...(admits === 'link' && { needsApproval: draft.needsApproval }),
    ...(checkOnDelivery !== null && { checkOnDelivery }),
  };
}
