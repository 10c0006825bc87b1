/**
 * A member's or an operator's program can post to a webhook whenever its health changes, for example when data stops flowing
 * (docs/operate/monitor.md). This file declares the calls that show, set, test and remove that webhook (see operation.ts for the notation).
 * The webhook's URL is a secret, so responses contain only its host.
 */
import { z } from 'zod';
import { delegate, operator } from './operation.ts';
import { errorView, line, nothing } from './shapes.ts';

export const webhookView = z.strictObject({
  /** Null if no webhook is set. */
  host: line(300).nullable(),
  /** The number of changes that are not posted yet. */
  waiting: z.int(),
  /** Why the last post failed. */
  failure: errorView.nullable(),
  /** Set if messages about a fleet's alarms contain the worst value and the limit. */
  withValues: z.boolean().optional(),
});
export type WebhookView = z.infer<typeof webhookView>;

/** A change to the webhook. The action `set` needs `url`. It sends a test message first, and keeps the earlier webhook if that fails. */
export const webhookChange = z.strictObject({ action: z.enum(['set', 'test', 'remove']), url: z.string().max(4096).optional() });
export type WebhookChange = z.infer<typeof webhookChange>;

const fromWindow = {
  asksWebhookUrl: true,
  windowRequest: () => webhookChange.omit({ url: true }),
  windowResponse: () => webhookView.nullable(),
};

export const webhookOperations = {
  'health.webhook': delegate.query(nothing, webhookView, ['health']),
  'health.changeWebhook': delegate.action(webhookChange, webhookView, fromWindow),
  /** Chooses whether messages about alarms contain values. A new URL starts without them. */
  'health.webhookValues': delegate.action(z.strictObject({ withValues: z.boolean() }), webhookView),
} as const;

export const operatorWebhookOperations = {
  'ownNetwork.webhook': operator.query(nothing, webhookView, ['operator']),
  'ownNetwork.changeWebhook': operator.action(webhookChange, webhookView, fromWindow),
} as const;
