/** The handlers of a standalone home, which has not joined a network (docs/spec/app.md#a-home-without-a-network). */
import type { Handlers } from '../../platform/member/work/member-context.ts';
import { networkNeeded } from '../../platform/rules/network/network-needed.ts';
import { operations } from '../operations/table.ts';

/** The commands on datasets also ask these queries, whose results are certain without a network. */
const constantQueries: Partial<Handlers> = {
  'network.freshness': () => ({ state: 'current', checkedAtMs: null, fraction: null }),
  'listing.mine': () => ({ items: [], total: 0 }),
  'share.list': () => [],
  'feed.list': () => [],
};

/** Replaces each handler that needs a network with one that refuses before it does anything. */
export function standaloneHandlers(handlers: Handlers): Handlers {
  const refuse = () => Promise.reject(networkNeeded());
  const refusing = Object.entries(operations).flatMap(([name, { worksStandalone }]) => (worksStandalone ? [] : [[name, refuse]]));
  return { ...handlers, ...Object.fromEntries(refusing), ...constantQueries };
}
