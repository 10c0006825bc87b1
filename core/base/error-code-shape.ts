/** The schema of an error code that was stored, or that another process or a service has sent. */
import type { z } from 'zod';
import type { ErrorCode } from './error-codes/index.ts';

/**
 * Gives the strings that `text` accepts the type `ErrorCode`, so the compiler checks each comparison with them.
 * The schema also accepts undeclared codes, because another version of Vouchsafe can have more codes.
 * Such an error keeps its code and its sentences, and matches none of our comparisons.
 */
export function errorCodeShape(text: z.ZodType<string, string>): z.ZodType<ErrorCode, ErrorCode> {
  return text as z.ZodType<ErrorCode, ErrorCode>;
}
