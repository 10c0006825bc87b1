/** Formats prices and sums as rounded coins, for text output. */
import { isFree, roundedCoins, roundsToZero } from '../base/coins.ts';

export const describePrice = (wei: string) => (isFree(wei) ? 'free' : `${roundedCoins(wei)} coins`);

/** Free deliveries cost a few wei each, so a sum that rounds to zero is shown as "nothing". */
export const describeSum = (wei: string) => (roundsToZero(wei) ? 'nothing' : `${roundedCoins(wei)} coins`);
