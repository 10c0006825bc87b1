/**
 * Guards against names of people or companies that imitate other names. This file decides which invisible characters a name may contain,
 * cleans up unconfirmed names for display, and detects names that look alike.
 */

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

export const PRIVATE_NAME_LENGTH_MAX = 80;

/**
 * Cleans up the unconfirmed name that a sender gives itself, so that it is safe to show. The result may be empty. Brackets, quotation marks
 * and symbols are removed, because they could imitate the check mark or the note that the app shows beside a confirmed name.
 */
export function claimedName(text: string): string {
  const plain = withoutJoiners(text.normalize('NFKC'))
    .replace(/[^\p{L}\p{M}\p{N}.,&+/'’-]|\p{Default_Ignorable_Code_Point}|[\u02b9-\u02ff]|['’]{2,}|\p{M}{5,}/gu, ' ')
    .replace(/ +/g, ' ')
    .trim();
  const short = plain.slice(0, PRIVATE_NAME_LENGTH_MAX).replace(/\p{Cs}/u, '');
  return /[\p{L}\p{N}]/u.test(short) ? short.trimEnd() : '';
}

/** The Cyrillic, Greek, Armenian, Cherokee, Lisu and rare Latin characters that pass for each plain letter. */
const lookAlikes = {
  a: 'АаΑαᎪꓮɑᴀ',
  b: 'ВвЬьΒβᏴꓐʙƅ',
  c: 'СсϹϲᏟꓚᴄ',
  d: 'ԀԁᎠꓓᴅĐđÐ',
  e: 'ЕеҽΕεᎬꓰᴇ℮',
  f: 'Ϝꓝꜰƒ',
  g: 'ԌԍցᏀꓖɡɢ',
  h: 'НнҺһΗհᎻꓧʜĦħ',
  j: 'ЈјͿϳᎫꓙȷᴊ',
  k: 'КкΚκᏦꓗĸᴋ',
  l: 'ІіӀӏΙιԼᎥᏞꓲꓡıɩɪǀʟŁłIi1|',
  m: 'МмΜϺᎷꓟᴍ',
  n: 'пΝηոꓠɴ',
  o: 'ОоΟοσՕօꓳᴏØø0',
  p: 'РрΡρᏢꓑᴘ',
  q: 'Ԛԛզ',
  r: 'гᎡᏒꓣʀ',
  s: 'ЅѕՏᏚꓢꜱ',
  t: 'ТтΤτᎢꓔᴛŦŧ',
  u: 'υμՍսꓴᴜ',
  v: 'ѴѵνᏙꓦᴠ',
  w: 'ԜԝѡωᎳꓪᴡ',
  x: 'ХхΧχꓫ×',
  y: 'УуҮүΥγᎩꓬʏ',
  z: 'ΖᏃꓜᴢ',
  3: 'Зз',
  6: 'б',
};
const plainLetters = new Map(Object.entries(lookAlikes).flatMap(([plain, others]) => [...others].map((other) => [other, plain])));

/** Returns the same text for names that differ only in case, accents, spacing, punctuation or common look-alike letters. */
export function nameSkeleton(name: string): string {
  return appearance(name.normalize('NFKD').toUpperCase());
}

/**
 * Returns whether two names look alike. It compares them both as written and in upper case, because the two cases of a letter can resemble
 * different letters: the Greek nu looks like N or v.
 */
export function looksAlike(left: string, right: string): boolean {
  return appearance(left) === appearance(right) || nameSkeleton(left) === nameSkeleton(right);
}

function appearance(name: string): string {
  const plain = (text: string) => text.replace(/./gu, (character) => plainLetters.get(character) ?? character);
  // Replace look-alikes both before and after Unicode decomposition, because decomposing reveals some look-alikes and turns others into
  // letters that look different.
  return plain(plain(name).normalize('NFKD'))
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]|[\p{Lm}\p{Default_Ignorable_Code_Point}\p{sc=Inherited}]/gu, '')
    .replace(/(?<=^|[\d\p{sc=Latin}\p{sc=Cyrillic}\p{sc=Greek}])\p{M}+/gu, '')
    .replaceAll('m', 'rn')
    .replaceAll('w', 'vv');
}
