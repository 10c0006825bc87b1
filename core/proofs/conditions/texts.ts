/**
 * A buyer can require that a given text is the most frequent text in a column.
 * This module detects whether a different text in that column has the same hash.
 * A proof cannot tell colliding texts apart, because it identifies a text only by a 63-bit hash (`textNumber`).
 */
import { textNumber, textNumbers } from '../../dataset/table/facts.ts';
import type { Table } from '../../dataset/table/table.ts';
import { boundOf, type Requirement } from './requirement.ts';

/** Normalizes a text in the same way as `textNumber`. A lone surrogate becomes U+FFFD, as it does in UTF-8. */
const normalizeText = (text: string): string =>
  text
    .toWellFormed()
    .normalize('NFC')
    .trim()
    .replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());

/** Returns the normalized text of each `mostFrequent` condition, with the position of its column. */
export function textsAsked({ slots }: Requirement, positions: readonly number[]): { readonly asked: string; readonly position: number }[] {
  return slots.flatMap(({ kind, claims }, slot) => {
    const claim = kind === 'text' ? claims.find(({ fact }) => fact === 'mostFrequent') : undefined;
    const position = positions[slot];
    return claim === undefined || position === undefined ? [] : [{ asked: normalizeText(boundOf(claim)), position }];
  });
}

/** Returns whether a column contains a text that differs from the requested text but has the same hash. */
export async function hasCollidingText(table: Table, requirement: Requirement, positions: readonly number[]): Promise<boolean> {
  for (const { asked, position } of textsAsked(requirement, positions)) {
    const number = textNumber(asked);
    const numberOf = textNumbers();
    for await (const texts of table.texts(position))
      for (const text of texts) if (text !== '' && numberOf(text) === number && normalizeText(text) !== asked) return true;
  }
  return false;
}
