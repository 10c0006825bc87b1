/**
 * A customer agrees to send certain series of a machine to its maker, at a certain rate and from a certain time.
 * The maker can issue a new invitation that asks for more. This file finds what goes beyond the earlier consent, so the customer can
 * decide on it (rule I8 in docs/spec/invited-fleets.md).
 */
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { intervalText } from '../../../dataset/table/intervals.ts';
import { type TemplateColumn, takeOf } from '../../feeds/rules/template.ts';
import type { Cadence } from '../../periods/rules/periods.ts';

export interface AgreedSeries {
  readonly series: string;
  readonly title: string;
  /** The interval between rows, and the rule that gives each row its value. Null means every reading. */
  readonly every: Cadence['every'];
  readonly fromMs: number;
}

export interface Consent {
  readonly source: string;
  readonly sent: readonly AgreedSeries[];
  readonly cadence: Pick<Cadence, 'periodSeconds' | 'zone'>;
  /** The hash of the terms of use. */
  readonly terms: Hex | null;
}

/** Lists how `asked` goes beyond the consent for the same machine. */
export function changesOfMachine(agreed: Consent, asked: Consent): Sentence[] {
  const changes = asked.sent.flatMap((next) => {
    const ofSeries = agreed.sent.filter(({ series }) => series === next.series);
    const before = ofSeries.find(({ every }) => every?.take === next.every?.take) ?? ofSeries[0];
    if (before === undefined || agreed.source !== asked.source)
      return say`The series "${next.series}" would be sent. You did not choose it for this machine before.`;
    return [...rateChanges(before, next), ...startChanges(before, next)];
  });
  return [...changes, ...sharedChanges(agreed, asked)];
}

/** Lists how a further machine goes beyond the machine whose choice it follows. The further machine has its own series and start. */
export function changesFromModel(model: Consent, asked: Consent): Sentence[] {
  const changes = asked.sent.flatMap((next) => {
    const before = model.sent.find(({ title }) => title === next.title);
    return before === undefined ? [] : rateChanges(before, next);
  });
  return [...changes, ...addedRules(model, asked), ...sharedChanges(model, asked)];
}

/** Lists what a further machine would send of a series beyond its model's columns, such as the maximum beside the mean. */
export function addedRules(model: Consent, asked: Consent): Sentence[] {
  const inModel = ({ title }: AgreedSeries) => model.sent.find((each) => each.title === title);
  return asked.sent.flatMap((next) => {
    const [before] = asked.sent.filter(({ series }) => series === next.series).flatMap((each) => inModel(each) ?? []);
    return before === undefined || inModel(next) ? [] : rateChanges(before, next);
  });
}

/** A rate is covered if its rows only combine whole rows of the agreed rate, by the same rule. */
function rateChanges({ every: agreed }: AgreedSeries, { series, every }: AgreedSeries): Sentence[] {
  if (agreed === null || (every?.take === agreed.take && every.ms % agreed.ms === 0)) return [];
  return [say`For "${series}", the maker would get ${describeRate(every)}. You agreed to send ${describeRate(agreed)}.`];
}

function startChanges(agreed: AgreedSeries, { series, fromMs }: AgreedSeries): Sentence[] {
  if (fromMs >= agreed.fromMs) return [];
  return [say`The series "${series}" would be sent from ${new Date(fromMs)} on. You agreed to a start at ${new Date(agreed.fromMs)}.`];
}

function sharedChanges(agreed: Consent, asked: Consent): Sentence[] {
  const changes: Sentence[] = [];
  // Every member sees which periods are delivered, so other periods can show more exactly when the machine ran.
  if (asked.cadence.periodSeconds % agreed.cadence.periodSeconds !== 0 || asked.cadence.zone !== agreed.cadence.zone)
    changes.push(say`The readings would be sent in periods of ${describePeriod(asked)} instead of ${describePeriod(agreed)}.`);
  if (asked.terms !== agreed.terms) changes.push(say`The terms of use differ from those under which you agreed.`);
  return changes;
}

function describePeriod({ cadence: { periodSeconds, zone } }: Consent): string {
  const length = intervalText(1000 * periodSeconds);
  return zone === null ? length : `${length} (${zone})`;
}

/** Says what a column gets of its series, such as "the mean of each 1min". */
export function describeRule(column: TemplateColumn, cadence: Cadence): Sentence {
  return describeRate(cadence.every && { ms: cadence.every.ms, take: takeOf(column, cadence) ?? cadence.every.take });
}

function describeRate(every: Cadence['every']): Sentence {
  if (every === null) return say`every reading`;
  const interval = intervalText(every.ms);
  return {
    mean: say`the mean of each ${interval}`,
    min: say`the lowest value of each ${interval}`,
    max: say`the highest value of each ${interval}`,
    last: say`the last value of each ${interval}`,
  }[every.take];
}
