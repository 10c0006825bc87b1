/** Implements `vouchsafe offer ...`. */
import { warnIgnored } from './output.ts';
import { notNeeded, trading } from './trade-words.ts';
import { type HomeOptions, withParticipant } from './unlock.ts';
import * as version1 from './version-1/commands.ts';

const version2 = () => import('./selling-actions.ts');

/** Checks locally whether a dataset meets a request. */
export async function check(requestId: string, datasetId: string, options: HomeOptions & { readonly columns?: string }): Promise<void> {
  await trading(options, async (participant) => (await version2()).check(participant, requestId, datasetId, options.columns));
}

/** Proves that a dataset meets a request, and offers the dataset. */
export async function make(
  requestId: string,
  datasetId: string,
  options: HomeOptions & { readonly columns?: string; readonly shortWindows?: boolean },
): Promise<void> {
  warnIgnored('--short-windows', options.shortWindows, 'you need not act after making the offer');
  await trading(options, async (participant) => (await version2()).make(participant, requestId, datasetId, options));
}

/** Resumes the work on an offer after an interruption. */
export async function goOn(offerId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.continueOffer(call, offerId, options.home)) return;
    await (await version2()).goOn(participant, offerId, options.home);
  });
}

/** Lists the offers that are stored in this home. */
export async function list(options: HomeOptions): Promise<void> {
  await withParticipant(options, (participant, call) =>
    version1.listOffers(call, options.home, async () => (await version2()).list(participant, options.home)),
  );
}

/** Runs `offer revoke`, `claim`, `expire` or `post`. */
export async function step(name: 'revoke' | 'claim' | 'expire' | 'post', offerId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.takeStep(call, name, offerId)) return;
    if (name === 'post') return notNeeded('offer post is not needed: the storage nodes have all that the buyer needs.');
    await (await import('./ending-actions.ts')).endSale(participant, name, offerId);
  });
}
