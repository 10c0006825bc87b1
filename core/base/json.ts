/** Parses JSON that may be invalid. */

/**
 * Returns the parsed value, or undefined if the text is missing or is not JSON.
 * Valid JSON never parses to undefined, so the caller can pass the result straight to a schema, which refuses it.
 */
export function tryParseJson(text = '', reviver?: (name: string, value: unknown) => unknown): unknown {
  try {
    return JSON.parse(text, reviver);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
