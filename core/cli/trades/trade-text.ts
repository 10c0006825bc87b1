/**
 * Formats requests, their conditions and the state of trades as text for the command line. In a request, a slot is one column that the
 * buyer asks for, and a claim is one condition on that column, such as "the mean is at most 3 bar".
 */

import type { AppError } from '../../base/app-error.ts';
import { isFree } from '../../base/coins.ts';
import { DAY_SECONDS } from '../../base/durations.ts';
import { english } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import { FIRST_MEASURE, indexOfFact } from '../../dataset/table/facts.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { SaleState } from '../../platform/rules/market/market.ts';
import { misreadUnit } from '../../proofs/conditions/asked-unit.ts';
import { type Check, type Checks, claimCheck, testCheck } from '../../proofs/conditions/coverage.ts';
import { timeOfBound } from '../../proofs/conditions/encoding.ts';
import { boundInUnit } from '../../proofs/conditions/in-unit.ts';
import { boundOf, type Claim, type Requirement, type RequirementSlot, unitAsked } from '../../proofs/conditions/requirement.ts';
import { isMet, type TriedSlot } from '../../proofs/conditions/trial.ts';
import { describeFound, describePart, describeReadings, FAULTS_LISTED, type Fault } from '../../proofs/quality/findings.ts';
import { describeTest } from '../../proofs/quality/sentences.ts';
import type { OfferView, TradeTrustView } from '../../trade/operations/offers.ts';
import { stateSentences, type TradeSide } from '../../trade/rules/turn.ts';
import { describeTime } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { formatSeconds, print } from '../output/output.ts';
import { silenceSentence, unjudged } from './trust-text.ts';

export function stateLabel(state: SaleState): string {
  return state === 'none' ? 'not on the chain yet' : state;
}

export function describeEnd(state: SaleState): string {
  return `The trade is over: ${state}.${state === 'paid' ? '' : ` ${english(stateSentences[state])}`}`;
}

/** Describes an offer's next step. `side` says whether the text is for the owner or for the buyer. */
export function describeNextStep(
  { offerId, sale, price, sealed, outcome, isOnFirstMarket }: OfferView,
  side: TradeSide,
  trust: TradeTrustView,
  home: string,
): string {
  const run = (subcommand: string) => command(`${subcommand} ${offerId}`, home);
  if (isOnFirstMarket) return outcome === null ? 'Vouchsafe ends this trade by itself.' : 'The trade is over.';
  if (sale === undefined)
    return `Not on the chain yet. ${side === 'owner' ? `Your turn: ${run('offer continue')}` : 'Waiting for the owner.'}`;
  const { state, hasTimedOut, isEarlierMarket } = sale;
  if (hasTimedOut) return `The offer has timed out. Settle it with: ${run(side === 'owner' ? 'offer continue' : 'purchase receive')}`;
  if (state === 'open' || state === 'sold') {
    const by = `, until ${formatSeconds(sale.atSeconds)}`;
    if (state === 'open' && side === 'buyer') return `Your turn${by}: ${run('purchase accept')}`;
    if (state === 'open')
      return `Verified by the contract. Waiting for the buyer${by}. You may be offline. To take it back: ${run('offer revoke')}`;
    if (sealed) return `${unjudged} ${side === 'buyer' ? `Your turn${by}: ${run('purchase confirm')}` : 'You may be offline.'}`;
    if (side === 'buyer') return `${silenceSentence(trust, isEarlierMarket)} Your turn${by}: ${run('purchase confirm')}`;
    return `Sold. The buyer's turn to confirm${by}. You may be offline. ${silenceSentence(trust, isEarlierMarket)}`;
  }
  const paid = isFree(price) ? 'Delivered for free.' : 'Paid.';
  const end = state === 'paid' ? paid : describeEnd(state);
  if (!isFree(price) && repaid[side].includes(state))
    return `${end} Withdraw your balance with: ${command('identity withdraw --to ADDRESS', home)}`;
  return state === 'paid' && side === 'buyer' ? `${end} Get the data with: ${run('purchase receive')}` : end;
}

/** The outcomes in which the market credits coins to each side. */
const repaid: Readonly<Record<TradeSide, readonly SaleState[]>> = {
  owner: ['paid', 'no-verdict', 'unsold'],
  buyer: ['at-fault', 'no-verdict'],
};

const factLabels: Readonly<Record<string, string>> = {
  values: 'values',
  empty: 'empty cells',
  emptyPerMillion: 'empty cells per million',
  least: 'the least value',
  greatest: 'the greatest value',
  low1: 'the 1st percentile',
  low5: 'the 5th percentile',
  lowerMedian: 'the median',
  upperMedian: 'the median',
  high5: 'the 95th percentile',
  high1: 'the 99th percentile',
  meanDown: 'the mean',
  meanUp: 'the mean',
  different: 'different values',
  hours: 'hours with a row',
  earliest: 'the earliest time',
  latest: 'the latest time',
  longestGap: 'the longest gap',
  span: 'the time from first to last row',
  mostFrequent: 'the most frequent text',
  share: 'rows per million with the most frequent text',
};

/** Formats a condition's bound, or the value found in the data. A time is shown with its zone, and a measurement with `unit`. */
function formatFigure(figure: string, { kind }: RequirementSlot, { fact }: Claim, unit: string): string {
  if (fact === 'earliest' || fact === 'latest') return Number.isNaN(timeOfBound(figure)) ? figure : describeTime(timeOfBound(figure));
  if ((indexOfFact(kind, fact) ?? 0) < FIRST_MEASURE || unit === '') return figure;
  const days = kind === 'time' ? Number(figure) / DAY_SECONDS : 0;
  return Number.isInteger(days) && days > 0 ? `${days} ${days === 1 ? 'day' : 'days'}` : `${figure} ${unitForPeople(unit)}`;
}

/**
 * Describes one condition.
 * If the owner's column has another `unit` than the request, adds the converted bound: "at most 3 bar (43.51 psi)".
 */
export function describeClaim(slot: RequirementSlot, claim: Claim, unit = unitAsked(slot), own = boundInUnit(slot, claim, unit)): string {
  const bound = formatFigure(boundOf(claim), slot, claim, unitAsked(slot));
  const converted = own === null ? '' : ` (${formatFigure(own, slot, claim, unit)})`;
  return `${factLabels[claim.fact] ?? claim.fact} ${'atMost' in claim ? 'at most' : 'at least'} ${bound}${converted}`;
}

const checkLabels = { proved: 'proved before payment', 'on-delivery': 'checked on delivery' } as const;

/** Describes each condition of one requested column: first its claims, and then its quality tests. `checks` adds when each is checked. */
export function describeConditions(slots: readonly RequirementSlot[], index: number, checks?: Checks): string[] {
  const slot = slots[index] as RequirementSlot;
  const labelled = (text: string, check?: Check | null) => (check ? `${text} [${checkLabels[check]}]` : text);
  return [
    ...slot.claims.map((claim) => labelled(describeClaim(slot, claim), checks && claimCheck(slot, claim, checks, index))),
    ...(slot.tests ?? []).map((test) => labelled(english(describeTest(test, unitAsked(slot), slots)), checks && testCheck(test, checks))),
  ];
}

/** Names a requested column, with its unit. */
export function slotName(slot: RequirementSlot): string {
  return nameForPeople({ title: slot.asks || slot.kind, unit: slot.kind === 'number' ? slot.unit : '' });
}

export function requirementLine({ title, slots, keywords, named, hasUnknownTests }: Requirement): string {
  const lines = slots.map((slot, index) => `${slotName(slot)}: ${describeConditions(slots, index).join(', ') || 'any'}`);
  if (hasUnknownTests) lines.push('quality tests that this version of Vouchsafe cannot read');
  if (named) lines.push('only from owners with a confirmed name');
  return [...(title ? [title] : []), ...lines, ...(keywords.length === 0 ? [] : [`about ${keywords.join(', ')}`])]
    .map(visibleLine)
    .join('; ');
}

/** Prints a warning for each requested column whose unit is misread, because suitable data would then not match the request. */
export function printMisread({ slots }: Requirement): void {
  for (const sentence of slots.flatMap((slot) => misreadUnit(slot) ?? [])) print(`  ${english(sentence)}`);
}

/**
 * Prints the result of a dry run, which is a local check of a dataset against a request.
 * `unitsAccepted` says that the owner accepts how the proof converts doubtful units.
 */
export function printTrial(tried: readonly TriedSlot[], unitsAccepted = false, isForOwner = true): void {
  const line = (mark: string, text: string) => print(`  ${mark}  ${text}`);
  const slots = tried.map(({ slot }) => slot);
  for (const { slot, position, unit, fits, doubt, claims, tests } of tried) {
    const localize = (code: string) => (code === '' ? 'no unit' : unitForPeople(code));
    const markOf = (holds: boolean) => (!holds ? 'FAILS' : doubt === null || unitsAccepted ? 'meets' : 'DOUBT');
    if (doubt !== null) line(fits ? 'DOUBT' : 'FAILS', english(doubt));
    else if (position === null)
      line('FAILS', `no ${slot.kind} column "${slot.asks}"${isForOwner ? '; choose another with --columns' : ''}`);
    else if (!fits)
      line(
        'FAILS',
        `column ${position + 1} (${localize(unit)}) does not measure what "${slot.asks}" (${localize(unitAsked(slot))}) asks for`,
      );
    for (const { claim, holds, found, own } of fits ? claims : []) {
      const asked = found === null ? null : formatFigure(found, slot, claim, unitAsked(slot));
      const recorded = own === null ? null : formatFigure(own.found, slot, claim, unit);
      const value = recorded === null ? asked : doubt === null ? `${asked} (${recorded})` : recorded;
      line(
        markOf(holds),
        `${slot.asks}: ${describeClaim(slot, claim, unit, own?.bound ?? null)}${value === null ? '' : `; found: ${value}`}`,
      );
    }
    for (const [index, test] of (slot.tests ?? []).entries()) {
      const result = tests[index];
      if (result === undefined) continue;
      const found = english(describeFound(test, unitAsked(slot), result.found));
      line(markOf(result.holds), `${slot.asks}: ${english(describeTest(test, unitAsked(slot), slots))}; found: ${found}`);
      for (const fault of result.faults.slice(0, FAULTS_LISTED)) line('     ', `  ${describeFault(fault, unitAsked(slot))}`);
      if (result.faults.length > FAULTS_LISTED) line('     ', '  and in further places');
    }
  }
  if (isForOwner && isMet(tried, true) && !isMet(tried, unitsAccepted))
    print('The units are in doubt. If the buyer does mean the converted bounds above, make the offer with --accept-units.');
}

function describeFault(fault: Fault, unit: string): string {
  const { period, firstRow, lastRow } = fault;
  const ends = period === null ? [`row ${firstRow}`, `row ${lastRow}`] : [describeTime(period.firstMs), describeTime(period.lastMs)];
  const part = fault.part === undefined ? '' : ` (${english(describePart(fault.part))})`;
  return `${[...new Set(ends)].join(' to ')}: ${english(describeReadings(fault, unit))}${part}`;
}

/** Returns the text to show if an offer's state could not be fetched. */
export function describeUnknownStep(error: AppError): string {
  return `The next step is unknown. ${error.text.what}`;
}
