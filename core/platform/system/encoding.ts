/** Turns the bytes of a user's file into text. Only Unicode shows its encoding, so the library chardet guesses any other. */
import { isUtf8 } from 'node:buffer';
import { analyse } from 'chardet';

const CELLS_MAX = 300;
/** chardet judges UTF-16 by this many bytes. Below this confidence, they may be other text with a few NUL bytes. */
const UTF16 = { bytes: 32, confidence: 50 };
/** chardet rates an East Asian encoding only from 11 characters on, which few headers have. So it gets the cells this many times. */
const REPEATS = 11;
/** In Shift-JIS, the usual characters begin with bytes that are rare signs in other encodings. */
const japanese = /[\x81-\x83\x87-\x98][\x80-\xff]/;
/** Western text has no long run of bytes beyond ASCII, no sign inside a word, and hardly ever an Icelandic letter. */
const notWestern = /[\x80-\xff]{4}|[a-z][\x81-\x91\x98-\xa5\xb3\xb9\xbf][a-z]|[ðýþÐÝÞ]/;
/** Control codes, private characters and the replacement character show that an encoding is wrong. */
const invalidCharacter = /[\x80-\x9f\p{Co}\ufffd]/u;
/** chardet reports Greek and Hebrew from Windows by the ISO names, because the letters are the same. */
const windowsNames: Readonly<Record<string, string>> = { 'ISO-8859-7': 'windows-1253', 'ISO-8859-8': 'windows-1255' };

/** Decodes a whole file, and removes its byte-order mark. */
export function decodeText(bytes: Uint8Array): string {
  const unicode = unicodeOf(bytes);
  const isUnicode = unicode !== 'utf-8' || isUtf8(bytes);
  return new TextDecoder(isUnicode ? unicode : guessEncodings(nonAsciiCells(bytes))[0]).decode(bytes);
}

/** Returns the encoding of a text that begins with these bytes, provided that the text is Unicode. */
export function unicodeOf(beginning: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const match = analyse(beginning.subarray(0, UTF16.bytes)).find(({ name }) => name.startsWith('UTF-16'));
  if (match === undefined || match.confidence < UTF16.confidence) return 'utf-8';
  return match.name === 'UTF-16LE' ? 'utf-16le' : 'utf-16be';
}

/** Returns the distinct cells that have bytes beyond ASCII. The other cells, mostly numbers, say nothing about the encoding. */
export function nonAsciiCells(bytes: Uint8Array): readonly Buffer[] {
  const cells = Buffer.from(bytes)
    .toString('latin1')
    .split(/[,;"\t\r\n\0]/);
  const distinct = new Set(cells.filter((cell) => /[\x80-\xff]/.test(cell)));
  return [...distinct].slice(0, CELLS_MAX).map((cell) => Buffer.from(`${cell.slice(0, 1000)}\n`, 'latin1'));
}

/** Returns the possible encodings of cells that are not all UTF-8, the most likely first. The list is never empty. */
export function guessEncodings(cells: readonly Buffer[]): readonly string[] {
  const bytes = Buffer.concat(cells);
  const guesses = analyse(Buffer.alloc(bytes.length * REPEATS, bytes))
    .filter(({ name }) => !/^(ASCII|UTF|ISO-2022)/.test(name))
    .map(({ name }) => new TextDecoder(windowsNames[name] ?? name).encoding);
  // chardet needs whole sentences. It takes a lone `°C` for Chinese, and knows few of the characters in Japanese headers.
  const text = bytes.toString('latin1');
  if (!notWestern.test(text)) guesses.unshift('windows-1252');
  if (japanese.test(text) && guesses.includes('shift_jis')) guesses.unshift('shift_jis');
  const fitting = guesses.filter((encoding) => !invalidCharacter.test(new TextDecoder(encoding).decode(bytes)));
  // A file in UTF-8 may have a few damaged bytes. Any other encoding would garble all its other characters.
  const isDamaged = cells.filter((cell) => isUtf8(cell)).length * 2 >= cells.length || /°[CF]|[a-z][äöüßé]/.test(bytes.toString());
  return [...new Set([...(isDamaged ? ['utf-8'] : []), ...fitting, 'windows-1252', 'utf-8'])];
}
