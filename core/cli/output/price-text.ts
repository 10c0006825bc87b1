/**
 * Formats prices and sums for the command line's text output.
 * Amounts arrive in *wei*, the smallest unit of the network's money (10^-18 coins), and are shown as rounded coins.
 */
import { isFree, roundedCoins, roundsToZero } from '../../base/coins.ts';

export const describePrice = (wei: string) => (isFree(wei) ? 'free' : `${roundedCoins(wei)} coins`);

/** Free deliveries cost a few wei each, so a sum that rounds to zero is shown as "nothing". */
export const describeSum = (wei: string) => (roundsToZero(wei) ? 'nothing' : `${roundedCoins(wei)} coins`);

/** Formats a sum as the next field of a line. The field is left out if no money has moved, as with a free share or fleet. */
export const sumField = (label: string, wei: string) => (roundsToZero(wei) ? '' : `  ${label}: ${describeSum(wei)}`);

/** The JSON calls a delivered period "sold" or "paid" even if it was free. Text output uses a word that fits both cases. */
export const periodState = (state: string) => (state === 'sold' || state === 'paid' ? 'delivered' : state);
