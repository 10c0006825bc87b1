/**
 * The latest news of each company's node, by which a resting member's polls skip their requests (docs/spec/background-work.md#traffic-at-rest).
 * A *marker* is a text that changes when something must be read again. It is undefined without recent news, and the poll then runs.
 */

import type { Clock } from '../../../base/ports.ts';
import type { ChainIndex } from '../../chain/index/chain-index.ts';
import type { Network } from '../../rules/network/network-file.ts';
import { type Markers, type News, ROLE_TIMEOUT_MS } from '../../rules/nodes/news.ts';
import { nodeUrls } from '../../rules/nodes/urls.ts';
import { VALID_MS } from './connection-rules.ts';

/** Only this pseudonym gets news, because a request for several would link them. */
export const NEWS_PSEUDONYM = 0;
/** Markers are only hints, so everything is read again after this time. */
const REREAD_MS = 3_600_000;

type Marker = string | undefined;

/** What a node has said about a role that answers. */
interface RoleNews {
  readonly atMs: number;
  readonly head?: string;
  readonly storage?: Markers & { readonly serial: number; readonly ticket: string };
}

export class NodeNews {
  readonly #network: Pick<Network, 'proxies' | 'serial'>;
  readonly #clock: Clock;
  /** By the node's URL, and then by the role's. */
  readonly #nodes = new Map<string, ReadonlyMap<string, RoleNews>>();
  readonly #listeners: (() => void)[] = [];

  constructor(network: Pick<Network, 'proxies' | 'serial'>, clock: Clock) {
    this.#network = network;
    this.#clock = clock;
  }

  note(nodeUrl: string, { head, authority, storage }: News, tickets: readonly (string | undefined)[]): void {
    const urls = nodeUrls(nodeUrl);
    const atMs = this.#clock.nowMs() - ROLE_TIMEOUT_MS;
    const roles = new Map<string, RoleNews>();
    if (head !== null) roles.set(urls.chain, { atMs, head });
    if (authority) roles.set(urls.authority, { atMs });
    for (const [position, entry] of storage.entries()) {
      const ticket = tickets[position];
      if (typeof entry !== 'string' && ticket !== undefined) roles.set(urls.storage(position), { atMs, storage: { ...entry, ticket } });
    }
    this.#replace(nodeUrl, roles);
  }

  forget(nodeUrl: string): void {
    this.#replace(nodeUrl, new Map());
  }

  /** Calls `listener` whenever news arrives or is lost. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Calls `listener` when news, or its loss, changes the result of `read`. */
  watch(read: () => Marker | boolean, listener: () => void): void {
    let known = read();
    this.onChange(() => {
      const earlier = known;
      known = read();
      if (known !== earlier) listener();
    });
  }

  /** When the role at this URL has last answered its front, if that was recently. */
  answeredAtMs(url: string): number | undefined {
    return this.#recent(url)?.atMs;
  }

  /** Returns the newest block, if all these chain nodes have recently named the same. */
  commonHead(urls: readonly string[]): { readonly hash: string; readonly atMs: number } | undefined {
    const roles = urls.flatMap((url) => this.#recent(url) ?? []);
    const hash = roles[0]?.head;
    if (hash === undefined || roles.length < urls.length || roles.some(({ head }) => head !== hash)) return undefined;
    return { hash, atMs: Math.min(...roles.map(({ atMs }) => atMs)) };
  }

  /** Whether all storage nodes use the same network file as this home. */
  get confirmsNetworkFile(): boolean {
    return this.#network.proxies.every(({ url }) => this.#recent(url)?.storage?.serial === this.#network.serial);
  }

  /** Returns the marker of a pseudonym's slots or mailboxes at some storage nodes, by default at all. */
  marker(kind: keyof Markers, pseudonymIndex: number, proxies = this.#network.proxies): Marker {
    const entries = proxies.flatMap(({ url }) => this.#recent(url)?.storage ?? []);
    if (pseudonymIndex !== NEWS_PSEUDONYM || entries.length < proxies.length) return undefined;
    return entries.map((entry) => `${entry.ticket} ${entry[kind]}`).join();
  }

  #recent(url: string): RoleNews | undefined {
    const role = [...this.#nodes.values()].find((roles) => roles.has(url))?.get(url);
    return role && Math.abs(this.#clock.nowMs() - role.atMs) < VALID_MS.chain ? role : undefined;
  }

  #replace(nodeUrl: string, roles: ReadonlyMap<string, RoleNews>): void {
    this.#nodes.set(nodeUrl, roles);
    for (const listener of this.#listeners) listener();
  }
}

/** Remembers a poll's last result, and the marker from before that poll. */
export class LastRead<Result = void> {
  readonly #clock: Clock;
  #last: { readonly marker: Marker; readonly atMs: number; readonly result: Result } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  forget(): void {
    this.#last = undefined;
  }

  #isCurrent(marker: Marker): boolean {
    return marker !== undefined && marker === this.#last?.marker && Math.abs(this.#clock.nowMs() - this.#last.atMs) < REREAD_MS;
  }

  /** Like {@link get}, for news that itself confirms what the caller knows. */
  getUnless(isConfirmed: boolean, read: () => Promise<Result>): Promise<Result> {
    if (!isConfirmed) this.forget();
    return this.get('confirmed', read);
  }

  /** Calls `read`, unless its last result is current. */
  async get(marker: Marker, read: () => Promise<Result>): Promise<Result> {
    if (this.#last !== undefined && this.#isCurrent(marker)) return this.#last.result;
    this.forget();
    const result = await read();
    this.#last = { marker, atMs: this.#clock.nowMs(), result };
    return result;
  }
}

/** Takes the nodes' news as evidence, and returns whether it shows that the index has the newest block. */
export function adoptNews({ news, index }: { readonly news: NodeNews; readonly index: ChainIndex }): boolean {
  const head = news.commonHead(index.provider.urls);
  return head !== undefined && index.confirmHead(head);
}
