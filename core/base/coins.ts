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
