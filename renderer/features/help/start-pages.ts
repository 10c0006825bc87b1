/** The pages at which the help opens. */
export const errorReference = 'docs/reference/errors.md';

/** A page also applies to the routes below its route, unless they have their own entry. */
const pageByRoute: Readonly<Record<string, string>> = {
  '/shares': 'docs/manual/share.md',
  '/fleets': 'docs/manual/fleets.md',
  '/fleets/supplied': 'docs/manual/fleets.md#the-customer',
  '/datasets': 'docs/manual/import.md',
  '/datasets/import/share': 'docs/manual/share.md',
  '/feeds': 'docs/manual/feeds.md',
  '/feeds/connect': 'docs/manual/machines.md',
  '/feeds/sources': 'docs/manual/machines.md',
  '/open-requirements': 'docs/manual/sell.md',
  '/grants': 'docs/manual/sell.md',
  '/earnings': 'docs/manual/sell.md#balance-and-earnings',
  '/catalogue': 'docs/manual/buy.md#buy-from-the-catalogue',
  '/requirements': 'docs/manual/buy.md',
  '/received': 'docs/manual/buy.md',
  '/subscriptions': 'docs/manual/subscribe.md',
  '/activity': 'docs/manual/buy.md',
  '/settings/backup': 'docs/manual/back-up.md',
  '/settings/profile': 'docs/manual/back-up.md',
  '/overview': 'docs/operate/run.md',
  '/members': 'docs/operate/host.md#invite-members',
  '/validators': 'docs/operate/monitor.md',
  '/storage': 'docs/operate/run.md#storage-nodes',
  '/settlement': 'docs/operate/run.md#settlement',
  '/authorities': 'docs/operate/companies.md',
  '/advanced': 'docs/operate/run.md',
};

/** Returns the page or section that explains the screen at `route`. The manual's first page covers Home and the remaining screens. */
export function helpForRoute(route: string): { readonly page: string; readonly anchor?: string } {
  if (!route.includes('/')) return { page: 'docs/manual/start.md' };
  const [page, anchor] = pageByRoute[route]?.split('#') ?? [];
  if (page === undefined) return helpForRoute(route.slice(0, route.lastIndexOf('/')));
  return anchor === undefined ? { page } : { page, anchor };
}
