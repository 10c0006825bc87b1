/** Guesses whether two column names mean the same quantity. The owner still confirms such a column. */
import { titleWithoutUnit } from '../../dataset/units/titles.ts';

/** A shorter word is part of too many others. */
const PART_LENGTH_MIN = 4;

/** Returns whether one name has all words of the other. One shared word is not enough, as "Motor speed" and "Motor current" show. */
export function areSimilarNames(one: string, other: string): boolean {
  const first = wordsOf(one);
  const second = wordsOf(other);
  return hasAll(first, second) || hasAll(second, first);
}

/** Drops the unit, plural endings, and the numbers of long words: `oilTemp2` has "oil" and "temp", but `CO2` stays whole. */
function wordsOf(name: string): string[] {
  const spaced = titleWithoutUnit(name)
    .normalize('NFKC')
    .replaceAll(/(?<=\p{Ll}{2})(?=\p{Lu})/gu, ' ');
  const words = spaced.toLowerCase().match(/[\p{L}\p{M}]{3,}|\p{L}+\p{N}*/gu) ?? [];
  return words.map((word) => word.replace(/(?<=.{4})(?:e[ns]?|s)$/u, ''));
}

function hasAll(words: readonly string[], sought: readonly string[]): boolean {
  // Only the last word can be an abbreviation. Earlier words tend to name the machine, as in "Press position".
  const last = words.at(-1) ?? '';
  const has = (word: string) => words.some((own) => own === word || isPartOf(word, own)) || isPartOf(last, word);
  return sought.length > 0 && sought.every(has);
}

function isPartOf(part: string, word: string): boolean {
  return part.length >= PART_LENGTH_MIN && (word.startsWith(part) || word.endsWith(part));
}
