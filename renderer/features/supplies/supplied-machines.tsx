/**
 * The table of a customer's machines that send readings to their maker's fleet.
 * It shows whether each machine delivers, and has menus to pause, resume or end the sending, and to choose or correct columns.
 */

import { Factory } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { pauseNote, type SuppliedMachineView, type SupplyView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { isWorking } from '../../../core/platform/operations/machine-state.ts';
import { call } from '../../api/client.ts';
import { suppliedMachineRoute } from '../../app/item-routes.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Checkbox,
  ConfirmDialog,
  type DataColumn,
  DataTable,
  EmptyState,
  Hint,
  Menu,
  type MenuEntry,
  matches,
  SearchField,
  Time,
  TitleCell,
} from '../../ui/index.ts';
import styles from '../fleets/machine-list.module.css';
import { MachineBadge } from '../fleets/machine-state.tsx';
import { takesMachines } from '../shares/use-shares.ts';
import { CorrectionDialog } from './correction-dialog.tsx';
import { ColumnsDialog } from './machine-dialogs.tsx';
import { SentDialog } from './sent-dialog.tsx';

/** The steps that act on several machines, and the machines to which each one applies. */
const steps = {
  pause: ({ state }) => state === 'running',
  resume: ({ state }) => state === 'paused',
  revise: ({ state, revises }) => state !== 'ended' && !revises,
  sendOnce: ({ state, revises }) => state !== 'ended' && revises,
  end: ({ state }) => state !== 'ended',
} satisfies Record<string, (machine: SuppliedMachineView) => boolean>;
type Step = keyof typeof steps;

type Open =
  | { readonly step: Step; readonly machines: string[]; readonly unconfirmed: number }
  | { readonly step: 'sent'; readonly machines: string[] | undefined }
  | { readonly step: 'answer' | 'correct'; readonly machine: SuppliedMachineView };

export type Steering = ReturnType<typeof useMachineActions>;

/** Provides the menu entries that act on machines, and the dialog that those entries open. */
export function useMachineActions(supply: SupplyView) {
  const t = useTexts('supplies');
  const [open, setOpen] = useState<Open | null>(null);
  const close = () => setOpen(null);
  const { supplyId } = supply;
  const MachineDialog = open?.step === 'correct' ? CorrectionDialog : ColumnsDialog;
  return {
    machineEntries(machine: SuppliedMachineView): MenuEntry[] {
      const common = this.entries([machine], 'one');
      if (machine.state === 'ended' || !takesMachines(supply)) return common;
      const canAnswer = machine.unanswered.length > 0 || machine.columns.some(({ series }) => series === null);
      const answer = { label: t('columns'), onAction: () => setOpen({ step: 'answer', machine }) };
      const correct = { label: t('correct'), onAction: () => setOpen({ step: 'correct', machine }) };
      return [...(canAnswer ? [answer] : []), correct, ...common];
    },
    answer: (machine: SuppliedMachineView) => setOpen({ step: 'answer', machine }),
    /**
     * Returns the menu entries that apply to at least one of the chosen machines.
     * `scope` selects the wording of the labels.
     */
    entries(chosen: readonly SuppliedMachineView[], scope: 'one' | 'all'): MenuEntry[] {
      const names = scope === 'all' ? undefined : chosen.map(({ name }) => name);
      const sent = { label: t('sent'), onAction: () => setOpen({ step: 'sent', machines: names }) };
      const unconfirmed = chosen.filter(steps.end).reduce((sum, machine) => sum + machine.unconfirmed, 0);
      const actions = (Object.keys(steps) as Step[]).flatMap((step) => {
        const machines = chosen.filter(steps[step]).map(({ name }) => name);
        const onAction = () => setOpen({ step, machines, unconfirmed });
        return machines.length === 0 ? [] : { id: step, label: t(`${step}.${scope}`), danger: step === 'end', onAction };
      });
      return chosen.length === 0 ? [] : [sent, ...actions];
    },
    dialog:
      open !== null && 'machine' in open ? (
        <MachineDialog supply={supply} machine={open.machine} onClose={close} />
      ) : open?.step === 'sent' ? (
        <SentDialog supply={supplyId} machines={open.machines} onClose={close} />
      ) : (
        open && <StepDialog supply={supplyId} cadence={supply.template.cadence} {...open} onClose={close} />
      ),
  };
}

interface StepProps {
  readonly supply: string;
  readonly step: Step;
  readonly cadence: SupplyView['template']['cadence'];
  readonly machines: string[];
  /** How many periods of these machines the maker has not confirmed. */
  readonly unconfirmed: number;
  readonly onClose: () => void;
}

function StepDialog({ step, cadence, unconfirmed, onClose, ...request }: StepProps) {
  const localize = useLocalizedText();
  const t = useTexts('supplies');
  const [withPaused, setWithPaused] = useState(false);
  const { machines } = request;
  const confirm = () => {
    if (step === 'pause') return call('supply.pause', request);
    if (step === 'end') return call('supply.end', request);
    if (step === 'resume') return call('supply.resume', { ...request, withPaused });
    return call('supply.revise', { ...request, isOn: step === 'revise' });
  };
  return (
    <ConfirmDialog
      isOpen
      danger={step === 'end'}
      title={t(`${step}.title`, { count: machines.length, machine: machines[0] })}
      confirmLabel={t(`${step}.one`)}
      onConfirm={confirm}
      onClose={onClose}
    >
      {step !== 'pause' && step !== 'resume' && t(`${step}.text`)}
      {step === 'pause' && localize(pauseNote(cadence, Date.now()))}
      {step === 'resume' && (
        <Checkbox isSelected={withPaused} onChange={setWithPaused} help={t('resume.paused.help')}>
          {t('resume.paused')}
        </Checkbox>
      )}
      {step === 'end' && unconfirmed > 0 && ` ${t('end.unconfirmed', { count: unconfirmed })}`}
    </ConfirmDialog>
  );
}

export function SuppliedMachines({ supply, steering }: { readonly supply: SupplyView; readonly steering: Steering }) {
  const t = useTexts('supplies');
  const ofFleets = useTexts('fleets');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const menu = (machine: SuppliedMachineView) => (
    <Menu label={ofFleets('machine.more', { machine: machine.name })} items={steering.machineEntries(machine)} />
  );
  const columns: DataColumn<SuppliedMachineView>[] = [
    { header: ofFleets('machine'), cell: ({ name, source }) => <TitleCell title={name}>{source}</TitleCell> },
    { header: t('state'), width: '2fr', cell: (machine) => <MachineState machine={machine} /> },
    {
      header: t('series'),
      secondary: true,
      cell: (machine) => [...new Set(machine.columns.flatMap(({ series }) => series ?? []))].join(', '),
    },
    { header: t('last'), cell: ({ lastDeliveryMs }) => <DeliveryTime ms={lastDeliveryMs} /> },
    { header: t('next'), secondary: true, cell: ({ nextDeliveryMs }) => <DeliveryTime ms={nextDeliveryMs} /> },
    { header: ofFleets('more.column'), width: '2.25rem', align: 'end', cell: menu },
  ];
  return (
    <>
      <div>
        <SearchField label={ofFleets('search')} value={search} onChange={setSearch} />
      </div>
      <div className={styles.list}>
        <DataTable
          label={t('machines')}
          columns={columns}
          rows={supply.machines.filter(({ name, source }) => matches(search, name, source))}
          rowKey={({ name }) => name}
          onOpen={({ listingId }) => navigate(suppliedMachineRoute(supply.supplyId, listingId))}
          empty={<EmptyState icon={<Factory />} title={ofFleets('noMatch')} text={t('noMatch.text')} />}
        />
      </div>
    </>
  );
}

export function DeliveryTime({ ms }: { readonly ms: number | null }) {
  return ms === null ? '–' : <Time ms={ms} />;
}

function MachineState({ machine: { machineState, refused, uncorrected } }: { readonly machine: SuppliedMachineView }) {
  const t = useTexts('supplies');
  const localize = useLocalizedText();
  // A notice above the list asks for a missing consent.
  const isClear = isWorking(machineState) || ['paused', 'ended', 'needs-consent'].includes(machineState.state);
  const lines = [...(isClear ? [] : [machineState.why]), ...uncorrected].map(localize);
  if (refused > 0) lines.push(t('refusedPeriods', { count: refused }));
  return (
    <>
      <MachineBadge state={machineState} />
      {lines.length > 0 && <Hint>{lines.join(' ')}</Hint>}
    </>
  );
}
