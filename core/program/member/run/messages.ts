/**
 * The messages on the local socket between a command and `vouchsafe run`, the long-running process that holds a member's home.
 * Both sides have the home's key and trust each other, so errors are sent with all their details.
 */

import { AppError, type ErrorData, type ErrorText } from '../../../base/app-error.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import type { Channel } from '../../../platform/home/sealed-channel.ts';
import { faultText, type Handlers, Link } from '../../../platform/hosting/link.ts';

/** A line for standard error, or an error that does not end the command. */
export type Warning = string | AppError;

export type SentError =
  | { readonly code: ErrorCode; readonly text: ErrorText; readonly data: ErrorData }
  | { readonly name: string; readonly message: string; readonly stack: string | undefined };
export type Reply = { readonly value: unknown } | { readonly error: SentError };

export function sentError(error: unknown): SentError {
  if (error instanceof AppError) return { code: error.code, text: error.text, data: error.data };
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
  return { name, message, stack };
}

export function receivedError(sent: SentError): Error {
  return 'code' in sent ? new AppError(sent.code, sent.text, { data: sent.data }) : Object.assign(new Error(), sent);
}

/** Makes calls over a channel. When the channel ends, the calls of both sides end. */
export function linkOver(channel: Channel, handlers: Handlers, onFault: (fault: string) => void): Link {
  const listen = (listener: (message: unknown) => void) =>
    channel
      .receive(listener)
      .catch((error: unknown) => onFault(faultText(error)))
      .finally(() => link.close(runEnded()));
  const link: Link = new Link({ postMessage: channel.send, on: (_, listener) => listen(listener) }, handlers, onFault);
  return link;
}

export function runEnded(): AppError {
  return new AppError('RUN_ENDED', {
    what: '`vouchsafe run` stopped or did not answer while it worked for this command.',
    consequence: 'Finished steps are kept. An offer or purchase that has begun goes on when `vouchsafe run` starts again.',
    remedy: 'Check the result with the matching list command. Then repeat this command if necessary.',
  });
}
