/**
 * Builds the warnings that the user sees before quitting the app.
 * Quitting stops work on which others may depend, such as a hosted network, validators, feeds and listings.
 */
import { type Sentence, say } from '../../../core/base/sentence.ts';
import type { AppView } from '../../views.ts';

export interface Running extends Pick<AppView, 'collecting' | 'lock'> {
  /** `isShared` means that other companies run parts of the network. */
  readonly networks: readonly { readonly name: string; readonly isShared: boolean }[];
  readonly validators: number;
  readonly unsafePurchases: number;
}

/** Returns the warning about purchases that still need their check or their complaint. */
function aboutUnsafePurchases(count: number): Sentence {
  return say`Purchases that are not checked yet, or whose complaint has not arrived: ${count}. Three days after a purchase, its owner is paid even for bad data.`;
}

/** Returns a sentence for each kind of work that would stop. The list is empty if quitting affects nothing. */
export function consequencesOfQuitting({ collecting, lock, networks, validators, unsafePurchases }: Running): Sentence[] {
  const { sources = 0, feeds = 0, subscriptions = 0, listings = 0, shares = 0 } = collecting.running ?? {};
  const sales = listings + shares + (lock === 'unlocked' ? collecting.waiting.listings + collecting.waiting.shares : 0);
  const lines = [
    unsafePurchases > 0 && aboutUnsafePurchases(unsafePurchases),
    ...networks.map(({ name, isShared }) =>
      isShared
        ? say`Your part of the network ${name} stops. If too few other companies are online, the network stops for all members.`
        : say`The network ${name} stops for all members. Nobody can trade or get data.`,
    ),
    validators > 0 && say`Validators that stop: ${validators}. Their network tolerates fewer failures, or stops for all members.`,
    sources > 0 && say`Sources that stop: ${sources}. Readings of this time can be lost.`,
    feeds > 0 && say`Feeds that stop: ${feeds}. Your subscribers get no deliveries.`,
    subscriptions > 0 && say`Subscriptions that stop: ${subscriptions}. Your tables get no new rows.`,
    sales > 0 && say`Listings and shares that stop: ${sales}. Buyers and partners must wait.`,
  ].filter((line) => line !== false);
  return lines.length === 0 ? [] : [...lines, say`Start and unlock Vouchsafe to continue.`];
}
