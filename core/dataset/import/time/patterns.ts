/** Parses what an owner says about a file's times: their pattern, such as `DD.MM.YYYY HH:mm`, or their interval, such as `50 Hz`. */

/** The regular expression of each field. Longer fields come first, and the name of a group says which part of the time it holds. */
const fields: Readonly<Record<string, string>> = {
  YYYY: '(?<year>\\d{4})',
  YY: '(?<year>\\d\\d)',
  MMM: '(?<month>\\p{L}{3,10})',
  MM: '(?<month>\\d\\d?)',
  DD: '(?<day>\\d\\d?)',
  HH: '(?<hour>\\d\\d?)',
  mm: '(?<minute>\\d\\d?)',
  ss: '(?<second>\\d\\d?)',
  SSS: '(?<milliseconds>\\d{1,3})',
  fff: '(?<fraction>\\d{1,9})',
  AM: '(?<half>[AaPp][Mm])',
  Z: '(?<zone>Z|[+-]\\d\\d:?\\d\\d)',
};
const token = new RegExp(`${Object.keys(fields).join('|')}| +|.`, 'gs');
const nanosIn: Readonly<Record<string, number>> = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, min: 6e10, h: 36e11, d: 864e11 };
const hertzIn: Readonly<Record<string, number>> = { Hz: 1, kHz: 1e3, MHz: 1e6 };

/** Stands in place of a pattern for numbers that are Unix times, although they could be dates without separators. */
export const UNIX_PATTERN = 'unix';

function tokensOf(pattern: string): readonly string[] {
  return pattern.replace(/yy|dd|hh/g, (field) => field.toUpperCase()).match(token) ?? [];
}

/** Whether a pattern has a whole date, a time of day or both, and no field twice. */
export function isTimePattern(pattern: string): boolean {
  if (pattern === UNIX_PATTERN) return true;
  const parts = tokensOf(pattern).flatMap((each) => /<(\w+)>/.exec(fields[each] ?? '')?.[1] ?? []);
  const order = ['year', 'month', 'day', 'hour', 'minute', 'second', 'milliseconds', 'fraction'];
  const letters = order.flatMap((part) => parts.filter((each) => each === part).map(() => part[0])).join('');
  return new Set(parts).size === parts.length && /^(ymd|ymdh|(ymd)?hm(s[mf]?)?)$/.test(letters);
}

/** Returns a function that rewrites a text as a date and a time of day which `TimeScanner` reads in only one way, or returns null. */
export function patternReader(pattern: string): (text: string) => readonly string[] | null {
  const source = tokensOf(pattern).map((each) => fields[each] ?? each.replace(/[$()*+.?[\\\]^{|}]/, '\\$&').replace(/ +/, ' +'));
  const expression = new RegExp(`^${source.join('')}$`, 'u');
  return (text) => {
    const found = expression.exec(text)?.groups;
    if (found === undefined) return null;
    const { year, month = '', day = '', hour, minute = '0', second = '0', milliseconds, half, zone } = found;
    const fraction = milliseconds?.padStart(3, '0') ?? found.fraction;
    const date = year && [year.padStart(4, Number(year) < 50 ? '20' : '19'), month.padStart(2, '0'), day.padStart(2, '0')].join('-');
    const clock = hour && [hour, minute, second].map((part) => part.padStart(2, '0')).join(':') + (fraction ? `.${fraction}` : '');
    return [date, clock && [clock, half, zone].filter(Boolean).join(' ')].filter((part) => part !== undefined);
  };
}

/** Returns the interval in nanoseconds as an exact fraction, so that no error adds up over the rows. Returns null for an invalid text. */
export function intervalOf(text: string): { readonly nanos: bigint; readonly divisor: bigint } | null {
  const [, whole = '0', decimals = '', unit = ''] = /^(\d{1,9})(?:\.(\d{1,12}))? ?([num]?s|µs|min|h|d|[kM]?Hz)$/.exec(text) ?? [];
  const digits = BigInt(whole + decimals) * BigInt(nanosIn[unit] ?? hertzIn[unit] ?? 0);
  const scale = 10n ** BigInt(decimals.length);
  if (digits === 0n) return null;
  return unit in hertzIn ? { nanos: 1_000_000_000n * scale, divisor: digits } : { nanos: digits, divisor: scale };
}
