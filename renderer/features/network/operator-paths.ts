/** Where the paths `/network`, `/pkg` and `/proxy` lead. The first can name one of several networks. */

const fixed = new Map([
  ['/pkg', '/members'],
  ['/proxy', '/storage'],
  ['/network/joined', '/settings/network'],
  ['/network/validators', '/advanced/validator'],
  ['/network/new', '/advanced/new'],
]);

/** The screen of a path, and the network that the path names. */
export function operatorPlace(path: string): { readonly to: string; readonly networkId?: string } {
  const known = fixed.get(path);
  if (known !== undefined) return { to: known };
  const [, , networkId, view = 'overview', ...rest] = path.split('/');
  const to = ['overview', 'members', 'validators'].includes(view) ? `/${view}` : ['/advanced', view, ...rest].join('/');
  return networkId === undefined ? { to } : { to, networkId };
}
