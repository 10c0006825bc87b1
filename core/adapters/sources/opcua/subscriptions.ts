/**
 * The subscriptions of one OPC UA session. The library's own class asks for more while earlier values still wait for the disk.
 * Here the caller asks for one message at a time, so values wait in the server's bounded queues, and memory stays flat.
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
  type MonitoredItemNotification,
  MonitoringMode,
  type NodeId,
  PublishRequest,
  type PublishResponse,
  TimestampsToReturn,
} from 'node-opcua-client';
import { connectionLost, statusIn } from './failures.ts';
import { ask, inPortions } from './requests.ts';
import { isGood } from './variables.ts';

const PUBLISH_MS = 500;
const SAMPLE_MS = 100;
const QUEUE = 100;
/** A server that stays silent for this long after a sign of life was due counts as stalled. */
const STALL_MS = 15_000;
const CHANGES_MAX = 10_000;
/** This bit of a status says that the server's queue has dropped earlier values. */
const OVERFLOW = 0x80;

export interface Change<Item> {
  readonly item: Item;
  readonly dataValue: DataValue;
  readonly isAfterOverflow: boolean;
}

interface Monitored<Item> {
  readonly item: Item;
  readonly subscription: Subscription;
  readonly serverId: number;
  readonly queue: number;
}

interface Subscription {
  readonly id: number;
  items: number;
  /** The number of the next message with values. */
  next: number | null;
  /** All its values from before this time of this computer have been handed out. */
  completeMs: number;
}

export class Subscriptions<Item extends { readonly node: NodeId }> {
  readonly #session: ClientSession;
  readonly #subscriptions: Subscription[] = [];
  readonly #items = new Map<number, Monitored<Item>>();
  #handles = 0;
  #quietMs = 0;
  #received: { subscriptionId: number; sequenceNumber: number }[] = [];

  constructor(session: ClientSession) {
    this.#session = session;
  }

  /** Subscribes to the items, and returns those that the server refuses, with the status. */
  async add(items: readonly Item[]): Promise<Map<Item, string>> {
    const refused = new Map<Item, string>();
    let subscription = this.#subscriptions.at(-1) ?? (await this.#create());
    for (let left = items; ; ) {
      await this.#monitor(subscription, left, refused);
      left = left.filter((item) => refused.get(item) === 'BadTooManyMonitoredItems');
      // If even an empty subscription takes nothing, the limit is that of the whole server.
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
      await ask(this.#session, new DeleteMonitoredItemsRequest({ subscriptionId: subscription.id, monitoredItemIds: [serverId] }));
    }
  }

  /**
   * Acknowledges the last message, and waits for the next. All changes before `completeMs` have then been returned.
   * @throws Error if the server stalls, ends a subscription, or skips a message
   */
  async next(): Promise<{ readonly changes: readonly Change<Item>[]; readonly completeMs: number }> {
    const request = new PublishRequest({ subscriptionAcknowledgements: this.#received });
    request.requestHeader.timeoutHint = this.#quietMs + STALL_MS;
    // An answer may have been under way for long, so only the time of the request is certain.
    const askedMs = Date.now();
    const { subscriptionId, notificationMessage, moreNotifications } = await ask<PublishResponse>(this.#session, request);
    const { sequenceNumber } = notificationMessage;
    const data = notificationMessage.notificationData ?? [];
    const subscription = this.#subscriptions.find(({ id }) => id === subscriptionId);
    if (subscription === undefined) throw connectionLost();
    this.#received = data.length === 0 ? [] : [{ subscriptionId, sequenceNumber }];
    if (data.length > 0) {
      if (sequenceNumber !== (subscription.next ?? sequenceNumber)) throw connectionLost();
      subscription.next = (sequenceNumber % 0xffffffff) + 1;
    }
    const changes = data.flatMap((notification) => {
      if (!(notification instanceof DataChangeNotification)) throw connectionLost();
      return this.#changesIn(notification.monitoredItems ?? []);
    });
    if (!moreNotifications) subscription.completeMs = askedMs;
    return { changes, completeMs: Math.min(...this.#subscriptions.map(({ completeMs }) => completeMs)) };
  }

  async #create(): Promise<Subscription> {
    const request = new CreateSubscriptionRequest({
      requestedPublishingInterval: PUBLISH_MS,
      requestedMaxKeepAliveCount: 2,
      requestedLifetimeCount: 600,
      maxNotificationsPerPublish: CHANGES_MAX,
      publishingEnabled: true,
    });
    const created = await ask<CreateSubscriptionResponse>(this.#session, request);
    const quietMs = Math.ceil(created.revisedPublishingInterval * created.revisedMaxKeepAliveCount) || 0;
    this.#quietMs = Math.min(Math.max(this.#quietMs, quietMs), 300_000);
    const subscription = { id: created.subscriptionId, items: 0, next: null, completeMs: 0 };
    this.#subscriptions.push(subscription);
    return subscription;
  }

  /** Some servers drop values from a full queue without setting the overflow bit. */
  #changesIn(notifications: readonly MonitoredItemNotification[]): Change<Item>[] {
    const counts = new Map<number, number>();
    for (const { clientHandle } of notifications) counts.set(clientHandle, (counts.get(clientHandle) ?? 0) + 1);
    return notifications.flatMap(({ clientHandle, value }) => {
      const found = this.#items.get(clientHandle);
      if (found === undefined) return [];
      const wasFull = found.queue > 1 && (counts.get(clientHandle) ?? 0) >= found.queue;
      counts.delete(clientHandle);
      return { item: found.item, dataValue: value, isAfterOverflow: wasFull || (value.statusCode.value & OVERFLOW) !== 0 };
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
      const asked = { subscriptionId: subscription.id, timestampsToReturn: TimestampsToReturn.Both, itemsToCreate };
      return ask<CreateMonitoredItemsResponse>(this.#session, new CreateMonitoredItemsRequest(asked));
    });
    for (const [index, { statusCode, monitoredItemId, revisedQueueSize }] of results.entries()) {
      const { item, clientHandle } = wanted[index] as (typeof wanted)[number];
      if (isGood(statusCode)) {
        refused.delete(item);
        subscription.items++;
        this.#items.set(clientHandle, { item, subscription, serverId: monitoredItemId, queue: revisedQueueSize });
      } else refused.set(item, statusCode.name);
    }
  }
}
