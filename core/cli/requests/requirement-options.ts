/**
 * Parses the options of `vouchsafe request publish`, and prints how they were understood.
 * The result is a *requirement*, which holds the conditions that data must meet, and its *terms*, such as price and deadline.
 * A requirement has one *slot* for each requested column, and each slot has *claims*, such as a lower bound for the mean.
 */

import { DAY_SECONDS } from '../../base/durations.ts';
import { english } from '../../base/sentence.ts';
import { readFirstRequirement } from '../../features/version-1/index.ts';
import { askedUnit } from '../../proofs/conditions/asked-unit.ts';
import type { Checks } from '../../proofs/conditions/coverage.ts';
import { claimsOf, testsOf } from '../../proofs/conditions/further-conditions.ts';
import { LARGE_ROWS, lacksMinimumOfRows, provingAsked } from '../../proofs/conditions/proving-time.ts';
import {
  boundOf,
  type Claim,
  hasTests,
  parseRequirement,
  type Requirement,
  type RequirementSlot,
  unknownKeys,
} from '../../proofs/conditions/requirement.ts';
import { timeSlot } from '../../proofs/conditions/simple-slots.ts';
import { DAYS_MAX, type TermsView } from '../../trade/operations/requests.ts';
import { parseGap } from '../feeds/feed-options.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import {
  argumentInvalid,
  describeTime,
  formatCoins,
  jsonFile,
  numberArgument,
  parseCoins,
  timeArgument,
  wholeNumber,
} from '../input/arguments.ts';
import { warnIfTyped } from '../input/ignored-options.ts';
import { printMessage, warn, warnIgnored } from '../output/output.ts';
import { describeConditions, slotName } from '../trades/trade-text.ts';
import { type FurtherOptions, parseFurtherConditions } from './condition-options.ts';
import { describeReadingCheck } from './reading-check-text.ts';

/** Options that describe a requirement for one column. */
export interface ConditionOptions extends FurtherOptions {
  readonly file?: string;
  readonly title?: string;
  /** Every `--column` that was typed. */
  readonly column?: readonly string[];
  readonly unit: string;
  readonly scale?: string;
  readonly width?: string;
  readonly between?: readonly string[];
  readonly minRows: string;
  readonly keyword: readonly string[];
  readonly timeFrom?: string;
  readonly timeTo?: string;
  readonly minDays: string;
  readonly maxGap?: string;
}

export interface PublishOptions extends HomeOptions, ConditionOptions {
  readonly price: string;
  readonly offers?: string;
  readonly bond?: string;
  readonly days: string;
  readonly exclusiveUntil?: string;
  readonly checkOnDelivery?: boolean;
  readonly namedOwners?: boolean;
  readonly grantHours?: string;
  readonly deliverHours?: string;
  readonly confirmHours?: string;
  readonly pseudonym: string;
}

/** Parses the price, the deadline and any exclusivity into the form that the operation `requirement.publish` takes. */
export function parseTerms(options: PublishOptions) {
  const days = wholeNumber(options.days, '--days', 1, DAYS_MAX);
  const exclusive = options.exclusiveUntil === undefined ? null : timeArgument(options.exclusiveUntil, '--exclusive-until', 'end');
  const price = parseCoins(options.price, '--price').toString();
  const { checkOnDelivery = false } = options;
  return { price, days, checkOnDelivery, exclusiveDays: 0, ...(exclusive && { exclusiveUntil: Math.floor(exclusive.atMs / 1000) }) };
}

/** Prints the parsed conditions for the user to check, because a published request cannot be changed. */
export function printConditions(requirement: Requirement, checks: Checks): void {
  const { title, slots, keywords, named } = requirement;
  printMessage(`You ask for${title ? ` "${title}"` : ''}:`);
  for (const slot of slots) {
    printMessage(`  ${slotName(slot)}${slot.kind === 'number' && slot.unit === '' ? ', without a unit' : ''}`);
    for (const condition of describeConditions(slot, checks)) printMessage(`    ${condition}`);
  }
  if (keywords.length > 0) printMessage(`  Keywords: ${keywords.join(', ')}`);
  if (named) printMessage('  Only from owners with a confirmed name');
  if (lacksMinimumOfRows(requirement))
    warn(
      'This request has quality tests, but no minimum of rows. A very short dataset can pass such tests even if its sensor is broken.',
      'A request sets a minimum with --min-rows, or in its file with a claim such as {"fact": "values", "atLeast": "1000"}.',
    );
}

export function printTerms(
  { price, deadline, exclusiveUntil, checkOnDelivery }: Omit<TermsView, 'deposit'>,
  requirement: Requirement,
): void {
  printMessage(
    `You offer ${formatCoins(BigInt(price))} coins for one dataset. The request is open until ${describeTime(deadline * 1000)}.`,
  );
  if (exclusiveUntil > 0) printMessage(`Data that you buy may be sold to nobody else until ${describeTime(exclusiveUntil * 1000)}.`);
  const { rows, seconds } = provingAsked(requirement);
  if (checkOnDelivery) printMessage(describeReadingCheck(true));
  else if (rows >= LARGE_ROWS)
    printMessage(
      `An owner needs about ${Math.ceil(seconds / 60)} minutes to prove every reading${hasTests(requirement) ? ' and every quality test' : ''} of ${rows} rows.`,
      'A request with --check-on-delivery needs no such proofs, and false data is refunded all the same.',
    );
}

/**
 * Reads the requirement from the file given with `--file`, or builds it from the other options. Warns about options that have no effect.
 * `onUnknownKeys` gets a description of the file's unknown keys, and by default refuses the file.
 */
export async function readRequirement(
  options: ConditionOptions & Partial<PublishOptions>,
  onUnknownKeys: (problem: string) => void = refuse,
): Promise<Requirement> {
  warnIgnored('--scale', options.scale, 'all decimal places are compared');
  warnIgnored('--width', options.width, 'all numbers have the same width');
  warnIgnored('--offers', options.offers, 'you can buy any number of offers, and the price is locked each time you buy');
  warnIgnored('--bond', options.bond, "the owner's deposit is a tenth of the price");
  for (const step of ['grant', 'deliver', 'confirm'] as const)
    warnIgnored(`--${step}-hours`, options[`${step}Hours`], 'the market sets the time limits');
  const asked = await parseConditions(options, onUnknownKeys);
  const requirement = validateRequirement({
    ...asked,
    slots: asked.slots.map(normaliseSlot),
    ...(options.title ? { title: options.title } : {}),
  });
  if (requirement.keywords.length > 0) warn('Keywords only help owners find the request. Offered data is not checked against them.');
  return options.namedOwners ? { ...requirement, named: true } : requirement;
}

/** Reads the unit and the times of a slot as the app's form does. */
function normaliseSlot(slot: RequirementSlot): RequirementSlot {
  if (slot.kind !== 'number') return { ...slot, claims: slot.claims.map(withExactTime) };
  const { unit, choices, note } = askedUnit(slot.asks, slot.unit);
  if (choices.length > 0)
    throw argumentInvalid(`the unit of "${slot.asks}" has more than one meaning. Give one of these units: "${choices.join('", "')}"`);
  if (note !== null) warn(english(note));
  return { ...slot, unit };
}

function withExactTime(claim: Claim): Claim {
  const { fact } = claim;
  if (fact !== 'earliest' && fact !== 'latest') return claim;
  const { text } = timeArgument(boundOf(claim), `the condition "${fact}"`, 'atMost' in claim ? 'end' : 'start');
  return 'atMost' in claim ? { fact, atMost: text } : { fact, atLeast: text };
}

function refuse(problem: string): never {
  throw argumentInvalid(problem);
}

async function parseConditions(options: ConditionOptions, onUnknownKeys: (problem: string) => void): Promise<Requirement> {
  const { unit, between, timeFrom, timeTo, maxGap } = options;
  const [column, otherColumn] = new Set(options.column);
  const further = parseFurtherConditions(options);
  const rows = wholeNumber(options.minRows, '--min-rows');
  const days = wholeNumber(options.minDays, '--min-days');
  if (options.file !== undefined) {
    // A dropped condition would let the buyer pay for data that it does not want. Released scripts may combine --mean with --file.
    if (maxGap !== undefined || rows > 1 || days > 0 || further.some(({ kind }) => kind !== 'mean'))
      throw argumentInvalid('with --file, all conditions and quality tests must be in the file');
    const others = { column, unit: unit || undefined, between, mean: options.mean, 'time-from': timeFrom, 'time-to': timeTo };
    for (const [name, value] of Object.entries(others)) warnIgnored(`--${name}`, value, 'the conditions come from --file');
    warnIfTyped(['--min-rows', '--min-days'], 'the conditions come from --file');
    warnIgnored('--keyword', options.keyword[0], 'the keywords come from --file');
    return readRequestFile(options.file, onUnknownKeys);
  }

  if (otherColumn !== undefined)
    throw argumentInvalid('--column takes one column. To ask for several columns, write their conditions into a file, and use --file');
  if (column === undefined || (between === undefined ? further.length === 0 : between.length !== 2))
    throw argumentInvalid('a request needs --column NAME and a condition such as --between LOW HIGH, or --file');
  const from = timeFrom === undefined ? undefined : timeArgument(timeFrom, '--time-from', 'start');
  const to = timeTo === undefined ? undefined : timeArgument(timeTo, '--time-to', 'end');
  if (from && to && from.atMs > to.atMs) throw argumentInvalid('--time-from must not be after --time-to');
  const time = timeSlot(from?.text, to?.text, days * DAY_SECONDS, maxGap === undefined ? undefined : parseGap(maxGap));

  const [low, high] = between?.map((bound) => numberArgument(bound, '--between')) ?? [];
  const claims: Claim[] = [];
  if (low !== undefined && high !== undefined) claims.push({ fact: 'least', atLeast: low }, { fact: 'greatest', atMost: high });
  if (options.maxEmpty === undefined) claims.push({ fact: 'empty', atMost: '0' });
  if (rows > 1) claims.push({ fact: 'values', atLeast: String(rows) });
  claims.push(...further.flatMap(claimsOf));
  const tests = further.flatMap(testsOf);
  const number = { asks: column, kind: 'number', unit, claims, ...(tests.length > 0 && { tests }) };
  return validateRequirement({ version: 2, slots: [number, ...(time === null ? [] : [time])], keywords: options.keyword });
}

async function readRequestFile(file: string, onUnknownKeys: (problem: string) => void): Promise<Requirement> {
  const content = await jsonFile(file, 'a request');
  // The schema of version 1 refuses unknown keys by itself.
  if ((content as { version?: unknown } | null)?.version === 1) return fromFirstVersion(content);
  const requirement = validateRequirement(content);
  const keys = unknownKeys(content, requirement);
  if (keys.length > 0) onUnknownKeys(`the file ${file} has ${keys.length === 1 ? 'an unknown key' : 'unknown keys'}: ${keys.join(', ')}`);
  return requirement;
}

/** Converts a version 1 requirement to version 2. */
async function fromFirstVersion(content: unknown): Promise<Requirement> {
  const requirement = await readFirstRequirement(content);
  if (requirement === null) throw argumentInvalid('this request asks for more columns than the market allows');
  return requirement;
}

function validateRequirement(content: unknown): Requirement {
  const read = parseRequirement(content);
  if ('problem' in read) throw argumentInvalid(`this is not a request: ${read.problem}`);
  return read.requirement;
}
