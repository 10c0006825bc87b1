/**
 * When several companies run a network, one company proposes a decision and the others approve or refuse it.
 * This module lets their authority services exchange comments on such proposals: a refusal, a reason, or the member whose account the
 * proposal names. A comment decides nothing. It is only displayed, under the name of the company that signed the HTTP request.
 */
import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { COMMENTS_MAX, commentListSchema } from '../../platform/rules/authorities/approvals.ts';
import type { Approvals } from './approvals.ts';
import type { AuthorityContext } from './context.ts';
import { askPeers } from './peers.ts';
import type { Signatures } from './signatures.ts';
import { addLargeRoute } from './signed-routes.ts';

const COMMENT_BYTES_MAX = 4096;

export function addCommentRoute(app: FastifyInstance, approvals: Approvals, signatures: Signatures): void {
  const route = { schema: commentListSchema, bodyLimit: COMMENTS_MAX * COMMENT_BYTES_MAX, senderOf: signatures.senderOf.bind(signatures) };
  addLargeRoute(app, '/v3/comments', route, async ({ comments }, { name }) => {
    await approvals.addComments(name, comments);
    return { version: 3 };
  });
}

/** Sends this company's comments on all unfinished proposals. */
export async function sendComments(context: AuthorityContext, approvals: Approvals): Promise<void> {
  const comments = (await approvals.list())
    .filter(({ state, reason, member }) => state === 'refused' || (state === 'approved' && (reason ?? member) !== undefined))
    // Send the member's name only with an approval.
    // Otherwise a company could learn who owns any account, just by proposing a payment to it.
    .map(({ id, state, reason = '', member }) => ({
      id,
      isRefusal: state === 'refused',
      reason,
      member: state === 'approved' ? member : undefined,
    }))
    .slice(-COMMENTS_MAX);
  if (comments.length > 0) await askPeers(context, { method: 'POST', path: '/v3/comments', value: { version: 3, comments } }, z.object({}));
}
