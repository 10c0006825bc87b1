/**
 * Lists the customers that a machine maker has invited to its fleet, the table that collects their machines' readings. Each row shows the
 * invitation's state, the customer's machines, and a menu of actions. Customers who need the maker's attention come first.
 */

import { Users } from 'lucide-react';
import { useState } from 'react';
import type { CustomerMachineView, CustomerView } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { machineStateLabels } from '../../../core/platform/operations/machine-state.ts';
import { call } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Badge,
  ConfirmDialog,
  type DataColumn,
  DataTable,
  EmptyState,
  ErrorPanel,
  Hint,
  Menu,
  matches,
  SearchField,
  Stack,
  Text,
  TitleCell,
  toastError,
} from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import styles from '../fleets/machine-list.module.css';
import { InviteDialog, LimitField, MakerCode } from './invite-dialog.tsx';
import { MembershipDialog } from './membership-dialog.tsx';

type Step = 'save' | 'limit' | 'again' | 'withdraw' | 'membership';

/** Whether somebody tried to use the customer's invitation a second time, or one of its machines was refused. */
export function needsAttention({ state, secondUses, machines }: CustomerView): boolean {
  return state !== 'withdrawn' && (secondUses.length > 0 || machines.some((machine) => machine.state === 'refused'));
}

export function CustomerList({ fleet, customers }: { readonly fleet: string; readonly customers: readonly CustomerView[] }) {
  const t = useTexts('customers');
  const [search, setSearch] = useState('');
  const [open, setOpen] = useState<{ readonly step: Step; readonly customer: CustomerView } | null>(null);
  const [first] = customers;
  if (first === undefined) return <EmptyState icon={<Users />} title={t('empty')} text={t('empty.text')} />;
  const offerRevocation = (customer: CustomerView) => {
    if (customer.bound !== null) setOpen({ step: 'membership', customer });
  };
  // A dialog closes only itself, because it may have opened the next one.
  const close = () => setOpen((current) => (current === open ? null : current));
  const menu = (view: CustomerView) => {
    const { customer, state, machines } = view;
    const steps: Step[] = state === 'withdrawn' ? ['again', 'membership'] : ['save', 'limit', 'again', 'withdraw'];
    const removed = machines.filter((machine) => machine.state === 'removed');
    const items = [
      ...removed.map(({ name: machine }) => ({
        id: `readmit ${machine}`,
        label: t('readmit', { machine }),
        onAction: () => void call('customer.readmit', { name: fleet, customer, machine }).catch(toastError),
      })),
      ...steps.map((step) => ({
        id: step,
        label: t(`step.${step}`),
        danger: step === 'withdraw',
        onAction: () => setOpen({ step, customer: view }),
      })),
    ];
    return <Menu label={t('more', { name: customer })} items={items} />;
  };
  const columns: DataColumn<CustomerView>[] = [
    {
      header: t('customer'),
      cell: ({ customer, machinesMax, versions }) => (
        <TitleCell title={customer}>
          {[...versions.map((version) => t('version', { version })), t('limit.of', { count: machinesMax })].join(' · ')}
        </TitleCell>
      ),
    },
    { header: t('state'), cell: (customer) => <CustomerState customer={customer} /> },
    {
      header: t('machines'),
      width: '2fr',
      cell: ({ machines }) => (machines.length === 0 ? '–' : machines.map((each) => <Machine key={each.name} machine={each} />)),
    },
    { header: t('more.column'), width: '2.25rem', align: 'end', cell: menu },
  ];
  const rows = customers
    .filter(({ customer, machines }) => matches(search, customer, ...machines.map(({ name }) => name)))
    .sort((left, right) => Number(needsAttention(right)) - Number(needsAttention(left)));
  const noMatch = <EmptyState icon={<Users />} title={t('noMatch')} text={t('noMatch.text')} />;
  return (
    <>
      <Stack gap={3}>
        <ErrorPanel error={customers.find(({ obstacle }) => obstacle !== null)?.obstacle} compact />
        <MakerCode code={first.code} />
        <SearchField label={t('search')} value={search} onChange={setSearch} />
      </Stack>
      <div className={styles.list}>
        <DataTable label={t('title')} columns={columns} rows={rows} rowKey={({ customer }) => customer} empty={noMatch} overscan={2} />
      </div>
      {open !== null && <StepDialog fleet={fleet} {...open} onWithdrawn={offerRevocation} onClose={close} />}
    </>
  );
}

function CustomerState({ customer: { state, secondUses } }: { readonly customer: CustomerView }) {
  const t = useTexts('customers');
  if (state === 'withdrawn' || secondUses.length === 0)
    return <Badge tone={state === 'bound' ? 'accent' : 'neutral'}>{t(`state.${state}`)}</Badge>;
  return (
    <>
      <Badge tone="warning">{t('state.contested')}</Badge>
      <Hint>{t(state === 'bound' ? 'secondUse' : 'contested')}</Hint>
    </>
  );
}

function Machine({ machine: { name, state, machineState, refusal, declined, unanswered } }: { readonly machine: CustomerMachineView }) {
  const t = useTexts('customers');
  const localize = useLocalizedText();
  const notes = [
    machineState === null ? t(`machine.${state}`) : localize(machineStateLabels[machineState.state]),
    ...(refusal === null ? [] : [localize(refusal)]),
    ...(declined.length === 0 ? [] : [t('declined', { columns: declined.join(', ') })]),
    ...(unanswered.length === 0 ? [] : [t('unanswered', { columns: unanswered.join(', ') })]),
  ];
  return (
    <Text>
      {name}{' '}
      <Text as="span" size="small" tone={refusal === null ? 'quiet' : 'warning'}>
        {notes.join(' · ')}
      </Text>
    </Text>
  );
}

interface StepProps {
  readonly fleet: string;
  readonly step: Step;
  readonly customer: CustomerView;
  readonly onWithdrawn: (customer: CustomerView) => void;
  readonly onClose: () => void;
}

function StepDialog({ fleet, step, customer: view, onWithdrawn, onClose }: StepProps) {
  const { customer, machinesMax } = view;
  const t = useTexts('customers');
  const [limit, setLimit] = useState(machinesMax);
  const request = { name: fleet, customer };
  if (step === 'save' || step === 'again')
    return <InviteDialog fleet={fleet} repeated={{ customer, again: step === 'again' }} onClose={onClose} />;
  if (step === 'membership') return <MembershipDialog customer={view} onClose={onClose} />;
  if (step === 'limit') {
    const change = () => call('customer.invite', { ...request, machinesMax: limit });
    return (
      <DecisionDialog title={customer} confirmLabel={t('limit.save')} onConfirm={Number.isNaN(limit) ? null : change} onClose={onClose}>
        <LimitField initial={machinesMax} onChange={setLimit} />
      </DecisionDialog>
    );
  }
  return (
    <ConfirmDialog
      isOpen
      danger
      title={t('withdraw.title', { name: customer })}
      confirmLabel={t('step.withdraw')}
      onConfirm={() => call('customer.withdraw', request).then(onWithdrawn)}
      onClose={onClose}
    >
      {t('withdraw.text')}
    </ConfirmDialog>
  );
}
