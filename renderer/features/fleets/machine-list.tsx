/**
 * Lists the machines of a fleet, whose readings a buyer collects in one table. Each row shows a machine's state and its last delivery, and
 * lets the buyer replace its feed or remove it. The machines with the worst problems come first.
 */
import { Factory } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import type { FleetMachineView, FleetView } from '../../../core/operations/fleets.ts';
import { statusLabel, statusNotes } from '../../../core/operations/machine-status.ts';
import type { InvitationView } from '../../../core/operations/shares.ts';
import { call } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts, useUsesCoins } from '../../app/texts.ts';
import {
  Amount,
  Badge,
  ConfirmDialog,
  type DataColumn,
  DataTable,
  EmptyState,
  formatTime,
  Menu,
  matches,
  PersonName,
  SearchField,
  Text,
  Time,
  TitleCell,
  usePersonName,
} from '../../ui/index.ts';
import { percentText } from '../listings/coverage.tsx';
import { HealthBadge } from '../listings/health.tsx';
import { refOf, ShareBadge } from '../shares/facts.tsx';
import { Readers } from '../shares/readers.tsx';
import { useInvitations } from '../shares/use-shares.ts';
import type { MachineDialogs } from './add-machine.tsx';
import styles from './machine-list.module.css';

interface MachineRow extends FleetMachineView {
  /** Set until the invitation has become a subscription. */
  readonly invitation: InvitationView | undefined;
}

export function MachineList({ fleet, dialogs }: { readonly fleet: FleetView; readonly dialogs: MachineDialogs }) {
  const t = useTexts('fleets');
  const [, navigate] = useLocation();
  const nameOf = usePersonName();
  const invitations = useInvitations().all.filter(({ state }) => state !== 'ended');
  const [search, setSearch] = useState('');
  const [removed, setRemoved] = useState<MachineRow | null>(null);
  const hasShares = fleet.machines.some(({ readers }) => readers !== null);
  const columns = useColumns(dialogs.replace, setRemoved, hasShares);
  if (fleet.machineCount === 0) return <EmptyState icon={<Factory />} title={t('empty')} text={t('empty.text')} />;
  const rows = fleet.machines
    .filter(({ name, title, owner }) => search === '' || matches(search, name, title, nameOf(owner, 'owner')))
    .map((machine) => ({ ...machine, invitation: invitations.find(({ listingId }) => listingId === machine.listingId) }));
  const open = ({ name, invitation, subscriptionId }: MachineRow) => {
    if (invitation !== undefined) dialogs.showInvitation(invitation.shareId);
    else if (subscriptionId === null) dialogs.replace(name);
    else navigate(`/subscriptions/${subscriptionId}`);
  };
  const remove = async ({ name, invitation }: MachineRow) => {
    if (invitation !== undefined) await call('invitation.remove', refOf(invitation));
    await call('fleet.remove', { name: fleet.name, machine: name });
  };
  const noMatch = <EmptyState icon={<Factory />} title={t('noMatch')} text={t('noMatch.text')} />;
  return (
    <>
      <div>
        <SearchField label={t('search')} value={search} onChange={setSearch} />
      </div>
      <div className={styles.list}>
        <DataTable
          label={t('machines')}
          columns={columns}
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
          title={t('remove.title', { machine: removed.name })}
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

function useColumns(
  onReplace: (name: string) => void,
  onRemove: (machine: MachineRow) => void,
  hasShares: boolean,
): DataColumn<MachineRow>[] {
  const t = useTexts('fleets');
  const ofListings = useTexts('listings');
  const ofShares = useTexts('shares');
  const language = useLanguage();
  const usesCoins = useUsesCoins();
  const menu = (machine: MachineRow) => {
    const { name, state, invitation } = machine;
    const isBuying = invitation !== undefined || (state !== null && state !== 'stopped' && state !== 'ended');
    const replace = {
      id: 'replace',
      label: t('replace'),
      detail: t('replace.help'),
      isDisabled: isBuying,
      onAction: () => onReplace(name),
    };
    const items = [
      ...(machine.customer === null ? [replace] : []),
      { id: 'remove', label: t('remove'), danger: true, onAction: () => onRemove(machine) },
    ];
    return <Menu label={t('machine.more', { machine: name })} items={items} />;
  };
  const figure = { width: '6rem', align: 'end', secondary: true } as const;
  const cost: DataColumn<MachineRow> = { ...figure, id: 'cost', header: t('cost'), cell: ({ spent }) => <Amount wei={spent} /> };
  const readers: DataColumn<MachineRow> = {
    id: 'readers',
    header: ofShares('readers'),
    secondary: true,
    cell: (machine) => <MachineReaders machine={machine} />,
  };
  return [
    {
      id: 'machine',
      header: t('machine'),
      cell: ({ name, owner, customer }) => (
        <TitleCell title={name}>{customer === null ? <PersonName address={owner} side="owner" plain /> : undefined}</TitleCell>
      ),
    },
    { id: 'state', header: ofListings('state'), width: '2.5fr', cell: (machine) => <MachineState machine={machine} /> },
    ...(hasShares ? [readers] : []),
    {
      ...figure,
      id: 'last',
      header: t('last'),
      width: '7rem',
      cell: ({ lastArrivalMs }) => (lastArrivalMs === null ? '–' : <Time ms={lastArrivalMs} relative />),
    },
    {
      ...figure,
      id: 'delivered',
      header: t('delivered'),
      cell: ({ deliveredPercent }) => (deliveredPercent === null ? '–' : percentText(deliveredPercent, language)),
    },
    ...(usesCoins ? [cost] : []),
    { id: 'more', header: t('more.column'), width: '2.25rem', align: 'end', cell: menu },
  ];
}

/**
 * Shows who can read a machine's data.
 * This is known only for a machine that was added by invitation, because only such a machine has a share.
 */
function MachineReaders({ machine }: { readonly machine: MachineRow }) {
  const readers = machine.invitation?.readers ?? machine.readers;
  return readers === null ? '–' : <Readers level={readers.level} />;
}

/** Shows the state of the deliveries. A machine can need attention even while its data arrives, and then gets a warning instead of "working". */
function DeliveryBadge({ machine: { health, needsAttention, findings, notInTable } }: { readonly machine: MachineRow }) {
  const t = useTexts('fleets');
  if (!needsAttention || health.needsAttention) return <HealthBadge health={health} />;
  const urgent = findings.find((finding) => finding.needsAttention);
  return <Badge tone="warning">{urgent === undefined ? t('notInTable', { count: notInTable }) : t(`badge.${urgent.kind}`)}</Badge>;
}

/** Shows how a machine is doing now, and also the state of its deliveries if they have another problem. */
function MachineBadge({ machine }: { readonly machine: MachineRow }) {
  const t = useTexts('fleets');
  const { status, health, needsAttention, findings } = machine;
  const label = status === null ? 'running' : statusLabel(status);
  const isSame = !health.needsAttention && findings.find((finding) => finding.needsAttention)?.kind === label;
  if (label === 'running' || isSame) return <DeliveryBadge machine={machine} />;
  return (
    <>
      <Badge tone={status?.hasProblem ? 'warning' : 'neutral'}>{t(`badge.${label}`)}</Badge>{' '}
      {needsAttention && <DeliveryBadge machine={machine} />}
    </>
  );
}

/** Returns the lines below a machine's badge. */
function useNotes({ health, status, warnings, heldUpBy, findings, metTemplate, absentColumns, conversions }: MachineRow): string[] {
  const t = useTexts('fleets');
  const language = useLanguage();
  const localize = useLocalizedText();
  const converted = conversions.map(({ title, from }) => t('converted', { title, unit: unitForPeople(from) }));
  return [
    ...statusNotes(status).map(localize),
    ...(heldUpBy === null ? [] : [t('heldUp', { machine: heldUpBy })]),
    ...(health.needsAttention ? [localize(health.why)] : []),
    ...findings.map(({ kind, count, startMs, why }) =>
      t(`found.${kind}`, { count, time: formatTime(startMs, language), why: localize(why) }),
    ),
    ...(health.needsAttention ? [] : warnings.slice(0, 1).map(localize)),
    ...(findings.length === 0 && metTemplate ? [t('met')] : []),
    ...(absentColumns.length === 0 ? [] : [t('absent', { columns: absentColumns.join(', ') })]),
    ...(converted.length === 0 ? [] : [t('conversions', { columns: converted.join(', ') })]),
  ];
}

function MachineState({ machine }: { readonly machine: MachineRow }) {
  const t = useTexts('fleets');
  const notes = useNotes(machine);
  const { invitation, readers } = machine;
  // An invited customer's machine shows no code of its own, because the customer has already compared the maker's code.
  const code = machine.customer === null ? (machine.code ?? machine.sealedCode) : null;
  if (invitation !== undefined) return <ShareBadge share={invitation} />;
  return (
    <>
      <MachineBadge machine={machine} />
      {notes.map((note) => (
        <Text key={note} size="small" tone="quiet">
          {note}
        </Text>
      ))}
      {code !== null && (
        <>
          <Text size="small" tone="quiet">
            {t(readers?.level === 'partners' ? 'code.confirmed' : 'code')}
          </Text>
          <Text size="small" strong>
            {code}
          </Text>
        </>
      )}
    </>
  );
}
