/**
 * Converts a member's roles, owner and buyer, between their three forms: bit masks, names in JSON, and the names that users type and read.
 * JSON and code call the buyer's role `consumer`.
 */

import { type RoleName, roleName } from '../../platform/operations/shapes.ts';
import { entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import { argumentInvalid } from './arguments.ts';

export function namesOfRoles(roles: number): string[] {
  return Object.entries(entityRoles).flatMap(([name, bit]) => ((roles & bit) === 0 ? [] : [name]));
}

/** Formats the JSON names of roles for display. */
export function rolesText(roles: readonly string[]): string {
  return roles.map(roleLabel).join('+') || 'no role';
}

/** Parses a role that the user has typed. A script may also pass on the role's name from JSON. */
export function roleArgument(name: string): RoleName {
  const role = roleName.safeParse(name === 'buyer' ? 'consumer' : name).data;
  if (role === undefined) throw argumentInvalid(`"${name}" is not a role of a person; the roles are owner and buyer`);
  return role;
}

export const roleLabel = (role: string) => (role === 'consumer' ? 'buyer' : role);
