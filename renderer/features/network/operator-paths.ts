/**
 * Translates links to `/network`, `/pkg` (the key service) and `/proxy` (the storage nodes) into the routes of the operator's screens.
 * A path under `/network` can include a network id, as in `/network/<id>/members`.
 */

const fixedRoutes = new Map([
  ['/pkg', '/members'],
  ['/proxy', '/storage'],
  ['/network/joined', '/settings/network'],
  ['/network/validators', '/validators/own'],
  ['/network/new', '/advanced/new'],
]);

export function resolveOperatorRoute(path: string): { readonly to: string; readonly networkId?: string } {
  const known = fixedRoutes.get(path);
  if (known !== undefined) return { to: known };
  const [, , networkId, view = 'overview', ...rest] = path.split('/');
  const to = ['overview', 'members', 'validators', 'authorities'].includes(view) ? `/${view}` : ['/advanced', view, ...rest].join('/');
  return networkId === undefined ? { to } : { to, networkId };
}
