/**
 * Subscribes to variables in one OPC UA session, and returns their changes with back-pressure. We avoid the library's subscription class,
 * because it requests more values while earlier ones still wait for the disk. This class sends only a few publish requests for each call of
 * `next`, so values wait in the server's bounded queues, and our memory use stays flat.
 */
import {
  AttributeIds,
  type ClientSession,
  CreateMonitoredItemsRequest,
  type CreateMonitoredItemsResponse,
  CreateSubscriptionRequest,
  type CreateSubscriptionResponse,
  DataChangeNotification,
  type DataValue,
  DeleteMonitoredItemsRequest,
  DeleteSubscriptionsRequest,
  type MonitoredItemNotification,
  MonitoringMode,
  type NodeId,
  PublishRequest,
  type PublishResponse,
  TimestampsToReturn,
} from 'node-opcua-client';
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import { connectionLost, statusIn } from './failures.ts';
import { type Grant, hasOverflowBit, mayHaveOverflowed, waitsOf } from './queue.ts';
import { inPortions, sendRequest } from './requests.ts';
import { isGood } from './variables.ts';

const PUBLISH_MS = 500;
const PUBLISH_MS_MIN = 50;
const LIFETIME_MS = 300_000;
const SAMPLE_MS = 100;
const QUEUE = 100;
/** A server counts as stalled if it stays silent for this long after a keep-alive message was due. */
const STALL_MS = 15_000;
const CHANGES_MAX = 10_000;

export interface Change<Item> {
  readonly item: Item;
  readonly dataValue: DataValue;
  readonly isAfterOverflow: boolean;
  /**
   * By this computer's clock, the value was produced after `sinceMs`. `arrivalMs` is its arrival time minus its wait in the server's queue.
   */
  readonly sinceMs: number;
  readonly arrivalMs: number;
}

/** All changes before `completeMs` are in this publication or an earlier one. */
export interface Publication<Item> {
  readonly changes: readonly Change<Item>[];
  readonly completeMs: number;
}

interface Monitored<Item> extends Grant {
  readonly item: Item;
  readonly subscription: Subscription;
  readonly serverId: number;
  arrivalMs: number;
}

interface TimedResponse {
  readonly response: PublishResponse;
  readonly askedMs: number;
  readonly arrivalMs: number;
}

interface Subscription {
  readonly id: number;
  readonly publishMs: number;
  /** The server's time of the last message that emptied the queues. */
  publishedMs: number | null;
  items: number;
  /** The number of the next message with values. */
  next: number | null;
  /** All of this subscription's values from before this time, by this computer's clock, have been returned to the caller. */
  completeMs: number;
}

export class Subscriptions<Item extends { readonly node: NodeId }> {
  readonly #session: ClientSession;
  readonly #subscriptions: Subscription[] = [];
  readonly #items = new Map<number, Monitored<Item>>();
  readonly #deleted = new Set<number>();
  readonly #requests = new Set<Promise<void>>();
  readonly #answers: TimedResponse[] = [];
  readonly #startMs = Date.now();
  #failure: unknown;
  #requestsMax = Infinity;
  #publishMs = PUBLISH_MS;
  #setsOverflowBit = false;
  #handles = 0;
  #quietMs = 0;
  readonly #received: { subscriptionId: number; sequenceNumber: number }[] = [];

  constructor(session: ClientSession) {
    this.#session = session;
  }

  /** Subscribes to the items, and returns those that the server refuses, with the status. */
  async add(items: readonly Item[]): Promise<Map<Item, string>> {
    const isFirst = this.#subscriptions.length === 0;
    const refused = await this.#spread(items);
    // Choose the publishing interval so that the smallest queue gets only half full.
    // We assume the requested sampling rate, because some servers report changes faster than they claim to sample.
    const fillsMs = [...this.#items.values()].map(({ queue }) => (queue * SAMPLE_MS) / 2);
    const neededMs = Math.max(PUBLISH_MS_MIN, Math.min(...fillsMs));
    if (neededMs >= this.#publishMs) return refused;
    if (!isFirst) throw connectionLost();
    // To shorten the interval, delete and recreate the subscriptions, because some servers ignore a request to modify one.
    const subscriptionIds = this.#subscriptions.splice(0).map(({ id }) => id);
    for (const id of subscriptionIds) this.#deleted.add(id);
    await sendRequest(this.#session, new DeleteSubscriptionsRequest({ subscriptionIds }));
    this.#items.clear();
    this.#publishMs = neededMs;
    return this.#spread(items);
  }

  /** Describes for the user which sampling intervals, queue sizes and publishing intervals the server has granted. */
  facts(): LocalizedText[] {
    const groups = Map.groupBy(this.#items.values(), (each) => [each.sampleMs, each.queue, each.subscription.publishMs].join());
    return [...groups.values()].slice(0, 10).map((group) => {
      const { sampleMs, queue, subscription } = group[0] as Monitored<Item>;
      return say`For ${group.length} of the variables, the server samples every ${sampleMs} ms, has a queue of ${queue}, and sends every ${subscription.publishMs} ms.`;
    });
  }

  async #spread(items: readonly Item[]): Promise<Map<Item, string>> {
    const refused = new Map<Item, string>();
    let subscription = this.#subscriptions.at(-1) ?? (await this.#create());
    for (let left = items; ;) {
      await this.#monitor(subscription, left, refused);
      left = left.filter((item) => refused.get(item) === 'BadTooManyMonitoredItems');
      // If even an empty subscription accepts no item, the limit applies to the whole server, so another subscription would not help.
      if (left.length === 0 || subscription.items === 0) return refused;
      try {
        subscription = await this.#create();
      } catch (error) {
        if (statusIn(error) === 'BadTooManySubscriptions') return refused;
        throw error;
      }
    }
  }

  async remove(item: Item): Promise<void> {
    for (const [handle, { item: each, subscription, serverId }] of this.#items) {
      if (each !== item) continue;
      this.#items.delete(handle);
      subscription.items--;
      await sendRequest(this.#session, new DeleteMonitoredItemsRequest({ subscriptionId: subscription.id, monitoredItemIds: [serverId] }));
    }
  }

  /**
   * Acknowledges the last messages, and waits for more.
   * @throws Error if the server stalls, ends a subscription, or skips a message
   */
  async next(): Promise<Publication<Item>> {
    do {
      // With a short publishing interval, keep several requests open, so that the server can empty small queues while this process waits
      // for the disk.
      const shortestMs = Math.max(this.#publishMs, Math.min(...this.#subscriptions.map(({ publishMs }) => publishMs)));
      const openRequestsTarget = Math.min(Math.ceil(PUBLISH_MS / shortestMs), this.#requestsMax);
      while (this.#requests.size < openRequestsTarget) this.#request();
      if (this.#answers.length === 0 && this.#failure === undefined) await Promise.race(this.#requests);
      if (this.#answers.length === 0 && this.#failure !== undefined) throw this.#failure;
    } while (this.#answers.length === 0);
    const changes = this.#answers.splice(0).flatMap((answer) => this.#open(answer));
    return { changes, completeMs: Math.min(...this.#subscriptions.map(({ completeMs }) => completeMs)) };
  }

  #request(): void {
    const request = new PublishRequest({ subscriptionAcknowledgements: this.#received.splice(0) });
    request.requestHeader.timeoutHint = this.#quietMs * (this.#requests.size + 1) + STALL_MS;
    // Record when we sent the request. The response may be delayed, so it proves only that the values up to this time are complete.
    const askedMs = Date.now();
    const pending = sendRequest<PublishResponse>(this.#session, request).then(
      (response) => {
        this.#requests.delete(pending);
        if (this.#failure === undefined) this.#answers.push({ response, askedMs, arrivalMs: Date.now() });
      },
      (error: unknown) => {
        this.#requests.delete(pending);
        if (statusIn(error) === 'BadTooManyPublishRequests' && this.#requests.size > 0) this.#requestsMax = this.#requests.size;
        else this.#failure ??= error;
      },
    );
    this.#requests.add(pending);
  }

  #open({ response, askedMs, arrivalMs }: TimedResponse): Change<Item>[] {
    const { subscriptionId, notificationMessage, moreNotifications } = response;
    const { sequenceNumber, publishTime } = notificationMessage;
    const data = notificationMessage.notificationData ?? [];
    const subscription = this.#subscriptions.find(({ id }) => id === subscriptionId);
    if (subscription === undefined && this.#deleted.has(subscriptionId)) return [];
    if (subscription === undefined) throw connectionLost();
    if (data.length > 0) {
      if (sequenceNumber !== (subscription.next ?? sequenceNumber)) throw connectionLost();
      subscription.next = (sequenceNumber % 0xffffffff) + 1;
      this.#received.push({ subscriptionId, sequenceNumber });
    }
    const notifications = data.flatMap((notification) => {
      if (!(notification instanceof DataChangeNotification)) throw connectionLost();
      return notification.monitoredItems ?? [];
    });
    const publishedMs = publishTime?.getTime() ?? arrivalMs;
    const changes = this.#changesIn(notifications, subscription, publishedMs, arrivalMs);
    if (!moreNotifications) {
      subscription.completeMs = askedMs;
      subscription.publishedMs = publishedMs;
    }
    return changes;
  }

  async #create(): Promise<Subscription> {
    const request = new CreateSubscriptionRequest({
      requestedPublishingInterval: this.#publishMs,
      requestedMaxKeepAliveCount: 2,
      requestedLifetimeCount: Math.ceil(LIFETIME_MS / this.#publishMs),
      maxNotificationsPerPublish: CHANGES_MAX,
      publishingEnabled: true,
    });
    const created = await sendRequest<CreateSubscriptionResponse>(this.#session, request);
    const quietMs = Math.ceil(created.revisedPublishingInterval * created.revisedMaxKeepAliveCount) || 0;
    this.#quietMs = Math.min(Math.max(this.#quietMs, quietMs), 300_000);
    const publishMs = Math.round(created.revisedPublishingInterval) || this.#publishMs;
    const subscription = { id: created.subscriptionId, publishMs, publishedMs: null, items: 0, next: null, completeMs: 0 };
    this.#subscriptions.push(subscription);
    return subscription;
  }

  #changesIn(notifications: MonitoredItemNotification[], subscription: Subscription, publishedMs: number, nowMs: number): Change<Item>[] {
    const sinceMs = subscription.completeMs || this.#startMs;
    const betweenMs = publishedMs - (subscription.publishedMs ?? publishedMs);
    const elapsedMs = Math.max(subscription.publishMs, Math.min(betweenMs, nowMs - sinceMs));
    return [...Map.groupBy(notifications, ({ clientHandle }) => clientHandle)].flatMap(([handle, group]) => {
      const monitored = this.#items.get(handle);
      if (monitored === undefined) return [];
      const values = group.map(({ value }) => value);
      this.#setsOverflowBit ||= values.some(hasOverflowBit);
      const isSuspect = !this.#setsOverflowBit && mayHaveOverflowed(values, monitored, elapsedMs);
      const waits = waitsOf(values, publishedMs, elapsedMs);
      return values.map((dataValue, index) => {
        // Keep each variable's arrival times strictly increasing, unless this computer's clock was set back.
        const earliestMs = monitored.arrivalMs < nowMs + STALL_MS ? monitored.arrivalMs + 1 : 0;
        const arrivalMs = Math.max(earliestMs, nowMs - (waits[index] ?? 0));
        monitored.arrivalMs = arrivalMs;
        const isAfterOverflow = hasOverflowBit(dataValue) || (isSuspect && index === 0);
        return { item: monitored.item, dataValue, isAfterOverflow, sinceMs: sinceMs - monitored.sampleMs, arrivalMs };
      });
    });
  }

  async #monitor(subscription: Subscription, items: readonly Item[], refused: Map<Item, string>): Promise<void> {
    const wanted = items.map((item) => ({ item, clientHandle: ++this.#handles }));
    const results = await inPortions(wanted, (portion) => {
      const itemsToCreate = portion.map(({ item, clientHandle }) => ({
        itemToMonitor: { nodeId: item.node, attributeId: AttributeIds.Value },
        monitoringMode: MonitoringMode.Reporting,
        requestedParameters: { clientHandle, samplingInterval: SAMPLE_MS, queueSize: QUEUE, discardOldest: true },
      }));
      const parameters = { subscriptionId: subscription.id, timestampsToReturn: TimestampsToReturn.Both, itemsToCreate };
      return sendRequest<CreateMonitoredItemsResponse>(this.#session, new CreateMonitoredItemsRequest(parameters));
    });
    for (const [index, { statusCode, monitoredItemId, revisedQueueSize, revisedSamplingInterval }] of results.entries()) {
      const { item, clientHandle } = wanted[index] as (typeof wanted)[number];
      if (isGood(statusCode)) {
        refused.delete(item);
        subscription.items++;
        const sampleMs = Math.max(0, Math.round(revisedSamplingInterval) || 0);
        this.#items.set(clientHandle, {
          item,
          subscription,
          serverId: monitoredItemId,
          queue: revisedQueueSize || 1,
          sampleMs,
          arrivalMs: 0,
        });
      } else refused.set(item, statusCode.name);
    }
  }
}
