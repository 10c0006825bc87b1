/**
 * Formats what an offer states about its data, for the buyer: each column's name, unit and precision, and any warnings.
 * The offered columns correspond to the *slots* of the buyer's request, whose conditions are called *claims*.
 */

import { english } from '../../base/sentence.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import { decimalText } from '../../dataset/table/facts.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { furtherColumnLimits } from '../../proofs/conditions/coverage.ts';
import { boundInUnit } from '../../proofs/conditions/in-unit.ts';
import { type Requirement, type RequirementSlot, testsAsked } from '../../proofs/conditions/requirement.ts';
import type { StatedView } from '../../trade/operations/offers.ts';
import { failedTestWarning, falseColumnWarning } from '../../trade/rules/failed-tests.ts';
import { describePrecision } from '../output/precision-text.ts';
import { describeClaim } from './trade-text.ts';

const testLines = {
  proved: 'The quality tests are proved before payment.',
  'partly-proved':
    'Some quality tests are proved before payment. The others are checked on delivery, and the buyer is refunded if one fails.',
  promised: 'The owner promises the quality tests. They are checked on delivery, and the buyer is refunded if one fails.',
  'not-promised': 'This offer cannot be bought, because it does not promise the quality tests. Its owner must offer again.',
  'not-proved': 'This offer cannot be bought, because the proofs of its quality tests are not recorded.',
} as const;

/**
 * Returns a line for each offered column, with the request's bounds converted to that column's unit.
 * The state of the quality tests, warnings and notes about rounding follow.
 */
export function offerLines({ slots }: Requirement, { columns: offered, notes, tests }: StatedView): string[] {
  if (offered === null || notes === null) return [];
  const columns = offered.flatMap(({ title, unit, decimals, rounded }, index) => {
    const slot = slots[index] as RequirementSlot;
    const precision = slot.kind === 'text' ? '' : `, ${describePrecision(decimalText(1n, decimals), rounded)}`;
    const converted = slot.claims.filter((claim) => boundInUnit(slot, claim, unit) !== null);
    return [
      `${nameForPeople({ title, unit })}${precision}`,
      ...converted.map((claim) => `  ${slot.asks}: ${describeClaim(slot, claim, unit)}`),
    ];
  });
  if (tests !== undefined && (tests !== 'promised' || testsAsked({ slots }).length > 0)) columns.push(testLines[tests]);
  columns.push(...furtherColumnLimits({ slots }).map(english));
  return [...columns, ...doubtLines(notes).map((doubt) => `WARNING  ${doubt}`), ...notes.rounding.map(english)];
}

/** Returns all reasons why the proof may not mean what the buyer expects. */
export function doubtLines({ doubts, outliers }: Pick<NonNullable<StatedView['notes']>, 'doubts' | 'outliers'>): string[] {
  return [...doubts, ...outliers].map(english);
}

/** Returns an offer's notes for `--json`, where `doubts` also includes the notes about outliers. */
export function noteFields(notes: StatedView['notes']) {
  return { doubts: notes && doubtLines(notes), rounding: notes?.rounding ?? null };
}

/** Says how received data differs from what its offer stated. */
export function differences(origin: NonNullable<ResponseOf<'market.origin'>>): string[] {
  const { isAsStated, hasFalsePreview, words, failedTest, falseColumn, concealed } = origin;
  return [
    ...(isAsStated === false ? ['Rows or time range differ from what the offer stated.'] : []),
    ...(hasFalsePreview ? ['The data differs from the preview of the offer.'] : []),
    ...(falseColumn === undefined ? [] : [english(falseColumnWarning(words, falseColumn))]),
    ...(failedTest === undefined ? [] : [english(failedTestWarning(words, failedTest))]),
    ...concealed.map((note) => `The offer did not state this rounding: ${english(note)}`),
  ];
}
