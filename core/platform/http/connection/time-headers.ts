/** Reads the HTTP headers that hold a time. */

/** Returns the pause that the header `Retry-After` asks for, or 0. The header holds a number of seconds or a date. */
export function parseRetryAfter(header = ''): number {
  return Math.max(0, (/^\d+$/.test(header) ? 1000 * Number(header) : parseHttpDate(header) - Date.now()) || 0);
}

/** Returns Unix milliseconds, or NaN. Every HTTP date is in GMT, also the asctime form, which names no zone (RFC 9110, section 5.6.7). */
export function parseHttpDate(header = ''): number {
  return Date.parse(/:\d\d \d{4}$/.test(header) ? `${header} GMT` : header);
}
