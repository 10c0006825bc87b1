/** Runs a proxy's copying and file checks in the background, and reports their state. Only the proxies of the newest market copy. */
import { setTimeout as wait } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { keySigner } from '../../adapters/http/request-signature.ts';
import { repeatUntilAborted } from '../../adapters/system/polling.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import type { Timers } from '../../base/ports.ts';
import type { ChainDataRecord } from '../../sharing/chain-reader.ts';
import type { CopyStatus } from '../../sharing/copies.ts';
import type { Network } from '../../sharing/network-file.ts';
import { everyProxy } from '../../sharing/network-proxies.ts';
import { resultsOf } from '../../sharing/service-ports.ts';
import { missingKeyFiles } from '../ceremony/key-copies.ts';
import { proxyClient } from '../network/proxy-clients.ts';
import { type CatalogueCopyOptions, entryCopies, listingCopies, previewCopies, termsCopies } from './catalogue-copies.ts';
import { Copier, type Peer } from './copier.ts';
import { CopyQueue } from './copy-queue.ts';
import { DatasetCopies, type DatasetCopyOptions } from './dataset-copies.ts';
import { checkNextFiles, type FileCheckOptions } from './file-checks.ts';
import { nameCopies } from './names.ts';
import type { SaleMarket } from './sales.ts';
import type { ProxyKeys } from './state.ts';

export interface Copying {
  /** Holds the current network, which names the other proxies. */
  readonly followed: { readonly network: Network };
  readonly timers?: Timers;
}

type CopiesOptions = Copying &
  DatasetCopyOptions &
  CatalogueCopyOptions &
  FileCheckOptions &
  SaleMarket & { readonly keys: ProxyKeys; readonly artifactsFolder: string | undefined };

const ROUND_MS = 10_000;
/** An owner waits ten seconds for a receipt. */
const URGENT_WAIT_MS = 5000;
const URGENT_COPIES_MAX = 8;

export class ProxyCopies {
  readonly #options: CopiesOptions;
  readonly #stopping = new AbortController();
  readonly #datasets: DatasetCopies;
  readonly #queue: CopyQueue;
  readonly #copier: Copier;
  /** The copies that owners wait for, by dataset. */
  readonly #urgent = new Map<Hex, Promise<void>>();
  #status: CopyStatus;

  constructor(options: CopiesOptions) {
    const { signal } = this.#stopping;
    this.#options = options;
    this.#datasets = new DatasetCopies(options, signal);
    this.#queue = new CopyQueue(options.database, options.clock);
    const kinds = new Map([
      ['deletion', this.#datasets.deletion],
      ['dataset', this.#datasets.dataset],
      ['repair', this.#datasets.repair],
      ['terms', termsCopies(options, signal)],
      ['entry', entryCopies(options, signal)],
      ['listing', listingCopies(options, signal)],
      ['preview', previewCopies(options, signal)],
      ['name', nameCopies(options, signal)],
    ]);
    this.#copier = new Copier({ kinds, queue: this.#queue, index: options.index, log: options.log, signal });
    this.#status = this.#statusOf(0, this.#peers());
  }

  get status(): CopyStatus {
    return this.#status;
  }

  /** Adds the route of the status, and works for as long as `app` listens. */
  attach(app: FastifyInstance): void {
    const pace = { everyMs: ROUND_MS, signal: this.#stopping.signal, timers: this.#options.timers };
    let rounds: Promise<void> | undefined;
    app.get('/v2/copies', async () => ({ version: 2, ...this.#status }));
    app.addHook('onListen', async () => {
      rounds = repeatUntilAborted(() => this.#round(), this.#logAs('copy-failed'), pace);
    });
    app.addHook('onClose', async () => {
      this.#stopping.abort();
      await Promise.all([rounds, ...this.#urgent.values()]);
    });
  }

  /** Copies a dataset that an offer needs, and waits a few seconds for it. If that is not enough, the owner uploads the file. */
  async copyNow(record: ChainDataRecord): Promise<void> {
    const { datasetId } = record;
    if (this.#datasets.has(record) || !this.#isListed()) return;
    if (!this.#urgent.has(datasetId) && this.#urgent.size < URGENT_COPIES_MAX) {
      const copy = this.#copyFromFirst(record)
        .catch(this.#logAs('copy-failed'))
        .finally(() => this.#urgent.delete(datasetId));
      this.#urgent.set(datasetId, copy);
    }
    await Promise.race([this.#urgent.get(datasetId), wait(URGENT_WAIT_MS, undefined, { ref: false })]);
  }

  async #copyFromFirst(record: ChainDataRecord): Promise<void> {
    const peers = this.#peers();
    const ask = ({ client }: Peer, _: number, signal: AbortSignal) =>
      client.ciphertextSize(record.ciphertextHash, AbortSignal.any([signal, this.#stopping.signal]));
    for await (const response of resultsOf(peers, ask)) {
      if ('failure' in response || response.value === null) continue;
      const outcome = await this.#datasets.copy(record, peers[response.position] as Peer).catch(this.#logAs('copy-failed'));
      if (outcome === 'settled') return;
    }
  }

  async #round(): Promise<void> {
    await checkNextFiles(this.#options, this.#stopping.signal).catch(this.#logAs('file-check-failed'));
    const { serial } = this.#options.followed.network;
    const peers = this.#peers();
    let read: Peer[] = [];
    try {
      if (this.#isListed()) read = await this.#copier.round(peers);
    } finally {
      const unread = peers.filter((peer) => !read.includes(peer));
      this.#status = this.#statusOf(serial, unread);
    }
    const mayResume = this.#status.missing + this.#status.damaged + this.#urgent.size > 0;
    await this.#datasets.clearDownloads(mayResume);
  }

  #statusOf(serial: number, unread: readonly Peer[]): CopyStatus {
    const { artifactsFolder, followed, damaged } = this.#options;
    const keyFiles = artifactsFolder === undefined ? [] : missingKeyFiles(artifactsFolder, followed.network);
    const missing = this.#isListed() ? this.#queue.missingCount() + keyFiles.length : 0;
    return { serial, missing, damaged: damaged.count, unread: unread.map(({ signingKey }) => signingKey) };
  }

  #isListed(): boolean {
    const { followed, keys } = this.#options;
    return followed.network.proxies.some(({ signingKey }) => signingKey === toHex(keys.signing.publicKey));
  }

  #peers(): Peer[] {
    const { followed, keys, clock } = this.#options;
    const { network } = followed;
    const signer = keySigner(keys.signing);
    return everyProxy(network)
      .filter(({ signingKey }) => signingKey !== signer.keyId)
      .map((proxy) => ({ ...proxy, isRetired: !network.proxies.includes(proxy), client: proxyClient(network, proxy, signer, clock) }));
  }

  #logAs(event: string): (error: unknown) => void {
    return (error) => {
      if (!this.#stopping.signal.aborted) this.#options.log({ event, data: { reason: String(error) } });
    };
  }
}
