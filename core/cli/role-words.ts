/** Names the roles of a member for display. */

import { entityRoles } from '../sharing/chain-reader.ts';

/** Returns the names of the roles in a bit mask. */
export function namesOfRoles(roles: number): string[] {
  return Object.entries(entityRoles).flatMap(([name, bit]) => ((roles & bit) === 0 ? [] : [name]));
}

/** Formats roles for display. */
export function rolesText(roles: number): string {
  return namesOfRoles(roles).join('+') || 'no role';
}
