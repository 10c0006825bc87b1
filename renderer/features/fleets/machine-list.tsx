/** Lists the machines of a fleet with their latest values, worst problems first. The list can be searched, and grouped by customer. */
import { useQueryClient } from '@tanstack/react-query';
import { Factory } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import { call } from '../../api/client.ts';
import { fleetMachineRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Checkbox,
  ConfirmDialog,
  type DataColumn,
  DataTable,
  EmptyState,
  Menu,
  matches,
  SearchField,
  usePersonName,
} from '../../ui/index.ts';
import { refOf } from '../shares/facts.tsx';
import { useInvitations } from '../shares/use-shares.ts';
import type { MachineDialogs } from './add-machine.tsx';
import { type MachineRow, useMachineColumns } from './machine-columns.tsx';
import styles from './machine-list.module.css';

export function MachineList({ fleet, dialogs }: { readonly fleet: FleetView; readonly dialogs: MachineDialogs }) {
  const t = useTexts('fleets');
  const ofMachines = useTexts('fleet-machines');
  const [, navigate] = useLocation();
  const nameOf = usePersonName();
  const invitations = useInvitations().all.filter(({ state }) => state !== 'ended');
  const [search, setSearch] = useState('');
  const [removed, setRemoved] = useState<MachineRow | null>(null);
  const [isGrouped, setGrouped] = useGrouping(fleet.name);
  const columns = useMachineColumns(fleet);
  if (fleet.machineCount === 0) return <EmptyState icon={<Factory />} title={t('empty')} text={t('empty.text')} />;
  const rows = fleet.machines
    .filter(
      ({ name, displayName, model, serialNumber, title, owner }) =>
        search === '' || matches(search, name, displayName, model ?? '', serialNumber ?? '', title, nameOf(owner, 'owner')),
    )
    .map((machine) => ({ ...machine, invitation: invitations.find(({ listingId }) => listingId === machine.listingId) }));
  const open = ({ name, customer, invitation, subscriptionId }: MachineRow) => {
    if (invitation !== undefined) dialogs.showInvitation(invitation.shareId);
    else if (subscriptionId === null && customer === null) dialogs.replace(name);
    else navigate(fleetMachineRoute(fleet.name, name));
  };
  const remove = async ({ name, invitation }: MachineRow) => {
    if (invitation !== undefined) await call('invitation.remove', refOf(invitation));
    await call('fleet.remove', { name: fleet.name, machine: name });
  };
  const menu: DataColumn<MachineRow> = {
    header: t('more.column'),
    width: '2.25rem',
    align: 'end',
    cell: (machine) => (
      <MachineMenu machine={machine} onReplace={() => dialogs.replace(machine.name)} onRemove={() => setRemoved(machine)} />
    ),
  };
  const noMatch = <EmptyState icon={<Factory />} title={t('noMatch')} text={t('noMatch.text')} />;
  return (
    <>
      <div className={styles.tools}>
        <SearchField label={t('search')} value={search} onChange={setSearch} />
        <Checkbox isSelected={isGrouped} onChange={setGrouped}>
          {ofMachines('group')}
        </Checkbox>
      </div>
      <div className={styles.list}>
        <DataTable
          label={t('machines')}
          columns={[...columns, menu]}
          groupOf={isGrouped ? ({ customer, owner }) => customer ?? nameOf(owner, 'owner') : undefined}
          rows={rows}
          rowKey={({ name }) => name}
          onOpen={open}
          empty={noMatch}
          overscan={2}
        />
      </div>
      {removed !== null && (
        <ConfirmDialog
          isOpen
          danger
          title={t('remove.title', { machine: removed.displayName })}
          confirmLabel={t('remove')}
          onConfirm={() => remove(removed)}
          onClose={() => setRemoved(null)}
        >
          {t('remove.text')}
        </ConfirmDialog>
      )}
    </>
  );
}

/** Whether the list is grouped. The choice is copied to the query cache, so it survives a visit to a machine's page. */
function useGrouping(fleet: string) {
  const queries = useQueryClient();
  const key = ['grouping', fleet];
  const [isGrouped, setGrouped] = useState(queries.getQueryData(key) === true);
  const change = (value: boolean) => {
    queries.setQueryData(key, value);
    setGrouped(value);
  };
  return [isGrouped, change] as const;
}

interface MenuProps {
  readonly machine: MachineRow;
  readonly onReplace: () => void;
  readonly onRemove: () => void;
}

function MachineMenu({ machine: { displayName, customer, state, invitation }, onReplace, onRemove }: MenuProps) {
  const t = useTexts('fleets');
  const isBuying = invitation !== undefined || (state !== null && state !== 'stopped' && state !== 'ended');
  const replace = { label: t('replace'), detail: t('replace.help'), isDisabled: isBuying, onAction: onReplace };
  const remove = { label: t('remove'), danger: true, onAction: onRemove };
  return <Menu label={t('machine.more', { machine: displayName })} items={customer === null ? [replace, remove] : [remove]} />;
}
