/** Rewrites rare time formats into a format that `TimeScanner` can parse. This runs only after the first attempt to parse has failed. */

const rewrites: readonly (readonly [RegExp, string])[] = [
  // Removes brackets as in `[2024-01-30 08:00]`, a spreadsheet's leading apostrophe, or the `DT#` prefix of industrial controllers.
  [/^\[(.*)\]$|^(?:'|L?DTL?#)(.*)$/, '$1$2'],
  // Removes the name of the zone, which Java, JavaScript and Go write after the offset.
  [/(Z|[+-]\d\d:?\d\d)(?:\[.*\]| \(.*\)| [A-Z]{3,5})$/, '$1'],
  // `January 30th 2024 at 8:00`, `Jan 30, 2024 @ 08:00`
  [/(?<=\d)(?:st|nd|rd|th)\b| (?:at|um|@)(?= )/g, ''],
  // `2024:01:30 08:00`, `2024 01 30 08:00`
  [/^(\d{4})([:_ ])(\d\d)\2(\d\d)(?=[ _]\d\d[-:_])/, '$1-$3-$4'],
  // `2024-01-30_08-00-00`
  [/(?<=.{8})[-_ T](\d\d)([-_])(\d\d)\2(\d\d)$/, ' $1:$3:$4'],
  // `20240130_080000.123`
  [/^(\d{8})[_T ](\d\d)(\d\d)(\d\d)\b/, '$1 $2:$3:$4'],
  [/(?<=.{7}\d)_(?=\d)/, ' '],
  // `2024013008:15`
  [/^(\d{8})(\d\d:\d\d)$/, '$1 $2'],
  // `08:00:00 30.01.2024`
  [/^(\d\d?:[\d:.]+(?: [AP]M)?),? (\S{8,11})$/, '$2 $1'],
  // Chinese, Japanese and Korean put a.m. and p.m. before the time.
  [/(?:上午|午前|오전) ?(.*)/, '$1 AM'],
  [/(?:下午|午後|오후) ?(.*)/, '$1 PM'],
];

export function respelled(text: string): string {
  // .NET writes dates in JSON as `/Date(1706601600000)/`.
  const milliseconds = /^\/Date\((\d{12,13})(?:[+-]\d{4})?\)\/$/.exec(text)?.[1];
  if (milliseconds !== undefined) return new Date(Number(milliseconds)).toISOString();
  return rewrites.reduce((result, [pattern, replacement]) => result.replace(pattern, replacement), text);
}
