/**
 * Storage nodes and validators share their resources among pseudonyms, and do not know which ones belong together. So an authority bounds a
 * member's share by limiting its pseudonyms (docs/spec/membership.md#admissions). Invariant: a member's limit never prevents a renewal.
 */
import type { FastifyInstance } from 'fastify';
import { AppError, fallBackTo } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import {
  NEWCOMER_PSEUDONYMS_MAX,
  PSEUDONYMS_MAX,
  pseudonymLimitSchema,
  pseudonymLimitsSchema,
} from '../../../platform/rules/membership/pseudonym-limit.ts';
import { responseTimeout } from '../../../platform/system/timeout.ts';
import type { AuthorityContext } from '../context.ts';
import { askPeers, peersOf } from '../peers.ts';
import type { Signatures } from '../signatures.ts';
import type { Application } from './state.ts';

/** How long an approval waits for the other authorities. */
const PEER_WAIT_MS = 3000;

export function addPseudonymLimitRoutes(app: FastifyInstance, context: AuthorityContext, signatures: Signatures): void {
  const { applications, operatorRoutes, log } = context;

  app.get('/v3/pseudonym-limits', async (request) => {
    await signatures.senderOf(request);
    const limited = applications.all().filter(({ pseudonymsMax }) => pseudonymsMax !== undefined);
    return { version: 3, limits: Object.fromEntries(limited.map(({ applicationId, pseudonymsMax }) => [applicationId, pseudonymsMax])) };
  });
  operatorRoutes.get('/v3/pseudonym-limits/:id', ({ id }) => {
    return { version: 3, pseudonymsMax: applications.require(id).pseudonymsMax ?? PSEUDONYMS_MAX };
  });
  operatorRoutes.post('/v3/pseudonym-limits/:id', pseudonymLimitSchema, async ({ pseudonymsMax }, { id: applicationId }) => {
    await applications.exclusively(() => applications.save({ ...applications.require(applicationId), pseudonymsMax }));
    log({ event: 'pseudonym-limit-set', data: { applicationId, pseudonymsMax } });
    return { version: 3, pseudonymsMax };
  });
}

/** Gives a newcomer its first limit. An application stays as it is if it has a limit, or belongs to a member already. */
export function withFirstLimit(application: Application, pseudonymsMax: number | undefined): Application {
  const isMember = application.state === 'approved' || application.enrolments.length > 0;
  return isMember || pseudonymsMax === undefined ? application : { pseudonymsMax, ...application };
}

/** Asks the other authorities for their limits. `lowest` returns undefined for a member that none of them limits. */
export async function limitsAtPeers(context: AuthorityContext) {
  const request = { method: 'GET', path: '/v3/pseudonym-limits', responseBytesMax: 8 << 20 };
  const asked = peersOf(context).map(async (peer) => {
    const timeout = responseTimeout(PEER_WAIT_MS);
    const stopped = AbortSignal.any([context.stopped, timeout]);
    const asking = askPeers({ ...context, stopped }, request, pseudonymLimitsSchema, [peer]);
    return (await asking.catch(fallBackTo(undefined, () => timeout.aborted)))?.responses ?? [];
  });
  const responses = (await Promise.all(asked)).flat();
  return {
    lowest(applicationId: Hex): number | undefined {
      const limits = responses.flatMap(({ response }) => response.limits[applicationId] ?? []);
      return limits.length === 0 ? undefined : Math.min(...limits);
    },
  };
}

/** Returns the limit for a newcomer whom the operator approves. Another company may have approved it before, and raised its limit. */
export async function limitForApproval(context: AuthorityContext, applicationId: Hex): Promise<number> {
  const { lowest } = await limitsAtPeers(context);
  return lowest(applicationId) ?? NEWCOMER_PSEUDONYMS_MAX;
}

/** What the chain says about the pseudonyms of a member who is at its limit. */
interface Exemptions {
  /** A majority has enrolled these without this authority, so signing them is a renewal. */
  readonly enrolled: Set<Hex>;
  /** These are revoked and expired. A revocation alone frees no place, because a member could then take fresh quotas at will. */
  readonly ended: Set<Hex>;
}

function exceedsLimit(
  { enrolments, pseudonymsMax = Infinity }: Application,
  wanted: readonly Hex[],
  { enrolled, ended }: Exemptions,
): boolean {
  const known = new Set(enrolments.map(({ enrolment }) => enrolment.pseudonym));
  const hasNew = wanted.some((pseudonym) => !known.has(pseudonym) && !enrolled.has(pseudonym));
  return hasNew && new Set([...known, ...wanted]).size - ended.size > pseudonymsMax;
}

/** Reads the chain only if the request would otherwise exceed the limit. */
export async function readExemptions(
  { chain }: AuthorityContext,
  application: Application,
  wanted: readonly Hex[],
  nowMs: number,
): Promise<Exemptions> {
  const exemptions: Exemptions = { enrolled: new Set(), ended: new Set() };
  if (!exceedsLimit(application, wanted, exemptions)) return exemptions;
  for (const pseudonym of wanted) if ((await chain.entity(pseudonym))?.expiry) exemptions.enrolled.add(pseudonym);
  for (const { enrolment } of application.enrolments)
    if (1000 * enrolment.expiry < nowMs && (await chain.entity(enrolment.pseudonym))?.revoked) exemptions.ended.add(enrolment.pseudonym);
  return exemptions;
}

/** @throws AppError `PKG_PSEUDONYMS_FULL` */
export function requireWithinLimit(application: Application, wanted: readonly Hex[], exemptions: Exemptions): void {
  if (!exceedsLimit(application, wanted, exemptions)) return;
  const { applicationId, pseudonymsMax = PSEUDONYMS_MAX } = application;
  throw new AppError('PKG_PSEUDONYMS_FULL', {
    what: say`You can have at most ${pseudonymsMax} accounts (pseudonyms) in this network. Each delegate, such as a gateway, counts as one.`,
    consequence: 'None of the new accounts was registered. Your existing accounts are unchanged.',
    remedy: say`Ask the network's operator to raise the limit of pseudonyms for the member ${applicationId}. If several companies run the network, a majority must raise it. Then repeat this step.`,
  });
}
