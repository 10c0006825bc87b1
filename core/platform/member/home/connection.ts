/**
 * Tracks whether a member's program can reach its network, for the connection status that the user sees.
 * It probes the authorities (which admit members and issue keys) and the storage nodes, and keeps each host's last answer or failure,
 * called the *evidence*. The chain's evidence comes from the chain index, and connection-rules.ts turns all of it into a state.
 * Invariant: evidence is never stored, so each start begins with `unknown`.
 */

import { ignoreAppError, isAppError } from '../../../base/app-error.ts';
import type { Clock } from '../../../base/ports.ts';
import type { ChainIndex } from '../../chain/index/chain-index.ts';
import type { ProxyClient } from '../../clients/proxy.ts';
import { askAll, TooLateError } from '../../http/connection/several-hosts.ts';
import { type ConnectionView, connectionParts } from '../../operations/connection.ts';
import type { Network } from '../../rules/network/network-file.ts';
import { setFallbackTimeout } from '../../system/timeout.ts';
import { runUnattended } from '../../system/waits.ts';
import { answeringPart, authoritiesPart, chainPart, connectionOf, type Evidence, hasAnswered, storagePart } from './connection-rules.ts';
import type { MemberAuthorities } from './member-authorities.ts';
import type { NodeNews } from './node-news.ts';

/** How long a view waits for new evidence. */
const WAIT_MS = 3000;
/** A host with another protocol number answers, but cannot work for us. */
const probeOptions = { checksProtocol: true };

interface ConnectionPorts {
  readonly network: Network;
  readonly clock: Clock;
  readonly index: ChainIndex;
  readonly news: NodeNews;
  readonly pkg: Pick<MemberAuthorities, 'listed'>;
  readonly pseudonyms: readonly unknown[];
}

export class Connection {
  readonly #ports: ConnectionPorts;
  readonly #storageNodes: readonly ProxyClient[];
  /** Each host's evidence, keyed by the kind of service and its URL. */
  readonly #evidence = new Map<string, Evidence>();
  readonly #closed = new AbortController();
  #probing: Promise<unknown> | undefined;
  #waiting: Promise<unknown> | undefined;

  /** `storageNodes` are the clients of `network.proxies`. */
  constructor(ports: ConnectionPorts, storageNodes: readonly ProxyClient[]) {
    this.#ports = ports;
    this.#storageNodes = storageNodes;
  }

  /**
   * Whether a members-only chain has refused this program because its user has not joined yet.
   * The connection then works, and only the approval is missing.
   */
  get awaitsAccess(): boolean {
    return this.#ports.pseudonyms.length === 0 && this.#ports.index.status().failure?.data.isRefused === true;
  }

  /** Returns the connection's state from the evidence so far, without sending a request. */
  view(): ConnectionView {
    const { network, clock, index, pkg } = this.#ports;
    const nowMs = clock.nowMs();
    const { members, threshold } = pkg.listed().panel;
    const authorities = members.map(({ url }) => ({ url, ...this.#evidenceOf(`authority ${url}`) }));
    const storageNodes = network.proxies.map(({ url }) => ({ url, ...this.#evidenceOf(`storage ${url}`) }));
    return connectionOf({
      chain: this.awaitsAccess ? answeringPart(nowMs) : chainPart(index.status(), index.provider.urls, nowMs),
      authorities: authoritiesPart(authorities, threshold, nowMs),
      storage: storagePart(storageNodes, network.threshold, nowMs),
    });
  }

  /** Like {@link view}, but first waits briefly for the evidence that is missing or too old. */
  async recentView(): Promise<ConnectionView> {
    const view = this.view();
    if (connectionParts.every((part) => view[part].state !== 'unknown')) return view;
    this.#waiting ??= this.#waitBriefly(view);
    await this.#waiting;
    return this.view();
  }

  /** Probes every authority and storage node, and waits for each storage node until its timeout. Concurrent callers share the requests. */
  async probe(): Promise<void> {
    this.#probing ??= Promise.all([
      this.#probeAuthorities(),
      Promise.allSettled(this.#storageNodes.map((client) => this.#probeStorage(client, this.#closed.signal))),
    ]).finally(() => {
      this.#probing = undefined;
    });
    await this.#probing;
  }

  /** Reads the chain. Only unexpected errors are thrown, because the view shows the others. */
  async probeChain(): Promise<void> {
    await this.#ports.index.catchUp().catch(ignoreAppError);
  }

  /**
   * Takes the nodes' news as evidence, and returns whether it covers all hosts.
   * News only prolongs a probe's success, because a front cannot see a firewall that blocks one of its paths.
   */
  adoptNews(): boolean {
    const { network, pkg, news } = this.#ports;
    const adopt = (kind: string, url: string) => {
      const { answeredAtMs, failure } = this.#evidenceOf(`${kind} ${url}`);
      const newsMs = news.answeredAtMs(url);
      if (newsMs === undefined || answeredAtMs === null || failure !== null) return false;
      this.#evidence.set(`${kind} ${url}`, { answeredAtMs: newsMs, failure });
      return true;
    };
    return (
      pkg.listed().panel.members.every(({ url }) => adopt('authority', url)) && network.proxies.every(({ url }) => adopt('storage', url))
    );
  }

  /** Probes for a user who waits, so it gives up on a much slower storage node. Returns whether each storage node has answered recently. */
  async probeQuickly(): Promise<boolean[]> {
    const { network, clock } = this.#ports;
    await Promise.all([this.#probeAuthorities(), askAll(this.#storageNodes, (client, signal) => this.#probeStorage(client, signal))]);
    return network.proxies.map(({ url }) => hasAnswered(this.#evidenceOf(`storage ${url}`), clock.nowMs()));
  }

  close(): void {
    this.#closed.abort();
  }

  /** Requests the missing evidence, and resolves after `WAIT_MS` at the latest. The requests go on after that. */
  #waitBriefly({ chain, authorities, storage }: ConnectionView): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const timer = setFallbackTimeout(resolve, WAIT_MS);
    const reading = chain.state === 'unknown' ? this.probeChain() : undefined;
    const probing = authorities.state === 'unknown' || storage.state === 'unknown' ? this.probe() : undefined;
    Promise.all([reading, probing])
      .finally(() => {
        clearTimeout(timer);
        this.#waiting = undefined;
      })
      .then(() => resolve(), reject);
    return promise;
  }

  async #probeAuthorities(): Promise<void> {
    // Wait for every authority instead of only a majority, because the user must hear of each host that a firewall blocks.
    const isEnough = () => false;
    await this.#ports.pkg
      .listed()
      .ask((client, { url }, signal) => this.#note(`authority ${url}`, (ended) => client.info(ended, probeOptions), signal), isEnough);
  }

  #probeStorage(client: ProxyClient, signal: AbortSignal): Promise<void> {
    const url = this.#ports.network.proxies[this.#storageNodes.indexOf(client)]?.url;
    return this.#note(`storage ${url}`, (ended) => client.info(ended, probeOptions), signal);
  }

  /** Sends one probe and records its outcome at once, so that a silent host does not delay the results of the others. */
  async #note(key: string, request: (signal: AbortSignal) => Promise<unknown>, signal: AbortSignal): Promise<void> {
    const { clock } = this.#ports;
    try {
      await runUnattended(() => request(AbortSignal.any([signal, this.#closed.signal])));
      this.#evidence.set(key, { answeredAtMs: clock.nowMs(), failure: null });
    } catch (error) {
      const known = this.#evidenceOf(key);
      // A host that is only slower than the others keeps its recent answer.
      if (isAppError(error) && !(error.cause instanceof TooLateError && hasAnswered(known, clock.nowMs())))
        this.#evidence.set(key, { ...known, failure: error });
      throw error;
    }
  }

  #evidenceOf(key: string): Evidence {
    return this.#evidence.get(key) ?? { answeredAtMs: null, failure: null };
  }
}
