/**
 * Limits how long a storage node or an authority waits for the chain while it handles a request, either for a recent block or for its own
 * chain index (docs/spec/verified-reads.md, rules R4 and R9). Both timeouts have the error code `SERVICE_BUSY`, because members' programs
 * retry that error and show its reason, whereas `CHAIN_UNREACHABLE` would only appear as "offline".
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { ChainIndex } from '../chain/index/chain-index.ts';
import { indexedChainReader } from '../chain/index/indexed-chain-reader.ts';
import type { ChainReader } from '../rules/chain/chain-reader.ts';
import { withTimeout } from '../system/timeout.ts';

/** Shorter than the client's timeout of ten seconds, so that the client still receives the reason for the delay. */
const WAIT_MS = 8000;

/**
 * Waits for an up-to-date view of the chain.
 * A correct but old state can hide a refund, a revocation or a sale, so wait for a block first, and check the requester's rights
 * afterwards. Available only on a chain whose blocks this program verifies. Both functions throw AppError `SERVICE_BUSY` or `CHAIN_*`.
 */
export interface Freshness {
  /** Waits for a block that is at most a minute old. Needed before releasing a key or a fragment of one. */
  readonly recentBlock: () => Promise<unknown>;
  /** Waits for a block that is made after this call. Needed to delete something that a new sale could require. */
  readonly newBlock: () => Promise<unknown>;
}

export function freshnessOf(follower: { fresh(): Promise<unknown>; freshFromNow(): Promise<unknown> }): Freshness {
  const waitFor = (block: Promise<unknown>) =>
    withTimeout(block, WAIT_MS, chainHalted).catch((error: unknown) => {
      throw isAppError(error) && error.data.halted === true ? chainHalted() : error;
    });
  return { recentBlock: () => waitFor(follower.fresh()), newBlock: () => waitFor(follower.freshFromNow()) };
}

/**
 * Returns a chain reader whose lookup of a signer's enrolment has a timeout.
 * Each request begins with that lookup, so requests do not pile up while the index is being built.
 */
export function serviceChainReader(index: ChainIndex): ChainReader {
  const reader = indexedChainReader(index);
  return { ...reader, entity: (pseudonym) => withTimeout(reader.entity(pseudonym), WAIT_MS, stillReading) };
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
