/**
 * Removes the data at a storage node (proxy) that no owner will delete: uploads that never got a record on the chain, and the data of
 * revoked pseudonyms (accounts) whose storage the operator frees. See docs/spec/datasets.md#deleting.
 * Invariants: a buyer can still fetch what it has bought. Each removal is decided from a new block, because an old one can lack a record.
 */
import type { SQLInputValue } from 'node:sqlite';
import type { Hex } from '../../base/bytes.ts';
import { decodedOrNothing } from '../../base/codec.ts';
import { decodeSourceContext } from '../../crypto/context.ts';
import type { ChainDataRecord } from '../../platform/rules/chain/chain-reader.ts';
import { unrecordedLifetimeMs } from '../../platform/rules/messages/proxy-messages.ts';
import type { ProxyDeletions } from './deletions.ts';
import type { NodeBasics } from './node-basics.ts';
import type { SaleMarket } from './sales.ts';
import type { ProxyUploads } from './uploads.ts';

interface CleanupOptions extends Pick<NodeBasics, 'database' | 'watch' | 'chain' | 'freshness' | 'log'> {
  readonly index: SaleMarket['index'] | undefined;
  readonly uploads: ProxyUploads;
  /** Removes what the node's extensions keep for this pseudonym. */
  readonly freeExtensions: (owner: Hex) => Promise<void>;
  readonly deletions: ProxyDeletions;
  readonly signal: AbortSignal;
}

interface Rows {
  readonly header: { readonly header_hash: Hex; readonly owner: Hex; readonly context: Uint8Array };
  readonly ciphertext: { readonly owner: Hex; readonly sha256: Hex };
  readonly upload: Rows['ciphertext'];
}

const PAGE_ROWS = 100;
const hasRecordedHeader = 'EXISTS (SELECT 1 FROM header WHERE header.owner = ciphertext.owner AND ciphertext_hash = sha256)';
/** An SQL condition for the files that neither a recorded header nor a receipt needs. */
const unneeded = `is_recorded = 0 AND NOT ${hasRecordedHeader}
  AND NOT EXISTS (SELECT 1 FROM sale_grant WHERE sale_grant.owner = ciphertext.owner AND ciphertext_hash = sha256)`;

export class ProxyCleanup {
  readonly #options: CleanupOptions;

  constructor(options: CleanupOptions) {
    this.#options = options;
  }

  /** Removes expired uploads, and the freed data that had to wait for a buyer. */
  async deleteEnded(): Promise<void> {
    const { uploads, watch } = this.#options;
    await uploads.dropExpired();
    await this.#removeUnrecorded('stored_ms < ?', watch.trustedMs() - unrecordedLifetimeMs);
    await this.#free('owner IN (SELECT owner FROM owner_usage WHERE items > 0)');
  }

  /** Carries out the operator's new orders. */
  freeOrdered(): Promise<void> {
    return this.#free('is_new');
  }

  async #free(condition: string): Promise<void> {
    const { database, chain, freshness, signal } = this.#options;
    const orders = database.prepare(`SELECT owner FROM freed_owner WHERE ${condition}`).all() as { owner: Hex }[];
    if (orders.length > 0) await freshness?.newBlock();
    for (const { owner } of orders) {
      if ((await chain.entity(owner))?.revoked) await this.#freeOwner(owner);
      else database.prepare('DELETE FROM freed_owner WHERE owner = ?').run(owner);
      if (signal.aborted) return;
      database.prepare('UPDATE freed_owner SET is_new = 0 WHERE owner = ?').run(owner);
    }
  }

  async #freeOwner(owner: Hex): Promise<void> {
    const { database, deletions, uploads, freeExtensions } = this.#options;
    database.prepare('DELETE FROM catalogue WHERE owner = ?').run(owner);
    await freeExtensions(owner);
    await this.#forEach('upload', 'owner = ?', [owner], ({ sha256 }) => uploads.cancel(owner, sha256));
    await this.#forEach('header', 'owner = ?', [owner], async (header) => {
      const record = await this.#recordOf(header);
      if (typeof record === 'object') await deletions.releaseFreed(record);
    });
    database.prepare('UPDATE ciphertext SET is_recorded = 0 WHERE owner = ?').run(owner);
    await this.#removeUnrecorded('owner = ?', owner);
    // Truncate the write-ahead log, because it still contains the deleted rows.
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }

  /** Removes the headers and files that meet the SQL condition, and belong to no recorded dataset. */
  async #removeUnrecorded(condition: string, value: SQLInputValue): Promise<void> {
    const { database, freshness, uploads, log } = this.#options;
    const headers = `${condition} AND ciphertext_hash IS NULL`;
    const files = `${condition} AND ${unneeded}`;
    await this.#matchRecords();
    const candidates = database.prepare(`SELECT 1 FROM header WHERE ${headers} UNION ALL SELECT 1 FROM ciphertext WHERE ${files}`);
    if (candidates.get(value, value) === undefined) return;
    await freshness?.newBlock();
    const spared = await this.#matchRecords();
    await this.#forEach('header', headers, [value], async (header) => {
      if ((await this.#matchRecord(header)) === 'none')
        database.prepare('DELETE FROM header WHERE header_hash = ?').run(header.header_hash);
    });
    // Check each file again, because the node may sign a receipt while it removes another file.
    const isUnneeded = database.prepare(`SELECT 1 FROM ciphertext WHERE sha256 = ? AND owner = ? AND ${unneeded}`);
    await this.#forEach('ciphertext', files, [value], async ({ owner, sha256 }) => {
      if (spared.has(owner) || isUnneeded.get(sha256, owner) === undefined) return;
      await uploads.release(sha256, owner);
      log({ event: 'ciphertext-removed', data: { sha256 } });
    });
  }

  /** Notes the file of each newly recorded header. Returns the owners of damaged headers, because any of their files may be recorded. */
  async #matchRecords(): Promise<Set<Hex>> {
    const owners = new Set<Hex>();
    await this.#forEach('header', 'ciphertext_hash IS NULL', [], async (header) => {
      if ((await this.#matchRecord(header)) === 'damaged') owners.add(header.owner);
    });
    // Mark the recorded files, so later runs need not read them again.
    this.#options.database.prepare(`UPDATE ciphertext SET is_recorded = 1 WHERE is_recorded = 0 AND ${hasRecordedHeader}`).run();
    return owners;
  }

  async #matchRecord(header: Rows['header']) {
    const record = await this.#recordOf(header);
    if (typeof record === 'object')
      this.#options.database
        .prepare('UPDATE header SET ciphertext_hash = ? WHERE header_hash = ?')
        .run(record.ciphertextHash, record.headerHash);
    return record;
  }

  async #recordOf({ header_hash, owner, context }: Rows['header']): Promise<ChainDataRecord | 'none' | 'damaged'> {
    const datasetId = decodedOrNothing(() => decodeSourceContext(context).datasetId);
    if (!datasetId) return 'damaged';
    const record = await this.#options.chain.dataRecord(datasetId);
    return record?.owner === owner && record.headerHash === header_hash ? record : 'none';
  }

  /** Visits the rows that meet the SQL condition, until the node stops. Members' requests are handled between two rows. */
  async #forEach<Table extends keyof Rows>(
    table: Table,
    condition: string,
    values: SQLInputValue[],
    visit: (row: Rows[Table]) => Promise<void>,
  ): Promise<void> {
    const { database, index, signal } = this.#options;
    const page = database.prepare(`SELECT rowid, * FROM ${table} WHERE rowid > ? AND ${condition} ORDER BY rowid LIMIT ${PAGE_ROWS}`);
    for (let after = 0; !signal.aborted;) {
      const rows = page.all(after, ...values) as unknown as (Rows[Table] & { rowid: number })[];
      if (rows.length === 0) return;
      const visitPage = async () => {
        for (const row of rows) {
          if (signal.aborted) return;
          await visit(row);
          after = row.rowid;
          await new Promise(setImmediate);
        }
      };
      await (index?.reading(visitPage) ?? visitPage());
    }
  }
}
