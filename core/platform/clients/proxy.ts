/**
 * The HTTP client for one proxy, which users know as a storage node (docs/spec/formats-http.md, "Proxy over HTTP"). A proxy stores
 * encrypted datasets and their "headers", which hold the datasets' keys. For a sale, the owner gives it a share of a re-encryption key,
 * whose public part is the "grant". The buyer then fetches a "fragment" of the re-encrypted header. The client verifies the proxy's
 * signatures with the public key from the network file, the signed list of the network's services.
 * Features call their own routes through `request`, `requestJson` and `sendJson`.
 */

import type { z } from 'zod';
import { AppError, fallBackTo } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import type { Clock, Random } from '../../base/ports.ts';
import { english, type Sentence, say } from '../../base/sentence.ts';
import type { Destination } from '../http/connection/outgoing.ts';
import { downloadFile } from '../http/connection/resumable-download.ts';
import { ServiceConnection, type ServiceResponse } from '../http/connection/service-connection.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import { type CataloguePage, type Entry, pageSchema, storedEntrySchema } from '../rules/market/catalogue.ts';
import { type DeletionOrder, deletionMarkSchema, deletionResponseSchema } from '../rules/market/deletion.ts';
import { type NodeLimits, nodeLimitsSchema, receiptSchema, tradeMessagesVersion, tradeProxyInfoSchema } from '../rules/market/messages.ts';
import type { AwaitedCopy, BinaryRequest, JsonRequest, SignedRequests } from '../rules/market/ports.ts';
import { previewBoxSchema } from '../rules/market/preview-claim.ts';
import { termsSchema } from '../rules/market/terms-of-use.ts';
import type { NameEntry } from '../rules/membership/confirmed-name.ts';
import { type NamePage, namePageSchema } from '../rules/membership/name-pages.ts';
import {
  type CopyStatus,
  copyProgressSchema,
  copyStatusSchema,
  type InventoryCursor,
  type InventoryPage,
  inventoryPageSchema,
} from '../rules/messages/copies.ts';
import {
  compactKeySchema,
  downloadTimeoutMs,
  isFragmentSignedBy,
  type ProxyInfo,
  proxyInfoSchema,
  proxyMessagesVersion,
  type SignedFragment,
  signedFragmentSchema,
  storedGrantSchema,
  storedHeaderSchema,
  uploadIdOf,
} from '../rules/messages/proxy-messages.ts';
import { isLoopbackHost } from '../rules/network/address-warning.ts';
import { newsPaths, ticketSchema } from '../rules/nodes/news.ts';
import { poll } from '../system/polling.ts';

const COPY_POLL_MS = 1000;
/** How long to wait for a copy on which the caller does not depend. */
const SPARE_COPY_MS = 30_000;

interface ProxyClientOptions extends Destination {
  /** This proxy's number, as shown to the user. The first proxy has the number 1. */
  readonly index: number;
  /** The proxy's public Ed25519 key, from the network file. */
  readonly signingKey: Hex;
  /**
   * The pseudonym (one of the member's blockchain accounts) that signs requests.
   * Without a signer, only public calls such as `info`, `account` and `downloadArtifact` work.
   */
  readonly signer?: RequestSigner;
  readonly clock: Clock;
  readonly random: Random;
  readonly timeoutMs?: number;
}

/** A file to download. `bytes` and `sha256` are trusted, because they come from the chain or the network file. */
interface FileRequest {
  readonly sha256: Hex;
  readonly bytes: number;
  readonly destination: string;
  readonly signal?: AbortSignal;
  readonly onProgress?: (bytesDone: number, bytesTotal: number) => void;
}

export class ProxyClient implements SignedRequests {
  readonly #connection: ServiceConnection;
  readonly #options: ProxyClientOptions;

  constructor(options: ProxyClientOptions) {
    const { url, authority, index, clock, random, timeoutMs } = options;
    this.#options = options;
    this.#connection = new ServiceConnection({ url, authority, serviceName: say`storage node ${index}`, clock, random, timeoutMs });
  }

  async info(signal?: AbortSignal, { checksProtocol = false } = {}): Promise<ProxyInfo> {
    return this.#connection.requestJson({ method: 'GET', path: '/v1/info', signal, checksProtocol }, proxyInfoSchema);
  }

  giveUpIfSilent(signal: AbortSignal): void {
    this.#connection.giveUpIfSilent(signal);
  }

  /**
   * Returns the account that signs the proxy's receipts.
   * @throws AppError `PROXY_SIGNATURE_INVALID` if the response comes from a different proxy than expected
   */
  async account(): Promise<Hex> {
    const { account, signingKey } = await this.#connection.requestJson({ method: 'GET', path: '/v2/info' }, tradeProxyInfoSchema);
    if (signingKey !== this.#options.signingKey) throw this.#unsigned(say`account`);
    return account;
  }

  /**
   * Uploads a ciphertext, or resumes an earlier upload. Returns at once if the proxy already has the file.
   * @throws AppError `PROXY_QUOTA_EXCEEDED`, `PROXY_STORAGE_FULL`, `PROXY_UPLOAD_DIGEST_MISMATCH`, `REQUEST_*`, `SERVICE_*`
   */
  async uploadCiphertext(file: Omit<FileRequest, 'destination'> & { readonly path: string }): Promise<void> {
    const signer = this.#signer();
    const { path, sha256, bytes, signal, onProgress } = file;
    // The upload library is loaded on demand, because it would slow the start of every command.
    const { uploadFile } = await import('../http/connection/resumable-upload.ts');
    const uploadId = uploadIdOf(signer.keyId, sha256);
    try {
      await uploadFile(this.#connection, { file: path, sha256, bytes, uploadId, signer, signal, onProgress });
    } catch (error) {
      // The proxy already has the file, from an earlier attempt or from another owner. The proxy now also keeps the file for this owner.
      if (error instanceof AppError && error.code === 'PROXY_CIPHERTEXT_EXISTS') return;
      throw error;
    }
    if (!(await this.hasCiphertext(sha256))) throw this.#connection.malformed(say`it accepted the whole file but does not have it`);
  }

  /** Returns how many bytes of a file the proxy has, from the signer's unfinished upload or as a whole file. */
  async uploadedBytes(sha256: Hex, signal?: AbortSignal): Promise<number> {
    const signer = this.#signer();
    const path = `/v1/uploads/${uploadIdOf(signer.keyId, sha256)}`;
    const [upload, size] = await Promise.all([
      this.#connection.exchange({ method: 'HEAD', path, headers: { 'tus-resumable': '1.0.0' }, signer, signal }),
      this.ciphertextSize(sha256, signal),
    ]);
    return size ?? (Number(upload.headers.get('upload-offset')) || 0);
  }

  async hasCiphertext(sha256: Hex): Promise<boolean> {
    return (await this.ciphertextSize(sha256)) !== null;
  }

  /** Returns null if the proxy does not have the file. */
  async ciphertextSize(sha256: Hex, signal?: AbortSignal): Promise<number | null> {
    const request = { path: ciphertextPath(sha256), signer: this.#signer(), signal };
    const response = await this.#connection.exchange({ ...request, method: 'HEAD' });
    if (response.status === 200) return Number(response.headers.get('content-length'));
    if (response.status === 404) return null;
    // A HEAD response has no body, so repeat the request as GET to learn the error.
    const part = await this.#connection.request({ ...request, method: 'GET', headers: { range: 'bytes=0-0' } });
    return Number(part.headers.get('content-range')?.split('/')[1]);
  }

  /** Downloads a ciphertext, or resumes an earlier attempt. @throws AppError `DOWNLOAD_HASH_MISMATCH`, `NOT_FOUND`, … */
  async downloadCiphertext(file: FileRequest & { readonly givesUpIfSlow?: boolean }): Promise<void> {
    await downloadFile(this.#connection, { ...file, path: ciphertextPath(file.sha256), signer: this.#signer() });
  }

  get isLoopback(): boolean {
    return isLoopbackHost(new URL(this.#options.url).hostname);
  }

  /** Returns the hash and size of a proving key's compact form. @throws AppError `NOT_FOUND` */
  async compactKey(key: Pick<FileRequest, 'sha256' | 'bytes'>, signal?: AbortSignal): Promise<Pick<FileRequest, 'sha256' | 'bytes'>> {
    const request = { method: 'GET', path: `/v2/compact-keys/${key.sha256.slice(2)}`, signal };
    return this.#connection.requestJson(request, compactKeySchema(key.bytes));
  }

  /** Returns whether the proxy serves this proving key or circuit. */
  async hasArtifact(sha256: Hex, signal: AbortSignal): Promise<boolean> {
    return (await this.#connection.exchange({ method: 'HEAD', path: `/v1/keys/${sha256.slice(2)}`, signal })).status === 200;
  }

  /** Downloads one of the network's proving keys or circuits. This request needs no signature from a pseudonym. */
  async downloadArtifact(file: FileRequest): Promise<void> {
    await downloadFile(this.#connection, { ...file, path: `/v1/keys/${file.sha256.slice(2)}` });
  }

  /**
   * Stores an encoded header and its source context at the proxy. `headerHash` is the hash of both together.
   * The source context ties the header to one dataset (docs/spec/formats.md, "Contexts").
   */
  async putHeader(headerHash: Hex, header: Uint8Array, context: Uint8Array, signal?: AbortSignal): Promise<void> {
    await this.sendJson({
      method: 'PUT',
      path: `/v1/headers/${headerHash}`,
      value: { version: proxyMessagesVersion, header: toHex(header), context: toHex(context) },
      signal,
    });
  }

  /**
   * Returns the encoded header and its source context. A proxy may lie, so the caller must compare their hash with the hash on the chain.
   */
  async getHeader(headerHash: Hex, signal?: AbortSignal): Promise<{ header: Uint8Array; context: Uint8Array }> {
    const stored = await this.#get(`/v1/headers/${headerHash}`, storedHeaderSchema, signal);
    return { header: fromHex(stored.header), context: fromHex(stored.context) };
  }

  /** Stores the grant and this proxy's key share for an offer. Returns the receipt, the proxy's signed promise to deliver. */
  async keepGrant(
    offerId: bigint,
    grant: { readonly requestId: Hex; readonly grant: Hex; readonly context: Hex; readonly shareBox: Hex },
    signal?: AbortSignal,
  ): Promise<Hex> {
    const { receipt } = await this.requestJson(
      { method: 'PUT', path: `/v2/grants/${offerId}`, value: { version: tradeMessagesVersion, ...grant }, signal },
      receiptSchema,
    );
    return receipt;
  }

  async saleGrant(offerId: bigint, signal?: AbortSignal): Promise<{ grant: Uint8Array; context: Uint8Array }> {
    const stored = await this.#get(`/v2/grants/${offerId}`, storedGrantSchema, signal);
    return { grant: fromHex(stored.grant), context: fromHex(stored.context) };
  }

  /**
   * Fetches this proxy's re-encryption fragment, and checks the proxy's signature on it.
   * This method does not check the fragment's proof of correctness. The buyer does that later, when combining the fragments.
   * @throws AppError `PROXY_SIGNATURE_INVALID`, and the errors of {@link ServiceConnection}
   */
  async saleFragment(offerId: bigint, signal?: AbortSignal): Promise<SignedFragment> {
    const value = { version: tradeMessagesVersion, offerId: offerId.toString() };
    const fragment = await this.requestJson({ method: 'POST', path: '/v2/fragments', value, signal }, signedFragmentSchema);
    if (!isFragmentSignedBy(this.#options.signingKey, fragment)) throw this.#unsigned(say`fragment`);
    return fragment;
  }

  /**
   * Asks the proxy to delete a dataset. Returns null if the dataset is deleted, and otherwise the time until which the proxy must keep it.
   */
  async deleteDataset(datasetId: Hex, order: DeletionOrder, signal?: AbortSignal): Promise<number | null> {
    const value = { version: tradeMessagesVersion, ...order };
    const request = { method: 'PUT', path: `/v2/deletions/${datasetId}`, value, signal } as const;
    return (await this.requestJson(request, deletionResponseSchema)).keptUntil;
  }

  /** Returns the mark of the signer's order to delete a dataset, or null if the proxy has no such order. The caller must check it. */
  async deletionMark(datasetId: Hex, signal?: AbortSignal): Promise<Hex | null> {
    return (await this.#get(`/v2/deletions/${datasetId}`, deletionMarkSchema, signal)).mark;
  }

  async putPreview(offerId: bigint, hash: Hex, box: Uint8Array): Promise<void> {
    const value = { version: tradeMessagesVersion, hash, box: toHex(box) };
    await this.sendJson({ method: 'PUT', path: `/v2/previews/${offerId}`, value });
  }

  async preview(offerId: bigint, signal?: AbortSignal): Promise<Uint8Array> {
    return fromHex((await this.#get(`/v2/previews/${offerId}`, previewBoxSchema, signal)).box);
  }

  async limits(signal?: AbortSignal): Promise<NodeLimits> {
    return this.#get('/v2/limits', nodeLimitsSchema, signal);
  }

  /**
   * Returns how far the proxy has got in copying data from the other proxies. Needs no signer.
   * Returns null if the proxy makes no copies, because its network has only the market of version 1.
   */
  async copyStatus(signal?: AbortSignal): Promise<CopyStatus | null> {
    const request = { method: 'GET', path: '/v2/copies', signal };
    return this.#connection.requestJson(request, copyStatusSchema).catch(fallBackTo(null, 'NOT_FOUND'));
  }

  /**
   * Waits while the proxy copies a file from another proxy.
   * The time limit grows with the copied bytes, so a copy that stalls or a proxy that lies cannot hold the caller for ever.
   */
  async waitForCopy({ sha256, bytes, isNeeded, signal, onProgress }: AwaitedCopy): Promise<void> {
    const begunMs = performance.now();
    const request = { method: 'GET', path: `/v2/copies/${sha256.slice(2)}`, signal };
    const ask = async () => {
      const progress = await this.requestJson(request, copyProgressSchema);
      if (progress.copiedBytes === null) return 'ended';
      const copied = Math.min(progress.copiedBytes, bytes);
      onProgress?.(copied, bytes);
      const limitMs = isNeeded() ? downloadTimeoutMs(copied) : SPARE_COPY_MS;
      return performance.now() - begunMs > limitMs ? 'too slow' : undefined;
    };
    await poll(ask, { everyMs: COPY_POLL_MS, signal, awaited: 'a storage node to copy the data from another one' });
  }

  /**
   * Lists what the proxy stores, one page at a time, beginning after the cursor.
   * The signer must itself be a proxy that is registered in the network's newest market contract.
   */
  async inventory(after: InventoryCursor | undefined, signal?: AbortSignal): Promise<InventoryPage> {
    return this.#get(`/v2/inventory/${after?.run ?? 'first'}/${after?.position ?? 0}`, inventoryPageSchema, signal);
  }

  async entry(datasetId: Hex, signal?: AbortSignal): Promise<Entry | null> {
    return (await this.#get(`/v2/catalogue-entries/${datasetId}`, storedEntrySchema, signal)).entry;
  }

  async putEntry(entry: Entry): Promise<void> {
    await this.sendJson({ method: 'PUT', path: '/v2/catalogue', value: entry });
  }

  async cataloguePage(from: Hex): Promise<CataloguePage> {
    return this.#get(`/v2/catalogue/${from}`, pageSchema);
  }

  async putName(entry: NameEntry): Promise<void> {
    await this.sendJson({ method: 'PUT', path: '/v2/names', value: entry });
  }

  async namePage(from: Hex, signal?: AbortSignal): Promise<NamePage> {
    return this.#get(`/v2/names/${from}`, namePageSchema, signal);
  }

  async newsTicket(signal: AbortSignal): Promise<string> {
    return (await this.#get(newsPaths.ticket, ticketSchema, signal)).ticket;
  }

  async putTerms(text: string): Promise<void> {
    await this.sendJson({ method: 'PUT', path: '/v2/terms', value: { version: tradeMessagesVersion, text } });
  }

  async terms(hash: Hex, signal?: AbortSignal): Promise<string> {
    return (await this.#get(`/v2/terms/${hash}`, termsSchema, signal)).text;
  }

  async request(request: BinaryRequest): Promise<ServiceResponse> {
    return this.#connection.request({ ...request, signer: this.#signer() });
  }

  async requestJson<Value>(request: JsonRequest, schema: z.ZodType<Value>): Promise<Value> {
    return this.#connection.requestJson({ ...request, signer: this.#signer() }, schema);
  }

  async sendJson(request: JsonRequest & { readonly value: unknown }): Promise<void> {
    await this.#connection.sendJson({ ...request, signer: this.#signer() });
  }

  #get<Value>(path: string, schema: z.ZodType<Value>, signal?: AbortSignal): Promise<Value> {
    return this.requestJson({ method: 'GET', path, signal }, schema);
  }

  #signer(): RequestSigner {
    const { signer, index } = this.#options;
    if (signer !== undefined) return signer;
    throw new AppError('PROXY_NEEDS_PSEUDONYM', {
      what: say`Storage node ${index} requires the signature of a registered account (pseudonym), but no account was chosen.`,
      consequence: 'Nothing was sent.',
      remedy: 'Choose one of your accounts (pseudonyms) to sign the request.',
    });
  }

  #unsigned(what: Sentence): AppError {
    return new AppError(
      'PROXY_SIGNATURE_INVALID',
      {
        what: say`The ${what} from ${this.#connection.serviceName} does not match the request, or has an invalid signature.`,
        consequence: say`The ${what} was not used.`,
        remedy: 'Use the other storage nodes, and tell the operator of the network.',
      },
      { data: { service: english(this.#connection.serviceName) } },
    );
  }
}

function ciphertextPath(sha256: Hex): string {
  return `/v1/ciphertexts/${sha256.slice(2)}`;
}
