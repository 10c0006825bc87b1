/**
 * Updates the network file, which lists a network's services, when a company's node moves to a new address or gets a new root certificate.
 * The entries of the node's authority, storage nodes and chain endpoint change together. Keys, key shares and contracts stay the same.
 */
import { isSameIssuer } from '../../../platform/rules/network/network-certificates.ts';
import type { NetworkContent, NetworkNode } from '../../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';

type Content = Extract<NetworkContent, { version: 2 }>;
type ServiceLocation = Pick<NetworkNode, 'url' | 'authority'>;

/**
 * Returns the network file's content with all services of `node` at the node's address. Older markets are updated too, so that their offers
 * can still be bought. A node that is not listed yet is added, with its chain endpoint. The serial number is not changed.
 */
export function movedContent(content: Content, node: NetworkNode): Content {
  const urls = nodeUrls(node.url);
  const { nodes = [], authorities } = content;
  const former = nodes.find(({ account }) => account === node.account);
  const card = authorities?.members.find(({ account }) => account === node.account);
  const markets = content.contracts.markets.map((market) => ({
    ...market,
    proxies: market.proxies.map((proxy) => {
      const position = node.storage.indexOf(proxy.signingKey);
      return position < 0 ? proxy : relocated(proxy, urls.storage(position), node);
    }),
  }));
  const moved: Content = {
    ...content,
    chain: { ...content.chain, rpcUrls: replaced(content.chain.rpcUrls, former && nodeUrls(former.url).chain, urls.chain) },
    contracts: { ...content.contracts, markets },
    nodes: replaced(nodes, former, node),
  };
  if (authorities !== undefined && card !== undefined) {
    moved.authorities = { ...authorities, members: replaced(authorities.members, card, relocated(card, urls.authority, node)) };
    if (content.pkg.url === card.url) moved.pkg = { ...content.pkg, url: urls.authority };
  }
  // If this node's root certificate was also the network's, update both, so that the replaced root is trusted nowhere.
  if (former !== undefined && node.authority !== undefined && isSameIssuer(former.authority, content.authority))
    moved.authority = node.authority;
  return moved;
}

function relocated<Service extends ServiceLocation>(service: Service, url: string, { authority }: ServiceLocation) {
  const { authority: _former, ...kept } = service;
  return { ...kept, url, ...(authority && { authority }) };
}

/** Replaces `former` with `next`, or appends `next` if the list lacks `former`. */
function replaced<Item>(items: readonly Item[], former: Item | undefined, next: Item): Item[] {
  return [...new Set([...items.map((item) => (item === former ? next : item)), next])];
}
