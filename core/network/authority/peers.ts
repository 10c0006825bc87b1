/**
 * Lets an authority (one company's key service) send the same signed HTTP request to its peers, the other authorities that the network file
 * lists.
 */
import type { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { authorityConnection } from '../../platform/clients/authority.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import type { AuthorityContext } from './context.ts';

interface PeerRequest {
  readonly method: string;
  readonly path: string;
  readonly value?: object;
  readonly responseBytesMax?: number;
}

export function peersOf({ followed, keys }: Pick<AuthorityContext, 'followed' | 'keys'>) {
  return followed.network.authorities?.members.filter(({ account }) => account !== keys.account.address) ?? [];
}

/**
 * Sends the request to all peers in parallel, and returns their responses. A failure is logged and sets `hasFailures`.
 * A peer that has not finished joining lacks most routes. It has nothing to report, so it does not count as failed.
 */
export async function askPeers<Response>(
  { followed, keys, log, stopped }: AuthorityContext,
  request: PeerRequest,
  schema: z.ZodType<Response>,
  peers = peersOf({ followed, keys }),
) {
  const { network } = followed;
  const signed = { ...request, signer: keySigner(keys.requestKey), signal: stopped };
  let hasFailures = false;
  const asked = peers.map(async (peer) => {
    try {
      return [{ company: peer.name, response: await authorityConnection(peer, network).requestJson(signed, schema) }];
    } catch (error) {
      if (!isAppError(error)) throw error;
      if (error.code === 'NOT_FOUND') return [];
      hasFailures = true;
      log({ event: 'authority-not-reached', data: { authority: peer.account, path: request.path, reason: error.code } });
      return [];
    }
  });
  const responses = (await Promise.all(asked)).flat();
  return { responses, hasFailures };
}
