/**
 * Serves a route with which another company can test whether its node is reachable from this computer.
 * The route needs no authentication, so it connects only to nodes that the network file lists.
 */
import type { FastifyInstance } from 'fastify';
import { dial } from '../../platform/http/server/reachability.ts';
import { type Check, PROBE_TIMEOUT_MS, probe } from '../../platform/monitoring/readiness.ts';
import { reachPath } from '../../platform/rules/messages/readiness.ts';
import { nodePaths } from '../../platform/rules/nodes/urls.ts';
import { responseTimeout } from '../../platform/system/timeout.ts';
import type { AuthorityContext } from './context.ts';

const RESULT_CACHE_MS = 1000;

export function addReachRoute(app: FastifyInstance, { followed, clock }: Pick<AuthorityContext, 'followed' | 'clock'>): void {
  const checks = new Map<string, Check>();
  followed.onRenewed.push(() => checks.clear());
  app.get<{ Params: { account: string } }>(reachPath(':account'), async ({ params: { account } }, reply) => {
    const node = followed.network.nodes?.find((listed) => listed.account === account);
    if (node === undefined) return reply.callNotFound();
    const card = { url: `${node.url}${nodePaths.card}`, authority: node.authority };
    const check = checks.getOrInsertComputed(account, () =>
      probe(() => dial(card, responseTimeout(PROBE_TIMEOUT_MS)), RESULT_CACHE_MS, clock),
    );
    return { version: 3, isReached: await check() };
  });
}
