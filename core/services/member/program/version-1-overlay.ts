/** Lays version 1 over the handlers of version 2. It answers for its own requests and offers, and adds its entries to the lists. */

import { isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { OfferView } from '../../../operations/offers.ts';
import { pageOf } from '../../../operations/page.ts';
import { type RequirementView, requestTexts } from '../../../operations/requests.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../../operations/table.ts';
import { version1Operations } from '../../../operations/version-1.ts';
import type { Version1 } from '../../../version-1/index.ts';
import type { CallContext } from '../../hosting/link.ts';
import { requireUpgraded } from '../../network/upgraded.ts';
import { askFor } from '../buying/purchases/purchases.ts';
import { listReceived, withNote } from '../buying/received/handlers.ts';
import { unknownRequirement } from '../buying/requests/handlers.ts';
import { isAskedFor } from '../buying/requests/own-requests.ts';
import { listOffers } from '../history/trades/offer-list.ts';
import { unknownOffer } from '../history/trades/offer-views.ts';
import { listEarnings, listPayments } from '../history/trades/payments.ts';
import { requireOwnerName } from '../membership/names/demands.ts';
import { blockingErrorOf, type Handlers, type Member } from '../work/member.ts';
import { watchFor } from '../work/progress.ts';

export type Newer = Omit<Handlers, keyof typeof version1Operations | 'requirement.reclaim'>;
type Handler = (request: never, context: CallContext) => unknown;

export function withVersion1(member: Member, first: Version1, newer: Handlers): Handlers {
  const own = ownHandlers(member, first);
  const byOwner = Object.entries({ ...own, ...changedHandlers(member, first, own, newer) }).map(([name, handler]: [string, Handler]) => [
    name,
    async (asked: never, context: CallContext) =>
      (name in version1Operations || (await first.owns(asked)) ? handler : newer[name as OperationName])(asked, context),
  ]);
  return {
    ...newer,
    ...Object.fromEntries(byOwner),
    ...lookups(member, first, newer),
    ...longerLists(member, first, newer),
  } satisfies Handlers;
}

type Own = Pick<Handlers, keyof Version1['handlers']>;

/** Lets the handlers of version 1 use the agenda and report progress. */
function ownHandlers(member: Member, first: Version1): Own {
  const callOf = (context: CallContext): Parameters<Version1['handlers']['offer.step']>[1] => ({
    attend: (job, decided) => member.agenda.attend(job, context, decided),
    watch: (step) => watchFor(context, step),
    withBlockingError: (view) => withBlockingError(member, view),
  });
  const handlers = Object.entries(first.handlers).map(([name, handler]) => [
    name,
    (asked: never, context: CallContext) => handler(asked, callOf(context)),
  ]);
  return Object.fromEntries(handlers);
}

/** The handlers for a trade of version 1 that also need version 2. */
function changedHandlers(member: Member, first: Version1, own: Own, newer: Newer): Partial<Handlers> {
  const { participant } = member;
  const discard: Own['requirement.discard'] = async (asked, context) => {
    await own['requirement.discard'](asked, context);
    member.changed('requirements');
    return {};
  };
  return {
    'received.save': async (asked, context) =>
      withNote(member, asked, { ...(await own['received.save'](asked, context)), path: asked.path }),
    'purchase.accept': async (asked, context) => {
      if (asked.ownerName !== undefined) {
        const trade = await first.views.trade(asked.offerId);
        if (trade === undefined) throw unknownOffer(asked.offerId);
        await requireOwnerName(participant, trade.owner as Hex, asked);
      }
      return own['purchase.accept'](asked, context);
    },
    'requirement.discard': discard,
    // A draft of version 1 is published as a request of version 2.
    'requirement.continue': async (asked, context) => {
      requireUpgraded(participant);
      const draft = await first.views.request(asked.requestId as Hex);
      assert(draft !== undefined, 'version 1 knows its own requests');
      const { state, words, terms, publisher } = draft;
      const pseudonym = participant.pseudonyms.find(({ address }) => address === publisher);
      if (state === 'open' || state === 'closed' || words === null || pseudonym === undefined) return draft;
      const { price, deadline } = terms;
      const { requestId } = await askFor(participant, words, { price, deadline, exclusiveUntil: 0, everyReading: true }, pseudonym.index);
      await discard(asked, context);
      return newer['requirement.continue']({ requestId }, context);
    },
  };
}

/** A link can name a request or an offer of which the home has no record, so these handlers try both versions. */
function lookups(member: Member, first: Version1, newer: Newer): Partial<Handlers> {
  const unless = async <View>(code: string, find: () => View | Promise<View>): Promise<View | undefined> => {
    try {
      return await find();
    } catch (error) {
      if (isAppError(error, code)) return undefined;
      throw error;
    }
  };
  return {
    'version1.owns': (asked) => first.owns(asked),
    'version1.listed': () => first.views.listed(),
    'requirement.get': async (asked, context) => {
      const found = (await first.owns(asked))
        ? undefined
        : await unless('REQUIREMENT_UNKNOWN', () => newer['requirement.get'](asked, context));
      const view = found ?? (await first.views.request(asked.requestId as Hex));
      if (view === undefined) throw unknownRequirement(asked.requestId as Hex);
      return view;
    },
    'offer.get': async (asked, context) => {
      const found = (await first.owns(asked)) ? undefined : await unless('OFFER_UNKNOWN', () => newer['offer.get'](asked, context));
      if (found !== undefined) return found;
      const view = await first.views.trade(asked.offerId);
      if (view === undefined) throw unknownOffer(asked.offerId);
      return withBlockingError(member, view);
    },
  };
}

/** The lists of version 2, with the entries of version 1. */
function longerLists(member: Member, { views }: Version1, newer: Newer): Partial<Handlers> {
  const trades = async () => (await views.trades()).map((view) => withBlockingError(member, view));
  return {
    'requirement.mine': async (asked, context) => {
      const page = await newer['requirement.mine'](asked, context);
      return asked.stored ? page : followedBy(page, await views.requests(), asked);
    },
    'offer.list': async (asked, context) => listOffers(member, asked, context, asked.records ? [] : await trades()),
    'offer.payments': async (asked) => listPayments(member, asked, await views.payments()),
    'offer.earnings': async (asked) => listEarnings(member, asked, await views.payments()),
    'received.list': async (asked) => listReceived(member, asked, await views.received()),
  };
}

function followedBy(page: ResponseOf<'requirement.mine'>, all: readonly RequirementView[], asked: RequestOf<'requirement.mine'>) {
  const found = all.filter((view) => isAskedFor(asked, view, () => requestTexts(view.requestId, view.words)));
  const rest = { offset: Math.max(0, (asked.offset ?? 0) - page.total), limit: (asked.limit ?? Infinity) - page.items.length };
  return {
    items: [...page.items, ...pageOf(found, rest).items],
    total: page.total + found.length,
    all: page.all + all.length,
    open: page.open + all.filter(({ state }) => state === 'open').length,
  };
}

function withBlockingError(member: Member, view: OfferView): OfferView {
  return { ...view, obstacle: blockingErrorOf(member, { kind: view.side === 'owner' ? 'offer' : 'purchase', id: view.offerId }) };
}
