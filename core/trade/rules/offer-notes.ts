/**
 * Writes the warnings that a buyer sees before buying an offer. They say where the data may differ from what was measured or requested:
 * units that may mean something else, outliers that the owner's import removed, and columns that it rounded.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import { isFineRounding, precisionOf, roundingNote, timeStepOf } from '../../dataset/table/rounding.ts';
import { outlierNotes, type StatedOutliers } from '../../platform/rules/market/stated-outliers.ts';
import type { ColumnMapping } from '../../proofs/conditions/column-mapping.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import { unitDoubt } from '../../proofs/conditions/unit-doubt.ts';
import { listedIn, type StatedRounding } from './offer-description.ts';

export interface OfferNotes {
  /** The reasons why the proof may not mean what the buyer requested. */
  readonly doubts: Sentence[];
  /** Notes on outliers that the owner's import treated as missing values. */
  readonly outliers: Sentence[];
  /** What the owner's import rounded. */
  readonly rounding: Sentence[];
  readonly isRounded: boolean;
  /** Whether some rounding is coarse enough for a warning. */
  readonly isCoarse: boolean;
}

/**
 * Returns the warnings for one offer. `slots` are the requested columns, and `mapping` has the offered column for each of them.
 * `statement` is what the owner declares about rounding.
 * It is null if the offer declares nothing, and `hidden` is the note for an offer that hides these details on purpose.
 */
export function offerNotes(
  { slots }: Requirement,
  mapping: ColumnMapping,
  statement: StatedRounding | { readonly hidden: Sentence } | null,
  outliers?: StatedOutliers,
): OfferNotes {
  const isHidden = statement !== null && 'hidden' in statement;
  const stated = isHidden ? null : statement;
  const offered = slots.map((slot, index) => ({ slot, column: mapping.columns[index] as ColumnMapping['columns'][number] }));
  const requestedColumnNotes = offered.flatMap(({ slot, column }) => roundingNote({ ...column, kind: slot.kind }) ?? []);
  const otherColumnNotes = stated === null ? [] : otherRounding(stated, mapping);
  const rounding = [
    ...requestedColumnNotes,
    ...(requestedColumnNotes.length > 0 ? [say`The proof is about the rounded values.`] : []),
    ...otherColumnNotes,
  ];
  if (isHidden) rounding.push(statement.hidden);
  else if (stated === null) rounding.push(say`The offer does not say whether columns that you did not request are rounded.`);
  else if (rounding.length === 0) rounding.push(say`The owner states that no column is rounded.`);
  else if (otherColumnNotes.length === 0) rounding.push(say`The owner states that no other column is rounded.`);
  const titleAt = (position: number) => mapping.columns.find((column) => column.position === position)?.title;
  const isCoarse = offered.some(({ slot, column }) => column.rounded && !isFineRounding(column.decimals, boundsOf(slot)));
  return {
    doubts: offered.flatMap(({ slot, column }) => unitDoubt(slot, column) ?? []),
    outliers: outlierNotes(outliers, titleAt),
    rounding,
    isRounded: requestedColumnNotes.length + otherColumnNotes.length > 0,
    isCoarse: isCoarse || (stated !== null && otherColumnNotes.length > 0 && !isAllFine(stated)),
  };
}

function boundsOf({ claims }: Requirement['slots'][number]): number[] {
  return claims.flatMap((claim) => ('atMost' in claim ? Number(claim.atMost) : 'atLeast' in claim ? Number(claim.atLeast) : []));
}

function isAllFine(stated: StatedRounding): boolean {
  const places = [...listedIn(stated).values()];
  return places.length >= stated.count && places.every((decimals) => isFineRounding(decimals));
}

/** Describes the rounded columns that the buyer did not request. */
function otherRounding(stated: StatedRounding, { columns }: ColumnMapping): Sentence[] {
  const listed = listedIn(stated);
  const known = new Set([...listed.keys(), ...columns.flatMap(({ position, rounded }) => (rounded ? position : []))]);
  for (const { position } of columns) listed.delete(position);
  const notes: Sentence[] = [];
  if (stated.time !== null && listed.delete(stated.time.position))
    notes.push(say`The owner states that the times are rounded to the nearest ${timeStepOf(stated.time.decimals)}.`);
  for (const [decimals, entries] of Map.groupBy(listed, ([, places]) => places)) {
    const numbers = formatRanges(entries.map(([position]) => position + 1));
    const precision = precisionOf(decimals);
    notes.push(
      entries.length === 1
        ? say`The owner states that column ${numbers}, which you did not request, is rounded to ${precision}.`
        : say`The owner states that the columns ${numbers}, which you did not request, are rounded to ${precision}.`,
    );
  }
  if (stated.count > known.size)
    notes.push(
      say`The owner states that more columns are rounded (${stated.count - known.size}). After delivery, you see how much they are rounded.`,
    );
  return notes;
}

/** Writes ascending numbers as `1–3, 7`. */
function formatRanges(numbers: readonly number[]): string {
  const all = new Set(numbers);
  return numbers
    .flatMap((number) => {
      if (!all.has(number - 1)) return `, ${number}`;
      return all.has(number + 1) ? [] : `–${number}`;
    })
    .join('')
    .slice(2);
}
