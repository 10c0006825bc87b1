/** The paths under which a node's roles share the members' port. */

export const nodePaths = {
  card: '/node',
  authority: '/authority',
  chain: '/chain',
  /** The first storage node has no path, because released members cannot upload to a URL with one. */
  storage: (position: number) => (position === 0 ? '' : `/storage-${position + 1}`),
};

export function nodeUrls(origin: string) {
  return {
    authority: `${origin}${nodePaths.authority}`,
    chain: `${origin}${nodePaths.chain}`,
    storage: (position: number) => `${origin}${nodePaths.storage(position)}`,
  };
}
