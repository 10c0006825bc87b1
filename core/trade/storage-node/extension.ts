/**
 * Defines how a feature extends a storage node (proxy) with its own tables, routes and copies.
 * A feature imports no other file of this folder, because it gets all that it needs from `NodeContext`.
 * The node starts with an explicit list of extensions, which is in core/program/storage-node/start.ts.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Hex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import type { Random } from '../../base/ports.ts';
import type { ProxyClient } from '../../platform/clients/proxy.ts';
import type { NodeLimits } from '../../platform/rules/market/messages.ts';
import type { InventoryItem } from '../../platform/rules/messages/copies.ts';
import type { CatalogueLimits } from './catalogue.ts';
import type { NewsSource } from './news-tickets.ts';
import type { Authenticate, NodeBasics } from './node-basics.ts';
import type { SaleMarket } from './sales.ts';
import type { SeparateStore } from './usage.ts';

export interface NodeExtension {
  /** The SQL that the extension adds to the migrations of the node's database. */
  readonly schema: ExtensionSchema;
  /** The HTTP statuses of the extension's own errors. */
  readonly statuses: Partial<Record<ErrorCode, number>>;
  /** Opens the extension for the node whose data is in the folder `home`. If it throws, the node does not start. */
  open(home: string, random: Random): OpenExtension;
}

/** Each field is a place in a released migration (migrations.ts), so its text must never change. New tables need a new field. */
export interface ExtensionSchema {
  readonly version6?: string;
  /** Statements of version 7 that add the existing items to the inventory. */
  readonly inventoryRows?: string;
  /** Triggers of version 7 that keep the inventory up to date. */
  readonly inventoryTriggers?: string;
  readonly version10?: string;
  /** The rows that version 11 adds to the view `footprint`, which charges the extension's tables to their owners. */
  readonly footprintRows?: string;
  readonly version13?: string;
}

/** Every field is required, so an extension cannot forget to count or to free its data. */
export interface OpenExtension {
  /** Null if all of the extension's data is in the node's database. */
  readonly store: SeparateStore | null;
  /** Null if members do not wait for changes of the extension's data. */
  readonly news: NewsSource | null;
  /** Adds the routes, and schedules the background tasks. */
  attach(app: FastifyInstance, node: NodeContext): void;
  /** Returns how to copy each kind of item that the extension puts into the inventory. */
  copyKinds(node: NodeContext): Record<string, CopyKind>;
  /** Returns the fields that the extension adds to the response of `GET /v2/limits`. */
  limitsOf(node: NodeContext, owner: Hex): Partial<NodeLimits>;
  /** Removes the data of a revoked pseudonym whose storage the operator frees. The node may call this again for the same pseudonym. */
  freeOwner(node: NodeContext, owner: Hex): Promise<void> | void;
}

export interface NodeContext extends NodeBasics {
  /** Undefined until the network is upgraded. */
  readonly sales: SaleMarket | undefined;
  readonly limits: CatalogueLimits;
  /** An SQL condition on a column `owner`, for the rows whose owner's storage was not freed. */
  readonly notFreed: string;
  /** Authenticates the member who sends a message, before the request's body is read. */
  readonly authenticateAuthor: Authenticate;
  readonly authenticatePeer: (request: FastifyRequest) => Promise<unknown>;
}

export interface Peer {
  readonly signingKey: Hex;
  readonly url: string;
  readonly isRetired: boolean;
  readonly client: ProxyClient;
}

/** How one kind of item is copied. */
export interface CopyKind {
  /**
   * Decides, without asking a peer, whether the item must be copied.
   * It is `settled` if this proxy has it or must not have it, and `early` if it cannot be checked yet.
   */
  need(item: InventoryItem): Promise<'settled' | 'early' | 'missing'>;
  /**
   * Fetches, checks and stores a missing item.
   * The result is `absent` if the peer does not have the item, and `outdated` if the item has changed since it was listed.
   */
  copy(item: InventoryItem, peer: Peer): Promise<'settled' | 'absent' | 'outdated' | 'invalid'>;
}
