/**
 * Rewrites rare date and time formats in imported files into a format that the main parser, `TimeScanner`, can read. This runs only after
 * the first attempt to parse has failed. A comment that consists of examples shows the input that the next pattern handles.
 */

/** Any sign may separate the parts of a date whose year has four digits: `30 01 2024`, `2024_01_30`, `30\01\2024`. */
const oddDate = /^(?=(?:19|20)\d\d\D|\d\d?\D+\d\d?\D+(?:19|20)\d\d(?!\d))(\d{1,4})([^\p{L}\d]{1,3})(\d\d?)\2(\d{1,4})(?!\d)/u;
/** Matches a date such as `30012024`. This cannot be a date that starts with the year, because its month would then be 19 or 20. */
const packedDate = /^([0-3]\d)([0-3]\d)((?:19|20)\d\d)(?=$|[ _T]\d)/;
/**
 * Matches the milliseconds in `08:00:00;250`, `08:00:00 250ms` and `08:00:00 (250)`.
 * Three digits are required, because fewer could be hundredths, frames or unpadded milliseconds.
 */
const oddFraction = /(?<=\d:\d\d:\d\d)(?:[;:'_ ]| ?\()(\d{3})(?:[ .:]?(\d{3}))?(\d{3})?(?: ?ms)?\)?(?=$| ?[A-Z+-])/;
/** `08:00:00.250.125` has milliseconds and microseconds. */
const groupedFraction = /(?<=\d:\d\d:\d\d[.,]\d{3})[.,'](?=\d{3}$)/;
/** `08h00m00s` */
const letteredClock = /(?<!\d)(\d\d?) ?h ?(\d\d) ?m(?:in)?(?: ?(\d\d(?:[.,]\d+)?) ?s)?$/;

/** The words for a.m. and p.m. in the regional formats of Windows and Unicode. */
const morningWords = 'a\\.? ?m|上午|早上|凌晨|午前|오전|vorm|vormittags|π\\.?μ|ÖÖ|SA|ص|dop|ДП|fm|PG|पूर्वाह्न';
const afternoonWords = 'p\\.? ?m|下午|晚上|午後|오후|nachm|nachmittags|μ\\.?μ|ÖS|CH|م|odp|ПП|em|PTG|अपराह्न';
const afternoon = new RegExp(`^(?:${afternoonWords})\\.?$`, 'iu');
const halfWord = `(?<![a-z])((?:${morningWords}|${afternoonWords})\\.?)(?![a-z])`;
const twelveHours = '(?<![\\d:])(\\d\\d?)((?::\\d\\d?){1,2}(?:[.,]\\d+)?|(?:\\.\\d\\d){1,2}$|[時时点시](?: ?\\d\\d?[分분秒초]?){0,2})';
const halfAlone = new RegExp(`^${halfWord}$`, 'iu');
// Before a time, `Sa` is the German Saturday.
const halfBefore = new RegExp(`(?!sa)${halfWord}\\s?${twelveHours}`, 'iu');
const halfAfter = new RegExp(`${twelveHours}\\s?${halfWord}`, 'iu');

/** Returns which half of the day a word such as `p.m.` or `오후` names, or null for any other text. */
export function halfOfDay(word: string): 'AM' | 'PM' | null {
  if (afternoon.test(word)) return 'PM';
  return halfAlone.test(word) ? 'AM' : null;
}

/** Japanese counts the hours of each half from 0, so `午後0:30` is 12:30 PM. */
function englishClock(hour: string, rest: string, word: string): string {
  const isMidnight = word === '晚上' && hour === '12';
  return ` ${Number(hour) || 12}${rest} ${isMidnight ? 'AM' : halfOfDay(word)}`;
}

const rewrites: readonly (readonly [RegExp, string])[] = [
  // Removes brackets as in `[2024-01-30 08:00]`, a spreadsheet's leading apostrophe, or the `DT#` prefix of industrial controllers.
  [/^\[(.*)\]$|^(?:'|L?DTL?#)(.*)$/, '$1$2'],
  // Removes the name of the zone, which Java, JavaScript and Go write after the offset.
  [/(Z|[+-]\d\d:?\d\d)(?:\[.*\]| \(.*\)| [A-Z]{3,5})$/, '$1'],
  // `08:00 GMT+7h`
  [/(?<=(?:UTC|GMT) ?[+-][\d:]{1,5}) ?h(?=\)?$)/, ''],
  // `08:00 (CET)`, `08:00 (UTC+1)`
  [/ ?\(([A-Z]{2,5}(?:[+-][\d:]+)?)\)$/, ' $1'],
  // Removes the day of the week from `2024年1月30日(火)`, `2024年1月30日 星期二` and `2024년 1월 30일 화요일`.
  [/\([月火水木金土日월화수목금토일]\)|.曜日|(?:星期|[周週]).|.요일/, ' '],
  [/^(\d{4})[年년] ?(\d)[月월]$/, '$1-0$2'],
  // `2024. 1. 30. 8:00`, as in Korea and Hungary
  [/^(\d{1,4})\. ?(\d\d?)\. ?(\d{1,4})\.(?= |$)/, '$1.$2.$3'],
  // `January 30th 2024 at 8:00`, `Jan 30, 2024 @ 08:00`
  [/(?<=\d)(?:st|nd|rd|th)\b| (?:at|um|@)(?= )/g, ''],
  [oddDate, '$1-$3-$4'],
  // `30/01 2024`, `30/1-2024`
  [/^(\d\d?)\/(\d\d?)[- ]((?:19|20)\d\d)(?!\d)/, '$1-$2-$3'],
  [packedDate, '$1-$2-$3'],
  // A year of two digits needs a time of day beside it: `30 01 24 08:00`, `240130 08:00`.
  [/^(\d\d)([ _\\]?)(\d\d)\2(\d\d)(?=[ _T]\d\d?:\d\d)/, '$1-$3-$4'],
  // `2024-01-30_08-00-00`
  [/(?<=.{8})[-_ T](\d\d)([-_])(\d\d)\2(\d\d)$/, ' $1:$3:$4'],
  // `20240130_080000.123`
  [/^(\d{8})[_T ](\d\d)(\d\d)(\d\d)\b/, '$1 $2:$3:$4'],
  [/(?<=.{7}\d)_(?=\d)/, ' '],
  // `2024013008:15`
  [/^(\d{8})(\d\d:\d\d)$/, '$1 $2'],
  // `08:00:00 30.01.2024`
  [/^(\d\d?:[\d:.]+(?: [AP]M)?),? (\S{8,11})$/, '$2 $1'],
];

/** The year before the first year of each era in Japan and Taiwan. */
const eras: Readonly<Record<string, number>> = { 令和: 2018, 平成: 1988, 昭和: 1925, 民國: 1911 };
const eraYear = /^(令和|平成|昭和|民國) ?(\d{1,3}|元)(?=年)/;

export function respelled(text: string): string {
  // .NET writes dates in JSON as `/Date(1706601600000)/`.
  const milliseconds = /^\/Date\((\d{12,13})(?:[+-]\d{4})?\)\/$/.exec(text)?.[1];
  if (milliseconds !== undefined) return new Date(Number(milliseconds)).toISOString();
  // Unicode normalization replaces full-width digits and punctuation with ordinary ones.
  const plain = text.normalize('NFKC').replace(eraYear, (_, era: string, year: string) => String((eras[era] ?? 0) + (Number(year) || 1)));
  return respelledClock(rewrites.reduce((result, [pattern, replacement]) => result.replace(pattern, replacement), plain));
}

export function respelledClock(text: string): string {
  return text
    .replace(oddFraction, '.$1$2$3')
    .replace(halfAfter, (_, hour: string, rest: string, word: string) => englishClock(hour, rest, word))
    .replace(halfBefore, (_, word: string, hour: string, rest: string) => englishClock(hour, rest, word))
    .replace(groupedFraction, '')
    .replace(letteredClock, (_, hour: string, minute: string, second = '00') => `${hour}:${minute}:${second}`);
}

/**
 * Returns whether a short text may be a date in a rare format.
 * This check avoids rewriting most short texts, which are numbers and occur very often in a table.
 */
export function isOddDate(text: string): boolean {
  return text.length >= 8 && (oddDate.test(text) || packedDate.test(text) || text.includes('/'));
}

/** Matches the sign or word between the two ends of a span. A hyphen or slash without spaces counts only after a time of day. */
const between = /\s(?:-|to|bis|tot|until)\s|\s?[–—~～〜]\s?|(?<=:\S{2,16})\/|(?<=\d:\d\d(?: ?[AP]M)?)-(?=\d\d?[:./-]|\d{4}[/-])/i;

/** Matches the end of `2024-01-30 08:00-09:00`. Only the other rows show whether this is a span, or a time with the offset -09:00. */
export const tightSpan = /(\s\d\d?:\d\d)-(\d\d?:\d\d)$/;

/**
 * Splits a time span such as `30.01.2024 08:00 - 08:15 CET` into start and end.
 * If only the end has a zone or AM/PM, these are added to the start.
 */
export function spanStart(text: string): { readonly start: string; readonly end: string } | null {
  const found = between.exec(text);
  if (found === null) return null;
  const start = text.slice(0, found.index).trim();
  const end = text.slice(found.index + found[0].length).trim();
  const [, startHour] = /(?<![:\d+-])(\d\d?):\d\d(?::\d\d)?$/.exec(start) ?? [];
  const [, endHour, half, zone = ''] = /(\d\d?):\d\d(?::\d\d)?(?: ?([AP])M)?(.*)$/i.exec(end) ?? [];
  if (startHour === undefined || half === undefined) return { start: startHour === undefined ? start : start + zone, end };
  // `11:45 - 12:00 PM` starts in the morning.
  const isAfternoon = (half.toUpperCase() === 'P') === Number(startHour) % 12 <= Number(endHour) % 12;
  return { start: `${start} ${isAfternoon ? 'PM' : 'AM'}${zone}`, end };
}
