/** Updates the network file of a running PKG or proxy. The service can therefore work with a new market without a restart. */

import type { ServiceLog } from '../../adapters/http/server/http-service.ts';
import { repeatUntilAborted } from '../../adapters/system/polling.ts';
import type { Timers } from '../../base/ports.ts';
import { createQueue } from '../../base/task-queue.ts';
import type { Network } from '../../sharing/network-file.ts';
import { type HeldNetwork, networkIn, renewNetworkFile } from './renewal.ts';

/** The interval at which a service looks for a newer network file. */
export const FOLLOW_MS = 10_000;

export class FollowedNetwork {
  readonly #home: string;
  readonly #rpcUrl: string | undefined;
  readonly #stopped = new AbortController();
  #held: HeldNetwork;
  readonly #mutex = createQueue();
  #refreshing: Promise<void> | undefined;
  #pollSerially: (() => Promise<void>) | undefined;

  /** @param rpcUrl The chain node to ask instead of the nodes that the network file lists. */
  constructor(home: string, held: HeldNetwork, rpcUrl?: string) {
    this.#rpcUrl = rpcUrl;
    this.#home = home;
    this.#held = held;
  }

  get network(): Network {
    return this.#held.network;
  }

  get text(): string {
    return this.#held.text;
  }

  start(service: 'pkg' | 'proxy', log: ServiceLog, onRenewed: () => void, timers?: Timers): void {
    // A service in a version 1 network does not poll.
    // After an upgrade of the network, the service needs a restart anyway, to add the HTTP routes of version 2.
    if (this.network.markets.length === 0) return;
    const { signal } = this.#stopped;
    const onFailure = (error: unknown) => log({ event: 'network-file-not-used', data: { reason: String(error) } });
    const poll = () => this.#mutex(async () => (signal.aborted ? undefined : this.#poll(service, log, onRenewed)));
    this.#pollSerially = () => poll().catch(onFailure);
    void repeatUntilAborted(poll, onFailure, { everyMs: FOLLOW_MS, signal, timers });
  }

  /** Looks for a newer file now. Failures go to the log. */
  async refresh(): Promise<void> {
    // A lookup that is already running may miss the latest change on the chain, so all callers share the next one.
    this.#refreshing ??= this.#mutex.idle().then(() => {
      this.#refreshing = undefined;
      return this.#pollSerially?.();
    });
    await this.#refreshing;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#mutex.idle();
  }

  async #poll(service: 'pkg' | 'proxy', log: ServiceLog, onRenewed: () => void): Promise<void> {
    const asking = { isPkg: service === 'pkg', rpcUrl: this.#rpcUrl, signal: this.#stopped.signal, stored: await networkIn(this.#home) };
    const next = await renewNetworkFile(this.#home, this.#held, { ...asking, log });
    if (next === undefined) return;
    this.#held = next;
    log({ event: 'network-file-renewed', data: { serial: next.network.serial } });
    onRenewed();
  }
}
