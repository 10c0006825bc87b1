/**
 * Decides whether a feed, or a new version of it, fits a fleet. A fleet collects many machines' feeds in one table, and its template
 * defines their columns and the expected quality of the data. An ordinary feed must promise that quality in its listing. The feed of an
 * *invited* machine, which a customer supplies, needs only the template's shape, because the buyer checks its data on arrival
 * (docs/spec/fleets.md).
 */
import { isDeepStrictEqual } from 'node:util';
import { type Sentence, say } from '../../base/sentence.ts';
import { misfitOf, shapeMisfitOf, sharedColumnCount, type Template, type TemplateColumn } from '../feeds/rules/template.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import { absentColumns, conversionsOf } from '../listings/rules/column-notes.ts';
import type { Listing } from '../listings/rules/listing.ts';
import { isSuccessor, withoutEmptyAdditions } from './versions.ts';

/** What a machine's feed must fit. A machine with a `customer` has joined by an invitation, and needs only the template's shape. */
export interface FleetRequirements {
  readonly template: Template;
  readonly checkedExtremes?: readonly string[] | undefined;
  readonly customer?: string | undefined;
}

/** Returns the template's columns without the last optional ones that a feed lacks. */
export function suppliedColumns(template: Template, listing: Pick<Listing, 'columns'>): TemplateColumn[] {
  return template.columns.slice(0, sharedColumnCount(template, listing.columns));
}

/**
 * Whether the buyer's program must check each delivered period against the template.
 * This is needed where the feed makes no promise: for optional columns, and for all columns of an invited machine.
 */
export function isChecked({ template: { columns, promise }, customer, checkedExtremes }: FleetRequirements): boolean {
  const hasPromise = ({ title, intervalMs }: TemplateColumn) =>
    intervalMs !== undefined || promise.between.some((range) => range.title === title);
  return customer !== undefined || checkedExtremes !== undefined || columns.some((column) => column.optional && hasPromise(column));
}

/** Returns why a feed does not fit the fleet, or null if it fits. */
export function misfitIn({ template, customer }: FleetRequirements, listing: Listing): Sentence | null {
  if (customer === undefined) return misfitOf(template, listing);
  return listing.sealedData ? shapeMisfitOf(template, listing) : say`The feed of an invited machine must be free and sealed.`;
}

export function requireFit(
  requirements: FleetRequirements,
  listing: Listing,
  remedy = say`Ask the owner for a feed from the fleet's template.`,
): void {
  const misfit = misfitIn(requirements, listing);
  if (misfit !== null) throw cannotBuy('FEED_DOES_NOT_FIT', misfit, remedy);
}

/** Returns the titles of the template's columns that a feed does not fill. */
export function absentIn(template: Template, listing: Listing): string[] {
  const supplied = sharedColumnCount(template, listing.columns);
  const absent = absentColumns(listing);
  return template.columns.filter(({ title }, index) => index >= supplied || absent.includes(title)).map(({ title }) => title);
}

/**
 * Whether the buyer's program may accept a new version without asking the user. It may only for an invited machine, if the version still
 * fits, keeps the price, terms and conditions, and adds no columns beyond the template's.
 */
export function canAcceptAutomatically(requirements: FleetRequirements, current: Listing, next: Listing): boolean {
  if (requirements.customer === undefined || !isSuccessor(current, next) || misfitIn(requirements, next) !== null) return false;
  const hasOwnColumns = next.columns.length > Math.max(current.columns.length, 1 + sharedColumnCount(requirements.template, next.columns));
  const termsOf = ({ price, terms, conditions, everyReading, tests }: Listing) => [price, terms, conditions, everyReading, tests];
  return !hasOwnColumns && isDeepStrictEqual(termsOf(current), termsOf(next));
}

/** Whether two versions differ in which columns they fill, or in the units from which those are converted. */
export function fillsColumnsDifferently(current: Listing, next: Listing): boolean {
  const fillingOf = (listing: Listing) => [absentColumns(listing), conversionsOf(listing)];
  return !isDeepStrictEqual(fillingOf(current), fillingOf(withoutEmptyAdditions(current, next)));
}
