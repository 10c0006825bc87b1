/**
 * Serves the HTTP routes for founding a network and for changing its list of authorities (docs/spec/authorities.md).
 * An authority is one company's key service, and holds a share of the network's master secret.
 * A founding or change gives the authorities new shares, so this module also watches the chain for changes that have become final.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Hex } from '../../../base/bytes.ts';
import { FOLLOW_MS } from '../../../platform/network-file/followed-network.ts';
import { changeRequestSchema, type Proposal, rounds } from '../../rules/changes/document.ts';
import { type ChangeProgress, changeProposalSchema } from '../../rules/changes/progress.ts';
import type { Approvals } from '../approvals.ts';
import type { AuthorityBase, AuthorityContext } from '../context.ts';
import type { BackgroundTask } from '../server.ts';
import { CALL_BODY_BYTES_MAX, type Signatures } from '../signatures.ts';
import { addLargeRoute } from '../signed-routes.ts';
import { ChangeHandler, type PlanDecision } from './handler.ts';
import { ChangeProposer } from './proposer.ts';
import { finalInvitations, memberSeat, type Newcomer, newcomerSeat, notProposer, type Seat } from './seats.ts';

/** The interval for polling the chain while a change is open. */
export const POLL_MS = 2000;
/**
 * The interval for polling the chain right after this authority has received a new share.
 * The interval is short, because the new authorities join only after they have seen the final change on the chain.
 * Until they join, the network may have no working majority.
 */
const EAGER_POLL_MS = 250;
/**
 * The longest time that this service lets an operator's request wait for a result.
 * If there is no result by then, the service answers `running`, and the operator's program asks again.
 */
const RESPONSE_TIMEOUT_MS = 3000;

type Changes = BackgroundTask & Pick<ChangeProposer, 'propose' | 'attempt'>;

export interface NewcomerChanges extends Changes {
  /**
   * Returns the foundings of networks in which this authority received a share. Only foundings that are final on the chain are included.
   * Each entry includes the public parameters that this authority computed.
   */
  founded(): Promise<{ proposal: Extract<Proposal, { kind: 'founding' }>; parameters: Hex }[]>;
}

/** Adds the routes for an authority that has no network yet. */
export function addChanges(
  app: FastifyInstance,
  base: AuthorityBase,
  options: Newcomer & { approvals: Approvals; planDecision: PlanDecision },
): NewcomerChanges {
  return {
    ...addRoutes(app, base, newcomerSeat(base, options), options.approvals, options.planDecision),
    founded: async () =>
      (await finalInvitations(base)).flatMap(({ proposal, parameters }) => (proposal.kind === 'founding' ? { proposal, parameters } : [])),
  };
}

export function addMemberChanges(
  app: FastifyInstance,
  context: AuthorityContext,
  approvals: Approvals,
  signatures: Signatures,
  planDecision: PlanDecision,
): Changes {
  const { keys, keeper, authorities } = context;
  app.get('/v3/share', async () => {
    const twins = await keeper.currentTwins(authorities === null ? null : await authorities.state());
    return { version: 3, account: keys.account.address, hasShare: twins !== null };
  });
  return addRoutes(app, context, memberSeat(context, signatures), approvals, planDecision);
}

function addRoutes(app: FastifyInstance, base: AuthorityBase, seat: Seat, approvals: Approvals, planDecision: PlanDecision): Changes {
  const handler = new ChangeHandler(base, seat, approvals, planDecision);
  const proposer = new ChangeProposer(base, { seat, approvals, handler });
  const bodyLimit = CALL_BODY_BYTES_MAX;
  let eagerPolls = 0;
  const settling = base.scheduler.repeat('change-not-followed', FOLLOW_MS, async () => {
    const hasOpen = await handler.settle();
    if (eagerPolls-- > 0) return EAGER_POLL_MS;
    return hasOpen ? POLL_MS : FOLLOW_MS;
  });
  base.scheduler.repeat('change-not-made', POLL_MS, () => proposer.retry());

  const knownKey = (keyId: Hex) => {
    // A newcomer is an authority that has no network yet. It does not know the keys of other authorities, so it accepts a request from any
    // signer. The newcomer's operator and the proposer's operator authenticate the proposal instead. They compare its short code, for
    // example by phone.
    if (seat.present()?.some(({ requestKey }) => requestKey === keyId) === false) throw notProposer();
    return keyId;
  };
  const proposerKey = (request: FastifyRequest) => base.authentication.signer(request, knownKey, true);
  addLargeRoute(app, '/v3/changes', { schema: changeRequestSchema, bodyLimit, senderOf: proposerKey }, async (body, sender) => {
    if (body.attempt.proposer.requestKey !== sender) throw notProposer();
    const piece = await handler.handle(body);
    settling.wake(EAGER_POLL_MS);
    if (rounds[body.pieces.length] === 'part') eagerPolls = FOLLOW_MS / EAGER_POLL_MS;
    return { version: 3, piece };
  });

  let latest: { run: Hex; progress: Promise<ChangeProgress> } | undefined;
  const senderOf = (request: FastifyRequest) => base.requireOperator(request, true);
  addLargeRoute(app, '/v3/change-proposals', { schema: changeProposalSchema, bodyLimit, senderOf }, async ({ run, proposal }) => {
    if (latest?.run !== run) latest = { run, progress: proposer.propose(proposal) };
    return { version: 3, progress: await Promise.race([latest.progress, delay(RESPONSE_TIMEOUT_MS, { kind: 'running' }, { ref: false })]) };
  });

  return {
    propose: (proposal) => proposer.propose(proposal),
    attempt: (proposal) => proposer.attempt(proposal),
    stop: async () => void (await Promise.allSettled([latest?.progress])),
  };
}
