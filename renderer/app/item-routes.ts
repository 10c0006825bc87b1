/** Maps datasets, requests, offers and other items to routes. Code outside the renderer does not know the routes. */
import type { FeedView } from '../../core/features/feeds/operations/feeds.ts';
import type { AboutView } from '../../core/platform/operations/shapes.ts';
import { routePart } from '../model/route-part.ts';

/** Returns the route at which a buyer sees a listing, given its id or its link. */
export const listingRoute = (listing: string) => `/catalogue/${routePart(listing)}`;
export const sourceRoute = (name: string) => `/feeds/sources/${routePart(name)}`;
/** Returns the route of "Connect a machine". With a source's name, the page changes that source. */
export const machineRoute = (name?: string) => (name === undefined ? '/feeds/connect' : `/feeds/connect/${routePart(name)}`);
export const feedRoute = (name: string) => `/feeds/feed/${routePart(name)}`;
/** A new feed can take the name of an ended one, so an ended feed is opened by the id of its listing. */
export const routeOfFeed = ({ name, listingId, state }: Pick<FeedView, 'name' | 'listingId' | 'state'>) =>
  feedRoute(state === 'ended' ? listingId : name);
export const newFleetRoute = '/fleets/new';
export const fleetRoute = (name: string) => `/fleets/own/${routePart(name)}`;
export const fleetMachineRoute = (fleet: string, machine: string) => `${fleetRoute(fleet)}/${routePart(machine)}`;
/**
 * Returns the route of the page on which a customer supplies machines to a maker's fleet, given the invitation's id or the fleet's name.
 */
export const supplyRoute = (supply: string) => `/fleets/supplied/${routePart(supply)}`;
export const suppliedMachineRoute = (supply: string, listingId: string) => `${supplyRoute(supply)}/${listingId}`;
export const shareRoute = (shareId: string, side: AboutView['side']) => `/shares/${side === 'owner' ? '' : 'received/'}${shareId}`;

/** Returns the route of the screen that shows an item. Owners and buyers have different screens. */
export function routeOf({ kind, id, side }: AboutView): string {
  switch (kind) {
    case 'dataset':
      return `/datasets/${id}`;
    case 'requirement':
      return side === 'owner' ? `/open-requirements/${id}` : `/requirements/${id}`;
    case 'offer':
      // A buyer sees an offer on the page of the request that the offer answers.
      return side === 'owner' ? `/grants/${id}` : `/requirements/offers/${id}`;
    case 'application':
      return `/network/${id}/members`;
    case 'proposal':
      return `/network/${id}/authorities`;
    case 'network':
      return `/network/${id}/overview`;
    case 'membership':
      return '/';
    case 'received':
      return `/received/${id}`;
    case 'listing':
      return side === 'owner' ? `/feeds/listing/${id}` : listingRoute(id);
    case 'share':
      return shareRoute(id, side);
    case 'fleet':
      return side === 'owner' ? supplyRoute(id) : fleetRoute(id);
    case 'source':
      return sourceRoute(id);
    case 'feed':
      return feedRoute(id);
    case 'subscription':
      return `/subscriptions/${id}`;
  }
}

/** The screen on which a standalone profile chooses how to join a network. */
export const joinRoute = '/welcome/network';
