/**
 * Encodes any text, such as a name, as one segment of a route, and decodes it again.
 * The encoding is URL encoding with `~` instead of `%`, because the router would decode some percent escapes itself.
 */

export function routePart(text: string): string {
  return encodeURIComponent(text.toWellFormed()).replaceAll('~', '%7E').replaceAll('%', '~');
}

/** Decodes a segment that `routePart` produced. Returns null if the segment is missing or malformed. */
export function textOfPart(part: string | undefined): string | null {
  if (part === undefined) return null;
  try {
    return decodeURIComponent(part.replaceAll('~', '%'));
  } catch {
    // Treat a segment with invalid escapes like a missing one.
    return null;
  }
}
