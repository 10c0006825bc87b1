/**
 * The standing rules of a member: listings, orders, sources, feeds, subscriptions, fleets, shares, delegates and names.
 * Each part is loaded at its first use, so that other commands start no slower.
 */

import { delegateOperations } from '../../../operations/delegates.ts';
import { feedOperations } from '../../../operations/feeds.ts';
import { fleetOperations } from '../../../operations/fleets.ts';
import { listingOperations, orderOperations } from '../../../operations/listings.ts';
import { machineOperations } from '../../../operations/machines.ts';
import { namingOperations } from '../../../operations/naming.ts';
import { reconciliationOperations } from '../../../operations/reconciliation.ts';
import { invitationOperations, shareOperations } from '../../../operations/shares.ts';
import { sourceOperations } from '../../../operations/sources.ts';
import { subscriptionOperations } from '../../../operations/subscriptions.ts';
import { viewerOperations } from '../../../operations/viewer.ts';
import type { Sources } from '../data/sources/sources.ts';
import type { OnFault, Part } from '../work/feature.ts';
import type { Handlers, Member } from '../work/member.ts';

type Running = Pick<Part<never>, 'begin' | 'close'>;

export function openStanding(
  member: Member,
  onFault: OnFault,
): Required<
  Part<
    | 'listing.'
    | 'order.'
    | 'source.'
    | 'feed.'
    | 'subscription.'
    | 'fleet.'
    | 'share.'
    | 'invitation.'
    | 'delegate.'
    | 'naming.'
    | 'reconciliation.'
    | 'health.'
    | 'viewer.'
  >
> &
  Pick<Sources, 'journalOf'> {
  const all: (() => Promise<Running>)[] = [];
  const opened: Promise<Running>[] = [];
  const lazily = <Opened extends Running>(open: () => Promise<Opened>) => {
    let part: Promise<Opened> | undefined;
    const get = () => {
      if (part === undefined) {
        part = open();
        opened.push(part);
      }
      return part;
    };
    all.push(get);
    return get;
  };
  const reconciliation = lazily(async () => new (await import('../recovery/reconciliation/reconciliation.ts')).Reconciliation(member));
  const selling = lazily(async () => (await import('../selling/listings/listings.ts')).openSelling(member, onFault));
  const orders = lazily(async () => (await import('../buying/orders/orders.ts')).openOrders(member));
  const sources = lazily(async () => (await import('../data/sources/sources.ts')).openSources(member));
  const feeds = lazily(async () => (await import('../selling/feeds/feeds.ts')).openFeeds(member, await sources(), await selling()));
  const subscriptions = lazily(async () => (await import('../buying/subscriptions/subscriptions.ts')).openSubscriptions(member));
  const fleets = lazily(
    async () =>
      new (await import('../buying/fleets/fleets.ts')).Fleets({
        member,
        subscriptions: await subscriptions(),
        invitations: await invitations(),
      }),
  );
  const shares = lazily(async () => (await import('../selling/shares/shares.ts')).openShares(member, await selling(), { sources, feeds }));
  const invitations = lazily(async () =>
    (await import('../buying/invitations/invitations.ts')).openInvitations(member, {
      orders: await orders(),
      subscriptions: await subscriptions(),
    }),
  );
  const delegates = lazily(async () => (await import('../membership/delegates/delegates.ts')).openDelegates(member));
  const naming = lazily(async () => (await import('../membership/names/own-names.ts')).openNaming(member));
  const viewer = lazily(async () => (await import('../data/viewer/handlers.ts')).openViewer(member, { sources, feeds, subscriptions }));
  return {
    handlers: {
      ...handledBy(listingOperations, selling),
      ...handledBy(orderOperations, orders),
      ...handledBy(sourceOperations, sources),
      ...handledBy(machineOperations, sources),
      ...handledBy(feedOperations, feeds),
      ...handledBy(subscriptionOperations, subscriptions),
      ...handledBy(fleetOperations, fleets),
      ...handledBy(shareOperations, shares),
      ...handledBy(invitationOperations, invitations),
      ...handledBy(delegateOperations, delegates),
      ...handledBy(namingOperations, naming),
      ...handledBy(viewerOperations, viewer),
      ...handledBy(reconciliationOperations, reconciliation),
      'health.webhook': () => member.health.webhook.view(),
      'health.changeWebhook': (change) => member.health.webhook.change(change),
      'health.list': async ({ withoutFleets }) => {
        await Promise.all([sources, feeds, subscriptions].map((open) => open().catch(onFault)));
        return member.health.list(withoutFleets);
      },
    },
    journalOf: async (name) => (await sources()).journalOf(name),
    async begin() {
      // All parts are open before any begins, because a feed tells its source what it still needs, and supplies its listing.
      const parts = await Promise.allSettled(all.map((get) => get()));
      member.health.begin();
      for (const part of parts)
        if (part.status === 'rejected') onFault(part.reason);
        else await Promise.resolve(part.value.begin()).catch(onFault);
    },
    async close() {
      // A part that failed to open has reported that to its caller.
      const parts = (await Promise.allSettled(opened)).flatMap((part) => (part.status === 'fulfilled' ? [part.value] : []));
      await Promise.all(parts.map((part) => part.close?.().catch(onFault)));
    },
  };
}

function handledBy<Name extends keyof Handlers>(
  group: Readonly<Record<Name, unknown>>,
  part: () => Promise<{ readonly handlers: NoInfer<Pick<Handlers, Name>> }>,
): Pick<Handlers, Name> {
  const forward = (name: Name) => async (request: never, context: never) => (await part()).handlers[name](request, context);
  return Object.fromEntries((Object.keys(group) as Name[]).map((name) => [name, forward(name)])) as unknown as Pick<Handlers, Name>;
}
