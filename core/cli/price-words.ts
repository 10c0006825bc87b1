/** Words prices and sums for people. */
import { isFree, roundedCoins, roundsToZero } from '../base/coins.ts';

export const priceInWords = (wei: string) => (isFree(wei) ? 'free' : `${roundedCoins(wei)} coins`);

/** A sum of free deliveries is nothing, and needs no word about coins. */
export const sumInWords = (wei: string) => (roundsToZero(wei) ? 'nothing' : `${roundedCoins(wei)} coins`);
