/**
 * Downloads an owner's own datasets back from the storage nodes (proxies), for example after a restore from the recovery phrase.
 * It gets each dataset's decryption key from the key service (PKG), decrypts the data, and rebuilds the dataset's document in the home (the
 * member's data folder). That document is saved only after the data has been checked against its record on the chain.
 */

import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { listed, type Sentence, say, verbatim } from '../../../base/sentence.ts';
import { createKeyedQueue } from '../../../base/task-queue.ts';
import { decodeSourceContext } from '../../../crypto/context.ts';
import { fileLabelOf } from '../../../crypto/file-stream.ts';
import { decapsulate } from '../../../crypto/identity-encryption.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { decodeHeader, encodeIdentityKey } from '../../../crypto/scheme-encodings.ts';
import { nameByColumns } from '../../../dataset/table/exported.ts';
import { periodOfSalt } from '../../../features/feeds/rules/period-salt.ts';
import { newestListing, storedListings } from '../../../features/listings/listing-records.ts';
import { isKeySalt } from '../../../features/listings/rules/seals/key-trade.ts';
import { type ChainHistory, createChainHistory, type RecordedDataset } from '../../../platform/chain/readers/chain-history.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { ChainDataRecord } from '../../../platform/rules/chain/chain-reader.ts';
import { type Keyed, notRestorable, type Restored } from '../../../platform/rules/documents/restored.ts';
import { type SealedFor, sealPurposeSchema } from '../../../platform/rules/market/sealed-payload.ts';
import { downloadFromFastest } from '../../../platform/rules/messages/fastest-download.ts';
import { everyProxy } from '../../../platform/rules/network/network-proxies.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { isTransient } from '../../../platform/scheduler/retry-policy.ts';
import { holdsTable, isUnconverted, setOriginalSent } from '../../../platform/tables/table-folder.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import { loadDeletion, newDeletion, saveDeletion } from '../../../trade/datasets/deletion-records.ts';
import { lineageOf, saveLineage } from '../../../trade/datasets/lineage.ts';
import { daysOf } from '../../../trade/datasets/parts.ts';
import { periodOf } from '../../../trade/datasets/views.ts';
import { deletionFinder } from '../../../trade/owner/deletion/delete-dataset.ts';
import {
  type DatasetWork,
  datasetDocument,
  isPeriodDataset,
  isPlainDataset,
  type ReadyDataset,
} from '../../../trade/rules/datasets/dataset-record.ts';
import { datasetIdentity } from '../../../trade/rules/datasets/dataset-workflow.ts';
import { readHeader } from '../../../trade/rules/header-check.ts';
import { innerKeyOf } from '../../../trade/rules/seals/inner-key.ts';

interface FetchOptions {
  readonly signal?: AbortSignal | undefined;
  /** Runs before the dataset appears in the home. */
  readonly prepare?: (work: ReadyDataset) => Promise<void>;
}

/** One mutex for each dataset, because the background work, an operation and a feed can all fetch the same dataset at once. */
const mutexOf = createKeyedQueue<string>();

/**
 * A sealed share gives data to chosen partners with end-to-end encryption.
 * If the dataset belongs to such a share, returns the listing and period for which its data must be signed.
 * The result comes from the home's own documents, because a forged chain could otherwise slip readings into a share.
 */
async function sealedForRecord(
  openHome: OpenHome,
  { datasetId, salt, owner }: Pick<DatasetWork, 'datasetId' | 'salt' | 'owner'>,
  known: DatasetWork | undefined,
): Promise<SealedFor | null> {
  if (known?.sealed) return { listingId: listingIdOf(owner, known.sealed.listingSalt), period: known.sealed.period };
  for (const listing of (await storedListings(openHome)).map(newestListing).filter(({ sealedData }) => sealedData)) {
    const period = listing.feed && periodOfSalt(listing.listingId, salt);
    if (listing.datasetId === datasetId || period !== null) return { listingId: listing.listingId, period };
  }
  return null;
}

export class DatasetFetcher {
  readonly #openHome: OpenHome;
  readonly #history: ChainHistory;
  readonly #options: FetchOptions;
  readonly #isDeleted: ReturnType<typeof deletionFinder>;

  constructor(openHome: OpenHome, options: FetchOptions) {
    this.#openHome = openHome;
    this.#history = createChainHistory(openHome.index);
    this.#options = options;
    this.#isDeleted = deletionFinder(openHome);
  }

  /**
   * Restores one dataset, unless the home has it or the owner has deleted it.
   * @throws AppError if the PKG or the storage nodes cannot provide the dataset
   */
  fetch(keyed: Keyed<RecordedDataset>): Restored {
    return mutexOf(`${this.#openHome.home} ${keyed.item.datasetId}`, () => this.#restore(keyed));
  }

  async #restore({ keys, item }: Keyed<RecordedDataset>): Restored {
    const { documents, network, engine, parameters, chain, pkg } = this.#openHome;
    const { datasetId, recordedAt, blockNumber, transactionHash } = item;
    const owner = keys.account.address;
    if ((await loadDeletion(documents, datasetId)) !== undefined) return { state: 'deleted', known: true };
    const known = await documents.load(datasetDocument(datasetId));
    const folder = await this.#describeFolder(datasetId);
    if (known !== undefined && isUnconverted(this.#openHome.folders.ownFolder(datasetId))) return { state: known.state, known: true };
    const held = known !== undefined && folder !== undefined ? known : undefined;
    // A backup from before the dataset was published has only its import. Recording it again would fail, so the record is taken over.
    const lacksRecord =
      held?.state === 'imported' && isPlainDataset(held) && !isPeriodDataset(held) && !(await this.#isDeleted(keys, datasetId));
    if (held !== undefined && !lacksRecord) return { state: held.state, known: true };

    const record = await chain.dataRecord(datasetId);
    // The owner had deleted this dataset. Some storage nodes may still have it, for a buyer or because they were offline, so store a
    // deletion that the background work repeats there.
    if (record !== null && (await this.#isDeleted(keys, datasetId))) {
      const facts = { datasetId, name: known?.name ?? datasetId.slice(0, 10), pseudonymIndex: keys.index };
      const sent = { headerHash: record.headerHash, ciphertextHash: record.ciphertextHash };
      await saveDeletion(documents, newDeletion({ ...facts, sent, askedAtMs: this.#openHome.clock.nowMs() }));
      return { state: 'deleted', known: false };
    }

    const salt = await this.#history.saltIn(transactionHash, (words) => datasetIdOf(owner, words) === datasetId);
    if (record === null || salt === null)
      throw notRestorable(say`The random value (salt) needed to restore this dataset was not found on the chain.`);
    const { header, context } = await this.#fetchHeader(keys, record);
    const sourceContext = decodeSourceContext(context);
    const identityKey = await pkg.identityKey(keys, datasetIdentity(network, record));
    const key = decapsulate(engine, parameters, identityKey, decodeHeader(engine, header), sourceContext);
    const belongs = sourceContext.datasetId === datasetId && BigInt(sourceContext.datasetRoot) === record.datasetRoot;
    if (key === null || !belongs) throw notRestorable(say`The recorded header cannot be decrypted with the dataset's key.`);

    const sealedFor = await sealedForRecord(this.#openHome, { datasetId, salt, owner }, known);
    const fetchFile = () => this.#fetchFile(keys, record, key, context, sealedFor);
    let file = folder === undefined ? await fetchFile() : undefined;
    const found = folder ?? (await this.#describeFolder(datasetId));
    const seed = held?.seed ?? found?.seed;
    if (found === undefined || seed == null)
      throw notRestorable(say`The import of this dataset was interrupted, so its folder lacks a secret that proofs need.`);

    // A converted table has the recorded root only if it was published after its conversion.
    const tables = await this.#openHome.tables;
    const { signal } = this.#options;
    const hasOldRoot =
      found.isConverted && (await tables.recomputeOwn({ datasetId, seed }, signal ? { signal } : {})) !== record.datasetRoot;
    // Even if the home has the table, it must open the file. An offer would otherwise vouch for a record that the operator has forged.
    if (folder !== undefined && !hasOldRoot) file = await fetchFile();
    // The operator can forge a file without a seal, but does not know the seed.
    if (file !== undefined && file.seed !== seed) throw notRestorable(say`The recorded data was not made from your dataset.`);
    if (found.isOriginalPrivate && file?.hasOriginal) await this.#noteOriginalSent(datasetId);

    const work: ReadyDataset = {
      version: hasOldRoot ? 1 : 2,
      state: 'ready',
      datasetId,
      salt,
      name: (known?.name ?? found.original?.name ?? (await this.#nameOf(datasetId))).slice(0, 200),
      pseudonymIndex: keys.index,
      owner,
      seed,
      keywords: held?.keywords ?? [],
      ...(held?.archived && { archived: true as const }),
      ...(found.seal && { sealed: sealPurposeSchema.parse(found.seal) }),
      // The dataset of a channel's key holds no readings, so no list shows it.
      ...(found.seal && isKeySalt(found.seal.listingId, salt) && { ofFeed: true as const }),
      createdAtMs: known?.createdAtMs ?? recordedAt * 1000,
      datasetRoot: record.datasetRoot.toString(),
      payloadBytes: Number(sourceContext.plaintextLength),
      context: toHex(context),
      header: toHex(header),
      headerHash: record.headerHash,
      ciphertextHash: record.ciphertextHash,
      ciphertextBytes: Number(record.ciphertextSize),
      recordedAt,
      ...(file?.isSealed && { hasInnerKey: true as const }),
      recordedInBlock: blockNumber,
      identityKey: toHex(encodeIdentityKey(engine, identityKey)),
    };
    await this.#options.prepare?.(work);
    await documents.save(datasetDocument(datasetId), work);
    return { state: work.state, known: false };
  }

  /** Reads the description of a dataset from the dataset's folder. Returns undefined if there is no description. */
  async #describeFolder(datasetId: Hex) {
    const tables = await this.#openHome.tables;
    return holdsTable(tables.ownFolder(datasetId)) ? tables.document(datasetId) : undefined;
  }

  /** A draft in a backup of 0.7.0 or earlier may have been published later with its original file. */
  async #noteOriginalSent(datasetId: Hex): Promise<void> {
    await saveLineage(this.#openHome, { ...(await lineageOf(this.#openHome, datasetId)), hasOriginal: true });
    await setOriginalSent(this.#openHome.folders.ownFiles(datasetId), true);
  }

  /** An upload holds neither the dataset's name nor that of its file, so the dataset is named by its columns and days. */
  async #nameOf(datasetId: Hex): Promise<string> {
    const { columns } = await (await this.#openHome.tables).document(datasetId);
    const period = await periodOf(this.#openHome, datasetId);
    const days = daysOf({ columns: columns.map((column, source) => ({ column, source })), period });
    return `${nameByColumns(columns)}${days === null ? '' : ` (${days})`}`;
  }

  /**
   * Fetches the dataset's header (its encrypted key), whose hash is recorded on the chain.
   * Asks one proxy after another, until a proxy returns that header.
   */
  async #fetchHeader(keys: PseudonymKeys, record: ChainDataRecord): Promise<{ header: Uint8Array; context: Uint8Array }> {
    const { engine, network } = this.#openHome;
    const deployment = { chainId: BigInt(network.chain.chainId), dataRecords: network.contracts.dataRecords };
    return this.#fromProxies(keys, async (proxy, number) => {
      const stored = await proxy.getHeader(record.headerHash);
      const encoded = { header: toHex(stored.header), context: toHex(stored.context) };
      if (readHeader(engine, deployment, record, encoded).kind !== 'other') return stored;
      throw notRestorable(say`The header from storage node ${number} is not the recorded one.`);
    });
  }

  /** Downloads, unpacks and checks one of the user's own datasets, in the same way as bought data. Returns undefined for the first format. */
  async #fetchFile(
    keys: PseudonymKeys,
    record: ChainDataRecord,
    key: Uint8Array,
    context: Uint8Array,
    sealedFor: SealedFor | null,
  ): Promise<{ readonly isSealed: boolean; readonly hasOriginal: boolean; readonly seed: Hex | null } | undefined> {
    const { datasetId, datasetRoot, ciphertextHash, ciphertextSize } = record;
    const tables = await this.#openHome.tables;
    const { signal } = this.#options;
    const transfer = signal ? { signal } : {};
    const file = { ...transfer, sha256: ciphertextHash, bytes: Number(ciphertextSize), destination: tables.ciphertextPath(datasetId) };
    const proxies = this.#openHome.proxies(keys, everyProxy(this.#openHome.network));
    await this.#fromProxies(keys, (_, number) => downloadFromFastest(proxies, number - 1, file));

    const label = fileLabelOf(decodeSourceContext(context));
    const expected = { datasetId, datasetRoot, ciphertextHash, asked: null, origin: { owner: keys.account.address, sealedFor } };
    const verdict = await tables.bringBack(datasetId, { key, label, innerKey: innerKeyOf(keys.account, datasetId) }, expected, transfer);
    if (verdict.ok) return { isSealed: verdict.isSealed, hasOriginal: verdict.document.original !== null, seed: verdict.document.seed };
    const mayBeFirstFormat = sealedFor === null && !holdsTable(tables.ownFolder(datasetId));
    if (mayBeFirstFormat && (await tables.bringBackFirst(datasetId, { key, label }, transfer))) return undefined;
    throw notRestorable(say`The data at the storage nodes is not what was recorded: ${verbatim(verdict.reason)}.`);
  }

  /** Returns the result of the first proxy that succeeds. If all fail, the error lists their reasons, and its cause is any outage. */
  async #fromProxies<Result>(
    keys: PseudonymKeys,
    ask: (proxy: ReturnType<OpenHome['proxies']>[number], number: number) => Promise<Result>,
  ): Promise<Result> {
    const reasons: Sentence[] = [];
    let outage: AppError | undefined;
    for (const [position, proxy] of this.#openHome.proxies(keys, everyProxy(this.#openHome.network)).entries())
      try {
        return await ask(proxy, position + 1);
      } catch (error) {
        this.#options.signal?.throwIfAborted();
        if (!(error instanceof AppError)) throw error;
        // Only a current node's failure counts as a temporary outage, because a retired node may be switched off for good.
        if (isTransient(error) && position < this.#openHome.network.proxies.length) outage = error;
        reasons.push(say`storage node ${position + 1}: ${error.sentences.what}`);
      }
    const { code, sentences } = notRestorable(say`No storage node could deliver it: ${listed(reasons, ' ')}`);
    throw new AppError(code, sentences, { cause: outage });
  }
}
