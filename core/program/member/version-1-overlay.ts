/**
 * Lets a member finish and view the trades that it made with version 1 of the market contract, in networks that once used that version.
 * This file wraps the current (version 2) handlers. A call about an old request or offer goes to the code of version 1, and lists show the
 * entries of both versions. In this code, a buyer's request is also called a requirement, and `words` is its published JSON description.
 */

import { isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { say } from '../../base/sentence.ts';
import type { Version1 } from '../../features/version-1/index.ts';
import type { CallContext } from '../../platform/hosting/link.ts';
import { requireOwnerName } from '../../platform/member/membership/names/demands.ts';
import { blockingErrorOf, type Handlers, type MemberContext } from '../../platform/member/work/member-context.ts';
import { watchFor } from '../../platform/member/work/progress.ts';
import { requireUpgraded } from '../../platform/network-file/upgraded.ts';
import { pageOf } from '../../platform/operations/page.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { matchesRequestQuery } from '../../trade/buyer/requests/own-requests.ts';
import { saveRequestDraft } from '../../trade/buyer/requests/publish-request.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { type RequirementView, requestTexts } from '../../trade/operations/requests.ts';
import { version1Operations } from '../../trade/operations/version-1.ts';
import { evidenceNotAvailable } from '../evidence/rules/refusals.ts';
import { listReceived, withNote } from '../handlers/received.ts';
import { unknownRequirement } from '../handlers/requests.ts';
import { protectionHandlers } from '../history/protection/handlers.ts';
import { listOffers } from '../history/trades/offer-list.ts';
import { unknownOffer } from '../history/trades/offer-views.ts';
import { listEarnings, listPayments } from '../history/trades/payments.ts';

export type Version2Handlers = Omit<Handlers, keyof typeof version1Operations | 'requirement.reclaim'>;
type Handler = (request: never, context: CallContext) => unknown;

export function withVersion1(member: MemberContext, version1: Version1, version2: Handlers): Handlers {
  const version1Handlers = adaptVersion1Handlers(member, version1);
  const handlers: [string, Handler][] = Object.entries({
    ...version1Handlers,
    ...crossVersionHandlers(member, version1, version1Handlers, version2),
  });
  const routedHandlers = handlers.map(([name, handler]) => [
    name,
    async (request: never, context: CallContext) =>
      (name in version1Operations || (await version1.owns(request)) ? handler : version2[name as OperationName])(request, context),
  ]);
  return {
    ...version2,
    ...Object.fromEntries(routedHandlers),
    ...lookups(member, version1, version2),
    ...mergedLists(member, version1, version2),
  } satisfies Handlers;
}

type Version1Handlers = Pick<Handlers, keyof Version1['handlers']>;

/** Adapts the handlers of version 1, so they can run background jobs and report progress. */
function adaptVersion1Handlers(member: MemberContext, version1: Version1): Version1Handlers {
  const callOf = (context: CallContext): Parameters<Version1['handlers']['offer.step']>[1] => ({
    attend: (job, decided) => member.agenda.attend(job, context, decided),
    watch: (step) => watchFor(context, step),
    withBlockingError: (view) => withBlockingError(member, view),
  });
  const handlers = Object.entries(version1.handlers).map(([name, handler]) => [
    name,
    (request: never, context: CallContext) => handler(request, callOf(context)),
  ]);
  return Object.fromEntries(handlers);
}

function refuseEvidence(): never {
  throw evidenceNotAvailable(
    say`This trade was made with version 1 of the market, for which Vouchsafe cannot save evidence.`,
    say`Use your account statement to show the trade. Evidence exists for all trades since the network was upgraded.`,
  );
}

/** Returns the handlers for old trades that also need current code, for example to check the owner's name or to publish an old draft. */
function crossVersionHandlers(
  member: MemberContext,
  version1: Version1,
  version1Handlers: Version1Handlers,
  version2: Version2Handlers,
): Partial<Handlers> {
  const { openHome } = member;
  const discard: Version1Handlers['requirement.discard'] = async (request, context) => {
    await version1Handlers['requirement.discard'](request, context);
    member.changed('requirements');
    return {};
  };
  const protection = protectionHandlers(member, version1Handlers['received.check'], async (_, { offerId }) => {
    const offer = await version1.views.trade(offerId);
    if (offer === undefined) throw unknownOffer(offerId);
    return { version: 1, offer };
  });
  return {
    ...protection,
    'received.save': async (request, context) =>
      withNote(member, request, { ...(await version1Handlers['received.save'](request, context)), path: request.path }),
    'purchase.accept': async (request, context) => {
      if (request.ownerName !== undefined) {
        const trade = await version1.views.trade(request.offerId);
        if (trade === undefined) throw unknownOffer(request.offerId);
        await requireOwnerName(openHome, trade.owner as Hex, request);
      }
      return version1Handlers['purchase.accept'](request, context);
    },
    'evidence.plan': refuseEvidence,
    'evidence.save': refuseEvidence,
    'requirement.discard': discard,
    // A draft of version 1 is published as a request of version 2.
    'requirement.continue': async (request, context) => {
      requireUpgraded(openHome);
      const draft = await version1.views.request(request.requestId as Hex);
      assert(draft !== undefined, 'version 1 knows its own requests');
      const { state, words, terms, publisher } = draft;
      const pseudonym = openHome.pseudonyms.find(({ address }) => address === publisher);
      if (state === 'open' || state === 'closed' || words === null || pseudonym === undefined) return draft;

      const { price, deadline } = terms;
      const { requestId } = await saveRequestDraft(
        openHome,
        words,
        { price, deadline, exclusiveUntil: 0, everyReading: true },
        pseudonym.index,
      );
      await discard(request, context);
      return version2['requirement.continue']({ requestId }, context);
    },
  };
}

/** A link can name a request or an offer of which the member has no local record, so these handlers try both versions. */
function lookups(member: MemberContext, version1: Version1, version2: Version2Handlers): Partial<Handlers> {
  const inVersion2 = async <View>(request: Parameters<Version1['owns']>[0], unknownCode: ErrorCode, find: () => View | Promise<View>) => {
    if (await version1.owns(request)) return undefined;
    try {
      return await find();
    } catch (error) {
      if (isAppError(error, unknownCode)) return undefined;
      throw error;
    }
  };

  return {
    'version1.owns': (request) => version1.owns(request),
    'version1.listed': () => version1.views.listed(),
    'requirement.get': async (request, context) => {
      const found = await inVersion2(request, 'REQUIREMENT_UNKNOWN', () => version2['requirement.get'](request, context));
      const view = found ?? (await version1.views.request(request.requestId as Hex));
      if (view === undefined) throw unknownRequirement(request.requestId as Hex);
      return view;
    },
    'offer.get': async (request, context) => {
      const found = await inVersion2(request, 'OFFER_UNKNOWN', () => version2['offer.get'](request, context));
      if (found !== undefined) return found;
      const view = await version1.views.trade(request.offerId);
      if (view === undefined) throw unknownOffer(request.offerId);
      return withBlockingError(member, view);
    },
  };
}

/** The lists of version 2, with the entries of version 1. */
function mergedLists(member: MemberContext, { views }: Version1, version2: Version2Handlers): Partial<Handlers> {
  const trades = async () => (await views.trades()).map((view) => withBlockingError(member, view));
  return {
    'requirement.mine': async (request, context) => {
      const page = await version2['requirement.mine'](request, context);
      return request.stored ? page : appendVersion1Requests(page, await views.requests(), request);
    },
    'offer.list': async (request, context) => listOffers(member, request, context, request.records ? [] : await trades()),
    'offer.payments': async (request) => listPayments(member, request, await views.payments()),
    'offer.earnings': async (request) => listEarnings(member, request, await views.payments()),
    'received.list': async (request) => listReceived(member, request, await views.received()),
  };
}

/** Appends the requests of version 1 to a page of version 2. */
function appendVersion1Requests(
  page: ResponseOf<'requirement.mine'>,
  all: readonly RequirementView[],
  request: RequestOf<'requirement.mine'>,
) {
  const found = all.filter((view) => matchesRequestQuery(request, view, () => requestTexts(view.requestId, view.words)));
  const rest = { offset: Math.max(0, (request.offset ?? 0) - page.total), limit: (request.limit ?? Infinity) - page.items.length };
  return {
    items: [...page.items, ...pageOf(found, rest).items],
    total: page.total + found.length,
    all: page.all + all.length,
    open: page.open + all.filter(({ state }) => state === 'open').length,
  };
}

function withBlockingError(member: MemberContext, view: OfferView): OfferView {
  return { ...view, obstacle: blockingErrorOf(member, { kind: view.side === 'owner' ? 'offer' : 'purchase', id: view.offerId }) };
}
