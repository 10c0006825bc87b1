/** Parses the keywords that a user types. */
import { normalizeKeyword } from '../../core/dataset/keywords.ts';

/** Splits a text at commas, semicolons and line breaks. Returns the normalized keywords without duplicates. */
export function keywordsOf(text: string): string[] {
  const words = text.split(/[,;\n]/).map(normalizeKeyword);
  return [...new Set(words.filter((word) => word !== ''))];
}
