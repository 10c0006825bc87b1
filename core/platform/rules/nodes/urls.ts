/**
 * A company's node serves its authority, its chain endpoint and its storage nodes on a single port.
 * This file defines the URL path of each service, and of the node's card, which lists their public keys.
 */

export const nodePaths = {
  card: '/node',
  authority: '/authority',
  chain: '/chain',
  /** The first storage node is at the root, because signed network files list it there. */
  storage: (position: number) => (position === 0 ? '' : `/storage-${position + 1}`),
};

export function nodeUrls(origin: string) {
  return {
    authority: `${origin}${nodePaths.authority}`,
    chain: `${origin}${nodePaths.chain}`,
    storage: (position: number) => `${origin}${nodePaths.storage(position)}`,
  };
}
