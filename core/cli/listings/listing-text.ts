/**
 * Formats a *listing* for the command line: its price, what the owner promises about the data, and its buyers. A listing is a catalogue
 * entry with a price. It sells either one dataset, or a *feed*, which delivers a machine's readings period by period.
 */

import { formatCoins, roundedCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { daysOffText, shiftsText } from '../../dataset/typed/hours.ts';
import type { ColumnCoverage, FeedPromise } from '../../features/feeds/rules/coverage.ts';
import type {
  CadenceView,
  ListingBuyerView,
  OwnListingView,
  PricedView,
  TrackRecordView,
} from '../../features/listings/operations/listings.ts';
import { checksOf } from '../../proofs/conditions/coverage.ts';
import { describeTime } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { coins, iso } from '../output/formats.ts';
import { print, warn } from '../output/output.ts';
import type { PartyNames } from '../output/party-names.ts';
import { describeConditions, slotName } from '../trades/trade-text.ts';
import { describeReadingCheck } from '../trades/trust-text.ts';

/** Adds the confirmed names of the owner and the buyers, for JSON. */
export function ownListingFields(own: OwnListingView, names: PartyNames) {
  const buyers = own.buyers.map((buyer) => ({ ...buyer, buyerName: names.of(buyer.buyer) }));
  return { ...own, ownerName: names.of(own.owner), buyers };
}

export function priceLine({ price, feed }: PricedView): string {
  const amount = price === '0' ? 'free' : `${coins(price)} coins`;
  if (feed === null) return `Price: ${amount}`;
  const minutes = feed.periodSeconds / 60;
  const length = minutes % 60 === 0 ? `${minutes / 60} h` : `${minutes} min`;
  return `Price: ${amount} for each period of ${length}, from ${describeTime(feed.firstMs)}`;
}

const admissionLabels = {
  all: 'Every member may buy.',
  approved: 'Only buyers whom the owner approves may buy.',
  link: 'Only those who have the link may see and buy it. Its trades are public.',
};

/** With quality tests, each condition says when it is checked. */
export function printConditions(promised: Pick<PricedView, 'conditions' | 'testedConditions' | 'everyReading'>): void {
  const { conditions, testedConditions, everyReading } = promised;
  const { slots, hasUnknownTests } = testedConditions ?? conditions;
  const checks = testedConditions && checksOf(testedConditions, { checkOnDelivery: !everyReading });
  for (const [index, slot] of slots.entries())
    print(`    ${slotName(slot)}`, ...describeConditions(slots, index, checks).map((line) => `      ${line}`));
  if (hasUnknownTests) print('  This listing has quality tests that this version cannot read. Update Vouchsafe to buy it.');
  else if (testedConditions) print('  If the data fails a quality test, the buyer is refunded.');
}

/** Returns one line for each column of a feed's conditions, with its quality tests. */
export function describeSlots({ conditions, testedConditions }: Pick<PricedView, 'conditions' | 'testedConditions'>): string[] {
  const { slots } = testedConditions ?? conditions;
  return slots.map((slot, index) => `  ${slotName(slot)}: ${describeConditions(slots, index).join(', ') || 'has readings'}`);
}

export function printWithoutTests(buyers: readonly Pick<ListingBuyerView, 'withoutTests'>[]): void {
  const count = buyers.filter(({ withoutTests }) => withoutTests).length;
  if (count > 0) print(`  Buyers whose orders have no quality tests: ${count}. They have ordered an earlier version of the listing.`);
}

export function printPromises(priced: PricedView): void {
  const { testedConditions, outliers, everyReading, admits, needsApproval, ended, listingId, version, link } = priced;
  print('  The owner promises:');
  printConditions(priced);
  for (const note of outliers) print(`  WARNING  ${english(note)}`);
  for (const note of priced.columnNotes) print(`  ${english(note)}`);
  print(`  ${describeReadingCheck(!everyReading, testedConditions?.slots.length)}`);
  print(`  ${ended ? 'This listing has ended.' : admissionLabels[admits]}`);
  if (admits === 'link' && needsApproval && !ended) print(`  ${admissionLabels.approved}`);
  print(`  Listing: ${listingId}, version ${version}`, `  Link: ${link}`);
}

export function printTrackRecord({ ordered, delivered, failed, deliveredUntilMs }: TrackRecordView): void {
  print(`  Last delivery: ${deliveredUntilMs === null ? 'none' : `data until ${describeTime(deliveredUntilMs)}`}`);
  print(`  Last 30 days: ${ordered === 0 ? 'nothing sold' : `${delivered} of ${ordered} ordered periods delivered, ${failed} failed`}.`);
}

export function printBuyers(own: OwnListingView, names: PartyNames, home: string): void {
  const { buyers, obstacle } = own;
  for (const { buyer, state, openOffers, paid, earned } of buyers)
    print(`  Buyer ${buyer}: ${state}, open offers ${openOffers}, paid ${paid} (${roundedCoins(earned)} coins), ${names.label(buyer)}`);
  printWithoutTests(buyers);
  if (own.suspended) warn(...suspensionLines(own, home));
  else if (obstacle !== null) warn(`${english(obstacle.what)} ${english(obstacle.remedy)}`);
}

/** Says why a listing is suspended, with the commands that end the suspension. Returns no line for a listing that is not suspended. */
export function suspensionLines({ suspended, obstacle, datasetId, priced }: OwnListingView, home: string): string[] {
  if (suspended === undefined || obstacle === null) return [];
  const change = (option: string) => command(`listing add ${datasetId} ${option}`, home);
  const end = command(`listing remove ${priced.listingId}`, home);
  const choices = {
    original: [`To sell only the table: ${change('--no-original')}`, `To keep selling the file too: ${change('--original')}`],
    corrected: [
      `Put the new version on sale with \`listing add\`, and end this listing: ${end}`,
      `To keep selling the uncorrected readings instead: ${change('--uncorrected')}`,
    ],
    restored: [`To continue the sale: ${change(`--price ${formatCoins(BigInt(priced.price))}`)}`, `To end it: ${end}`],
  }[suspended];
  return [`${english(obstacle.what)} ${english(obstacle.consequence)}`, ...choices.map((choice) => `  ${choice}`)];
}

export function describeCompleteness({ promise: { coverage, maxGapSeconds, minRows } }: { promise: FeedPromise }): string {
  const promises = [
    ...(coverage === null ? [] : [`at least ${coverage}% of the values`]),
    ...(maxGapSeconds === null ? [] : [`no gap above ${intervalText(1000 * maxGapSeconds)}`]),
    ...(minRows > 1 ? [`at least ${minRows} rows`] : []),
  ];
  return promises.join(', ') || 'not promised';
}

export function describeDeadline(recordWithinSeconds: number | null): string {
  if (recordWithinSeconds === null) return 'none';
  return `each period is recorded within ${intervalText(1000 * recordWithinSeconds)} of its end, or is not sent`;
}

export function describeRows({ every, takes }: Pick<CadenceView, 'every' | 'takes'>): string {
  if (every === null) return 'every reading';
  return [`${every.take} of each ${intervalText(every.ms)}`, ...takes.map(({ title, take }) => `${take} for "${title}"`)].join(', ');
}

export function describeHours({ hours }: CadenceView): string {
  if (hours === null) return 'around the clock';
  const daysOff = hours.daysOff.length === 0 ? '' : `, except ${daysOffText(hours.daysOff)}`;
  return `${shiftsText(hours.shifts)} (${hours.zone})${daysOff}`;
}

/** The warning of the commands that make a listing or a feed which answers every member. */
export const PUBLIC_OFFER =
  'Any member, also the operator posing as a buyer, can get an offer and with it the data; to limit that, approve each buyer (--ask-me) or use an unlisted link (--unlisted).';

const proofLabels = { proved: 'promise proved', 'on-delivery': 'promise checked on delivery', none: 'not promised' };

/** Says how complete each column is in one period. *Coverage* is the percentage of the expected values that are present. */
export function coverageLines(columns: readonly ColumnCoverage[]): string[] {
  return columns.map(({ title, values, expected, coverage, gaps, longestGapMs, longestGapFromMs, coverageProof, gapProof }) => {
    const count = expected === null ? `values: ${values}, no steady rate` : `values: ${values} of ${expected}, ${coverage}%`;
    const longest = `longest gap: ${longestGapMs / 1000} s from ${iso(longestGapFromMs)}`;
    const gapText = gaps === 0 ? 'no gaps' : gaps === null ? longest : `gaps: ${gaps}, ${longest}`;
    return `  ${title}  ${count} (${proofLabels[coverageProof]})  ${gapText} (${proofLabels[gapProof]})`;
  });
}
