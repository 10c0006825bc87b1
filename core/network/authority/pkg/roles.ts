/**
 * Serves the routes through which a member asks for an additional role, for example an owner who also wants to buy, and through which the
 * operator approves or refuses that request (docs/spec/membership.md#adding-a-role).
 * Invariant: neither a request nor a decision changes the state of a membership, or takes a role away.
 */

import type { FastifyInstance } from 'fastify';
import { AppError } from '../../../base/app-error.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import { entityRoles } from '../../../platform/rules/chain/chain-reader.ts';
import {
  type RoleDecision,
  type RoleRequest,
  type RoleStatus,
  roleDecisionSchema,
  roleRequestSchema,
} from '../../../platform/rules/membership/role-requests.ts';
import type { AuthorityContext } from '../context.ts';
import { applicantOf } from './enrolments.ts';
import type { Application } from './state.ts';

export function addRoleRoutes(app: FastifyInstance, context: AuthorityContext): void {
  const { applications, operatorRoutes } = context;
  app.post('/v3/roles', async (request) => {
    const applicantKey = await applicantOf(context, request);
    const body = readJsonBody(bodyBytes(request), roleRequestSchema);
    return {
      version: 3,
      ...(await applications.exclusively(() => handleRoleRequest(context, applications.byApplicant(applicantKey), body))),
    };
  });
  operatorRoutes.get('/v3/roles', () => {
    const members = applications.all().filter(({ state }) => state === 'approved');
    return {
      version: 3,
      requests: members.flatMap(({ applicationId, roleRequest }) => (roleRequest ? { applicationId, ...roleRequest } : [])),
    };
  });
  operatorRoutes.post('/v3/role-decisions', roleDecisionSchema, async (decision) => {
    return { version: 3, ...(await applications.exclusively(() => decide(context, decision))) };
  });
}

async function handleRoleRequest(
  context: AuthorityContext,
  application: Application | undefined,
  { role, again }: RoleRequest,
): Promise<RoleStatus> {
  if (application === undefined) throw notMember();
  const { state, reason, roles, roleRequest: known } = application;
  if (state === 'refused' || state === 'revoked') return { role, state: 'refused', reason };
  const isListed = (roles & entityRoles[role]) !== 0;
  // If the membership application is still pending and already lists this role, no separate request is needed.
  if (isListed && state === 'pending') return { role, state, reason: '' };
  if (!isListed && !again && known?.role === role && known.state === 'refused') return known;
  const status: RoleStatus = { role, state: isListed ? 'approved' : 'pending', reason: '' };
  if (known?.role !== role || known.state !== status.state) await save(context, application, status);
  return status;
}

async function decide(context: AuthorityContext, { applicationId, role, outcome, reason }: RoleDecision): Promise<RoleStatus> {
  const application = context.applications.require(applicationId);
  if (application.state !== 'approved') throw notMember();
  const { roles, roleRequest } = application;
  if (outcome === 'refuse' && (roles & entityRoles[role]) !== 0) throw alreadyApproved();
  if (roleRequest?.role !== role) throw notRequested();
  const status: RoleStatus = { role, state: outcome === 'approve' ? 'approved' : 'refused', reason };
  await save(context, { ...application, roles: outcome === 'approve' ? roles | entityRoles[role] : roles }, status);
  return status;
}

async function save({ applications, log }: AuthorityContext, application: Application, roleRequest: RoleStatus): Promise<void> {
  await applications.save({ ...application, roleRequest });
  log({ event: `role-${roleRequest.state}`, data: { applicationId: application.applicationId } });
}

function notMember(): AppError {
  return new AppError('PKG_NOT_APPROVED', {
    what: 'Only an approved member can get a further role.',
    consequence: 'Nothing was changed.',
    remedy: 'The operator must approve the membership application first.',
  });
}

function notRequested(): AppError {
  return new AppError('ROLE_NOT_REQUESTED', {
    what: 'The member has not asked for this role.',
    consequence: 'Nothing was changed.',
    remedy: 'Look at the list of members again, and check the role that it shows.',
  });
}

function alreadyApproved(): AppError {
  return new AppError('ROLE_APPROVED', {
    what: 'Your authority service has already approved this role, and an approval cannot be taken back.',
    consequence: 'Nothing was changed.',
    remedy: 'If the member must not trade, revoke the member.',
  });
}
