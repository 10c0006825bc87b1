/**
 * Rebuilds a home's history from its recovery phrase, using the chain, the proxies and the PKG. Reports each item that it cannot restore.
 * Invariants: a restore never publishes, buys or pays, and it keeps existing documents.
 * A restore saves a document only after it has all the data and has checked that data against the chain.
 * So an interrupted restore is safe to repeat.
 */

import { type ChainHistory, createChainHistory, type RecordedDataset } from '../../../adapters/chain/chain-history.ts';
import { holdsTable } from '../../../adapters/datasets/table-folder.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { DecodeError } from '../../../base/codec.ts';
import { listed, type Sentence, say, verbatim } from '../../../base/sentence.ts';
import { decodeSourceContext } from '../../../crypto/context.ts';
import { fileLabelOf } from '../../../crypto/file-stream.ts';
import { decapsulate } from '../../../crypto/identity-encryption.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { decodeHeader, encodeIdentityKey } from '../../../crypto/scheme-encodings.ts';
import { headerHash } from '../../../crypto/scheme-hashes.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import type { ChainDataRecord } from '../../../sharing/chain-reader.ts';
import { datasetDocument, datasetWorkSchema, type ReadyDataset } from '../../../sharing/dataset-record.ts';
import { datasetIdentity } from '../../../sharing/dataset-workflow.ts';
import { everyProxy } from '../../../sharing/network-proxies.ts';
import { type Keyed, notRestorable } from '../../../sharing/restored.ts';
import { deletionOf, newDeletion, saveDeletion } from '../datasets/deletion-records.ts';
import { findDelegates } from '../delegates/records.ts';
import { deletionFinder } from '../deletion/nodes.ts';
import type { Participant, ParticipantConfig } from '../home/participant.ts';
import { openParticipant } from '../home/participant-home.ts';
import { restoreListings } from '../listings/own.ts';
import { restoreNames } from '../naming/records.ts';
import { foundViews } from '../subscriptions/found.ts';
import { restoreTerms } from './terms.ts';
import { restoreBought, restoreRequest, restoreSale } from './trades.ts';

/** If this many consecutive pseudonym indices have no enrolment on the chain, the search for pseudonyms stops. */
const PSEUDONYM_GAP = 20;

/** The steps of a restore. */
type RestoreStep = 'pseudonyms' | 'requirements' | 'datasets' | 'offers' | 'purchases';
type RestoredKind = 'pseudonym' | 'requirement' | 'dataset' | 'offer' | 'purchase' | 'delegate' | 'subscription';

/** An item that is now in the home, with its state. */
interface RestoredItem {
  readonly kind: RestoredKind;
  readonly id: string;
  readonly state: string;
  /** Whether the home already had the item before the restore. */
  readonly known: boolean;
}

/** An item on the chain that could not be fully restored. */
interface MissingItem {
  readonly kind: RestoredKind;
  readonly id: string;
  readonly what: string;
  readonly why: string;
}

export interface RestoreReport {
  readonly restored: RestoredItem[];
  readonly missing: MissingItem[];
}

interface RestoreOptions {
  readonly signal?: AbortSignal;
  /** Reports how many items of a step are finished. In the step `pseudonyms`, `total` grows as the search finds pseudonyms. */
  readonly onProgress?: (progress: { readonly step: RestoreStep; readonly done: number; readonly total: number }) => void;
}

/**
 * Opens a home, rebuilds its history, and returns the open home.
 * @throws the errors of {@link restoreParticipant} and {@link openParticipant}
 */
export async function restoreHome(
  config: ParticipantConfig,
  options: RestoreOptions = {},
): Promise<{ participant: Participant; report: RestoreReport }> {
  let participant = await openParticipant(config);
  try {
    await participant.checkNetwork();
    if (await participant.renewNetwork(true)) {
      // Reopen the home, because a home's markets are read only when the home is opened.
      await participant.close();
      participant = await openParticipant(config);
    }
    return { participant, report: await restoreParticipant(participant, options) };
  } catch (error) {
    await participant.close();
    throw error;
  }
}

/**
 * Rebuilds the history of an open home, which must have the newest network file. Errors from a proxy or the PKG go into the report.
 * If the caller cancels the restore, the function throws `signal.reason`.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function restoreParticipant(participant: Participant, options: RestoreOptions = {}): Promise<RestoreReport> {
  const report: RestoreReport = { restored: [], missing: [] };
  const { index } = participant;
  await participant.checkNetwork();
  await index.reading(() => findPseudonyms(participant, report, options));
  for (const { record, isKnown } of await index.reading(() => findDelegates(participant)))
    report.restored.push({ kind: 'delegate', id: record.address, state: record.state, known: isKnown });
  await new Restoration(participant, report, options).run();
  if (participant.network.markets.length > 0)
    await restoreListings(participant).catch((error: unknown) => {
      if (!isAppError(error, 'CATALOGUE_UNREACHABLE')) throw error;
      report.missing.push({ kind: 'dataset', id: 'listings', what: 'Your listings', why: error.text.what });
    });
  await restoreNames(participant).catch((error: unknown) => {
    if (!isAppError(error, 'NAMES_UNREACHABLE')) throw error;
    report.missing.push({ kind: 'pseudonym', id: 'names', what: 'Your confirmed names', why: error.text.what });
  });
  await index.reading(() => restoreTerms(participant, (kind, id, what, why) => report.missing.push({ kind, id, what, why })));
  for (const { subscriptionId } of await foundViews(participant))
    report.restored.push({ kind: 'subscription', id: subscriptionId, state: 'found', known: false });
  return report;
}

/** Searches the chain for the pseudonyms that derive from the recovery phrase, and saves them in the home. Does not need the PKG. */
async function findPseudonyms(participant: Participant, report: RestoreReport, options: RestoreOptions): Promise<void> {
  const known = new Set(participant.pseudonyms.map(({ index }) => index));
  const found: { index: number; address: Hex }[] = [];
  let end = PSEUDONYM_GAP;
  for (let index = 0; index < end; index++) {
    options.signal?.throwIfAborted();
    options.onProgress?.({ step: 'pseudonyms', done: index, total: end });
    const { address } = participant.keysOf(index).account;
    const entity = await participant.chain.entity(address);
    if (entity === null) continue;
    end = index + 1 + PSEUDONYM_GAP;
    report.restored.push({ kind: 'pseudonym', id: address, state: entity.revoked ? 'revoked' : 'enrolled', known: known.has(index) });
    if (!known.has(index)) found.push({ index, address });
  }
  options.onProgress?.({ step: 'pseudonyms', done: end, total: end });
  if (found.length > 0) await participant.membership.add(found);
}

/** Restores one recorded dataset. @throws AppError if the PKG or the storage nodes cannot provide it */
export function restoreDataset(
  participant: Participant,
  keys: PseudonymKeys,
  item: RecordedDataset,
  signal?: AbortSignal,
): Promise<{ state: string; known: boolean }> {
  return new Restoration(participant, { restored: [], missing: [] }, signal ? { signal } : {}).dataset({ keys, item });
}

interface OwnFolder {
  readonly version: 1 | 2;
  readonly seed: Hex | null;
  readonly fileName: string;
  readonly keywords: string[];
}

/** Restores the requests, datasets, offers and purchases of all the user's pseudonyms. */
class Restoration {
  readonly #participant: Participant;
  readonly #history: ChainHistory;
  readonly #report: RestoreReport;
  readonly #options: RestoreOptions;
  readonly #isDeleted: ReturnType<typeof deletionFinder>;

  constructor(participant: Participant, report: RestoreReport, options: RestoreOptions) {
    this.#participant = participant;
    this.#history = createChainHistory(participant.index);
    this.#report = report;
    this.#options = options;
    this.#isDeleted = deletionFinder(participant);
  }

  async run(): Promise<void> {
    const history = this.#history;
    const { participant, miss } = { participant: this.#participant, miss: this.#miss.bind(this) };
    const first = (await participant.version1)?.restore;
    if (first)
      await this.#each(
        'requirements',
        'requirement',
        (address) => history.publications(address),
        ({ requestId }) => requestId,
        first.requirement,
      );
    await this.#each(
      'datasets',
      'dataset',
      (address) => history.records(address),
      ({ datasetId }) => datasetId,
      this.dataset,
    );
    if (first) {
      await this.#each(
        'offers',
        'offer',
        (address) => history.offersMade(address),
        String,
        (keyed) => first.offer(keyed, miss),
      );
      await this.#each(
        'purchases',
        'purchase',
        (address) => history.acceptances(address),
        String,
        (keyed) => first.purchase(keyed, miss, this.#options.signal),
      );
    }
    await this.#each(
      'requirements',
      'requirement',
      (address) => history.requests(address),
      ({ requestId }) => requestId,
      (keyed) => restoreRequest(participant, history, keyed),
    );
    await this.#each(
      'offers',
      'offer',
      (address) => history.sales(address),
      String,
      (keyed) => restoreSale(participant, keyed, miss),
    );
    await this.#each(
      'purchases',
      'purchase',
      (address) => history.bought(address),
      String,
      (keyed) => restoreBought(participant, keyed, this.#options.signal),
    );
  }

  /** Restores all items of one kind. If an item fails, the method adds it to the report and continues with the next item. */
  async #each<Item>(
    step: RestoreStep,
    kind: RestoredKind,
    find: (address: Hex) => Promise<Item[]>,
    idOf: (item: Item) => string,
    restore: (keyed: Keyed<Item>) => Promise<{ state: string; known: boolean }>,
  ): Promise<void> {
    const { signal, onProgress } = this.#options;
    const found: Keyed<Item>[] = [];
    const { index: chainIndex, pseudonyms, keysOf } = this.#participant;
    await chainIndex.reading(async () => {
      for (const { index, address } of pseudonyms) for (const item of await find(address)) found.push({ keys: keysOf(index), item });
    });
    for (const [done, keyed] of found.entries()) {
      signal?.throwIfAborted();
      onProgress?.({ step, done, total: found.length });
      const id = idOf(keyed.item);
      try {
        this.#report.restored.push({ kind, id, ...(await chainIndex.reading(() => restore.call(this, keyed))) });
      } catch (error) {
        signal?.throwIfAborted();
        // Without the chain, no further item can be restored. Other AppErrors affect only this item.
        if (!(error instanceof AppError) || error.code === 'CHAIN_UNREACHABLE') throw error;
        this.#miss(kind, id, `The ${kind} ${id}`, error.text.what);
      }
    }
    onProgress?.({ step, done: found.length, total: found.length });
  }

  #miss(kind: RestoredKind, id: string, what: string, why: string): void {
    this.#report.missing.push({ kind, id, what, why });
  }

  async dataset({ keys, item }: Keyed<RecordedDataset>): Promise<{ state: string; known: boolean }> {
    const { documents, network, engine, parameters, chain, pkg } = this.#participant;
    const { datasetId, recordedAt, blockNumber, transactionHash } = item;
    const owner = keys.account.address;
    if ((await deletionOf(documents, datasetId)) !== undefined) return { state: 'deleted', known: true };
    const known = await documents.load(datasetDocument(datasetId), datasetWorkSchema);
    const folder = await this.#ownFolder(datasetId);
    if (known !== undefined && folder !== undefined) return { state: known.state, known: true };
    const record = await chain.dataRecord(datasetId);
    // Some nodes may still have the data, for a buyer or because they were away. The agenda goes on asking them.
    if (record !== null && (await this.#isDeleted(keys, datasetId))) {
      const facts = { datasetId, name: known?.name ?? datasetId.slice(0, 10), pseudonymIndex: keys.index };
      const sent = { headerHash: record.headerHash, ciphertextHash: record.ciphertextHash };
      await saveDeletion(documents, newDeletion({ ...facts, sent, askedAtMs: this.#participant.clock.nowMs() }));
      return { state: 'deleted', known: false };
    }
    const salt = await this.#history.saltIn(transactionHash, (words) => datasetIdOf(owner, words) === datasetId);
    if (record === null || salt === null) throw notRestorable(say`The salt of the dataset was not found on the chain.`);
    const { header, context } = await this.#header(keys, record);
    const sourceContext = decodeSourceContext(context);
    const identityKey = await pkg.identityKey(keys, datasetIdentity(network, record));
    const key = decapsulate(engine, parameters, identityKey, decodeHeader(engine, header), sourceContext);
    const belongs = sourceContext.datasetId === datasetId && BigInt(sourceContext.datasetRoot) === record.datasetRoot;
    if (key === null || !belongs) throw notRestorable(say`The recorded header cannot be decrypted with the dataset's key.`);
    if (folder === undefined) await this.#fetchDataset(keys, record, key, context);
    const found = folder ?? (await this.#ownFolder(datasetId));
    if (found?.seed == null)
      throw notRestorable(say`The import of this dataset was interrupted, so its folder lacks a secret that proofs need.`);
    const work: ReadyDataset = {
      version: found.version,
      state: 'ready',
      datasetId,
      salt,
      name: (known?.name ?? found.fileName).slice(0, 200),
      pseudonymIndex: keys.index,
      owner,
      seed: found.seed,
      keywords: found.keywords,
      createdAtMs: known?.createdAtMs ?? recordedAt * 1000,
      datasetRoot: record.datasetRoot.toString(),
      payloadBytes: Number(sourceContext.plaintextLength),
      context: toHex(context),
      header: toHex(header),
      headerHash: record.headerHash,
      ciphertextHash: record.ciphertextHash,
      ciphertextBytes: Number(record.ciphertextSize),
      recordedAt,
      recordedInBlock: blockNumber,
      identityKey: toHex(encodeIdentityKey(engine, identityKey)),
    };
    await documents.save(datasetDocument(datasetId), datasetWorkSchema, work);
    return { state: work.state, known: false };
  }

  /** Reads the description of a dataset (version 1 or 2) from the dataset's folder. Returns undefined if there is no description. */
  async #ownFolder(datasetId: Hex): Promise<OwnFolder | undefined> {
    const tables = await this.#participant.tables;
    if (holdsTable(tables.ownFolder(datasetId))) {
      const { seed, original } = await tables.document(datasetId);
      return { version: 2, seed, fileName: original?.name ?? datasetId.slice(0, 10), keywords: [] };
    }
    const document = await (await (await this.#participant.version1)?.restore.files())?.description({ kind: 'own', datasetId });
    if (document === undefined) return undefined;
    const { received, file } = document;
    return { version: 1, seed: received?.seed ?? null, fileName: file.name, keywords: [...(received?.keywords ?? [])] };
  }

  /** Fetches the header whose hash is recorded on the chain. Asks one proxy after another, until a proxy returns that header. */
  async #header(keys: PseudonymKeys, { headerHash: recorded }: ChainDataRecord): Promise<{ header: Uint8Array; context: Uint8Array }> {
    const { engine } = this.#participant;
    return this.#fromProxies(keys, async (proxy, number) => {
      const stored = await proxy.getHeader(recorded);
      try {
        if (toHex(headerHash(engine, decodeSourceContext(stored.context), decodeHeader(engine, stored.header))) === recorded) return stored;
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error;
      }
      throw notRestorable(say`The header from storage node ${number} is not the recorded one.`);
    });
  }

  /** Downloads, unpacks and checks one of the user's own datasets, in the same way as bought data. */
  async #fetchDataset(keys: PseudonymKeys, record: ChainDataRecord, key: Uint8Array, context: Uint8Array): Promise<void> {
    const { datasetId, owner, datasetRoot, ciphertextHash, ciphertextSize } = record;
    const tables = await this.#participant.tables;
    const { signal } = this.#options;
    const transfer = signal ? { signal } : {};
    const file = { ...transfer, sha256: ciphertextHash, bytes: Number(ciphertextSize), destination: tables.ciphertextPath(datasetId) };
    await this.#fromProxies(keys, (proxy) => proxy.downloadCiphertext(file));
    const label = fileLabelOf(decodeSourceContext(context));
    const verdict = await tables.bringBack(datasetId, key, label, datasetRoot, transfer);
    if (verdict.ok) return;
    const first = await (await this.#participant.version1)?.restore.files();
    if (first === undefined) throw notRestorable(say`The data at the storage nodes is not what was recorded: ${verbatim(verdict.reason)}.`);
    // The data is not a version 2 table, so unpack it as version 1.
    await first.unpack({ kind: 'own', datasetId }, key, label, { datasetRoot, owner, datasetId }, transfer);
  }

  /** Returns the result of the first proxy that succeeds. If all fail, the error lists their reasons. */
  async #fromProxies<Result>(
    keys: PseudonymKeys,
    ask: (proxy: ReturnType<Participant['proxies']>[number], number: number) => Promise<Result>,
  ): Promise<Result> {
    const reasons: Sentence[] = [];
    for (const [position, proxy] of this.#participant.proxies(keys, everyProxy(this.#participant.network)).entries())
      try {
        return await ask(proxy, position + 1);
      } catch (error) {
        this.#options.signal?.throwIfAborted();
        if (!(error instanceof AppError)) throw error;
        reasons.push(say`storage node ${position + 1}: ${error.sentences.what}`);
      }
    throw notRestorable(say`No storage node could deliver it: ${listed(reasons, ' ')}`);
  }
}
