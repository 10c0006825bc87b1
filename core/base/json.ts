/** Parses JSON that may be invalid. */
import type { ZodError } from 'zod';
import { jsonDepthMax, jsonValuesMax } from './limits.ts';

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

/** Like {@link tryParseJson}, for bytes. Also returns undefined if they are not UTF-8. */
export function tryParseJsonBytes(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}

/**
 * Returns false if the text begins like JSON, and has too many values or levels. It does not parse the text.
 * A schema collects an issue for each wrong value, and recursive code overflows the stack, so a limit on the bytes is not enough.
 */
export function isBoundedJson(text: string, valuesMax = jsonValuesMax): boolean {
  if (!/^\s*[[{]/.test(text)) return true;
  let values = 0;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === ',') values++;
    else if (character === ']' || character === '}') depth--;
    else if (character === '[' || character === '{') {
      depth++;
      values++;
    }
    if (values > valuesMax || depth > jsonDepthMax) return false;
  }
  return true;
}

/** Describes the first issue of a failed schema. The description is cut, because it can quote keys of any length. */
export function firstIssue({ issues: [issue] }: ZodError): string {
  return `${issue?.path.join('.') || 'it'}: ${issue?.message ?? 'is malformed'}`.slice(0, 300);
}
