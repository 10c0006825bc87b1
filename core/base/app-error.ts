/**
 * Operating errors are failures that can occur in a correct program, such as a full disk.
 * Each error says what happened, what that means for the user's data, and what to do next.
 * Bugs are reported by assertions (assert.ts) instead.
 * A function that checks untrusted input does not throw. It returns a result that says whether the input is valid.
 */

import type { ErrorCode } from './error-codes/index.ts';
import { english, type LocalizedText, listed, type Sentence, sentenceOf } from './sentence.ts';

/** Facts that help the user to act on an error, such as a line number, a size or a path. They must never include a secret. */
export type ErrorData = Readonly<Record<string, string | number | boolean | null>>;

/** The three sentences that a user reads. */
export interface ErrorText<Text extends LocalizedText = string> {
  /** Says what happened. */
  readonly what: Text;
  /** Says what the failure means for the data, the keys or the money. */
  readonly consequence: Text;
  /** Tells the user what to do next. */
  readonly remedy: Text;
}

/**
 * An operating error. Its `code` has the form `AREA_REASON` and does not change between releases.
 * `sentences` can be translated, and `text` is their English version.
 * `message` joins the three English sentences, so an uncaught error is still readable.
 */
export class AppError<Code extends ErrorCode = ErrorCode> extends Error {
  readonly code: Code;
  readonly sentences: ErrorText<Sentence>;
  readonly text: ErrorText;
  readonly data: ErrorData;

  constructor(code: Code, { what, consequence, remedy }: ErrorText<LocalizedText>, options: { data?: ErrorData; cause?: unknown } = {}) {
    const text = { what: english(what), consequence: english(consequence), remedy: english(remedy) };
    super(`${text.what} ${text.consequence} ${text.remedy}`, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'AppError';
    this.code = code;
    this.sentences = { what: sentenceOf(what), consequence: sentenceOf(consequence), remedy: sentenceOf(remedy) };
    this.text = text;
    this.data = options.data ?? {};
  }
}

export function isAppError(error: unknown, code?: ErrorCode): error is AppError {
  return error instanceof AppError && (code === undefined || error.code === code);
}

/** For `catch`, where an operating error is reported elsewhere. Rethrows any other error. */
export function ignoreAppError(error: unknown): undefined {
  if (!isAppError(error)) throw error;
}

/** Returns a handler for `catch` that turns an expected error into `value`, and rethrows any other error. */
export function fallBackTo<Value>(value: Value, expected: ErrorCode | ((error: unknown) => boolean)): (error: unknown) => Value {
  return (error) => {
    if (typeof expected === 'string' ? isAppError(error, expected) : expected(error)) return value;
    throw error;
  };
}

/**
 * Corrects the error of an action that failed after its first lasting effect, such as a sent transaction. The code that threw the error
 * did not know about that effect. `consequence` replaces the error's own, and `nextStep` follows its remedy. Other errors stay unchanged.
 */
export function afterEffect(error: unknown, { consequence, nextStep }: { consequence: Sentence; nextStep?: Sentence }): unknown {
  if (!isAppError(error)) return error;
  const { code, sentences, data, cause } = error;
  const remedy = nextStep === undefined ? sentences.remedy : listed([sentences.remedy, nextStep], ' ');
  return new AppError(code, { what: sentences.what, consequence, remedy }, { data, cause });
}

/** The error with which cancelled work ends. */
export function cancelled(): DOMException {
  return new DOMException('cancelled', 'AbortError');
}

export function isCancelled(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

/** If the clean-up of `using` fails after an error, JavaScript throws both together. Returns the first, which is what the user must hear. */
export function firstError(error: unknown): unknown {
  return error instanceof SuppressedError ? firstError(error.suppressed) : error;
}
