/**
 * Makes sure that a share (data that an owner gives to a chosen partner) has the coins that it needs.
 * Each delivery is a trade on the market, so even free data costs the partner a tiny minimum price, and the owner a deposit.
 * This file explains which side lacks coins, and lets the owner send a partner the minimum price in advance (docs/spec/shares.md#coins).
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { formatCoins } from '../../../base/coins.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { feeReserve } from '../../delegates/payments.ts';
import { newestListing, type StoredListing } from '../listing-records.ts';
import { chainPrice } from '../rules/order.ts';
import { ownerLimits } from '../rules/owner-rules.ts';

/** One advance pays for this many periods of a free feed. */
const COVERED_PERIODS = 1000n;

export interface Shortage {
  readonly what: Sentence;
  readonly remedy: Sentence;
}

/** Says why one side cannot pay its part of the next delivery, or returns null. Balances are public, so either side can ask. */
export async function shortageOf(openHome: OpenHome, side: 'owner' | 'partner', account: Hex, price: string): Promise<Shortage | null> {
  const needed = side === 'owner' ? depositOf({ price: chainPrice(price) }) : chainPrice(price);
  const isOwnChain = openHome.network.chain.genesisHash !== null;
  const fee = isOwnChain ? 0n : await feeReserve(openHome);
  const [{ coins, credit } = { coins: 0n, credit: 0n }] = await openHome.balances([account]);
  if (coins >= fee && coins + credit >= needed + fee) return null;

  const who = side === 'owner' ? say`The owner's account ${account}` : say`The partner's account ${account}`;
  const remedy = say`Ask the operator of the network to send coins to that account.`;
  if (coins < fee) return { what: say`${who} lacks the coins for the network's fees.`, remedy };
  if (price !== '0') return { what: say`${who} lacks the ${{ decimal: formatCoins(needed) }} coins that the next delivery needs.`, remedy };
  const what = say`${who} has no coins, and even a free share needs a tiny amount.`;
  if (!isOwnChain) return { what, remedy };
  return { what, remedy: say`The network usually sends it within minutes. If not, ask the operator to send 0.01 coins to that account.` };
}

/**
 * Checks the owner's coins, and advances the price of a free share. Call this before making offers to a partner.
 * @throws AppError `CHAIN_INSUFFICIENT_FUNDS` if the owner cannot pay for an offer
 */
export async function fundShare(openHome: OpenHome, listing: StoredListing, buyer: Hex, price: string): Promise<void> {
  const { address } = openHome.keysOf(listing.pseudonymIndex).account;
  const shortage = await shortageOf(openHome, 'owner', address, price);
  if (shortage !== null) {
    const sentences = { ...shortage, consequence: 'The partner gets no data until the coins have arrived.' };
    throw new AppError('CHAIN_INSUFFICIENT_FUNDS', sentences, { data: { account: address } });
  }
  if (price === '0') await advancePrice(openHome, listing, buyer);
}

/**
 * Sends the minimum price to a partner who lacks it. The owner gets it back when the partner pays.
 * Does nothing if the owner cannot afford it, and the offer is then made anyway.
 */
async function advancePrice(openHome: OpenHome, listing: StoredListing, buyer: Hex): Promise<void> {
  const { account } = openHome.keysOf(listing.pseudonymIndex);
  const least = chainPrice(0n);
  // The partner needs enough for the maximum number of open offers, because other offers may be waiting for the same coins.
  if ((await openHome.coins(buyer)) >= least * BigInt(ownerLimits.open)) return;
  const value = newestListing(listing).feed === null ? least : COVERED_PERIODS * least;
  const coins = await openHome.coins(account.address);
  if (coins + (await openHome.credit(account.address)) < value + depositOf({ price: least })) return;
  // Withdraw first if necessary, because earlier advances have come back as a balance on the market.
  if (coins < value) await openHome.withdraw(account, account.address);
  await openHome.outbox.performAgain(`cover-${buyer.slice(2)}`, account, { method: 'transfer', to: buyer, value });
}
