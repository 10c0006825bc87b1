/**
 * The chain as a storage node or an authority reads it (docs/spec/verified-reads.md, R4 and R9).
 * Both refusals here have the code `SERVICE_BUSY`. Members retry it and show its reason, while `CHAIN_UNREACHABLE` only shows as offline.
 */
import type { ChainIndex } from '../../adapters/chain/index/chain-index.ts';
import { indexedChainReader } from '../../adapters/chain/index/indexed-chain-reader.ts';
import { setResponseTimeout } from '../../adapters/system/timeout.ts';
import { AppError, isAppError } from '../../base/app-error.ts';
import type { ChainReader } from '../../sharing/chain-reader.ts';

/** A client waits ten seconds for a response, and the reason for a delay must reach it before. */
const WAIT_MS = 8000;

/**
 * A true but old state hides a refund, a revocation or a sale. Wait for a block first, and read the rights afterwards.
 * Only a verified chain has this. Both functions throw AppError `SERVICE_BUSY` or `CHAIN_*`.
 */
export interface Freshness {
  /** Waits for a block of the last minute. Needed to release a key or a fragment. */
  readonly recentBlock: () => Promise<unknown>;
  /** Waits for a block that is made after this call. Needed to delete something that a new sale could require. */
  readonly newBlock: () => Promise<unknown>;
}

export function freshnessOf(follower: { fresh(): Promise<unknown>; freshFromNow(): Promise<unknown> }): Freshness {
  const waitFor = (block: Promise<unknown>) =>
    inTime(block, chainHalted).catch((error: unknown) => {
      throw isAppError(error) && error.data.halted === true ? chainHalted() : error;
    });
  return { recentBlock: () => waitFor(follower.fresh()), newBlock: () => waitFor(follower.freshFromNow()) };
}

/** Each request begins with its signer's enrolment. That lookup times out, so requests do not pile up while the index is built. */
export function serviceChainReader(index: ChainIndex): ChainReader {
  const reader = indexedChainReader(index);
  return { ...reader, entity: (pseudonym) => inTime(reader.entity(pseudonym), stillReading) };
}

function inTime<Result>(work: Promise<Result>, refusal: () => AppError): Promise<Result> {
  const late = Promise.withResolvers<never>();
  const timer = setResponseTimeout(() => late.reject(refusal()), WAIT_MS);
  return Promise.race([work, late.promise]).finally(() => clearTimeout(timer));
}

function chainHalted(): AppError {
  return new AppError(
    'SERVICE_BUSY',
    {
      what: 'The network is not recording new blocks at the moment, so the service cannot check who may access the data.',
      consequence: 'No key was released and no data was deleted. The step is safe to repeat.',
      remedy: 'Try again later. If this lasts, ask the operator to check that enough validators are running.',
    },
    { data: { retryAfterSeconds: 10 } },
  );
}

function stillReading(): AppError {
  return new AppError(
    'SERVICE_BUSY',
    {
      what: 'The service is still reading the chain.',
      consequence: 'The request was refused and changed nothing.',
      remedy: 'Try again later. If the problem persists, tell the operator of the network.',
    },
    { data: { retryAfterSeconds: 10 } },
  );
}
