/** Ends an offer whose deadline has passed. The owner's and the buyer's workflows both do this. */

import { isAppError } from '../../base/app-error.ts';
import type { Clock } from '../../base/ports.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { type MarketOutcome, marketOutcomes, type TradeOffer } from '../../platform/rules/market/market.ts';
import type { TradeTools } from '../../platform/rules/market/tools.ts';
import { nextTurn } from './turn.ts';

/** An offer, and the chain's time when it was read. */
export interface SeenOffer {
  readonly offer: TradeOffer | null;
  readonly nowSeconds: bigint;
}

export async function readOffer({ trade }: TradeTools, offerId: bigint): Promise<SeenOffer> {
  const [offer, nowSeconds] = await Promise.all([trade.offer(offerId), trade.timeSeconds()]);
  return { offer, nowSeconds };
}

/**
 * Returns an offer's outcome, or undefined if the offer has not ended.
 * If the offer's deadline has passed, first sends the transaction that ends (settles) the offer.
 * @param account pays for the transaction
 * @param seen the offer, if the caller has just read it
 */
export async function endOf(
  tools: TradeTools,
  offerId: bigint,
  account: PseudonymKeys['account'],
  seen?: SeenOffer,
): Promise<MarketOutcome | undefined> {
  const { trade, outbox, transfer } = tools;
  const { offer, nowSeconds } = seen ?? (await readOffer(tools, offerId));
  if (offer === null) return undefined;
  if (offer.state !== 'open' && offer.state !== 'sold') return marketOutcomes.find((outcome) => outcome === offer.state);
  // This code also runs for buyers. The argument 'owner' is still correct, because both sides may settle an offer from the same moment on.
  if (!nextTurn('owner', offer, nowSeconds).actions.includes('settle')) return undefined;
  // An offer can be made again under the same id, and can then expire a second time.
  // The step's name includes `dueAt`, so the outbox treats each expiry as a separate step.
  const name = `end-${offerId}-${offer.dueAt}`;
  try {
    await outbox.perform(name, account, { contract: 'tradeMarket', method: 'settle', arguments: [offerId] }, transfer.signal);
  } catch (error) {
    // A rejection is harmless. Either another account settled first, or this machine's clock is ahead and the offer has not expired yet.
    if (!isAppError(error, 'CHAIN_TRANSACTION_REJECTED')) throw error;
  }
  const settled = (await trade.offer(offerId))?.state;
  return marketOutcomes.find((outcome) => outcome === settled);
}

/** Returns the outcome of a job that waits for the other side. `dueAt` is the time after which the trade can be ended, unless it has passed. */
export async function untilDeadline({ trade, clock }: Pick<TradeTools, 'trade'> & { readonly clock: Clock }, offerId: string) {
  const offer = await trade.offer(BigInt(offerId));
  const isRunning = offer?.state === 'open' || offer?.state === 'sold';
  return { kind: 'waits', dueAt: isRunning && offer.dueAt >= clock.nowMs() / 1000 ? Number(offer.dueAt) : null } as const;
}
