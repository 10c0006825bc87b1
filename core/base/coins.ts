/** Converts between decimal coin amounts and wei. One coin is 10^18 wei. */

const decimals = 18;
const weiOfCoin = 10n ** BigInt(decimals);

/** Coins in decimal, such as `0.25`, as wei; null for any other text. */
export function parseCoins(text: string): bigint | null {
  const [, whole, fraction = ''] = /^(\d{1,20})(?:\.(\d{1,18}))?$/.exec(text) ?? [];
  return whole === undefined ? null : BigInt(whole) * weiOfCoin + BigInt(fraction.padEnd(decimals, '0'));
}

/** Wei as coins in decimal, without trailing zeros. */
export function formatCoins(wei: bigint): string {
  if (wei < 0n) return `-${formatCoins(-wei)}`;
  const fraction = (wei % weiOfCoin).toString().padStart(decimals, '0').replace(/0+$/, '');
  return `${wei / weiOfCoin}${fraction === '' ? '' : `.${fraction}`}`;
}
