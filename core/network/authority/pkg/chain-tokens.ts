/**
 * In a closed network, reading the chain needs an access token (docs/spec/chain-access.md).
 * This module issues the tokens for this company's chain endpoint to members, services and auditors.
 * It also lets the operator add and remove auditors, who are outsiders with read access for a limited time.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { ChainIndex } from '../../../platform/chain/index/chain-index.ts';
import { accessEnded, hasLostAccess } from '../../../platform/hosting/closed-network.ts';
import {
  type Auditor,
  auditorIdOf,
  auditorRemovalSchema,
  type ChainReaders,
  newAuditorSchema,
} from '../../../platform/rules/chain/auditors.ts';
import {
  chainToken,
  chainTokenPath,
  type ServedNetwork,
  servedNetwork,
  servedNetworkPath,
} from '../../../platform/rules/chain/chain-access.ts';
import type { AuthorityContext } from '../context.ts';
import { type PlanStore, temporaryChainReaders } from '../plans/store.ts';
import type { ReaderStore, StoredAuditor } from './reader-store.ts';
import type { Application } from './state.ts';

const AUDITORS_MAX = 100;

interface Parts {
  readonly index: ChainIndex;
  readonly plans: PlanStore;
  readonly readers: ReaderStore;
}

export function addChainTokens(app: FastifyInstance, context: AuthorityContext, parts: Parts): void {
  const { keys, clock, followed } = context;
  app.post(chainTokenPath, async (request) => {
    const isPseudonym = context.authentication.claimedSigner(request).length === 42;
    await (isPseudonym ? authorisePseudonym : authoriseKey)(context, parts, request);
    return { version: 3, token: chainToken(keys.requestKey, clock.nowMs()) };
  });

  let served: ServedNetwork | undefined;
  app.get(servedNetworkPath, async () => {
    if (served?.file !== followed.text) served = servedNetwork(keys.requestKey, followed.text);
    return served;
  });
  addOperatorRoutes(context, parts.readers);
}

/** Authorises a request that is signed by a pseudonym (a member's account on the chain), and throws if its access has ended. */
async function authorisePseudonym(context: AuthorityContext, { index }: Parts, request: FastifyRequest): Promise<void> {
  const { authentication, chain, applications, clock } = context;
  const entity = await authentication.entity(request, chain, { roles: 0, expiredAllowed: true, revokedAllowed: true });
  if (await hasLostAccess(index, entity, clock.nowMs())) throw accessEnded();
  const member = applications.byPseudonym(entity.pseudonym);
  // If a member was refused, or its revocation is unfinished, the pseudonym is still enrolled on the chain.
  // Its access then ends when that enrolment expires.
  const hasLapsed = !entity.revoked && BigInt(Math.floor(clock.nowMs() / 1000)) > entity.expiry;
  if (hasLapsed && member !== undefined) requireNotRejected(member);
}

/**
 * Authorises a request that is signed with the key of a service, an auditor or an applicant, and throws if the signer may not read the
 * chain.
 */
async function authoriseKey(context: AuthorityContext, parts: Parts, request: FastifyRequest): Promise<void> {
  const { authentication, applications, clock } = context;
  const key = await authentication.signer(request, (keyId) => keyId);
  if (isService(context, parts.plans, key) || currentAuditors(parts.readers.auditors, clock.nowMs()).some((each) => each.key === key))
    return;
  const application = applications.byApplicant(key);
  if (application === undefined)
    throw new AppError('REQUEST_KEY_UNKNOWN', {
      what: 'Only members may read this network, and it does not know you as a member.',
      consequence: 'Nothing was read.',
      remedy: 'Apply for membership, or ask the operator for a new access file if you are an auditor.',
    });
  if (application.state === 'pending')
    throw refused(
      say`Only members may read this network, and your application waits for approval.`,
      say`Ask the operator to approve your membership application. Existing members can need a new approval too, after the network was restored from a backup or another company began to help run it.`,
    );
  requireNotRejected(application);
  if (await isRevokedByMajority(context, parts, application)) throw accessEnded();
}

function requireNotRejected({ state }: Application): void {
  if (state === 'refused')
    throw refused(say`Only members may read this network, and your application was refused.`, say`Ask the operator of the network.`);
  if (state === 'revoked') throw accessEnded();
}

function isService({ followed: { network }, clock }: AuthorityContext, plans: PlanStore, key: Hex): boolean {
  return (
    network.proxies.some(({ signingKey }) => signingKey === key) ||
    network.nodes?.some(({ storage }) => storage.includes(key)) ||
    network.authorities?.members.some(({ requestKey }) => requestKey === key) ||
    temporaryChainReaders(plans).some((reader) => reader.key === key && clock.nowMs() < reader.untilMs)
  );
}

/**
 * Returns whether all of the member's enrolled pseudonyms have lost their access.
 * This can happen although this company still approves the member, because a majority of the companies can revoke it.
 */
async function isRevokedByMajority(
  { followed, chain, clock }: AuthorityContext,
  { index }: Parts,
  { enrolments }: Application,
): Promise<boolean> {
  if ((followed.network.authorities?.members.length ?? 1) === 1) return false;
  let wasEnrolled = false;
  for (const { enrolment } of enrolments) {
    const entity = await chain.entity(enrolment.pseudonym);
    if (entity === null) continue;
    if (!(await hasLostAccess(index, entity, clock.nowMs()))) return false;
    wasEnrolled = true;
  }
  return wasEnrolled;
}

function addOperatorRoutes({ operatorRoutes, clock, log }: AuthorityContext, readers: ReaderStore): void {
  operatorRoutes.get('/v3/chain-readers', (): ChainReaders & { version: 3 } => {
    return { version: 3, auditors: currentAuditors(readers.auditors, clock.nowMs()).map(describeAuditor) };
  });

  operatorRoutes.post('/v3/auditors', newAuditorSchema, async ({ key, name, days }) => {
    const auditor = { auditorId: auditorIdOf(key), key, name, expiresAtMs: clock.nowMs() + days * DAY_MS };
    await readers.changeAuditors((auditors) => {
      const others = currentAuditors(auditors, clock.nowMs()).filter((other) => other.key !== key);
      if (others.length < AUDITORS_MAX) return [...others, auditor];
      throw new AppError('AUDITORS_FULL', {
        what: say`A node can have at most ${AUDITORS_MAX} auditors.`,
        consequence: 'Nothing was changed.',
        remedy: 'Remove an auditor, and repeat the step.',
      });
    });
    log({ event: 'auditor-added', data: { auditorId: auditor.auditorId } });
    return { version: 3, auditor: describeAuditor(auditor) };
  });

  operatorRoutes.post('/v3/auditor-removals', auditorRemovalSchema, async ({ auditorId }) => {
    const auditor = readers.auditors.find((each) => each.auditorId === auditorId);
    if (auditor === undefined)
      throw new AppError('AUDITOR_UNKNOWN', {
        what: say`No auditor has the id ${auditorId}.`,
        consequence: 'Nothing was changed.',
        remedy: 'Look up the id with `vouchsafe node auditor list`.',
      });
    await readers.changeAuditors((auditors) => auditors.filter((each) => each.auditorId !== auditorId));
    log({ event: 'auditor-removed', data: { auditorId } });
    return { version: 3, auditor: describeAuditor(auditor) };
  });
}

function currentAuditors(auditors: readonly StoredAuditor[], nowMs: number): StoredAuditor[] {
  return auditors.filter(({ expiresAtMs }) => nowMs < expiresAtMs);
}

function describeAuditor({ auditorId, name, expiresAtMs }: StoredAuditor): Auditor {
  return { auditorId, name, expiresAtMs };
}

function refused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('CHAIN_ACCESS_REFUSED', { what, consequence: 'Nothing was read.', remedy });
}
