/**
 * The interfaces through which a member calls the storage nodes (proxies) and the key service (PKG) in protocol version 2, for sales and
 * for the catalogue. They extend the interfaces in service-ports.ts.
 */
import type { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { IdentityKey } from '../../../crypto/scheme-algebra.ts';
import type { NameEntry } from '../membership/confirmed-name.ts';
import type { NamePage } from '../membership/name-pages.ts';
import type { SignedFragment } from '../messages/proxy-messages.ts';
import type { PkgPort, ProxyPort, TransferOptions } from '../messages/service-ports.ts';
import type { CataloguePage, Entry } from './catalogue.ts';

/** A file that a proxy may be copying from another proxy. */
export interface AwaitedCopy extends TransferOptions {
  readonly sha256: Hex;
  readonly bytes: number;
  /** Whether the caller still depends on this copy. Otherwise the wait is short. */
  isNeeded(): boolean;
}

export interface SaleProxy
  extends Pick<ProxyPort, 'uploadedBytes' | 'uploadCiphertext' | 'downloadCiphertext' | 'putHeader' | 'getHeader'> {
  /**
   * Stores this proxy's share of an offer's re-encryption key, and the key's public part (the grant).
   * Returns the proxy's receipt, a promise to deliver, whose signature the caller must check.
   */
  keepGrant(
    offerId: bigint,
    grant: { readonly requestId: Hex; readonly grant: Hex; readonly context: Hex; readonly shareBox: Hex },
    signal?: AbortSignal,
  ): Promise<Hex>;
  /** Waits while the proxy copies a file, unless the copy is too slow. The proxy may still lack the file afterwards. */
  waitForCopy(copy: AwaitedCopy): Promise<void>;
  saleGrant(offerId: bigint, signal?: AbortSignal): Promise<{ grant: Uint8Array; context: Uint8Array }>;
  saleFragment(offerId: bigint, signal?: AbortSignal): Promise<SignedFragment>;
  /** Stores the encrypted preview of an offer whose grant the proxy has. */
  putPreview(offerId: bigint, hash: Hex, box: Uint8Array): Promise<void>;
  preview(offerId: bigint, signal?: AbortSignal): Promise<Uint8Array>;
}

/** Returns a client for each of the market's proxies, in order. The clients sign their requests with `keys`. */
export type SaleProxies = (keys: PseudonymKeys) => readonly SaleProxy[];

export interface TradePkg extends PkgPort {
  /** Fetches the identity key of a dataset that the caller has bought. Checks the key against the public parameters. */
  datasetKey(keys: PseudonymKeys, identity: string, offerId: bigint): Promise<IdentityKey>;
}

interface ProxyRequest {
  readonly method: string;
  readonly path: string;
  readonly responseBytesMax?: number;
  readonly signal?: AbortSignal | undefined;
}

export type BinaryRequest = ProxyRequest & { readonly headers?: Record<string, string>; readonly body?: Uint8Array };
export type JsonRequest = ProxyRequest & { readonly value?: unknown };

/**
 * Sends signed requests to any route of a proxy. Each feature builds its own calls on this.
 * If the proxy refuses a request, the method throws the proxy's error.
 */
export interface SignedRequests {
  request(request: BinaryRequest): Promise<{ readonly status: number; readonly body: Uint8Array }>;
  requestJson<Value>(request: JsonRequest, schema: z.ZodType<Value>): Promise<Value>;
  sendJson(request: JsonRequest & { readonly value: unknown }): Promise<void>;
  giveUpIfSilent?(signal: AbortSignal): void;
}

/** A proxy's routes for the catalogue, terms of use and confirmed names. The caller checks signatures and hashes. */
export interface CatalogueProxy extends SignedRequests {
  putEntry(entry: Entry): Promise<void>;
  cataloguePage(from: Hex): Promise<CataloguePage>;
  putTerms(text: string): Promise<void>;
  terms(hash: Hex, signal?: AbortSignal): Promise<string>;
  putName(entry: NameEntry): Promise<void>;
  namePage(from: Hex, signal?: AbortSignal): Promise<NamePage>;
}
