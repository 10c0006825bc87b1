/**
 * Routes each operation of a member's program, such as `offer.make`, to the feature that handles it.
 * A feature is loaded at its first use, so a command loads only the code that it calls.
 * The compiler checks that each subject (a table of declarations) has a feature, with a handler for each of its operations.
 */
import { once } from '../../base/once.ts';
import type { MachineLookup } from '../../features/feeds/machine-lookup.ts';
import type { Fleets } from '../../features/fleets/maker/fleets.ts';
import type { Feature, OnFault } from '../../platform/member/work/feature.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import type { OperationName } from '../../platform/operations/table.ts';
import type { WatchedFiles } from '../../trade/datasets/watched-folder/handlers.ts';
import { subjects } from '../operations/table.ts';

type Running = Pick<Feature<never>, 'begin' | 'close'>;

export function openRouter(member: MemberContext, watched: () => Promise<WatchedFiles>, onFault: OnFault) {
  const features: (() => Promise<Running>)[] = [];
  const opened: Promise<Running>[] = [];

  function feature<Opened extends Running & { readonly handlers: unknown }>(open: () => Promise<Opened>): () => Promise<Opened> {
    const get = once(() => {
      const opening = open();
      opened.push(opening);
      return opening;
    });
    features.push(get);
    return get;
  }
  /** Declares a feature that has handlers, but no background work. */
  const handlersOnly = <Some>(open: () => Promise<Some>) => feature(async () => ({ handlers: await open() }));

  // The features start their background work in the order of these declarations.
  const reconciliation = feature(async () => new (await import('../recovery/reconciliation/reconciliation.ts')).Reconciliation(member));
  const listings = feature(async () => (await import('./open-selling.ts')).openSelling(member, onFault));
  const orders = feature(async () => (await import('../../features/listings/orders/orders.ts')).openOrders(member));
  const sources = feature(async () => (await import('../../features/sources/sources.ts')).openSources(member));
  const feeds = feature(async () => (await import('./open-feeds.ts')).openFeeds(member, await sources(), await listings()));
  feature(async () => (await import('../../features/channels/selling/senders.ts')).openSenders(member, await listings(), await feeds()));
  const alarmStore = once(async () => (await import('../../features/alarms/store.ts')).openAlarmStore(member));
  const subscriptions = feature(async () => (await import('./subscriptions.ts')).openSubscriptions(member, await alarmStore()));
  const statuses = feature(async () =>
    (await import('../../features/fleets/status/receiving/statuses.ts')).openStatuses(member, await subscriptions()),
  );
  const alarms = feature(
    async () =>
      new (await import('../../features/alarms/alarms.ts')).Alarms(member, await subscriptions(), await statuses(), await alarmStore()),
  );
  const fleets: () => Promise<Fleets> = feature(async () => {
    const { Fleets } = await import('../../features/fleets/maker/fleets.ts');
    const context = {
      member,
      subscriptions: await subscriptions(),
      invitations: await invitations(),
      statuses: await statuses(),
      alarmStore: await alarmStore(),
    };
    return new Fleets(context, await alarms(), async (fleet, machine, caller) => (await customers()).keepOut(fleet, machine, caller));
  });
  const shares = feature(async () =>
    (await import('../../features/shares/selling/shares.ts')).openShares(member, await listings(), { sources, feeds }),
  );
  const invitations = feature(async () => {
    const { openInvitations } = await import('../../features/shares/invitations/invitations.ts');
    return openInvitations(member, { orders: await orders(), subscriptions: await subscriptions() });
  });
  const customers = feature(async () => {
    const { openCustomers } = await import('../../features/fleets/customers/customers.ts');
    return openCustomers({
      member,
      subscriptions: await subscriptions(),
      invitations: await invitations(),
      fleets: await fleets(),
      statuses: await statuses(),
    });
  });
  const supplies = feature(async () => {
    const { openSupplies } = await import('../../features/fleets/supplies/supplies.ts');
    return openSupplies({ member, sources: await sources(), feeds: await feeds(), selling: await listings(), shares: await shares() });
  });
  const delegates = feature(async () => (await import('../../features/delegates/delegates.ts')).openDelegates(member));
  const naming = feature(async () => (await import('../../platform/member/membership/names/own-names.ts')).openNaming(member));
  const queue = feature(async () => (await import('../history/queue/queue.ts')).openQueue(member));
  const viewer = feature(async () => (await import('../viewer/handlers.ts')).openViewer(member, { sources, feeds, subscriptions }));

  const identity = handlersOnly(async () => (await import('../identity/handlers.ts')).identityHandlers(member));
  const network = handlersOnly(async () => (await import('../handlers/network.ts')).networkHandlers(member));
  const fees = handlersOnly(async () => (await import('../../platform/member/membership/fees/handlers.ts')).feeHandlers(member));
  const datasetHolders = () => import('../history/trades/dataset-holders.ts');
  const holders = handlersOnly(async () => (await datasetHolders()).holderHandlers(member));
  const datasets = handlersOnly(async () => {
    const { datasetHandlers } = await import('../../trade/owner/dataset-handlers.ts');
    const { saveOfAnyVersion } = await import('../migrations/first-format/table-methods.ts');
    return datasetHandlers(member, await watched(), (await datasetHolders()).reachOf, async (...args) =>
      saveOfAnyVersion(await member.openHome.tables, ...args),
    );
  });
  const quality = handlersOnly(async () => (await import('../handlers/quality.ts')).qualityHandlers(member));
  const catalogue = handlersOnly(async () => {
    const { searchedNames } = await import('../../features/listings/partners/partner-names.ts');
    return (await import('../../trade/market/catalogue/handlers.ts')).catalogueHandlers(member, searchedNames);
  });
  const previews = handlersOnly(async () => (await import('../handlers/previews.ts')).previewHandlers(member));
  const offers = handlersOnly(async () => {
    const { requireOfferView } = await import('../history/trades/offer-views.ts');
    return (await import('../../trade/owner/handlers.ts')).offerHandlers(member, requireOfferView);
  });
  const deletions = handlersOnly(async () => (await import('../../trade/owner/deletion/handlers.ts')).deletionHandlers(member));
  const requests = handlersOnly(async (): Promise<Pick<Handlers, keyof Subjects['requests'] & OperationName>> => {
    const { orderIn } = await import('../../features/listings/rules/order.ts');
    const { exportPurchases } = await import('../history/trades/request-export.ts');
    const { requestHandlers } = await import('../../trade/buyer/requests/handlers.ts');
    return {
      // Orders and subscriptions have their own lists.
      ...requestHandlers(member, (description) => orderIn(description) === null),
      'requirement.export': (request, caller) => exportPurchases(member, request, caller),
    };
  });
  const purchases = handlersOnly(async () => {
    const { refuseFirstTrade } = await import('../first-market/views.ts');
    const { requireOfferView } = await import('../history/trades/offer-views.ts');
    return (await import('../../trade/buyer/handlers.ts')).purchaseHandlers(member, {
      refuseFirstTrade: (offerId) => refuseFirstTrade(member.openHome, offerId),
      offerView: (offerId, caller) => requireOfferView(member, offerId, { side: 'consumer' }, caller),
    });
  });
  const received = handlersOnly(async () => (await import('../handlers/received.ts')).receivedHandlers(member));
  const trades = handlersOnly(async () => (await import('../history/trades/handlers.ts')).tradeHandlers(member));
  const protection = handlersOnly(async () => {
    const { protectionHandlers } = await import('../history/protection/handlers.ts');
    return protectionHandlers(member, (await received()).handlers['received.check']);
  });
  const activity = handlersOnly(async () => (await import('../history/activity/handlers.ts')).historyHandlers(member));
  const evidence = handlersOnly(async () => (await import('../history/evidence/handlers.ts')).evidenceHandlers(member));
  const people = handlersOnly(async () => (await import('../history/people/handlers.ts')).peopleHandlers(member));
  const statements = handlersOnly(async () => (await import('../statements/handlers.ts')).statementHandlers(member));

  const health: Handlers<'health.'> = {
    'health.webhook': () => member.health.webhook.view(),
    'health.changeWebhook': (change) => member.health.webhook.change(change),
    'health.webhookValues': ({ withValues }) => member.health.webhook.allowValues(withValues),
    'health.list': async ({ withoutFleets }) => {
      await Promise.all([sources, feeds, subscriptions].map((open) => open().catch(onFault)));
      // The list must not wait for a chain that does not answer, so the machines' states use the stored index.
      return member.openHome.index.reading(() => member.health.list(withoutFleets), { orOld: true, freshMs: Infinity });
    },
  };

  const machines: MachineLookup = {
    receivedState: async (listingId) => (await fleets()).machineState(listingId),
    suppliedState: async (listingId, shareId) => (await supplies()).machineState(listingId, shareId),
    sendsStatus: async (shareId) => (await supplies()).sendsStatus(shareId),
    offeredState: async (listingId) => (await customers()).offeredState(listingId),
  };

  return {
    machines,
    handlers: route({
      activity,
      alarms,
      catalogue,
      customers,
      datasets,
      delegates,
      deletions,
      evidence,
      feeds,
      fees,
      fleets,
      health: async () => ({ handlers: health }),
      holders,
      identity,
      invitations,
      listings,
      naming,
      network,
      offers,
      orders,
      people,
      periodViewer: viewer,
      previews,
      protection,
      purchases,
      quality,
      queue,
      received,
      reconciliation,
      requests,
      shares,
      sources,
      statements,
      subscriptions,
      supplies,
      trades,
      viewer,
      watched,
    }),
    journalOf: async (source: string) => (await sources()).settledJournalOf(source),

    /**
     * Loads every feature and starts its background work.
     * Even features without such work are loaded now, because an update may later replace the program's files.
     */
    async begin(): Promise<void> {
      // Open all features before starting any, because sources and listings must know their feeds from the start.
      const results = await Promise.allSettled(features.map((get) => get()));
      member.health.begin();
      for (const result of results)
        if (result.status === 'rejected') onFault(result.reason);
        else await Promise.resolve(result.value.begin?.()).catch(onFault);
    },

    async close(): Promise<void> {
      // Skip the features that failed to open. Their errors were already reported when they were opened.
      const open = (await Promise.allSettled(opened)).flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      await Promise.all(open.map((each) => each.close?.().catch(onFault)));
    },
  };
}

type Subjects = typeof subjects;
type Routes = {
  [Subject in keyof Subjects]: () => Promise<{ readonly handlers: Pick<Handlers, keyof Subjects[Subject] & OperationName> }>;
};

/** Forwards the operations of each subject to its feature. */
function route(routes: Routes): Handlers {
  const forwards = Object.entries(routes).flatMap(([subject, open]) =>
    (Object.keys(subjects[subject as keyof Subjects]) as OperationName[]).map((name) => [
      name,
      async (request: never, context: never) => ((await open()).handlers as Handlers)[name](request, context),
    ]),
  );
  return Object.fromEntries(forwards);
}
