/**
 * Validates the company name that a member asks the network's authorities to confirm for its pseudonym (docs/spec/membership.md).
 * Other members rely on such a name, so it must not contain invisible characters.
 * This file also detects names that mix alphabets, which could imitate another company's name.
 */
import { AppError } from './app-error.ts';
import { isVisibleName, withoutJoiners } from './names.ts';
import { say } from './sentence.ts';

export const NAME_LENGTH_MAX = 200;

/** Characters that show nothing or depend on the font, and piles of accents that cover other lines. */
const unreadable = /[\p{Default_Ignorable_Code_Point}\p{Co}\p{Cs}\u2800]|\p{M}{5}/u;

export function isCompanyName(text: string): boolean {
  if (text.length > NAME_LENGTH_MAX || text !== text.trim().normalize('NFC')) return false;
  return /[\p{L}\p{N}]/u.test(text) && isVisibleName(text) && !unreadable.test(withoutJoiners(text));
}

/** Returns a typed name in the form that is signed. @throws AppError `NAME_INVALID` */
export function companyName(typed: string): string {
  const name = typed.trim().normalize('NFC');
  if (isCompanyName(name)) return name;
  throw new AppError('NAME_INVALID', {
    what:
      name.length > NAME_LENGTH_MAX
        ? say`The name has ${name.length} characters, and at most ${NAME_LENGTH_MAX} are allowed.`
        : say`A name must be one line with a letter or digit, and without invisible characters.`,
    consequence: 'Nothing was changed.',
    remedy: "Type the name as it appears in the company's register entry.",
  });
}

/**
 * Matches every character except the usual Latin letters, accents and punctuation.
 * It lists what is allowed, because no list of look-alike characters is complete.
 */
const rareBesideLatin = /[^ -\u017f\u2010-\u201fƏəẞ€\p{sc=Inherited}]/u;

/**
 * Returns whether a name mixes Latin, Cyrillic or Greek letters with another script.
 * In a Latin name, phonetic letters and unusual symbols also count as another script.
 */
export function mixesScripts(name: string): boolean {
  const decomposed = name.normalize('NFKD');
  if (/\p{sc=Latin}/u.test(decomposed)) return rareBesideLatin.test(decomposed);
  const letters = name.normalize('NFKC').match(/(?!\p{sc=Common})[\p{L}\p{N}]/gu) ?? [];
  return [/\p{sc=Cyrillic}/u, /\p{sc=Greek}/u].some((script) => new Set(letters.map((letter) => script.test(letter))).size > 1);
}
