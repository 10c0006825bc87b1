/**
 * Clients and services compare their protocol numbers in every exchange (docs/spec/formats-http.md, "The protocol number").
 * The comparison prevents accidents. It is no defence, because the number is not signed.
 */
import { AppError } from '../../../base/app-error.ts';
import { protocol } from '../../../base/release.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { nodePaths } from '../nodes/urls.ts';

export const protocolHeaders = { request: 'vouchsafe-access', response: 'vouchsafe-protocol' } as const;

/** These paths work with any number, so a program can always find out what runs at an address. */
export const uncheckedPaths: readonly string[] = ['/v1/info', nodePaths.card];

/** Returns whether the other side's header has a higher number than ours. A missing or unreadable number counts as lower. */
export function isNewerProtocol(header: unknown): boolean {
  return Number(header) > protocol;
}

/** Returns whether an error means that the two sides have different protocol numbers. */
export function isProtocolMismatch({ code }: { readonly code: string }): boolean {
  return code === 'PROGRAM_OUTDATED' || code === 'SERVICE_OUTDATED';
}

export function programOutdated(serviceName: Sentence): AppError {
  return new AppError('PROGRAM_OUTDATED', {
    what: say`The ${serviceName} runs a newer version of Vouchsafe than this computer, and the two cannot work together.`,
    consequence: 'The step is not finished. Your data is kept, and the step is safe to repeat after the update.',
    remedy: 'Update Vouchsafe on this computer, and start it again.',
  });
}

/** A service that knows no protocol number carries out the request before we see its response, so we cannot say that nothing changed. */
export function serviceOutdated(serviceName: Sentence, url: string): AppError {
  return new AppError(
    'SERVICE_OUTDATED',
    {
      what: say`The ${serviceName} at ${url} runs an older version of Vouchsafe than this computer, and the two cannot work together.`,
      consequence: 'The step is not finished. Data that was already sent is kept, and the step is safe to repeat.',
      remedy: 'Ask the company that runs this address to update Vouchsafe.',
    },
    { data: { url } },
  );
}
