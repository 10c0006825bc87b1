/**
 * Guesses whether two column names mean the same quantity, such as "oilTemp2" and "Oil temperature".
 * This helps to match an owner's columns to a buyer's request when the titles differ. The owner must still confirm such a match.
 */
import { titleWithoutUnit } from '../../dataset/units/titles.ts';

/** The minimum length for a word to match the start or end of another word. Shorter words would match too often. */
const PART_LENGTH_MIN = 4;

/** Returns whether one name has all words of the other. One shared word is not enough, as "Motor speed" and "Motor current" show. */
export function areSimilarNames(one: string, other: string): boolean {
  const first = splitIntoWords(one);
  const second = splitIntoWords(other);
  return hasAll(first, second) || hasAll(second, first);
}

/**
 * Splits a name into lower-case words. Drops the unit, plural endings, and digits after words of three or more letters: `oilTemp2` gives
 * "oil" and "temp", but `CO2` stays whole.
 */
function splitIntoWords(name: string): string[] {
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
