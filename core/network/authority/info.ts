/**
 * Serves `GET /v3/info` for an authority (one company's key service) that has joined a network.
 * The response identifies the network, and contains the authority's card: its name, URL and public keys.
 */
import type { FastifyInstance } from 'fastify';
import type { AuthorityInfo } from '../../platform/rules/authorities/address.ts';
import type { AuthorityCard } from '../../platform/rules/network/network-file.ts';
import type { AuthorityContext } from './context.ts';
import { publicKeysOf } from './keys.ts';

/**
 * @param stored The authority's card (name, URL and public keys), as stored in `service.json`.
 * A PKG that was created together with its network has no stored card.
 */
export function addInfo(app: FastifyInstance, { followed, keys }: AuthorityContext, stored: AuthorityCard | undefined): void {
  app.get('/v3/info', async (request): Promise<AuthorityInfo> => {
    const { name, chain, authorities } = followed.network;
    const listed = authorities?.members.find(({ account }) => account === keys.account.address);
    const card = stored ?? listed ?? { name, url: `${request.protocol}://${request.host}`, ...publicKeysOf(keys) };
    return { version: 3, card, network: { chainId: chain.chainId, contract: authorities?.contract ?? null } };
  });
}
