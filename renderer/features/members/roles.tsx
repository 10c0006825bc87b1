/** The roles and the state of a member, in words. */

import type { ApplicationView } from '../../../electron/views.ts';
import { hasText, useTexts } from '../../app/texts.ts';
import { Badge } from '../../ui/index.ts';

/** Roles in words. */
export function Roles({ roles }: { readonly roles: readonly string[] }) {
  const t = useTexts('members');
  return roles.map((role) => (hasText('members', `role.${role}`) ? t(`role.${role}`) : role)).join(', ');
}

/** Amber where the operator has to decide. */
export function MemberState({ state }: Pick<ApplicationView, 'state'>) {
  const t = useTexts('members');
  return <Badge tone={state === 'pending' ? 'warning' : 'neutral'}>{t(`state.${state}`)}</Badge>;
}
