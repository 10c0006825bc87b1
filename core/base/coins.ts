/** Converts between decimal coin amounts and wei. One coin is 10^18 wei. */

const decimals = 18;
const weiOfCoin = 10n ** BigInt(decimals);

/** Converts a decimal amount of coins, such as `0.25`, to wei. Returns null if the text is not such an amount. */
export function parseCoins(text: string): bigint | null {
  const [, whole, fraction = ''] = /^(\d{1,20})(?:\.(\d{1,18}))?$/.exec(text) ?? [];
  return whole === undefined ? null : BigInt(whole) * weiOfCoin + BigInt(fraction.padEnd(decimals, '0'));
}

/** Formats wei as a decimal amount of coins, without trailing zeros. */
export function formatCoins(wei: bigint): string {
  if (wei < 0n) return `-${formatCoins(-wei)}`;
  const fraction = (wei % weiOfCoin).toString().padStart(decimals, '0').replace(/0+$/, '');
  return `${wei / weiOfCoin}${fraction === '' ? '' : `.${fraction}`}`;
}

/**
 * The nominal price of free data on the chain. The market contract accepts no lower price, because the owner's deposit would then be zero.
 */
export const PRICE_MIN_WEI = 10n;

/**
 * The tiny amount that a network's authority sends to an account without coins, so it can pay the nominal price of free data.
 * It covers ten million free deliveries, and is displayed as zero.
 */
export const ALLOWANCE_WEI = 10n ** 8n;

/**
 * Returns whether a price on the chain is the nominal price of free data.
 * Its negative counts too, because a buyer's statement negates prices. Zero does not count, because views use it for an unknown price.
 */
export function isFree(price: bigint | string): boolean {
  return BigInt(price) === PRICE_MIN_WEI || BigInt(price) === -PRICE_MIN_WEI;
}

/**
 * Rounds an amount for display to six decimal places of a coin, half away from zero. An amount below 0.0001 coins keeps nine places.
 * The nominal price of free data rounds to zero.
 */
export function roundedWei(wei: bigint): bigint {
  if (wei < 0n) return -roundedWei(-wei);
  const step = wei < weiOfCoin / 10_000n ? 10n ** 9n : 10n ** 12n;
  return ((wei + step / 2n) / step) * step;
}

/** Returns whether a balance is displayed as zero. Such a balance can pay only for free data. */
export function roundsToZero(wei: bigint | string): boolean {
  return roundedWei(BigInt(wei)) === 0n;
}

/** Formats a rounded amount for display. JSON, CSV, input fields and suggested commands need the exact {@link formatCoins}. */
export function roundedCoins(wei: bigint | string): string {
  return formatCoins(roundedWei(BigInt(wei)));
}
