/**
 * Posts health notifications (changes) to the user's webhook, in order and at least once (docs/spec/health.md#health-of-a-network).
 * The URL and the queue of unsent changes are stored in one encrypted document.
 * Posting continues even if that document cannot be saved, because the user must also hear about a full disk.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { AppError, fallBackTo } from '../../base/app-error.ts';
import type { Clock } from '../../base/ports.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { isRefusal, postToWebhook } from '../clients/webhook.ts';
import type { WebhookChange, WebhookView } from '../operations/webhook.ts';
import { type Documents, singleDocument } from '../rules/documents/documents.ts';
import type { Scheduler } from '../scheduler/scheduler.ts';
import type { NextRun, Task } from '../scheduler/task.ts';
import { CHANGES_PER_POST, lineOf, type PostedChange, postedChange, webhookBody, withoutValues } from './webhook-body.ts';

export const WAITING_MAX = 100;
/** The pause between two posts. Chat services accept about one message a second. */
const PAUSE_MS = 2000;
/** After this many consecutive failures, the oldest change is posted on its own, because its content may be the cause. */
const FAILURES_BEFORE_SINGLE = 2;

const storedShape = z.strictObject({
  version: z.literal(1),
  url: z.string(),
  waiting: z.array(postedChange),
  dropped: z.int(),
  withValues: z.literal(true).optional(),
});
const webhookDocument = singleDocument('webhook', storedShape);
type Stored = z.infer<typeof storedShape>;

export type HealthChange = Omit<PostedChange, 'time'>;

interface WebhookPorts {
  readonly documents: Documents;
  readonly clock: Clock;
  readonly scheduler: Pick<Scheduler, 'add'>;
  /** Returns the sender's name for each message, because several programs may share a channel. */
  readonly sender: () => string;
  readonly onFault: (error: unknown) => void;
}

export class Webhook {
  readonly #ports: WebhookPorts;
  readonly #task: Task;
  /** Guards `#stored` and its document. It is not held during a post, so a slow webhook does not delay the health checks. */
  readonly #mutex = createQueue();
  /** Undefined until the document is read. */
  #stored: Stored | null | undefined;

  constructor(ports: WebhookPorts) {
    this.#ports = ports;
    this.#task = ports.scheduler.add({ name: 'health-not-posted', run: (signal) => this.#postNext(signal) });
  }

  begin(): void {
    this.#task.start();
  }

  async view(): Promise<WebhookView> {
    const stored = await this.#load();
    const view = { host: stored && new URL(stored.url).host, waiting: stored?.waiting.length ?? 0, failure: this.#task.blockingError };
    return stored?.withValues ? { ...view, withValues: true } : view;
  }

  /** Chooses whether messages about alarms contain readings. @throws AppError `WEBHOOK_MISSING` */
  async allowValues(withValues: boolean): Promise<WebhookView> {
    await this.#load();
    await this.#mutex(async () => {
      if (!this.#stored) throw noWebhook();
      const next = { ...this.#stored, withValues: withValues || undefined };
      await this.#ports.documents.save(webhookDocument, next);
      this.#stored = next;
    });
    return this.view();
  }

  /** Sets, tests or removes the webhook. A new URL is saved only after a test message has succeeded. @throws AppError `WEBHOOK_*` */
  async change({ action, url = '' }: WebhookChange): Promise<WebhookView> {
    if (action !== 'remove') await this.#test(action === 'set' ? url.trim() : (await this.#load())?.url);
    if (action !== 'test') await this.#task.mutex(() => this.#replace(action === 'set' ? url.trim() : null));
    this.#task.reset();
    this.#task.wake();
    return this.view();
  }

  /**
   * Queues changes for posting. Does nothing if no webhook is set.
   * If the queue overflows, the oldest changes are dropped, and the next message says so.
   */
  async post(changes: readonly HealthChange[]): Promise<void> {
    if (changes.length === 0 || (await this.#load()) === null) return;
    await this.#update((stored) => {
      // While other changes wait, the task is already scheduled, and must keep the pause that the service has asked for.
      if (stored.waiting.length === 0) this.#task.wake();
      const all = [...stored.waiting, ...changes.map((change) => this.#stamped(change))];
      return { ...stored, waiting: all.slice(-WAITING_MAX), dropped: stored.dropped + Math.max(0, all.length - WAITING_MAX) };
    });
  }

  async #test(url: string | undefined): Promise<void> {
    if (url === undefined) throw noWebhook();
    await this.#send(url, [this.#note('test', 'This is a test. The webhook works.')]);
  }

  async #postNext(signal: AbortSignal): Promise<NextRun> {
    const stored = await this.#load();
    if (stored === null || stored.waiting.length === 0) return null;
    const { url, waiting, dropped } = stored;
    const loss = dropped === 0 ? [] : [this.#note('dropped', `Too many changes were waiting, so the oldest were dropped: ${dropped}.`)];
    const isSingle = this.#task.failures >= FAILURES_BEFORE_SINGLE;
    const changes = [...loss, ...waiting].slice(0, isSingle ? 1 : CHANGES_PER_POST);
    await (isSingle ? this.#sendOrSkip(url, changes[0] as PostedChange, signal) : this.#send(url, changes, signal));
    await this.#update((now) => ({
      ...now,
      waiting: now.waiting.filter((each) => !changes.includes(each)),
      dropped: now.dropped - dropped,
    }));
    return PAUSE_MS;
  }

  /**
   * Posts one change. If the webhook refuses it, posts a note about that and tries again.
   * The change is skipped only if the note is accepted and the change is refused a second time.
   */
  async #sendOrSkip(url: string, change: PostedChange, signal: AbortSignal): Promise<void> {
    const isAccepted = () => this.#send(url, [change], signal).then(() => true, fallBackTo(false, isRefusal));
    if (await isAccepted()) return;
    const why = `The webhook refused a change to the state "${change.state}". If that change does not follow, the program's log has it.`;
    await delay(PAUSE_MS, undefined, { signal });
    await this.#send(url, [this.#note('refused', why)], signal);
    await delay(PAUSE_MS, undefined, { signal });
    if (!(await isAccepted())) this.#ports.onFault(skipped(change));
  }

  #send(url: string, changes: readonly PostedChange[], signal?: AbortSignal): Promise<void> {
    // A change may have been queued while readings were allowed, perhaps for another URL.
    const allowed = this.#stored?.withValues ? changes : changes.map(withoutValues);
    return postToWebhook(url, webhookBody(url, this.#ports.sender(), allowed), signal);
  }

  #note(cause: string, why: string): PostedChange {
    return this.#stamped({ kind: 'webhook', name: null, state: 'info', cause, why, remedy: null });
  }

  #stamped(change: HealthChange): PostedChange {
    return { time: new Date(this.#ports.clock.nowMs()).toISOString(), ...change };
  }

  #load(): Promise<Stored | null> {
    return this.#mutex(async () => {
      if (this.#stored === undefined) this.#stored = (await this.#ports.documents.load(webhookDocument)) ?? null;
      return this.#stored;
    });
  }

  #update(change: (stored: Stored) => Stored): Promise<void> {
    return this.#mutex(async () => {
      if (!this.#stored) return;
      this.#stored = change(this.#stored);
      await this.#ports.documents.save(webhookDocument, this.#stored).catch(this.#ports.onFault);
    });
  }

  /** Stores a new URL, or removes the webhook if `url` is null. Unsent changes go to the new URL. A damaged document is replaced. */
  async #replace(url: string | null): Promise<void> {
    const { documents, onFault } = this.#ports;
    await this.#load().catch(onFault);
    await this.#mutex(async () => {
      const next: Stored | null = url === null ? null : { version: 1, waiting: [], dropped: 0, ...this.#stored, url };
      // The user has allowed readings only for the earlier recipient.
      if (url !== this.#stored?.url) delete next?.withValues;
      await (next === null ? documents.remove(webhookDocument) : documents.save(webhookDocument, next));
      this.#stored = next;
    });
  }
}

function noWebhook(): AppError {
  return new AppError('WEBHOOK_MISSING', {
    what: 'No webhook is set.',
    consequence: 'Nothing was sent.',
    remedy: 'Set one with `vouchsafe webhook set`.',
  });
}

function skipped(change: PostedChange): AppError {
  return new AppError('WEBHOOK_REFUSED', {
    what: say`The webhook works, but refuses this message: ${verbatim(lineOf(change))}`,
    consequence: 'The message was not delivered.',
    remedy: 'Check the filters of your chat service, and of any firewall in front of it.',
  });
}
