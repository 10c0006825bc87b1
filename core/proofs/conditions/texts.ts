/** Texts that were asked for. Proofs know them by a number of 63 bits, which another text may share. */
import { textNumber, textNumbers } from '../../dataset/table/facts.ts';
import type { Table } from '../../dataset/table/table.ts';
import type { Requirement } from './words.ts';

/** A text as its number sees it. UTF-8 writes half a surrogate pair as U+FFFD, so these two are the same text. */
const folded = (text: string): string =>
  text
    .toWellFormed()
    .normalize('NFC')
    .trim()
    .replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());

/** The texts that columns had to hold mostly, folded, with the columns that answer. */
export function textsAsked({ slots }: Requirement, positions: readonly number[]): { readonly asked: string; readonly position: number }[] {
  return slots.flatMap(({ kind, claims }, slot) => {
    const claim = kind === 'text' ? claims.find(({ fact }) => fact === 'mostFrequent') : undefined;
    const position = positions[slot];
    return claim === undefined || position === undefined
      ? []
      : [{ asked: folded('atMost' in claim ? claim.atMost : claim.atLeast), position }];
  });
}

/** Whether a column that had to hold a text mostly holds another one with the same number. */
export async function hasTextOfSameNumber(table: Table, requirement: Requirement, positions: readonly number[]): Promise<boolean> {
  for (const { asked, position } of textsAsked(requirement, positions)) {
    const number = textNumber(asked);
    const numberOf = textNumbers();
    for await (const texts of table.texts(position))
      for (const text of texts) if (text !== '' && numberOf(text) === number && folded(text) !== asked) return true;
  }
  return false;
}
