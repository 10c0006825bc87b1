/**
 * Before a command buys from a *listing*, which is data on sale at a fixed price, this module shows the owner and the price.
 * It then collects the price and terms of use to which the buyer agrees. `catalogue buy`, `subscription add` and `fleet add` use it.
 */

import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { hexArgument, parseCoins } from '../input/arguments.ts';
import { answerNeeded, confirms } from '../input/questions.ts';
import { ownPseudonym } from '../member/person-actions.ts';
import { coins } from '../output/formats.ts';
import { printMessage } from '../output/output.ts';
import { partyNames } from '../output/party-names.ts';
import { describeTerms } from '../requests/catalogue-actions.ts';

export interface AcceptingOptions extends HomeOptions {
  readonly terms?: string;
  readonly price?: string;
  readonly ownerName?: string;
  readonly pseudonym: string;
}

/** Shows the listing's price, and returns what the buyer accepts: that price, or the one that the buyer has typed. */
export async function acceptListing(call: Call, listing: string, { terms, price, ownerName, pseudonym }: AcceptingOptions) {
  const pseudonymIndex = ownPseudonym(await call('identity.stored', {}), pseudonym);
  const { title, owner, priced } = await call('listing.get', { listing });
  const names = await partyNames(call, [owner], { refresh: true });
  printMessage(
    names.recordedBy(owner),
    `  ${title}: ${priced.price === '0' ? 'free' : `${coins(priced.price)} coins${priced.feed === null ? '' : ' for each period'}`}`,
    ...priced.columnNotes.map((note) => `  ${english(note)}`),
    ...priced.outliers.map((note) => `WARNING  ${english(note)}`),
  );
  return {
    listing,
    pseudonymIndex,
    ownerName,
    version: priced.version,
    ...(terms !== undefined && { terms: hexArgument(terms, 32, 'the hash of terms of use') }),
    price: price === undefined ? priced.price : String(parseCoins(price, '--price')),
  };
}

/**
 * Like {@link acceptListing}, for a purchase without a budget. The owner can change the price at any time, so a buyer who has typed none
 * must confirm the one that is shown. @throws AppError `ANSWER_NEEDED`
 */
export async function acceptPrice(call: Call, listing: string, options: AcceptingOptions) {
  const accepted = await acceptListing(call, listing, options);
  const price = coins(accepted.price);
  if (options.price !== undefined || accepted.price === '0' || (await confirms(`Buy it for ${price} coins?`))) return accepted;
  throw answerNeeded(
    `The listing costs ${price} coins, and you have not agreed to that price.`,
    `To agree, repeat the command with --price ${price}.`,
    'Nothing was paid.',
  );
}

/** Rethrows an error. If the buyer has not agreed to the terms of use, it first prints how to agree. */
export function explainTerms(error: unknown, home: string): never {
  if (isAppError(error, 'TERMS_OF_USE_NOT_AGREED'))
    printMessage(describeTerms(error.data.terms as Hex, home), `To agree to them, add: --terms ${error.data.terms}`);
  throw error;
}
