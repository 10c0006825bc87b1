/** Decides which invisible characters the name of a person or a company may contain, and which names look alike. */

const joiningLetter = String.raw`(?=[\p{L}\p{M}])[\p{scx=Arabic}\p{scx=Syriac}\p{scx=Nko}\p{scx=Mongolian}]`;
/** The sign that removes a consonant's vowel, in the scripts of South and Southeast Asia. */
const virama = String.raw`[\u094d\u09cd\u0a4d\u0acd\u0b4d\u0bcd\u0c4d\u0ccd\u0d4d\u0dca\u1039\u103a\u17d2]`;
const wordBreak = new RegExp(String.raw`(?<=${joiningLetter})\u200c(?=${joiningLetter})`, 'gu');

/**
 * Matches a zero-width joiner or non-joiner where a script uses it: within a Persian word, beside a virama, or between two emoji.
 * Anywhere else, it would only make two different names look the same.
 */
const neededJoiner = new RegExp(
  [
    wordBreak.source,
    String.raw`(?<=\p{L}\p{M}?${virama})[\u200c-\u200d]`,
    String.raw`(?<=\p{L})\u200d(?=${virama})`,
    String.raw`(?<=\p{Extended_Pictographic}[\ufe0f\p{Emoji_Modifier}]?)\u200d(?=\p{Extended_Pictographic})`,
  ].join('|'),
  'gu',
);

/** Returns whether the text is one line whose only invisible characters are joiners that its script needs. */
export function isVisibleName(text: string): boolean {
  return !/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(text.replace(neededJoiner, ''));
}

/** Returns the nearest spelling for programs that refuse all joiners. A space keeps the parts of a Persian word apart. */
export function withoutJoiners(text: string): string {
  return text.replace(wordBreak, ' ').replace(neededJoiner, '');
}

/** Latin letters, each with the digits and the Latin, Cyrillic and Greek letters that resemble it in upper or lower case. */
const lookAlikes = 'aаα bвβ cс dԁ eеε hнһη jј kкκ l1iıіӏι mмμ nν o0оο pрρ qԛ sѕ tтτ wԝ xхχ yуυ zζ'.split(' ');

/** Returns the same text for names that differ only in case, spacing, invisible characters or common look-alike letters. */
export function nameSkeleton(name: string): string {
  return name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\s\u2800\p{Default_Ignorable_Code_Point}]/gu, '')
    .replace(/./gu, (letter) => lookAlikes.find((group) => group.includes(letter))?.[0] ?? letter);
}
