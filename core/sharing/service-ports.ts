/** The services that workflows speak to, as ports; their HTTP clients are adapters (pkg-client.ts, proxy-client.ts). */
import { AppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import type { PseudonymKeys } from '../crypto/key-derivation.ts';
import type { IdentityKey } from '../crypto/scheme-algebra.ts';
import type { DeletionReceipt, SignedFragment } from './proxy-messages.ts';

/** Errors of services that pass when the network is back, or the service is whole again. */
const passingServiceErrors: readonly string[] = [
  'SERVICE_UNREACHABLE',
  'SERVICE_ANSWER_MALFORMED',
  'SERVICE_FAILED',
  'SERVICE_BUSY',
  'SERVICE_STOPPING',
  'REQUEST_RATE_LIMITED',
  'PROXY_MARKET_UNKNOWN',
  'PROXY_BUCKET_FAILED',
];

/** Errors that pass when the network is back, or a service is whole again: what failed for one of them goes on by itself. */
export const passingErrors: readonly string[] = [...passingServiceErrors, 'CHAIN_UNREACHABLE', 'CHAIN_LIMIT_REACHED'];

/**
 * Which of the failures of several proxies ends a step that needed more of them: one that passes, if there is one. A proxy that refuses for
 * good must not keep the step from being repeated once the others are back.
 */
export function failureToTell(failures: readonly AppError[]): AppError | undefined {
  return failures.find(({ code }) => passingServiceErrors.includes(code)) ?? failures[0];
}

/** What one of several services answered, or why it did not. `position` is its place among them, from 0. */
export type Answer<Value> = { readonly position: number } & ({ readonly value: Value } | { readonly failure: AppError });

/**
 * Asks services side by side and gives their answers as they come, so that one that is slow does not hold up the others. Whoever has enough
 * answers leaves the loop; the other questions are cancelled then.
 */
export async function* answersOf<Service, Value>(
  services: readonly Service[],
  ask: (service: Service, position: number, signal: AbortSignal) => Promise<Value>,
): AsyncGenerator<Answer<Value>, void> {
  const enough = new AbortController();
  const answerOf = async (service: Service, position: number): Promise<Answer<Value>> => {
    try {
      return { position, value: await ask(service, position, enough.signal) };
    } catch (failure) {
      if (failure instanceof AppError) return { position, failure };
      throw failure;
    }
  };
  const waiting = new Map(services.map((service, position) => [position, answerOf(service, position)]));
  try {
    while (waiting.size > 0) {
      const answer = await Promise.race(waiting.values());
      waiting.delete(answer.position);
      yield answer;
    }
  } finally {
    enough.abort();
    await Promise.allSettled(waiting.values());
  }
}

/** Cancelling and watching a transfer or other work over bytes. */
export interface TransferOptions {
  readonly signal?: AbortSignal;
  readonly onProgress?: (bytesDone: number, bytesTotal: number) => void;
}

/** The private key generator. */
export interface PkgPort {
  /** The key of `identity`, checked against the public parameters. */
  identityKey(keys: PseudonymKeys, identity: string): Promise<IdentityKey>;
}

/** One semi-trusted proxy of the network, spoken to as one pseudonym. What it answers is signed by it; whether it is right, the caller checks. */
export interface ProxyPort {
  /** Goes on where an earlier attempt stopped; harmless when the proxy has the file. */
  uploadCiphertext(file: TransferOptions & { readonly path: string; readonly sha256: Hex; readonly bytes: number }): Promise<void>;
  /** The file appears at `destination` only when its SHA-256 is right. */
  downloadCiphertext(file: TransferOptions & { readonly sha256: Hex; readonly bytes: number; readonly destination: string }): Promise<void>;
  putHeader(headerHash: Hex, header: Uint8Array, context: Uint8Array, signal?: AbortSignal): Promise<void>;
  getHeader(headerHash: Hex, signal?: AbortSignal): Promise<{ header: Uint8Array; context: Uint8Array }>;
  putGrant(offerId: bigint, grant: Uint8Array, context: Uint8Array, shareBox: Uint8Array, signal?: AbortSignal): Promise<void>;
  getGrant(offerId: bigint, signal?: AbortSignal): Promise<{ grant: Uint8Array; context: Uint8Array }>;
  fragment(offerId: bigint, signal?: AbortSignal): Promise<SignedFragment>;
  /** Asks the proxy to delete its share of the grant of that hash; its signed word that it did. */
  deleteGrant(offerId: bigint, grantHash: Hex): Promise<DeletionReceipt>;
}

/** The network's proxies 1..n in order, spoken to as the pseudonym of `keys`. */
export type Proxies = (keys: PseudonymKeys) => readonly ProxyPort[];
