/** Chooses the fees of a transaction, and raises them if the chain's fees rise while the transaction waits. All prices are in wei per gas. */
import { isError, type Transaction, type TransactionLike } from 'ethers';
import { AppError, fallBackTo } from '../../../base/app-error.ts';
import { formatCoins, parseCoins } from '../../../base/coins.ts';
import { say } from '../../../base/sentence.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';

/** What the chain charges now: the base fee of the next block, and the tip that the node recommends. */
export interface GasPrices {
  readonly base: bigint;
  readonly tip: bigint;
  /** True if the chain has no base fee (EIP-1559). A transaction then has a single price. */
  readonly isLegacy: boolean;
}

/** The most that a transaction pays for one gas, and the part of it that may be a tip. */
export interface Bid {
  readonly cap: bigint;
  readonly tip: bigint;
}

/** Returns the most that one transaction may cost, unless a member has chosen another limit. @throws AppError `FEE_LIMIT_INVALID` */
export function defaultFeeLimit(): bigint {
  const limit = parseCoins(process.env.VOUCHSAFE_FEE_LIMIT || '1');
  if (limit !== null) return limit;
  throw new AppError('FEE_LIMIT_INVALID', {
    what: 'The variable VOUCHSAFE_FEE_LIMIT is not an amount of coins.',
    consequence: 'No new transaction was signed.',
    remedy: 'Set the variable to an amount such as 0.5 or 2, or remove it.',
  });
}

export async function gasPrices(provider: ChainProvider): Promise<GasPrices> {
  // A network's own chain charges no fees.
  if (provider.follower !== null) return { base: 0n, tip: 0n, isLegacy: false };
  const isUnknownMethod = (error: unknown) => isError(error, 'UNKNOWN_ERROR') || isError(error, 'UNSUPPORTED_OPERATION');
  const [block, price, recommended] = await Promise.all([
    provider.getBlock('latest'),
    provider.quantityOf('eth_gasPrice'),
    // Not every node has this method. The gas price includes a tip too.
    provider.quantityOf('eth_maxPriorityFeePerGas').catch(fallBackTo(0n, isUnknownMethod)),
  ]);
  const base = block?.baseFeePerGas ?? 0n;
  // If the base fee is 0, the whole gas price is a tip. Such chains refuse a transaction that offers less.
  const tip = base === 0n || recommended === 0n ? most(recommended, price - base) : recommended;
  return { base: most(base, price - tip), tip, isLegacy: block?.baseFeePerGas === null };
}

/** Returns the bid for a new transaction. It leaves room for the base fee to double, as far as `capMax` allows. */
export function firstBid({ base, tip }: GasPrices, capMax: bigint): Bid {
  return { cap: least(2n * base + tip, capMax), tip };
}

export function bidOf({ maxFeePerGas, maxPriorityFeePerGas, gasPrice }: Transaction): Bid {
  return { cap: maxFeePerGas ?? gasPrice ?? 0n, tip: maxPriorityFeePerGas ?? gasPrice ?? 0n };
}

export function feeFields({ cap, tip }: Bid, isLegacy: boolean): TransactionLike<string> {
  return isLegacy ? { type: 0, gasPrice: cap } : { type: 2, maxFeePerGas: cap, maxPriorityFeePerGas: tip };
}

/** Returns the tip that is left of a bid after the base fee. It is negative if no block can include the transaction. */
export function tipLeft({ cap, tip }: Bid, { base }: GasPrices): bigint {
  return least(tip, cap - base);
}

/**
 * Returns the lowest bid that pays the current prices and can replace `bid`.
 * Nodes require a replacement to raise both the cap and the tip by at least a tenth, and an eighth safely meets that.
 */
export function lowestReplacement(bid: Bid, prices: GasPrices, isLegacy: boolean): Bid {
  const raised = (price: bigint) => price + price / 8n + 1n;
  const tip = isLegacy ? prices.tip : most(raised(bid.tip), prices.tip);
  return { cap: most(raised(bid.cap), prices.base + tip), tip };
}

export const least = (left: bigint, right: bigint): bigint => (left < right ? left : right);
export const most = (left: bigint, right: bigint): bigint => (left > right ? left : right);

/**
 * Returns the error for a fee above the limit. `neededWei` is the lowest limit that would be enough.
 * `method` is null if the transaction is already signed.
 */
export function feeTooHigh(method: string | null, neededWei: bigint, limitWei: bigint): AppError {
  const needed = { decimal: formatCoins(roundedUp(neededWei)) };
  const limit = { decimal: formatCoins(limitWei) };
  return new AppError(
    'CHAIN_FEE_TOO_HIGH',
    {
      what: say`The fee for this step would be up to ${needed} coins, but the fee limit is ${limit}.`,
      consequence:
        method === null
          ? 'The transaction was already signed with a lower fee than the chain now needs. The chain may still record it when fees fall.'
          : 'Nothing was signed and nothing was sent.',
      remedy:
        'Wait until fees fall, or raise the limit in the settings or with `vouchsafe fees --limit`. Services read the limit from VOUCHSAFE_FEE_LIMIT.',
    },
    { data: { method, neededWei: String(neededWei), limitWei: String(limitWei) } },
  );
}

/** Rounds up to three significant digits. */
export function roundedUp(wei: bigint): bigint {
  const unit = 10n ** BigInt(Math.max(0, String(wei).length - 3));
  return ((wei + unit - 1n) / unit) * unit;
}
