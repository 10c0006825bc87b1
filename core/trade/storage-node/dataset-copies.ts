/**
 * Lets a storage node (proxy) copy datasets and their owners' deletion orders from other proxies, and repair its damaged files from them. A
 * dataset consists of an encrypted file and a header, which holds the file's encrypted key. A deletion order's `mark` is the owner's
 * signature. In the results, `settled` means that nothing remains to be done, and `early` that the chain has no record of the dataset yet.
 * Invariants: a copy matches the dataset's record on the chain, and counts against its owner's quota.
 * A deleted dataset is copied only while a sale needs it, and is deleted again afterwards.
 */

import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Hex, toHex } from '../../base/bytes.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { ChainDataRecord } from '../../platform/rules/chain/chain-reader.ts';
import { isDeletionMark } from '../../platform/rules/market/deletion.ts';
import { downloadTimeoutMs } from '../../platform/rules/messages/proxy-messages.ts';
import { unlessMissing } from '../../platform/system/atomic-file.ts';
import { readHeader } from '../rules/header-check.ts';
import type { HeldFile } from './damaged-files.ts';
import type { ProxyDeletions } from './deletions.ts';
import type { CopyKind, Peer } from './extension.ts';
import type { ProxyHeaders } from './headers.ts';
import type { NodeBasics } from './node-basics.ts';
import type { ProxyUploads } from './uploads.ts';

export interface DatasetCopyOptions extends NodeBasics {
  readonly headers: ProxyHeaders;
  readonly uploads: ProxyUploads;
  readonly deletions: ProxyDeletions;
}

export class DatasetCopies {
  readonly #options: DatasetCopyOptions;
  readonly #signal: AbortSignal;
  /** Holds a folder for each unfinished download. */
  readonly #folder: string;
  readonly #fileMutex = createKeyedQueue<string>();
  /** The downloaded bytes of each file that is being copied. */
  readonly #copiedBytes = new Map<Hex, number>();

  constructor(options: DatasetCopyOptions, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    this.#folder = join(options.home, 'copies');
  }

  readonly deletion: CopyKind = {
    need: async ({ id }) => {
      if (this.#options.orders.has(id)) return 'settled';
      return (await this.#options.chain.dataRecord(id)) === null ? 'early' : 'missing';
    },
    copy: async ({ id, mark }) => {
      const { chain, network, deletions } = this.#options;
      const record = await chain.dataRecord(id);
      const owner = record && (await chain.entity(record.owner));
      if (!record || !owner || !mark || !isDeletionMark(owner.requestKey, Number(network.chainId), id, mark)) return 'invalid';
      await deletions.adopt({ ...record, mark });
      return 'settled';
    },
  };

  readonly dataset: CopyKind = {
    need: async ({ id }) => {
      const record = await this.#options.chain.dataRecord(id);
      if (record === null) return 'early';
      return this.has(record) || !(await this.#options.deletions.mayKeep(record)) ? 'settled' : 'missing';
    },
    copy: async ({ id }, peer) => {
      const record = await this.#options.chain.dataRecord(id);
      return record === null ? 'absent' : this.copy(record, peer);
    },
  };

  readonly repair: CopyKind = {
    need: async ({ id }) => (this.#options.damaged.has(id) ? 'missing' : 'settled'),
    copy: async ({ id }, peer) => {
      const { damaged, uploads, log } = this.#options;
      const file = damaged.get(id);
      if (file === undefined) return 'settled';
      const replace = async (path: string) => {
        if (!uploads.holds(file.owner, id)) return;
        await uploads.keepCopy(file, path);
        log({ event: 'file-repaired', data: { sha256: id, node: peer.url } });
      };
      await this.#fileMutex(id, () => this.#withDownload(file, peer, replace));
      return 'settled';
    },
  };

  has({ owner, headerHash, ciphertextHash }: ChainDataRecord): boolean {
    return this.#options.headers.has(headerHash) && this.#options.uploads.holds(owner, ciphertextHash);
  }

  /** Returns how much of a file has arrived, or null unless the file is being copied. */
  copiedBytes(sha256: Hex): number | null {
    return this.#copiedBytes.get(sha256) ?? null;
  }

  async copy(record: ChainDataRecord, peer: Peer): ReturnType<CopyKind['copy']> {
    const { engine, network, headers, uploads, orders, deletions, log } = this.#options;
    const { datasetId, owner, headerHash } = record;
    const file = { owner, sha256: record.ciphertextHash, size: Number(record.ciphertextSize) };
    // An owner can record any hash and size on the chain.
    // If the peer has no such file, report it as absent, so that it does not count as a missing copy.
    if ((await peer.client.ciphertextSize(file.sha256, this.#signal)) !== file.size) return 'absent';
    const fetched = await peer.client.getHeader(headerHash, this.#signal);
    const encoded = { header: toHex(fetched.header), context: toHex(fetched.context) };
    if (readHeader(engine, network, record, encoded).kind !== 'recorded') return 'invalid';
    const store = async (path?: string) => {
      if (!(await deletions.mayKeep(record))) return;
      orders.reopen(datasetId);
      if (path !== undefined) await uploads.keepCopy(file, path);
      // Store the header last, because that adds the dataset to the inventory from which other proxies copy.
      headers.keep(headerHash, owner, encoded);
      log({ event: 'dataset-copied', data: { datasetId, node: peer.url } });
    };
    // Look for the file inside the mutex, because an offer and a round of copying often want the same file at once.
    await this.#fileMutex(file.sha256, async () => {
      if (uploads.holds(owner, file.sha256)) await orders.exclusively(owner, file.sha256, () => store());
      else await this.#withDownload(file, peer, store);
    });
    return 'settled';
  }

  /** Deletes the partial files of failed downloads. If `mayResume` is true, deletes only those that belong to deleted datasets. */
  async clearDownloads(mayResume: boolean): Promise<void> {
    const names = (await readdir(this.#folder).catch(unlessMissing)) ?? [];
    for (const name of names.filter((sha256) => !mayResume || this.#options.orders.hasDeletedFile(sha256)))
      await this.#fileMutex(name, () => rm(join(this.#folder, name), { recursive: true, force: true }));
  }

  /** Downloads a file, or resumes its download, and calls `store` while no deletion of the file runs. The caller holds the file's mutex. */
  async #withDownload(file: HeldFile, { client }: Peer, store: (path: string) => Promise<void>): Promise<void> {
    const { uploads, orders, disk } = this.#options;
    const { owner, sha256, size } = file;
    uploads.requireRoomForCopy(file);
    // A repair replaces a file, so it does not count against the owner's fair share.
    const charged = uploads.holds(owner, sha256) ? null : owner;
    const folder = join(this.#folder, sha256);
    const destination = join(folder, 'file');
    this.#copiedBytes.set(sha256, 0);
    try {
      await disk.withRoom(charged, size, async (claim) => {
        const onProgress = (written: number) => {
          claim.written = written;
          this.#copiedBytes.set(sha256, written);
        };
        await mkdir(folder, { recursive: true, mode: 0o700 });
        const signal = AbortSignal.any([this.#signal, AbortSignal.timeout(downloadTimeoutMs(size))]);
        await client.downloadCiphertext({ sha256, bytes: size, destination, signal, onProgress });
      });
      await orders.exclusively(owner, sha256, () => store(destination));
    } finally {
      this.#copiedBytes.delete(sha256);
    }
    await rm(folder, { recursive: true, force: true });
  }
}
