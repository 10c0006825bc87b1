/**
 * Normalizes the keywords that describe a dataset. Keywords are hashed, so different spellings, such as upper and lower case,
 * must first be brought into one form. The app also uses this module to check input while the user types.
 */

/** Returns a keyword in the form in which it is hashed: Unicode NFC, trimmed and in lower case. The function is idempotent. */
export function normalizeKeyword(keyword: string): string {
  return keyword.normalize('NFC').toLowerCase().normalize('NFC').trim();
}
