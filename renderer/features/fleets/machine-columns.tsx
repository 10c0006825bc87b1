/** The columns of a fleet's list of machines. A row has only what a maker needs at a glance, and the machine's page has the rest. */

import { isExtreme } from '../../../core/features/feeds/rules/template.ts';
import type { FleetMachineView, FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import type { InvitationView } from '../../../core/features/shares/operations/shares.ts';
import { useLocalizedText, useTexts, useUsesCoins } from '../../app/texts.ts';
import { Amount, type DataColumn, Hint, PersonName, Text, TitleCell } from '../../ui/index.ts';
import { ShareBadge } from '../shares/facts.tsx';
import { Readers } from '../shares/readers.tsx';
import { isOpen, useAlarmText } from './alarms.tsx';
import { LatestValue } from './latest-value.tsx';
import { findLimits } from './limits.ts';
import { MachineBadge } from './machine-state.tsx';

export interface MachineRow extends FleetMachineView {
  /** Set until the invitation has become a subscription. */
  readonly invitation: InvitationView | undefined;
}

/** This many columns fit beside a machine's name and state. */
const FURTHER_COLUMNS_MAX = 3;

const readersOf = ({ invitation, readers }: MachineRow) => invitation?.readers ?? readers;

export function useMachineColumns(fleet: FleetView): DataColumn<MachineRow>[] {
  const t = useTexts('fleets');
  const ofListings = useTexts('listings');
  const ofShares = useTexts('shares');
  const usesCoins = useUsesCoins();
  const terms: DataColumn<MachineRow>[] = [];
  // An invited machine is always sealed, so only the shares that were added by hand can differ.
  if (fleet.machines.some(({ customer, readers }) => customer === null && readers !== null)) {
    const cell = (machine: MachineRow) => {
      const readers = readersOf(machine);
      return readers === null ? '–' : <Readers level={readers.level} />;
    };
    terms.push({ header: ofShares('readers'), secondary: true, cell });
  }
  if (usesCoins)
    terms.push({ header: t('cost'), width: '6rem', align: 'end', secondary: true, cell: ({ spent }) => <Amount wei={spent} /> });
  return [
    { header: t('machine'), cell: (machine) => <NameCell machine={machine} /> },
    { header: ofListings('state'), cell: (machine) => <StateCell machine={machine} /> },
    ...valueColumns(fleet, FURTHER_COLUMNS_MAX - terms.length),
    ...terms,
  ];
}

/** Columns with limits come first, because they are the ones that the maker watches. */
function valueColumns({ template, limits }: FleetView, count: number): DataColumn<MachineRow>[] {
  const titles = template.columns.filter((column) => !isExtreme(template, column)).map(({ title }) => title);
  const watched = titles.filter((title) => findLimits(template, limits, title) !== undefined);
  return [...new Set([...watched, ...titles])].slice(0, count).map((title, index) => ({
    id: `value ${title}`,
    header: title,
    secondary: index > 0,
    cell: (machine) => {
      const latest = machine.latest.find((each) => each.title === title);
      return latest === undefined ? '–' : <LatestValue latest={latest} limits={findLimits(template, machine.limits, title)} />;
    },
  }));
}

function NameCell({ machine: { name, displayName, customer, owner, model, serialNumber } }: { readonly machine: MachineRow }) {
  // The name of an invited machine begins with its customer, but a display name may not.
  const facts = [displayName !== name && customer, model, serialNumber].filter(Boolean).join(' · ');
  const ownerName = customer === null ? <PersonName address={owner} side="owner" plain /> : undefined;
  return <TitleCell title={displayName}>{facts || ownerName}</TitleCell>;
}

function StateCell({ machine }: { readonly machine: MachineRow }) {
  const t = useTexts('fleets');
  const ofMachines = useTexts('fleet-machines');
  const localize = useLocalizedText();
  const { title } = useAlarmText();
  const { invitation, machineState, alarms, code, readers, heldUpBy } = machine;
  if (invitation !== undefined) return <ShareBadge share={invitation} />;
  const [alarm, ...others] = machineState.state === 'was-out-of-range' ? alarms : alarms.filter(isOpen);
  return (
    <>
      <MachineBadge state={machineState} />
      {alarm !== undefined && (
        <Text size="small">
          {others.length === 0 ? title(alarm) : ofMachines('alarm.more', { alarm: title(alarm), count: others.length })}
        </Text>
      )}
      {/* The other states name their reason. */}
      {['stopped', 'late', 'silent'].includes(machineState.state) && <Hint>{localize(machineState.why)}</Hint>}
      {heldUpBy !== null && <Hint>{ofMachines('heldUp', { machine: heldUpBy })}</Hint>}
      {code !== null && (
        <Text size="small">
          {t(readers?.level === 'partners' ? 'code.confirmed' : 'code')} <strong>{code}</strong>
        </Text>
      )}
    </>
  );
}
