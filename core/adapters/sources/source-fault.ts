/** Carries an error from a source's process to its parent. */

import { AppError, isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';

export type SourceFault = Pick<AppError, 'code' | 'sentences' | 'data'> | { readonly fault: string };

/** A library's error may quote what it was given, so a text with the password or a private key stays behind. */
export function faultOf(error: unknown, password?: string): SourceFault {
  if (isAppError(error)) return { code: error.code, sentences: error.sentences, data: error.data };
  const text = String(error);
  const hasSecret = text.includes('PRIVATE KEY') || (!!password && text.includes(password));
  return { fault: hasSecret ? 'Error' : text.slice(0, 500) };
}

export function errorOf(fault: SourceFault): AppError {
  if ('code' in fault) return new AppError(fault.code, fault.sentences, { data: fault.data });
  return new AppError('SOURCE_FAILED', {
    what: say`The process of this source failed (${fault.fault}).`,
    consequence: 'Its stored readings are safe. New readings may be missing.',
    remedy: 'The source tries again by itself. If this goes on, report the problem.',
  });
}
