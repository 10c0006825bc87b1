/** Implements `vouchsafe offer ...`. */
import { AppError } from '../base/app-error.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { advanceOffer, offers } from '../version-1/offers.ts';
import { trade } from '../version-1/trade-steps.ts';
import { askingOthers } from './answers.ts';
import { offerIdArgument } from './arguments.ts';
import { errorView, offerView } from './json-views.ts';
import { addEntries, addResult, print, tell, warnIgnored } from './output.ts';
import { byVersion, notNeeded, trading, unanswered } from './trade-words.ts';
import { turnOf } from './turns.ts';
import type { HomeOptions } from './unlock.ts';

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
  await byVersion(
    options,
    (participant) => advance(participant, offerId, options.home),
    async (participant) => (await version2()).goOn(participant, offerId, options.home),
    { kind: 'offer', id: offerId },
  );
}

/** Lists the offers that are stored in this home. */
export async function list(options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const all = await offers(participant);
    addEntries([]);
    if (all.length === 0) print('No offer yet.');
    await askingOthers(async (ask) => {
      for (const { offerId, datasetId, state } of all) {
        const offer = await ask(() => participant.market.marketOffer(BigInt(offerId)));
        if (offer instanceof AppError) {
          addEntries([{ offerId, datasetId, error: errorView(offer) }]);
          print(`${offerId}  ${state} (last known state)  dataset ${datasetId}`);
          print(`  ${unanswered(offer)}`);
          continue;
        }
        addEntries([{ ...offerView(offerId, offer), datasetId }]);
        print(`${offerId}  ${offer?.state ?? 'not on the chain yet'}  dataset ${datasetId}`);
        print(`  ${turnOf(offer, offerId, 'owner', options.home)}`);
      }
    });
  };
  await byVersion(options, first, async (participant) => (await version2()).list(participant, options.home), 'all');
}

/** Runs `offer revoke`, `claim`, `expire` or `post`. */
export async function step(name: 'revoke' | 'claim' | 'expire' | 'post', offerId: string, options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const { blockNumber } = await trade(participant, name, String(offerIdArgument(offerId)));
    addResult({ block: blockNumber });
    print(`${name}: final in block ${blockNumber}`);
  };
  await byVersion(
    options,
    first,
    async (participant) => {
      if (name === 'post') return notNeeded('offer post is not needed: the storage nodes have all that the buyer needs.');
      return (await import('./ending-actions.ts')).endSale(participant, name, offerId);
    },
    { kind: 'offer', id: offerId },
  );
}

async function advance(participant: Participant, offerId: string, home: string): Promise<void> {
  const id = offerIdArgument(offerId);
  await advanceOffer(participant, offerId, { onState: tell });
  const offer = await participant.market.marketOffer(id);
  addResult(offerView(id, offer));
  print(turnOf(offer, offerId, 'owner', home));
}
