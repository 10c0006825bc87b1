/**
 * Checks what the market or the storage nodes would refuse an offer for, although its data meets the request. Proofs can take hours, and
 * proved quality tests stay public. So these checks run before the draft, whenever its job starts, and before each batch of proofs.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { formatCoins } from '../../base/coins.ts';
import { say } from '../../base/sentence.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { gasPrices } from '../../platform/chain/transactions/fees.ts';
import { membershipRevoked } from '../../platform/member/home/membership-errors.ts';
import type { ReadingHome, TradingHome } from '../../platform/member/home/ports.ts';
import { requireCurrentJudges } from '../../platform/rules/authorities/split.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { depositOf, type TradeRequest } from '../../platform/rules/market/market.ts';
import { tradeOfferId } from '../../proofs/conditions/identifiers.ts';
import { lineageOf } from '../datasets/lineage.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import type { SaleWork } from '../rules/sale-record.ts';
import { requireNoExclusiveConflict } from './exclusive-offers.ts';
import type { SalePolicy } from './policy.ts';

/** Verifying one proof costs at least this much gas. A lower bound never refuses an offer that the owner can afford. */
const PROOF_GAS_MIN = 200_000n;

const consequence = say`Nothing was offered and no deposit was locked.`;

/** Works offline, with this computer's clock and the last known deadline. @throws AppError `OFFER_MARKET_CLOSED`, `REQUIREMENT_CLOSED` */
export async function requireOpenRequest({ network, trade, clock }: ReadingHome, request: TradeRequest): Promise<void> {
  requireCurrentJudges(network, request.market);
  const now = await whileOnline(() => trade.timeSeconds(), Math.floor(clock.nowMs() / 1000));
  // Closing a request sets its deadline to the time of that block, which can still be the newest one.
  if (now < request.deadline) return;
  const sentences = {
    what: say`This request was closed or has expired, at ${new Date(Number(request.deadline) * 1000)}.`,
    consequence,
    remedy: say`Answer another request, or ask the buyer to publish this one again.`,
  };
  throw new AppError('REQUIREMENT_CLOSED', sentences, { data: { requestId: request.requestId } });
}

/** @throws AppError `REQUEST_ENROLMENT_REVOKED`, `CHAIN_UNREACHABLE` */
export async function requireNotRevoked({ chain }: ReadingHome, owner: Hex): Promise<void> {
  if ((await chain.entity(owner))?.revoked) throw membershipRevoked();
}

/**
 * Checks that the owner can pay the deposit, and the fees of the offer and of `proofs` further proofs.
 * The owner's balance on the request's market can pay the deposit, but no fee.
 * @throws AppError `CHAIN_INSUFFICIENT_FUNDS`, `CHAIN_UNREACHABLE`
 */
export async function requireCoins(openHome: TradingHome, request: TradeRequest, owner: Hex, proofs = 0): Promise<void> {
  const fees = BigInt(proofs + 1) * PROOF_GAS_MIN * (await gasPriceOf(openHome));
  const deposit = depositOf(request);
  // Read the balance first. In the other order, coins that are withdrawn between the two reads would be missed.
  const balance = await openHome.trade.at(request.market).balanceOf(owner);
  const missing = fees + (balance < deposit ? deposit - balance : 0n) - (await openHome.coins(owner));
  if (missing <= 0n) return;
  const lacking = { decimal: formatCoins(missing) };
  const needed = { decimal: formatCoins(deposit) };
  const sentences = {
    what:
      fees === 0n
        ? say`The account ${owner} lacks ${lacking} coins for the deposit of ${needed} coins.`
        : say`The account ${owner} lacks at least ${lacking} coins for the network's fees and the deposit of ${needed} coins.`,
    consequence,
    remedy: say`Ask the network operator for coins, then repeat the step.`,
  };
  // If the deposit is covered, the offer's job keeps trying, because fees can fall again.
  throw new AppError('CHAIN_INSUFFICIENT_FUNDS', sentences, { data: { account: owner, lacksOnlyFees: missing <= fees } });
}

const gasPriceOf = withChainErrors(async ({ index }: ReadingHome): Promise<bigint> => {
  const { base, tip } = await gasPrices(index.provider);
  return base + tip;
});

/**
 * Whether the offer of a dataset is signed or on the market. Such an offer needs no checks, and its own deposit would count against it.
 * `datasetId` is null for a part that is not made yet.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function isOfferSent({ outbox, trade }: TradingHome, requestId: Hex, datasetId: Hex | null): Promise<boolean> {
  if (datasetId === null) return false;
  const offerId = tradeOfferId(requestId, datasetId);
  if ((await outbox.pending()).includes(`offer-${offerId}`)) return true;
  return ((await trade.offer(offerId))?.state ?? 'unsold') !== 'unsold';
}

/**
 * Repeats the checks for a stored draft. `proofs` is the number of proofs of readings and tests that must still be sent.
 * @throws the errors of the checks above, and of {@link requireNoExclusiveConflict}
 */
export async function requireStillPossible(openHome: TradingHome, policy: SalePolicy, sale: SaleWork, proofs = 0): Promise<void> {
  const { requestId, datasetId, pseudonymIndex, acceptsOverlap = false } = sale;
  if (await isOfferSent(openHome, requestId, datasetId)) return;
  const { request } = await requirePublishedRequest(openHome, requestId);
  const owner = openHome.keysOf(pseudonymIndex).account.address;
  await requireOpenRequest(openHome, request);
  await requireNotRevoked(openHome, owner);
  if (policy.checksOverlaps)
    await requireNoExclusiveConflict(openHome, request, { datasetId, footprint: await lineageOf(openHome, datasetId) }, acceptsOverlap);
  await requireCoins(openHome, request, owner, proofs);
}
