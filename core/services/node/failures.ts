/** Logs the failures of a step that is retried. */
import type { ServiceLog } from '../../adapters/http/server/http-service.ts';
import { isAppError } from '../../base/app-error.ts';
import { faultText, viewOfError } from '../hosting/link.ts';

const REPEAT_MS = 60_000;

/** The same failure is logged once a minute. */
export function failureLog(log: ServiceLog, event: string, data: Readonly<Record<string, string>> = {}): (error: unknown) => void {
  let last = { reason: '', atMs: 0 };
  return (error) => {
    const reason = isAppError(error) ? `${error.text.what} ${error.text.remedy}` : faultText(error);
    if (reason === last.reason && performance.now() < last.atMs + REPEAT_MS) return;
    last = { reason, atMs: performance.now() };
    log({ event, data: { ...data, code: viewOfError(error).code, reason } });
  };
}
