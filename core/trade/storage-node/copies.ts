/**
 * Runs two background tasks of a storage node (proxy): copying missing data from the other proxies, and checking stored files for damage.
 * Also serves their status, which operators use to decide whether a node can be switched off.
 * A retired proxy, one that the newest market contract does not list, copies nothing.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { type Hex, toHex } from '../../base/bytes.ts';
import { createQueue } from '../../base/task-queue.ts';
import { blobNameOf } from '../../platform/blobs/blob-response.ts';
import { missingKeyFiles } from '../../platform/ceremony/key-copies.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import { proxyClient } from '../../platform/network-file/proxy-clients.ts';
import type { ChainDataRecord } from '../../platform/rules/chain/chain-reader.ts';
import type { CopyProgress, CopyStatus } from '../../platform/rules/messages/copies.ts';
import { resultsOf } from '../../platform/rules/messages/service-ports.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { everyProxy } from '../../platform/rules/network/network-proxies.ts';
import type { CatalogueStore } from './catalogue.ts';
import { entryCopies, termsCopies } from './catalogue-copies.ts';
import { Copier } from './copier.ts';
import { CopyQueue } from './copy-queue.ts';
import { DatasetCopies, type DatasetCopyOptions } from './dataset-copies.ts';
import type { CopyKind, Peer } from './extension.ts';
import { checkNextFiles } from './file-checks.ts';
import { nameCopies } from './names.ts';
import type { SaleMarket } from './sales.ts';

export interface Copying {
  /** Holds the current network, which names the other proxies. */
  readonly followed: { readonly network: Network };
}

type CopiesOptions = Copying & DatasetCopyOptions & CatalogueStore & SaleMarket & { readonly artifactsFolder: string | undefined };

const ROUND_MS = 10_000;
/**
 * The status counts as stale after this time.
 * A round may hang, or spend long on a large file, and meanwhile it does not see new items at the other proxies (the peers).
 */
const STATUS_LIFETIME_MS = 60_000;
/**
 * How long to wait for an *urgent* copy, a dataset that an owner is offering for sale right now.
 * The wait must be short, because the owner's HTTP request times out after ten seconds.
 */
const URGENT_WAIT_MS = 5000;
const URGENT_COPIES_MAX = 8;

export class ProxyCopies {
  readonly #options: CopiesOptions;
  readonly #datasets: DatasetCopies;
  readonly #queue: CopyQueue;
  readonly #copier: Copier;
  /** The copies that owners wait for, by dataset. */
  readonly #urgent = new Map<Hex, Promise<void>>();
  #status: CopyStatus;
  #statusAtMs = performance.now();

  constructor(options: CopiesOptions, extensionKinds: readonly [string, CopyKind][]) {
    const { signal } = options.scheduler;
    this.#options = options;
    this.#datasets = new DatasetCopies(options, signal);
    const kinds = new Map([
      ['deletion', this.#datasets.deletion],
      ['dataset', this.#datasets.dataset],
      ['repair', this.#datasets.repair],
      ['terms', termsCopies(options, signal)],
      ['entry', entryCopies(options, signal)],
      ['name', nameCopies(options, signal)],
      ...extensionKinds,
    ]);
    this.#queue = new CopyQueue(options.database, options.clock, [...kinds.keys()]);
    this.#copier = new Copier({ kinds, queue: this.#queue, index: options.index, log: options.log, signal });
    this.#status = this.#statusOf(0, this.#peers());
  }

  /**
   * The status of copying. `unread` lists the peers whose inventory (their list of stored items) was not read to the end.
   * A stale status lists every peer there, so that no operator relies on it to switch off a node.
   */
  get status(): CopyStatus {
    if (performance.now() - this.#statusAtMs > STATUS_LIFETIME_MS) this.#setStatus(this.#status.serial, this.#peers());
    return this.#status;
  }

  /** Adds the status routes, and schedules the background tasks. */
  attach(app: FastifyInstance): void {
    app.get('/v2/copies', async () => ({ version: 2, ...this.status }));
    app.get<{ Params: { sha256: string } }>('/v2/copies/:sha256', async (request): Promise<CopyProgress> => {
      await this.#options.authenticateOwner(request);
      return { version: 2, copiedBytes: this.#datasets.copiedBytes(blobNameOf(request.params.sha256)) };
    });
    app.addHook('onClose', () => Promise.all(this.#urgent.values()));
    // Both tasks share one queue, so a round of copying repairs the damage that the preceding check has found.
    const pool = createQueue();
    this.#options.scheduler.repeat('file-check-failed', ROUND_MS, (signal) => checkNextFiles(this.#options, signal), { pool });
    this.#options.scheduler.repeat('copy-failed', ROUND_MS, () => this.#round(), { pool });
  }

  /** Copies a dataset that an offer needs, and waits a few seconds for it. A longer copy continues, and the owner asks again. */
  async copyNow(record: ChainDataRecord): Promise<void> {
    const { datasetId } = record;
    if (this.#datasets.has(record) || !this.#isListed()) return;
    if (!this.#urgent.has(datasetId) && this.#urgent.size < URGENT_COPIES_MAX) {
      const copy = this.#copyFromFirst(record)
        .catch(this.#logFailure)
        .finally(() => this.#urgent.delete(datasetId));
      this.#urgent.set(datasetId, copy);
    }
    await Promise.race([this.#urgent.get(datasetId), wait(URGENT_WAIT_MS, undefined, { ref: false })]);
  }

  async #copyFromFirst(record: ChainDataRecord): Promise<void> {
    const peers = this.#peers();
    const ask = ({ client }: Peer, _: number, signal: AbortSignal) =>
      client.ciphertextSize(record.ciphertextHash, AbortSignal.any([signal, this.#options.scheduler.signal]));
    for await (const response of resultsOf(peers, ask)) {
      if ('failure' in response || response.value === null) continue;
      const outcome = await this.#datasets.copy(record, peers[response.position] as Peer).catch(this.#logFailure);
      if (outcome === 'settled') return;
    }
  }

  async #round(): Promise<void> {
    const { serial } = this.#options.followed.network;
    const peers = this.#peers();
    let read: Peer[] = [];
    try {
      if (this.#isListed()) read = await this.#copier.round(peers);
    } finally {
      const unread = peers.filter((peer) => !read.includes(peer));
      this.#setStatus(serial, unread);
    }
    const mayResume = this.#status.missing + this.#status.damaged + this.#urgent.size > 0;
    await this.#datasets.clearDownloads(mayResume);
  }

  #setStatus(serial: number, unread: readonly Peer[]): void {
    this.#status = this.#statusOf(serial, unread);
    this.#statusAtMs = performance.now();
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

  readonly #logFailure = (error: unknown): void => {
    if (!this.#options.scheduler.signal.aborted) this.#options.log({ event: 'copy-failed', data: { reason: String(error) } });
  };
}
