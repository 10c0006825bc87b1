/** Chooses the role in the default name of a person, as in "Owner 46AF". */
import type { PersonView } from '../../../core/operations/history.ts';
import { type RoleName, roleName } from '../../../core/operations/shapes.ts';

/** Returns a person's role, if the person has appeared in only one. */
export function onlyRole({ roles }: PersonView): RoleName | undefined {
  return roles.length === 1 ? roleName.safeParse(roles[0]).data : undefined;
}
