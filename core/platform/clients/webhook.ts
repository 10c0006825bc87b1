/**
 * Posts a JSON message to a webhook, such as that of a chat service.
 * Invariant: an error names only the host, and never the rest of the URL or the response's body, which may contain secrets.
 */
import { AppError, type ErrorData, isAppError } from '../../base/app-error.ts';
import { utf8 } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { connectionFault } from '../http/connection/connection-reason.ts';
import { send } from '../http/connection/outgoing.ts';
import { parseRetryAfter } from '../http/connection/time-headers.ts';
import { isAllowedUrl } from '../rules/network/network-file.ts';
import { responseTimeout } from '../system/timeout.ts';
import { beginWait } from '../system/waits.ts';

const TIMEOUT_MS = 15_000;
/** A service that asks for a longer pause is tried again after this time, because an alarm may be waiting. */
const PAUSE_MS_MAX = 15 * 60_000;
/** These statuses mean that the service is busy or unavailable. They say nothing about our message. */
const BUSY_STATUSES = [408, 429, 502, 503, 504];

/** @throws AppError `WEBHOOK_URL_INVALID`, `WEBHOOK_FAILED` */
export async function postToWebhook(url: string, value: object, stopped?: AbortSignal): Promise<void> {
  if (!isAllowedUrl(url))
    throw new AppError('WEBHOOK_URL_INVALID', {
      what: "A webhook's URL must begin with https://, or with http:// for this computer. It cannot hold a user name.",
      consequence: 'Nothing was sent.',
      remedy: 'Copy the whole URL from your chat service, and set the webhook again.',
    });
  const { host } = new URL(url);
  const signal = AbortSignal.any([responseTimeout(TIMEOUT_MS), ...(stopped ? [stopped] : [])]);
  const headers = { 'content-type': 'application/json', 'user-agent': 'Vouchsafe' };
  using _wait = beginWait(`an answer from the webhook at ${host}`);
  const response = await send({ url }, { method: 'POST', headers, body: utf8(JSON.stringify(value)), signal }).catch((error: unknown) => {
    stopped?.throwIfAborted();
    const reason = connectionFault(error)?.reason;
    const what = reason ? say`The webhook at ${host} does not answer: ${reason}.` : say`The webhook at ${host} does not answer.`;
    throw failed(what, say`Check the URL, and that this computer can reach that host.`);
  });
  response.destroy();
  const status = response.statusCode ?? 0;
  if (status >= 200 && status < 300) return;
  const pauseMs = Math.min(parseRetryAfter(response.headers['retry-after']), PAUSE_MS_MAX);
  throw failed(say`The webhook at ${host} answered with the status ${status}.`, remedyFor(status), { status, pauseMs });
}

/**
 * Whether the service may have refused the message because of its content.
 * No status proves this: Mattermost, for example, also answers 400 for a deleted webhook.
 */
export function isRefusal(error: unknown): boolean {
  const status = isAppError(error, 'WEBHOOK_FAILED') ? error.data.status : undefined;
  return typeof status === 'number' && status >= 400 && !BUSY_STATUSES.includes(status);
}

function remedyFor(status: number): Sentence {
  if (status < 400) return say`Vouchsafe follows no redirect. Set the webhook to its final URL.`;
  if (status === 429 || status >= 500) return say`The service is busy or has a fault. Send a test later.`;
  return say`Copy the whole URL from your chat service, and set the webhook again.`;
}

function failed(what: Sentence, remedy: Sentence, data: ErrorData = {}): AppError {
  return new AppError('WEBHOOK_FAILED', { what, consequence: 'The message was not delivered.', remedy }, { data });
}
