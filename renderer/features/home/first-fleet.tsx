/**
 * "Your first fleet" is the checklist on Home that leads a machine maker to its first invitation.
 * A setting says which profile has asked for it. The progress is derived from that profile's membership, fleets and customers.
 */
import { useQueries } from '@tanstack/react-query';
import { useEffect } from 'react';
import { call, useCall } from '../../api/client.ts';
import { fleetRoute, newFleetRoute } from '../../app/item-routes.ts';
import { useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, LinkButton, toastError } from '../../ui/index.ts';
import { ChecklistCard } from './checklist-card.tsx';

const hide = () => void call('app.settings', { firstFleetProfile: null }).catch(toastError);

export function FirstFleet() {
  const t = useTexts('home');
  const profile = useProfile();
  const identity = useCall('identity.get', {});
  const fleets = useCall('fleet.list', {}, { enabled: Boolean(profile?.delegate) });
  const customers = useQueries({
    queries: (fleets.data ?? []).map(({ name }) => ({
      queryKey: ['customer.list', { name }],
      queryFn: () => call('customer.list', { name }),
    })),
  });
  const hasInvited = customers.some(({ data = [] }) => data.length > 0);
  useEffect(() => {
    if (hasInvited) hide();
  }, [hasInvited]);
  // Home itself shows why the identity or the fleets cannot be loaded.
  if (hasInvited || [identity, fleets].some(({ isLoading, isError }) => isLoading || isError)) return null;

  const fleet = fleets.data?.[0];
  const roleSteps = profile?.roles.includes('consumer') ? [] : [{ id: 'role', isDone: false, to: newFleetRoute }];
  const steps = [
    { id: 'join', isDone: identity.data?.state === 'enrolled', to: '/settings/identity' },
    ...roleSteps,
    { id: 'create', isDone: fleet !== undefined, to: newFleetRoute },
    { id: 'invite', isDone: false, to: fleet === undefined ? '/fleets' : fleetRoute(fleet.name) },
  ];
  const step = steps.find(({ isDone }) => !isDone);
  const next = step && {
    id: step.id,
    help: t(`firstFleet.${step.id}.text`),
    action: (
      <LinkButton to={step.to} kind="primary">
        {t(`firstFleet.${step.id}.go`)}
      </LinkButton>
    ),
  };
  const titled = steps.map(({ id, isDone }) => ({ id, isDone, title: t(`firstFleet.${id}`) }));
  return (
    <>
      <ErrorPanel error={customers.find(({ isError }) => isError)?.error} compact />
      <ChecklistCard title={t('firstFleet')} steps={titled} next={next} onHide={hide} />
    </>
  );
}
