/**
 * A member can have the role of owner, of buyer, or both.
 * These components let a member ask the network's operators for the role that it lacks, and show the state of that request.
 */
import { UserPlus } from 'lucide-react';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, EmptyState, ErrorPanel, Hint, Stack, TaskProgress } from '../../ui/index.ts';

interface RoleProps {
  readonly wanted: RoleName;
}

function useRoleRequest(wanted: RoleName) {
  const t = useTexts('roles');
  const adding = useTask('profile.addRole');
  const hasRole = useProfile()?.roles.includes(wanted);
  const open = useCall('identity.get', {}).data?.roleRequest;
  const request = open?.role === wanted ? open : undefined;
  const isApproved = request?.state === 'pending' && request.undecided.length === 0;
  const stage = isApproved ? 'approved' : (request?.state ?? (hasRole ? 'added' : 'missing'));
  return {
    title: t(`title.${wanted}`),
    text: t(stage, { companies: request?.undecided.join(', ') }),
    details: (
      <>
        {stage === 'missing' && <Hint>{t('reveals')}</Hint>}
        {request?.reason && <p>{t('reason', { reason: request.reason })}</p>}
        <TaskProgress task={adding} />
        {adding.error === null && <ErrorPanel error={request?.problem ?? null} compact />}
      </>
    ),
    button: (stage === 'missing' || stage === 'refused') && (
      <Button kind="primary" busy={adding.running} onPress={() => adding.start({ role: wanted })}>
        {t(stage === 'refused' ? 'ask.again' : 'ask')}
      </Button>
    ),
  };
}

/** Shown instead of a screen that needs a role which the profile lacks. */
export function MissingRole({ wanted }: RoleProps) {
  const { title, text, details, button } = useRoleRequest(wanted);
  const action = (
    <Stack gap={3}>
      {details}
      <div>{button}</div>
    </Stack>
  );
  return <EmptyState icon={<UserPlus />} title={title} text={text} action={action} />;
}

export function AddRoleDialog({ wanted, onClose }: RoleProps & { readonly onClose: () => void }) {
  const t = useTexts('roles');
  const { title, text, details, button } = useRoleRequest(wanted);
  const footer = (
    <>
      <Button onPress={onClose}>{t(button ? 'cancel' : 'done')}</Button>
      {button}
    </>
  );
  return (
    <Dialog isOpen onClose={onClose} title={title} size="small" footer={footer}>
      <p>{text}</p>
      {details}
    </Dialog>
  );
}
