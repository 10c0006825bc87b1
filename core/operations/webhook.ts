/** The webhook to which a program posts each change of health (docs/operate/monitor.md). No response holds its URL, which is a secret. */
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
});
export type WebhookView = z.infer<typeof webhookView>;

/** `set` needs the URL. It sends a test first, and keeps the earlier webhook if that fails. */
export const webhookChange = z.strictObject({ action: z.enum(['set', 'test', 'remove']), url: z.string().max(4096).optional() });
export type WebhookChange = z.infer<typeof webhookChange>;

const fromWindow = {
  asksWebhookUrl: true,
  windowRequest: () => webhookChange.omit({ url: true }),
  windowResponse: () => webhookView.nullable(),
};

export const webhookOperations = {
  'health.webhook': delegate.query(nothing, webhookView),
  'health.changeWebhook': delegate.action(webhookChange, webhookView, fromWindow),
} as const;

export const operatorWebhookOperations = {
  'ownNetwork.webhook': operator.query(nothing, webhookView),
  'ownNetwork.changeWebhook': operator.action(webhookChange, webhookView, fromWindow),
} as const;
