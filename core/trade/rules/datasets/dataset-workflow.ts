/**
 * Publishes an owner's dataset, so that it can be offered (paper sections 6.4 and 6.5).
 * The steps are: compute the commitment (a hash of all readings), seal and encrypt the data, upload it to the storage nodes (proxies), record it on
 * the chain, and fetch the dataset's private key from the key service (PKG). The first two steps work offline.
 * Invariants: the workflow encrypts exactly the data from which it computed the commitment. Each attempt to encrypt uses a fresh key.
 * The header, which holds the dataset's encrypted key, never changes once it is recorded.
 */

import type { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import type { Clock, Random } from '../../../base/ports.ts';
import { decodeSourceContext, encodeSourceContext, type SourceContext } from '../../../crypto/context.ts';
import { type FileLabel, fileLabelOf } from '../../../crypto/file-stream.ts';
import { encapsulate } from '../../../crypto/identity-encryption.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { PairingEngine } from '../../../crypto/pairing-engine.ts';
import type { PublicParameters } from '../../../crypto/scheme-algebra.ts';
import { decodeIdentityKey, encodeHeader, encodeIdentityKey } from '../../../crypto/scheme-encodings.ts';
import { headerHash } from '../../../crypto/scheme-hashes.ts';
import type { ChainDataRecord, ChainReader } from '../../../platform/rules/chain/chain-reader.ts';
import { dataRecordTypes, signTypedData } from '../../../platform/rules/chain/typed-data.ts';
import type { Documents } from '../../../platform/rules/documents/documents.ts';
import type { Sealing } from '../../../platform/rules/market/sealed-payload.ts';
import { unrecordedLifetimeMs } from '../../../platform/rules/messages/proxy-messages.ts';
import {
  failureToReport,
  type PkgPort,
  type Proxies,
  type ProxyPort,
  resultsOf,
  type TransferOptions,
} from '../../../platform/rules/messages/service-ports.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { signOrigin } from '../../../platform/rules/seals/origin.ts';
import { SEAL_SALT_BYTES, sealedLength } from '../../../platform/rules/seals/payload.ts';
import type { Outbox } from '../../../platform/rules/workflows/outbox.ts';
import { type Machine, submitOrAcceptDone } from '../../../platform/rules/workflows/workflow.ts';
import { identityOfDataset } from '../header-check.ts';
import { innerKeyOf } from '../seals/inner-key.ts';
import { type CommittedDataset, type DatasetState, type DatasetWork, datasetDocument, type ReadyDataset } from './dataset-record.ts';

export interface DatasetFiles {
  /**
   * Computes the commitment to the imported data. Returns its root hash, the length of the payload, and the hash of the payload's manifest.
   */
  commit(work: DatasetWork, options: TransferOptions): Promise<{ datasetRoot: bigint; payloadBytes: number; manifestHash: Hex }>;
  /** Seals and encrypts the payload. Replaces any file left by an earlier attempt. */
  encrypt(
    work: CommittedDataset & { readonly seal: Sealing },
    key: Uint8Array,
    label: FileLabel,
    options: TransferOptions,
  ): Promise<{ sha256: Hex; bytes: number }>;
  ciphertextPath(datasetId: Hex): string;
}

export interface WorkflowPorts {
  readonly documents: Documents;
  readonly network: Network;
  readonly engine: PairingEngine;
  readonly parameters: PublicParameters;
  readonly outbox: Outbox;
  readonly proxies: Proxies;
  readonly keysOf: (pseudonymIndex: number) => PseudonymKeys;
}

export interface DatasetPorts extends WorkflowPorts {
  readonly files: DatasetFiles;
  readonly chain: Pick<ChainReader, 'dataRecord'>;
  readonly pkg: PkgPort;
  readonly clock: Clock;
  readonly random: Random;
  readonly transfer: TransferOptions;
}

/** The number of plaintext bytes per encrypted chunk. */
const CHUNK_BYTES = 64 * 1024;

/** Returns the identity under which a dataset is encrypted. The encryption is identity-based, so this string serves as the public key. */
export function datasetIdentity(network: Network, record: Pick<ChainDataRecord, 'owner' | 'datasetId' | 'holder'>): string {
  return identityOfDataset({ chainId: BigInt(network.chain.chainId), dataRecords: network.contracts.dataRecords }, record);
}

/**
 * Decodes the context of an encrypted dataset. The context holds public details of the dataset, and the dataset's header is valid only with
 * these details. A network gets a new `DataRecords` contract if its PKG is split among several companies. The context of a dataset that was
 * encrypted before then still names the old contract.
 */
export function contextOfDataset({ context }: Pick<ReadyDataset, 'context'>): SourceContext {
  return decodeSourceContext(fromHex(context));
}

type DatasetIn<State extends DatasetState> = Extract<DatasetWork, { state: State }>;

/** Creates the state machine that prepares an imported dataset for offers. */
export function datasetMachine(ports: DatasetPorts): Machine<DatasetWork> {
  const { documents, files, transfer } = ports;
  return {
    save: (work) => documents.save(datasetDocument(work.datasetId), work),
    stages: {
      imported: {
        waitsFor: 'me',
        step: async (work) => {
          const { datasetRoot, payloadBytes, manifestHash } = await files.commit(work, transfer);
          return { ...work, state: 'committed', datasetRoot: String(datasetRoot), payloadBytes: sealedLength(payloadBytes), manifestHash };
        },
      },
      committed: { waitsFor: 'me', step: (work) => encryptDataset(ports, work) },
      encrypted: { waitsFor: 'proxies', step: (work) => uploadDataset(ports, work) },
      uploaded: { waitsFor: 'me', step: (work) => recordDataset(ports, work) },
      recorded: { waitsFor: 'pkg', step: (work) => fetchIdentityKey(ports, work) },
      ready: { waitsFor: 'nobody' },
    },
  };
}

function sourceContext(network: Network, work: CommittedDataset): SourceContext {
  return {
    chainId: BigInt(network.chain.chainId),
    contract: network.contracts.dataRecords,
    datasetId: work.datasetId,
    owner: work.owner,
    ownerIdentity: datasetIdentity(network, work),
    datasetRoot: toHex(toBigEndian(BigInt(work.datasetRoot), 32)),
    plaintextLength: BigInt(work.payloadBytes),
    chunkSize: CHUNK_BYTES,
  };
}

async function encryptDataset(ports: DatasetPorts, work: CommittedDataset): Promise<DatasetWork> {
  const { files, network, engine, parameters, clock, random, transfer } = ports;
  const context = sourceContext(network, work);
  const { header, key } = encapsulate(engine, parameters, context, random);
  const { sha256, bytes } = await files.encrypt({ ...work, seal: sealingOf(ports, work) }, key, fileLabelOf(context), transfer);
  return {
    ...work,
    state: 'encrypted',
    context: toHex(encodeSourceContext(context)),
    header: toHex(encodeHeader(engine, header)),
    headerHash: toHex(headerHash(engine, context, header)),
    ciphertextHash: sha256,
    ciphertextBytes: bytes,
    recordedAt: Math.floor(clock.nowMs() / 1000),
    hasInnerKey: true,
  };
}

function sealingOf({ keysOf, random }: DatasetPorts, work: CommittedDataset): Sealing {
  const { account } = keysOf(work.pseudonymIndex);
  const { datasetId, owner, manifestHash } = work;
  const origin = signOrigin(account, work.sealed, { datasetId, datasetRoot: BigInt(work.datasetRoot), manifestHash });
  return { innerKey: innerKeyOf(account, datasetId), salt: random.bytes(SEAL_SALT_BYTES), origin, owner };
}

/** Uploads the dataset to `threshold` proxies. Fewer than that many are assumed to lie, so the others can copy it from an honest one. */
async function uploadDataset(ports: DatasetPorts, work: DatasetIn<'encrypted' | 'uploaded'>): Promise<DatasetWork> {
  const { files, network, proxies, keysOf, transfer } = ports;
  const path = files.ciphertextPath(work.datasetId);
  const sent = new Map<ProxyPort, number>();
  const upload = async (proxy: ProxyPort, signal: AbortSignal) => {
    const onProgress = (bytes: number) => {
      sent.set(proxy, bytes);
      const total = [...sent.values()].reduce((sum, each) => sum + each);
      transfer.onProgress?.(Math.floor(total / network.threshold), work.ciphertextBytes);
    };
    try {
      await uploadFiles(proxy, work, path, { signal, onProgress });
    } catch (error) {
      sent.delete(proxy);
      throw error;
    }
    // A proxy that already has the file reports no progress.
    sent.set(proxy, work.ciphertextBytes);
  };
  const wanted = { count: network.threshold, sha256: work.ciphertextHash, signal: transfer.signal };
  await uploadToSome(proxies(keysOf(work.pseudonymIndex)), wanted, upload);
  return { ...work, state: 'uploaded' };
}

async function recordDataset(ports: DatasetPorts, work: DatasetIn<'uploaded'>): Promise<DatasetWork> {
  const { network, chain, outbox, keysOf, clock } = ports;
  const { account } = keysOf(work.pseudonymIndex);
  const { datasetId, salt, owner, datasetRoot, headerHash: recordedHeader, ciphertextHash, ciphertextBytes, recordedAt } = work;
  const signed = {
    owner,
    datasetRoot,
    headerHash: recordedHeader,
    ciphertextHash,
    ciphertextSize: ciphertextBytes,
    recordedAt,
  };
  const domain = { chainId: network.chain.chainId, verifyingContract: contextOfDataset(work).contract };
  const signature = signTypedData(account, domain, dataRecordTypes, { datasetId, ...signed });
  const isRecorded = async () => {
    const record = await chain.dataRecord(datasetId);
    return (
      record?.owner === owner &&
      record.datasetRoot === BigInt(datasetRoot) &&
      record.headerHash === recordedHeader &&
      record.ciphertextHash === ciphertextHash
    );
  };
  const sent = await submitOrAcceptDone(isRecorded, () =>
    outbox.perform(`record-${datasetId.slice(2)}`, account, {
      contract: 'dataRecords',
      address: domain.verifyingContract,
      method: 'record',
      arguments: [salt, owner, datasetRoot, recordedHeader, ciphertextHash, ciphertextBytes, recordedAt, signature],
    }),
  );
  // The proxies may have removed the upload while the owner was offline. `recordedAt` is the time of the encryption, and half the lifetime
  // allows for clocks that differ. A proxy that still has the file does not receive it again.
  if (clock.nowMs() - 1000 * recordedAt > unrecordedLifetimeMs / 2) await uploadDataset(ports, work);
  return { ...work, state: 'recorded', recordedInBlock: sent?.blockNumber ?? null };
}

async function fetchIdentityKey({ engine, pkg, keysOf }: DatasetPorts, work: DatasetIn<'recorded'>): Promise<DatasetWork> {
  const identity = contextOfDataset(work).ownerIdentity;
  const key = await pkg.identityKey(keysOf(work.pseudonymIndex), identity);
  return { ...work, state: 'ready', identityKey: toHex(encodeIdentityKey(engine, key)) };
}

export function datasetKeyOf(engine: PairingEngine, dataset: ReadyDataset) {
  return decodeIdentityKey(engine, fromHex(dataset.identityKey));
}

// The owner's connection may be slow, so a dataset is uploaded to as few proxies as a step needs.
// The other proxies copy it once it is recorded (docs/spec/nodes.md, "Copies").

type Uploader = Pick<ProxyPort, 'uploadedBytes' | 'uploadCiphertext' | 'putHeader'>;
type Encrypted = Pick<ReadyDataset, 'header' | 'headerHash' | 'context' | 'ciphertextHash' | 'ciphertextBytes'>;

/** A proxy that has a part of the file gets this many attempts, because an upload to another proxy starts from the first byte. */
const RESUMING_ATTEMPTS = 3;

/** Uploads a dataset's encrypted file from `path`, and its header. A proxy that has the file does not receive it again. */
export async function uploadFiles(proxy: Uploader, dataset: Encrypted, path: string, transfer: TransferOptions): Promise<void> {
  await proxy.uploadCiphertext({ ...transfer, path, sha256: dataset.ciphertextHash, bytes: dataset.ciphertextBytes });
  // The header comes last, because it announces the dataset to the other proxies.
  // They look for the dataset's record less and less often, so a header that waits for a long upload would delay their copies.
  await proxy.putHeader(dataset.headerHash, fromHex(dataset.header), fromHex(dataset.context), transfer.signal);
}

/**
 * Calls `upload` for `count` proxies side by side, and replaces each proxy that fails. Returns the proxies that succeeded.
 * @throws a proxy's AppError, if too few proxies are left
 */
export async function uploadToSome<Proxy extends Uploader>(
  proxies: readonly Proxy[],
  { count, sha256, signal }: { readonly count: number; readonly sha256: Hex; readonly signal: AbortSignal | undefined },
  upload: (proxy: Proxy, signal: AbortSignal) => Promise<void>,
): Promise<Proxy[]> {
  assert(count <= proxies.length, 'there must be enough proxies');
  const orCancelled = (ended: AbortSignal) => AbortSignal.any(signal ? [signal, ended] : [ended]);
  const stored: Proxy[] = [];
  const attempts = new Map<Proxy, number>();
  const failures = new Map<Proxy, AppError>();
  while (stored.length < count) {
    const missing = count - stored.length;
    const remaining = proxies.filter((proxy) => !stored.includes(proxy));
    const candidates: { proxy: Proxy; position: number; bytes: number }[] = [];
    // Ask again after each failure. If the owner's own connection is down, no proxy answers, and no further upload begins.
    const ask = (proxy: Proxy, _: number, ended: AbortSignal) => proxy.uploadedBytes(sha256, orCancelled(ended));
    for await (const response of resultsOf(remaining, ask, () => candidates.length >= missing)) {
      const { position } = response;
      const proxy = remaining[position] as Proxy;
      if ('failure' in response) failures.set(proxy, response.failure);
      else if ((attempts.get(proxy) ?? 0) < (response.value > 0 ? RESUMING_ATTEMPTS : 1))
        candidates.push({ proxy, position, bytes: response.value });
    }
    signal?.throwIfAborted();
    if (candidates.length < missing) throw failureToReport([...failures.values()]);
    // Among equal proxies, keep the network's order, which lists one proxy of each company first.
    candidates.sort((left, right) => right.bytes - left.bytes || left.position - right.position);
    const chosen = candidates.slice(0, missing).map(({ proxy }) => proxy);
    for await (const response of resultsOf(chosen, (proxy, _, ended) => upload(proxy, orCancelled(ended)))) {
      const proxy = chosen[response.position] as Proxy;
      attempts.set(proxy, (attempts.get(proxy) ?? 0) + 1);
      if ('failure' in response) failures.set(proxy, response.failure);
      else stored.push(proxy);
    }
    for (const proxy of stored) failures.delete(proxy);
  }
  return stored;
}
