/** Implements `vouchsafe activity|history|people|outbox`. */
import { argumentInvalid, offerIdArgument } from './arguments.ts';
import { offerView } from './json-views.ts';
import { addResult, print } from './output.ts';
import { printTimeline } from './timeline-words.ts';
import { stateWord, turnWords } from './trade-words.ts';
import { type HomeOptions, withParticipant } from './unlock.ts';
import * as version1 from './version-1/commands.ts';

/** Shows the recorded events of an offer. */
export async function showActivity(offerId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async ({ trade, pseudonyms }, call) => {
    if (await version1.showActivity(call, offerId, options.home)) return;
    const offer = await trade.offer(offerIdArgument(offerId));
    if (offer === null) throw argumentInvalid(`there is no offer ${offerId} on the chain`);
    const view = await call('offer.get', { offerId: String(offer.offerId), everybody: true });
    addResult(offerView(view));
    printTimeline(await trade.timeline(offer));
    const isOwn = (party: string) => pseudonyms.some(({ address }) => address === party);
    const side = isOwn(offer.owner) ? 'owner' : 'buyer';
    print(`now: ${stateWord(offer.state, side)}`);
    if (isOwn(offer.owner) || isOwn(offer.buyer)) print(turnWords(view, side, await call('offer.trust', {}), options.home));
  });
}
