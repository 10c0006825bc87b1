/** Puts any text into one segment of a route. The router decodes some percent signs itself, so a tilde stands for them. */

export function routePart(text: string): string {
  return encodeURIComponent(text.toWellFormed()).replaceAll('~', '%7E').replaceAll('%', '~');
}

/** Returns null if `routePart` cannot have made this segment. */
export function textOfPart(part: string | undefined): string | null {
  if (part === undefined) return null;
  try {
    return decodeURIComponent(part.replaceAll('~', '%'));
  } catch {
    // A malformed route names nothing.
    return null;
  }
}
