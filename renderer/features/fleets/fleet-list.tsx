/** The table of the "Fleets" screen: the profile's own fleets, then the fleets of makers who have invited it. */
import { useMutation } from '@tanstack/react-query';
import { Factory, FlaskConical, MailOpen, Plus } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { useLocation } from 'wouter';
import { sampleFleet, sampleNetworkName } from '../../../electron/views.ts';
import { call, useCall } from '../../api/client.ts';
import { fleetRoute, newFleetRoute, supplyRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import {
  Button,
  type DataColumn,
  DataTable,
  EmptyState,
  ErrorPanel,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Row,
  Skeleton,
  TitleCell,
  toast,
  toastError,
} from '../../ui/index.ts';
import { openInvitation, REFRESH_MS, useSupplies } from '../shares/use-shares.ts';
import { SupplyBadge } from '../supplies/supply-detail.tsx';
import { FleetBadge } from './fleet-badge.tsx';

interface FleetRow {
  readonly route: string;
  readonly name: string;
  readonly maker: string;
  readonly machineCount: number;
  readonly badge: ReactNode;
}

/** `selected` is the route of the open fleet. */
export function FleetList({ selected }: { readonly selected: string | undefined }) {
  const t = useTexts('fleets');
  const ofShares = useTexts('shares');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const opening = useMutation({ mutationFn: openInvitation });
  const { rows, error, isLoading } = useFleetRows();
  const columns: readonly DataColumn<FleetRow>[] = [
    { header: t('fleet'), cell: ({ name, maker }) => <TitleCell title={name}>{maker}</TitleCell> },
    { header: t('machines'), width: '9rem', secondary: true, cell: (row) => t('machines.count', { count: row.machineCount }) },
    { header: ofShares('state'), width: '10rem', cell: ({ badge }) => badge },
  ];
  const actions = (
    <Row wrap>
      <SampleFleetButton />
      <Button icon={<MailOpen />} busy={opening.isPending} onPress={() => opening.mutate()}>
        {ofShares('open')}
      </Button>
      <LinkButton to={newFleetRoute} kind={rows.length === 0 ? 'primary' : 'secondary'} icon={<Plus />}>
        {t('new')}
      </LinkButton>
    </Row>
  );
  const header = <ListHeader title={t('list')} action={actions} search={{ label: t('list.search'), value: search, onChange: setSearch }} />;
  const empty = search === '' ? 'list.empty' : 'list.noMatch';
  return (
    <ListPane header={header}>
      <ErrorPanel error={opening.error ?? error} compact />
      <DataTable
        label={t('list')}
        columns={columns}
        rows={rows.filter(({ name, maker }) => matches(search, name, maker))}
        rowKey={({ route }) => route}
        selected={selected ?? ''}
        onOpen={({ route }) => navigate(route)}
        empty={isLoading ? <Skeleton /> : <EmptyState icon={<Factory />} title={t(empty)} text={t(`${empty}.text`)} />}
      />
    </ListPane>
  );
}

function useFleetRows() {
  const t = useTexts('fleets');
  const ofSupplies = useTexts('supplies');
  const fleets = useCall('fleet.list', {}, { enabled: Boolean(useTrader()?.delegate), everyMs: REFRESH_MS });
  const supplies = useSupplies();
  const own = (fleets.data ?? []).map((fleet) => ({
    route: fleetRoute(fleet.name),
    name: fleet.name,
    maker: t('list.own'),
    machineCount: fleet.machineCount,
    badge: <FleetBadge fleet={fleet} />,
  }));
  const supplied = supplies.all.map((supply) => ({
    route: supplyRoute(supply.supplyId),
    name: supply.fleet,
    maker: ofSupplies('of', { name: supply.from ?? ofSupplies('maker') }),
    machineCount: supply.machines.length,
    badge: <SupplyBadge supply={supply} />,
  }));
  return { rows: [...own, ...supplied], error: fleets.error ?? supplies.error, isLoading: fleets.isLoading || supplies.isLoading };
}

/** The button that adds a simulated fleet to "Try with sample data", and opens it as its maker. Other networks get no button. */
function SampleFleetButton() {
  const t = useTexts('fleet-machines');
  const profile = useProfile();
  const maker = useApp().profiles.find(({ networkId, roles }) => networkId === profile?.networkId && roles.includes('consumer'));
  const openNext = useNextScreen();
  // Switching the profile can unmount this button, so its state comes from the list of tasks.
  const isRunning = useCall('app.tasks', {}).data?.some(({ kind, state }) => kind === 'profile.addSampleFleet' && state === 'running');
  if (!maker?.networkId || maker.networkName !== sampleNetworkName) return null;
  const start = async () => {
    if (maker.id !== profile?.id) await call('profile.switch', { profileId: maker.id });
    await call('profile.addSampleFleet', {});
    openNext(fleetRoute(sampleFleet.name));
    toast({ text: t('sample.started', { maker: maker.name }), kind: 'success' });
  };
  return (
    <Button icon={<FlaskConical />} busy={isRunning === true} onPress={() => void start().catch(toastError)}>
      {t(isRunning ? 'sample.running' : 'sample')}
    </Button>
  );
}
