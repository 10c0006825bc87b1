/** Returns the pause that the header `Retry-After` asks for, or 0. The header holds a number of seconds or a date. */
export function parseRetryAfter(header = ''): number {
  return Math.max(0, (/^\d+$/.test(header) ? 1000 * Number(header) : Date.parse(header) - Date.now()) || 0);
}
