/**
 * The interfaces through which a member calls the key service (PKG) and the storage nodes (proxies), with helpers for calling several
 * services at once and for classifying their errors. core/platform/clients implements the interfaces over HTTP.
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { IdentityKey } from '../../../crypto/scheme-algebra.ts';

const temporaryServiceErrors: readonly ErrorCode[] = [
  'SERVICE_UNREACHABLE',
  // Work waits for an update as it waits for the end of an outage.
  'PROGRAM_OUTDATED',
  'SERVICE_OUTDATED',
  'SERVICE_ANSWER_MALFORMED',
  'SERVICE_FAILED',
  'AUTHORITY_KEEPER_FAILED',
  'SERVICE_BUSY',
  'REQUEST_RATE_LIMITED',
  // After a boot, either side may reach the network before its clock is set.
  'REQUEST_STALE',
  'AUTHORITY_SHARE_MISSING',
  'PROXY_MARKET_UNKNOWN',
  'PROXY_BUCKET_FAILED',
];

/** Codes of all temporary errors. A step that fails with one of them is retried automatically. */
export const transientErrors: readonly ErrorCode[] = [
  ...temporaryServiceErrors,
  'CHAIN_UNREACHABLE',
  'CHAIN_LIMIT_REACHED',
  'NAMES_UNREACHABLE',
  'MAILBOX_UNREACHABLE',
];

/**
 * Chooses the error to report when too few proxies succeed. Prefers a temporary error, because a step is retried only after such an error.
 * Without this preference, one proxy's permanent error could hide the temporary errors of other proxies, and prevent the retry.
 */
export function failureToReport(failures: readonly AppError[]): AppError | undefined {
  return failures.find(({ code }) => temporaryServiceErrors.includes(code)) ?? failures[0];
}

/** The result or the failure of one service. `position` is the index of the service in the list of services, starting at 0. */
export type ServiceResult<Value> = { readonly position: number } & ({ readonly value: Value } | { readonly failure: AppError });

/** A client that can stop waiting for its service. */
interface Dispensable {
  /** Fails the running requests if the service does not answer at all. `signal` cancels the check. */
  giveUpIfSilent?(signal: AbortSignal): void;
}

/**
 * Calls the services in parallel, and yields the results as they arrive. If the caller stops iterating, the remaining calls are cancelled.
 * `hasQuorum` gets the number of successful calls. Once it returns true, calls to services that do not respond at all fail early.
 */
export async function* resultsOf<Service extends object, Value>(
  services: readonly (Service & Dispensable)[],
  ask: (service: Service, position: number, signal: AbortSignal) => Promise<Value>,
  hasQuorum: (successes: number) => boolean = () => false,
): AsyncGenerator<ServiceResult<Value>, void> {
  const cancelRemaining = new AbortController();
  const resultOf = async (service: Service, position: number): Promise<ServiceResult<Value>> => {
    try {
      return { position, value: await ask(service, position, cancelRemaining.signal) };
    } catch (failure) {
      if (failure instanceof AppError) return { position, failure };
      throw failure;
    }
  };
  const waiting = new Map(services.map((service, position) => [position, resultOf(service, position)]));
  let successes = 0;
  let hadQuorum = false;
  try {
    while (waiting.size > 0) {
      const response = await Promise.race(waiting.values());
      waiting.delete(response.position);
      yield response;
      if ('value' in response) successes++;
      if (hadQuorum || !hasQuorum(successes)) continue;
      hadQuorum = true;
      for (const position of waiting.keys()) services[position]?.giveUpIfSilent?.(cancelRemaining.signal);
    }
  } finally {
    cancelRemaining.abort();
    await Promise.allSettled(waiting.values());
  }
}

/** Cancellation and progress for transfers and other work on files. */
export interface TransferOptions {
  readonly signal?: AbortSignal;
  readonly onProgress?: (bytesDone: number, bytesTotal: number) => void;
}

export interface CiphertextDownload extends TransferOptions {
  readonly sha256: Hex;
  readonly bytes: number;
  readonly destination: string;
  /** Ends a slow download with `DOWNLOAD_TOO_SLOW` (fastest-download.ts). */
  readonly givesUpIfSlow?: boolean;
}

/** The private key generator. */
export interface PkgPort {
  /** Fetches the key of `identity`, and checks it against the public parameters. */
  identityKey(keys: PseudonymKeys, identity: string): Promise<IdentityKey>;
}

/**
 * A client that calls one proxy on behalf of one pseudonym (a member's account).
 * A header holds a dataset's encrypted key, a grant lets the proxies re-encrypt that key for a buyer, and a fragment is one proxy's part of
 * the result. A proxy may lie, so the caller must verify even signed answers.
 */
export interface ProxyPort {
  /** Returns how many bytes of a file the proxy has, from the signer's unfinished upload or as a whole file. */
  uploadedBytes(sha256: Hex, signal?: AbortSignal): Promise<number>;
  /** Uploads a file, or resumes an interrupted upload. The call is harmless if the proxy already has the file. */
  uploadCiphertext(file: TransferOptions & { readonly path: string; readonly sha256: Hex; readonly bytes: number }): Promise<void>;
  /** Downloads a file. The file appears at `destination` only after its SHA-256 hash is verified. */
  downloadCiphertext(file: CiphertextDownload): Promise<void>;
  putHeader(headerHash: Hex, header: Uint8Array, context: Uint8Array, signal?: AbortSignal): Promise<void>;
  getHeader(headerHash: Hex, signal?: AbortSignal): Promise<{ header: Uint8Array; context: Uint8Array }>;
}

/** Returns a client for each of the network's proxies, in order. The clients sign their requests with `keys`. */
export type Proxies = (keys: PseudonymKeys) => readonly ProxyPort[];
