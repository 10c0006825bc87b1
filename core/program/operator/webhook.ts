/** Lets an operator view and change the webhook to which the company's authority service posts notifications about the network's health. */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { type WebhookChange, type WebhookView, webhookView } from '../../platform/operations/webhook.ts';

/** Applies `change` if it is given, and returns the webhook's status. @throws AppError `WEBHOOK_*`, `SERVICE_*` */
export function webhookAt({ connection, signer }: AuthorityOperatorClient, change?: WebhookChange): Promise<WebhookView> {
  const request = change === undefined ? { method: 'GET' } : { method: 'POST', value: change, isSlow: true };
  return connection.requestJson({ ...request, path: '/v3/webhook', signer }, webhookView).catch((error: unknown) => {
    if (!isAppError(error, 'NOT_FOUND')) throw error;
    throw new AppError('WEBHOOK_UNAVAILABLE', {
      what: 'Your authority service has no network yet.',
      consequence: 'Nothing was changed.',
      remedy: 'Found or join a network first.',
    });
  });
}
