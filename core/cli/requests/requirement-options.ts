/**
 * Parses the options of `vouchsafe request publish`, and prints how they were understood.
 * The result is a *requirement*, which holds the conditions that data must meet, and its *terms*, such as price and deadline.
 * A requirement has one *slot* for each requested column, and each slot has *claims*, such as a lower bound for the mean.
 */

import { english } from '../../base/sentence.ts';
import { clipped } from '../../base/visible-text.ts';
import { askedUnit } from '../../proofs/conditions/asked-unit.ts';
import type { Checks } from '../../proofs/conditions/coverage.ts';
import { expectedRows, PROVING_BUDGET_SECONDS, planProofs } from '../../proofs/conditions/proof-plan.ts';
import { LARGE_ROWS, lacksMinimumOfRows, provedColumnCount, provingAsked, provingSeconds } from '../../proofs/conditions/proving-time.ts';
import {
  boundOf,
  type Claim,
  hasTests,
  inNewestEdition,
  parseRequirement,
  type Requirement,
  type RequirementSlot,
  testsAsked,
  unknownKeys,
} from '../../proofs/conditions/requirement.ts';
import { DAYS_MAX, type TermsView } from '../../trade/operations/requests.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid, describeTime, formatCoins, jsonFile, parseCoins, timeArgument, wholeNumber } from '../input/arguments.ts';
import { warnIfTyped } from '../input/ignored-options.ts';
import { printMessage, warn, warnIgnored } from '../output/output.ts';
import { describeConditions, slotName } from '../trades/trade-text.ts';
import { describeReadingCheck } from '../trades/trust-text.ts';
import { parseFurtherConditions } from './condition-options.ts';
import type { Example } from './example-columns.ts';
import { parseSlots, type SlotOptions } from './slot-options.ts';

export interface ConditionOptions extends SlotOptions {
  readonly file?: string;
  readonly example?: string;
  readonly provingMinutes?: string;
  readonly title?: string;
  readonly keyword: readonly string[];
}

export interface PlannedRequest {
  readonly words: Requirement;
  readonly checkOnDelivery: boolean;
  /** Set if the proofs were chosen within a budget. `fullSeconds` is the time that all possible proofs of `rows` rows would take. */
  readonly budget?: { readonly rows: number; readonly seconds: number; readonly fullSeconds: number };
}

export interface PublishOptions extends HomeOptions, ConditionOptions {
  readonly price: string;
  readonly days: string;
  readonly exclusiveUntil?: string;
  readonly checkOnDelivery?: boolean;
  readonly namedOwners?: boolean;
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
  for (const [index, slot] of slots.entries()) {
    printMessage(`  ${slotName(slot)}${slot.kind === 'number' && slot.unit === '' ? ', without a unit' : ''}`);
    for (const condition of describeConditions(slots, index, checks)) printMessage(`    ${condition}`);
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
  else if (requirement.version === 2 && rows >= LARGE_ROWS)
    printMessage(
      `An owner needs about ${Math.ceil(seconds / 60)} minutes to prove every reading${hasTests(requirement) ? ' and every quality test' : ''} of ${rows} rows.`,
      'A request with --check-on-delivery needs no such proofs, and false data is refunded all the same.',
    );
}

/** Returns the expected rows of a request of version 3, and the time for its proofs. `checks` says what the network can prove. */
export function estimateProofs({ words, budget }: PlannedRequest, checks: Checks): { readonly rows: number; readonly seconds: number } {
  const rows = budget?.rows ?? expectedRows(words);
  const tests = checks.tests === 'on-delivery' ? 0 : testsAsked(words).filter(({ test }) => test.proved).length;
  return { rows, seconds: checks.checkOnDelivery ? 0 : provingSeconds(rows, { columns: provedColumnCount(words), tests }) };
}

/** Prints the owner's time for the proofs of a request of version 3, and what the budget has left to the check on delivery. */
export function printProofs(planned: PlannedRequest, checks: Checks): void {
  const { rows, seconds } = estimateProofs(planned, checks);
  const minutes = (time: number) => (time <= 60 ? '1 minute' : `${Math.ceil(time / 60)} minutes`);
  if (seconds > 0) printMessage(`For ${rows} rows, an owner needs about ${minutes(seconds)} for the proofs.`);
  const { budget } = planned;
  if (budget !== undefined && budget.fullSeconds > budget.seconds)
    printMessage(
      `All possible proofs of ${rows} rows would take an owner about ${minutes(budget.fullSeconds)}, so ${seconds > 0 ? 'some' : 'all'} conditions are checked on delivery, with a refund.`,
      `To demand those proofs, add --proving-minutes ${Math.ceil(budget.fullSeconds / 60)}.`,
    );
}

/**
 * Reads a request as {@link readRequirement} does, and chooses its proofs within a budget. Without `--proving-minutes`, there is no budget
 * for a request of version 2, which proves all or nothing, or for a file that marks its proved tests.
 */
export async function readPlannedRequest(options: ConditionOptions & Partial<PublishOptions>): Promise<PlannedRequest> {
  const { checkOnDelivery = false, provingMinutes } = options;
  const budgetSeconds = provingMinutes === undefined ? PROVING_BUDGET_SECONDS : wholeNumber(provingMinutes, '--proving-minutes') * 60;
  const example = await loadExample(options);
  const words = await readRequirement(options, refuse, example);
  const hasOwnChoice = words.version === 2 || testsAsked(words).some(({ test }) => test.proved);
  if (checkOnDelivery || (hasOwnChoice && provingMinutes === undefined)) return { words, checkOnDelivery };
  const { requirement, checks, rows, fullSeconds } = planProofs(words, { checkOnDelivery, budgetSeconds, exampleRows: example?.rows });
  return { words: requirement, checkOnDelivery: checks.checkOnDelivery, budget: { rows, seconds: budgetSeconds, fullSeconds } };
}

async function loadExample({ example, file }: ConditionOptions): Promise<Example | undefined> {
  if (example === undefined) return undefined;
  if (file !== undefined) throw argumentInvalid('give either --file or --example');
  return (await import('./example-columns.ts')).readExample(example);
}

/**
 * Reads the requirement from the file given with `--file`, or builds it from the other options. Warns about options that have no effect.
 * `onUnknownKeys` gets a description of the file's unknown keys, and by default refuses the file.
 */
export async function readRequirement(
  options: ConditionOptions & Partial<PublishOptions>,
  onUnknownKeys: (problem: string) => void = refuse,
  example?: Example,
): Promise<Requirement> {
  const asked = await parseConditions(options, onUnknownKeys, example ?? (await loadExample(options)));
  const requirement = validateRequirement({
    ...asked,
    slots: inNewestEdition(asked).slots.map(normaliseSlot),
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

async function parseConditions(
  options: ConditionOptions,
  onUnknownKeys: (problem: string) => void,
  example: Example | undefined,
): Promise<Requirement> {
  if (options.file === undefined) return validateRequirement({ ...(await parseSlots(options, example)), keywords: options.keyword });
  const { unit, between, timeFrom, timeTo, maxGap, healthy, whileAbove } = options;
  const further = parseFurtherConditions(options);
  const rows = wholeNumber(options.minRows, '--min-rows');
  const days = wholeNumber(options.minDays, '--min-days');
  // A dropped condition would let the buyer pay for data that it does not want. Only --mean may be combined with --file.
  const hasCondition = healthy || whileAbove || options.maxEmpty !== undefined || further.some(({ kind }) => kind !== 'mean');
  if (maxGap !== undefined || rows > 1 || days > 0 || hasCondition)
    throw argumentInvalid('with --file, all conditions and quality tests must be in the file');
  const others = { column: options.column, unit: unit || undefined, between, mean: options.mean, 'time-from': timeFrom, 'time-to': timeTo };
  for (const [name, value] of Object.entries(others)) warnIgnored(`--${name}`, value, 'the conditions come from --file');
  warnIfTyped(['--min-rows', '--min-days'], 'the conditions come from --file');
  warnIgnored('--keyword', options.keyword[0], 'the keywords come from --file');
  return readRequestFile(options.file, onUnknownKeys);
}

async function readRequestFile(file: string, onUnknownKeys: (problem: string) => void): Promise<Requirement> {
  const content = await jsonFile(file, 'a request');
  const requirement = validateRequirement(content);
  const keys = unknownKeys(content, requirement);
  const named = clipped(keys.join(', '));
  if (keys.length > 0) onUnknownKeys(`the file ${file} has ${keys.length === 1 ? 'an unknown key' : 'unknown keys'}: ${named}`);
  return requirement;
}

function validateRequirement(content: unknown): Requirement {
  const read = parseRequirement(content);
  if ('problem' in read) throw argumentInvalid(`this is not a request: ${read.problem}`);
  return read.requirement;
}
