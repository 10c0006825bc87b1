/**
 * A member who joined as an owner can ask to become a buyer too, and the other way round. Each of the network's authorities decides on that
 * request separately. This file defines the HTTP bodies, and combines the decisions (docs/spec/membership.md#adding-a-role).
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { Panel } from '../authorities/panel.ts';
import { reasonSchema } from '../messages/pkg-messages.ts';
import { roleRequestStates } from './enrolment.ts';

const version = z.literal(3);
/** The roles that a member can request. Service roles, such as validator, are excluded. */
const role = z.enum(['owner', 'consumer']);
const subject = z.object({ applicationId: hexOfLength(16), role });

export const roleStatusSchema = z.object({ role, state: z.enum(roleRequestStates), reason: reasonSchema });
export type RoleStatus = z.infer<typeof roleStatusSchema>;

/** The body of `POST /v3/roles`. A refused request is reopened only if `again` is true. */
export const roleRequestSchema = z.object({ version, role, again: z.boolean() });
export type RoleRequest = Omit<z.infer<typeof roleRequestSchema>, 'version'>;

/** `GET /v3/roles`. */
export const roleListSchema = z.object({ version, requests: z.array(subject.extend(roleStatusSchema.shape)) });
export type RequestedRole = z.infer<typeof roleListSchema>['requests'][number];

/** `POST /v3/role-decisions`. */
export const roleDecisionSchema = subject.extend({ version, outcome: z.enum(['approve', 'refuse']), reason: reasonSchema });
export type RoleDecision = Omit<z.infer<typeof roleDecisionSchema>, 'version'>;

/**
 * Combines the authorities' decisions.
 * The role is approved once a majority has approved it, and refused once so many have refused that no majority is possible.
 */
export function jointRoleStatus(
  { size, threshold }: Pick<Panel, 'size' | 'threshold'>,
  statuses: readonly RoleStatus[],
): Omit<RoleStatus, 'role'> {
  const { approved = [], refused = [] } = Object.groupBy(statuses, ({ state }) => state);
  if (approved.length >= threshold) return { state: 'approved', reason: '' };
  if (refused.length <= size - threshold) return { state: 'pending', reason: '' };
  return { state: 'refused', reason: refused.find(({ reason }) => reason !== '')?.reason ?? '' };
}
