/** Implements `vouchsafe requirement ...`. */
import { type HomeOptions, withParticipant } from './unlock.ts';
import * as version1 from './version-1/commands.ts';

/** Lists the offers for a request. */
export async function listOffers(requestId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.listOffersFor(call, requestId, options.home)) return;
    await (await import('./buying-actions.ts')).listOffers(participant, requestId, options.home);
  });
}
