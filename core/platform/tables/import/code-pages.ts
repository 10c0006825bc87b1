/** Finds the encoding of a text that is neither UTF-8 nor UTF-16. Such a text does not name its encoding, so the result is a guess. */

import { TextDecoder } from 'node:util';
import { say } from '../../../base/sentence.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import { assume, type Question } from '../../../dataset/import/plan.ts';

export type Encoding = NonNullable<ImportOptions['encoding']>;

/** The encodings that are detected: the name in jschardet, and a weight that favours those that are common in data files. */
const codePages: readonly (readonly [Encoding, string, number])[] = [
  ['windows-1252', 'cp1252', 1.2],
  ['windows-1250', 'cp1250', 1],
  ['windows-1251', 'cp1251', 1],
  ['shift_jis', 'cp932', 1.5],
  ['gb18030', 'gb18030', 1.5],
  ['big5', 'big5hkscs', 1.5],
  ['euc-kr', 'cp949', 1.5],
  ['euc-jp', 'euc_jis_2004', 1.5],
  ['windows-1253', 'cp1253', 0.9],
  ['windows-1254', 'cp1254', 0.9],
  ['windows-1255', 'cp1255', 0.9],
  ['windows-1256', 'cp1256', 0.9],
  ['windows-1257', 'cp1257', 0.8],
  ['windows-874', 'cp874', 0.9],
  ['iso-8859-2', 'iso8859-2', 0.9],
  ['koi8-r', 'koi8-r', 0.7],
  ['ibm866', 'cp866', 0.7],
  ['macintosh', 'mac-roman', 0.5],
];
const CELLS_MAX = 300;
const EXAMPLE_LENGTH = 40;
/**
 * The user need not confirm a guess that is based on at least `bytes` non-ASCII bytes, and whose score is more than `lead` times the next
 * best.
 */
const SURE = { bytes: 100, lead: 2 };
/**
 * Common Western characters, such as in °C, µm or German words.
 * If a text has no others, Windows-1252 is safe: other code pages either have the same letters for these bytes, or would make no word.
 */
const western =
  /[°º](?=[CFK]|[^\x80-\uffff]|$)|µ(?=[A-Za-z])|(?<=[ms])[²³]|(?<![^\s\d([])[€£]|(?<=[A-Za-z])[äöüßéÄÖÜÉ]{1,2}|[äöüéÄÖÜÉ](?=[A-Za-z])/g;
/** Control codes, private characters and the replacement character show that the encoding is wrong. */
const invalidCharacter = /[\x80-\x9f\p{Co}\ufffd]/u;
/** Words rarely mix alphabets, and rarely have a capital after a small letter. */
const oddWord = /[a-z][\p{sc=Cyrl}\p{sc=Grek}\p{sc=Hebr}\p{sc=Arab}\p{sc=Thai}]|(?![\p{ASCII}µ])\p{Ll}(?!\p{ASCII})\p{Lu}/u;
const eastern = /[\p{sc=Han}\p{sc=Hang}\p{sc=Kana}]/u;

/** Returns `Windows-1252` for `windows-1252`, and `EUC-KR` for `euc-kr`. */
export function encodingName(encoding: Encoding): string {
  return /^(win|mac|big)/.test(encoding)
    ? encoding.replace(/^./, (first) => first.toUpperCase())
    : encoding
        .toUpperCase()
        .replace(/[LB]E$/, '')
        .replace('SHIFT_', 'Shift-');
}

/**
 * Guesses the encoding from whole lines of a file.
 * If the guess is uncertain, also returns a question for the user, which shows the text in each possible encoding.
 */
export async function codePageOf(lines: Uint8Array): Promise<{ readonly encoding: Encoding; readonly questions: readonly Question[] }> {
  const bytes = nonAsciiCells(lines);
  const decoded = (encoding: Encoding) => new TextDecoder(encoding).decode(bytes);
  if (countNonAscii(decoded('windows-1252').replaceAll(western, '')) === 0) return { encoding: 'windows-1252', questions: [] };
  const ranked = await rankedTexts(bytes);
  const possible = ranked.filter(
    ({ text }, rank) => !invalidCharacter.test(text) && ranked.findIndex((other) => other.text === text) === rank,
  );
  // A file in UTF-8 may have a few damaged bytes. Any other encoding would garble all its other characters.
  const utf8 = decoded('utf-8');
  const isDamaged = countNonAscii(utf8.replaceAll('\ufffd', '')) > countNonAscii(utf8) / 2 || utf8.search(western) >= 0;
  if (isDamaged || possible.length === 0) possible.unshift({ encoding: 'utf-8', score: 0, text: utf8 });
  const [best, second] = possible as [(typeof possible)[number], ...typeof possible];
  const isSure = countNonAscii(bytes.toString('latin1')) >= SURE.bytes && best.score > SURE.lead * (second?.score ?? 0);
  if (isSure || second === undefined) return { encoding: best.encoding, questions: [] };
  const cells = possible.map(({ text }) => text.match(/\S*\P{ASCII}\S*/gu) ?? []);
  const choices = possible.map(({ encoding }, rank) => {
    const differing = cells[rank]?.filter((cell, index) => cell !== cells[rank === 0 ? 1 : 0]?.[index]) ?? [];
    return say`${[...differing.join(', ')].slice(0, EXAMPLE_LENGTH).join('')} (${encodingName(encoding)})`;
  });
  const about = say`The file does not name its encoding. Which of these texts is right?`;
  const importOptions = possible.map(({ encoding }) => ({ encoding }));
  return { encoding: best.encoding, questions: [assume(['encoding'], about, choices, importOptions)] };
}

/**
 * Returns the distinct cells that have bytes beyond ASCII, one on each line.
 * The other cells are mostly numbers, which would dilute the statistics from which the encoding is guessed.
 */
function nonAsciiCells(lines: Uint8Array): Buffer {
  const cells = Buffer.from(lines)
    .toString('latin1')
    .split(/[,;"\t\r\n]/);
  return Buffer.from([...new Set(cells.filter((cell) => /[\x80-\xff]/.test(cell)))].slice(0, CELLS_MAX).join('\n'), 'latin1');
}

function countNonAscii(text: string): number {
  return text.match(/\P{ASCII}/gu)?.length ?? 0;
}

/**
 * Decodes the bytes with each code page, the most likely first.
 * The library is loaded only here, because few files need its large tables.
 */
async function rankedTexts(bytes: Uint8Array): Promise<{ readonly encoding: Encoding; readonly text: string; readonly score: number }[]> {
  const { chardet } = await import('jschardet');
  const includeEncodings = codePages.map(([, name]) => name);
  const found = chardet.detectAll(bytes, { includeEncodings, ignoreThreshold: true, compatNames: false });
  // In a Latin text, non-ASCII bytes appear isolated among lower-case ASCII letters.
  // An East Asian encoding would wrongly pair them with those letters.
  const rest = new TextDecoder('windows-1252').decode(bytes).replaceAll(western, '');
  const isLatin = countNonAscii(rest.replaceAll(/(?<=[a-z])\P{ASCII}{1,2}(?!\P{ASCII})|(?<!\P{ASCII})\P{ASCII}(?=[a-z]{2})/gu, '')) === 0;
  return codePages
    .map(([encoding, name, weight]) => {
      const text = new TextDecoder(encoding).decode(bytes);
      const confidence = found.find((each) => each.encoding === name)?.confidence ?? 0;
      return { encoding, text, score: weight * confidence * (oddWord.test(text) ? 0.3 : 1) * (isLatin && eastern.test(text) ? 0.01 : 1) };
    })
    .toSorted((left, right) => right.score - left.score);
}
