/**
 * Estimates a passphrase's strength from its length and the kinds of characters in it. No dictionary is used.
 * The estimate is only a hint for the user. The encryption code decides whether to accept the passphrase.
 */

/** Returns a score from 1 (weak) to 4 (strong). */
export function strengthOf(text: string): 1 | 2 | 3 | 4 {
  const kinds = [/\p{Ll}/u, /\p{Lu}/u, /\p{N}/u, /[^\p{L}\p{N}]/u].filter((kind) => kind.test(text)).length;
  const alphabet = [0, 26, 40, 60, 80][kinds] ?? 26;
  // Repeated characters add little strength, so cap the length at twice the number of distinct characters.
  const worth = Math.min(text.length, new Set(text).size * 2);
  const bits = worth * Math.log2(Math.max(2, alphabet));
  if (bits < 50) return 1;
  if (bits < 75) return 2;
  if (bits < 100) return 3;
  return 4;
}
