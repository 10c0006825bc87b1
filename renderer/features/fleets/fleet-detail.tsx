/**
 * The detail pane of a fleet, which collects the readings of many similar machines in one table. Its tabs show the machines, the invited
 * customers who own them, the readings, and details such as the template that defines the table's columns.
 */

import { Plus, UserPlus } from 'lucide-react';
import { useState } from 'react';
import { type FleetView, fleetOnChain, recordedPeriodsNote, replacedPeriodsNote } from '../../../core/features/fleets/operations/fleets.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts, useUsesCoins } from '../../app/texts.ts';
import { useIsSample } from '../../app/trader.ts';
import { columnName } from '../../model/column-name.ts';
import { localDecimal } from '../../model/figures.ts';
import {
  Amount,
  Button,
  ButtonRow,
  ConfirmDialog,
  DetailPane,
  Dialog,
  ErrorPanel,
  formatCoins,
  KeyValueList,
  Menu,
  Notice,
  Query,
  Row,
  Section,
  Stack,
  Tabs,
  TaskProgress,
  Text,
  toast,
  toastError,
} from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { CustomerList, needsAttention } from '../customers/customer-list.tsx';
import { InviteDialog } from '../customers/invite-dialog.tsx';
import { useTemplateFacts } from '../feeds/template-fields.tsx';
import { Lines } from '../listings/facts.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { WebhookSection } from '../network/webhook.tsx';
import { RestartNotice } from '../restart/restart-notice.tsx';
import { Destination, DestinationDialog, SavingStatus, ShowFolder } from '../subscriptions/destination.tsx';
import { ExportDialog, ExportStatus } from '../subscriptions/export-dialog.tsx';
import { type Exporting, useExporting, useSaving } from '../subscriptions/table-holder.ts';
import { FleetViewer } from '../viewer/fleet-viewer.tsx';
import { AddColumnDialog, CheckColumnsDialog } from './add-column.tsx';
import { useMachineDialogs } from './add-machine.tsx';
import { FleetBadge } from './fleet-badge.tsx';
import { LimitsDialog } from './limits-dialog.tsx';
import { MachineList } from './machine-list.tsx';

interface FleetProps {
  readonly fleet: FleetView;
  readonly onClose: () => void;
}

/** `error` is set if the last reload failed, so `fleet` may be out of date. */
export function FleetDetail({ fleet, error, onClose }: FleetProps & { readonly error: Error | null }) {
  const t = useTexts('fleets');
  const ofSubscriptions = useTexts('subscriptions');
  const ofCustomers = useTexts('customers');
  const language = useLanguage();
  const [tab, setTab] = useState('machines');
  const [isInviting, setInviting] = useState(false);
  const customers = useCall('customer.list', { name: fleet.name });
  const troubled = customers.data?.filter(needsAttention).length ?? 0;
  const isByInvitation = fleet.machines.every(({ customer }) => customer !== null);
  const exporting = useExporting(fleet);
  const dialogs = useMachineDialogs(fleet);
  const deliveries = ofSubscriptions('deliveries.count', { count: fleet.paid });
  const withCost = (
    <>
      {deliveries} · <Amount wei={fleet.spent} />
      {fleet.budget !== '0' &&
        ` · ${t('budgets', { sum: formatCoins(fleet.budget, language), left: formatCoins(fleet.budgetLeft, language) })}`}
    </>
  );
  const lead = useUsesCoins() ? withCost : deliveries;
  const actions = (
    <>
      <Button kind={isByInvitation ? 'primary' : 'secondary'} icon={<UserPlus />} onPress={() => setInviting(true)}>
        {ofCustomers('invite')}
      </Button>
      <Button kind={isByInvitation ? 'secondary' : 'primary'} icon={<Plus />} onPress={dialogs.add}>
        {t('add')}
      </Button>
      <ShowFolder holder={fleet} />
      <FleetMenu fleet={fleet} exporting={exporting} onClose={onClose} />
    </>
  );
  const machines = <MachineList fleet={fleet} dialogs={dialogs} />;
  const customerList = <Query result={customers}>{(all) => <CustomerList fleet={fleet.name} customers={all} />}</Query>;
  return (
    <DetailPane wide title={fleet.name} badge={<FleetBadge fleet={fleet} />} lead={lead} actions={actions} onClose={onClose}>
      <ErrorPanel error={error} compact />
      <ExportStatus exporting={exporting} />
      {troubled > 0 && tab !== 'customers' && (
        <Notice kind="warning" action={<Button onPress={() => setTab('customers')}>{ofCustomers('show')}</Button>}>
          {ofCustomers('attention', { count: troubled })}
        </Notice>
      )}
      <Tabs
        label={t('fleet')}
        selected={tab}
        onSelect={setTab}
        tabs={[
          { id: 'machines', label: t('machines'), count: fleet.machineCount, fills: true, content: machines },
          { id: 'customers', label: ofCustomers('title'), count: customers.data?.length ?? 0, fills: true, content: customerList },
          { id: 'readings', label: t('readings'), content: <FleetViewer fleet={fleet} /> },
          { id: 'details', label: t('details'), content: <Details fleet={fleet} /> },
        ]}
      />
      {dialogs.element}
      {isInviting && <InviteDialog fleet={fleet.name} onInvited={() => setTab('customers')} onClose={() => setInviting(false)} />}
    </DetailPane>
  );
}

function FleetMenu({ fleet, exporting, onClose }: FleetProps & { readonly exporting: Exporting }) {
  const t = useTexts('fleets');
  const ofSubscriptions = useTexts('subscriptions');
  const ofMachines = useTexts('fleet-machines');
  const [open, setOpen] = useState<'limits' | 'webhook' | 'export' | 'into' | 'dissolve' | null>(null);
  const close = () => setOpen(null);
  const { name } = fleet;
  const saveTemplate = async () => {
    if ((await call('fleet.saveTemplate', { name })) !== null) toast({ text: t('template.saved'), kind: 'success' });
  };
  return (
    <>
      <Menu
        label={t('more')}
        items={[
          { label: ofMachines('limits'), isDisabled: fleet.limits.length === 0, onAction: () => setOpen('limits') },
          { label: ofMachines('webhook'), onAction: () => setOpen('webhook') },
          { label: t('template.save'), onAction: () => void saveTemplate().catch(toastError) },
          { label: ofSubscriptions('export'), isDisabled: exporting.running, onAction: () => setOpen('export') },
          { label: ofSubscriptions('into.other'), onAction: () => setOpen('into') },
          { label: t('dissolve'), danger: true, onAction: () => setOpen('dissolve') },
        ]}
      />
      {open === 'limits' && <LimitsDialog fleet={fleet} onClose={close} />}
      <Dialog isOpen={open === 'webhook'} title={ofMachines('webhook')} onClose={close}>
        <WebhookSection />
      </Dialog>
      {open === 'export' && <ExportDialog holder={fleet} exporting={exporting} onClose={close} />}
      {open === 'into' && <DestinationDialog holder={fleet} onClose={close} />}
      <ConfirmDialog
        isOpen={open === 'dissolve'}
        onClose={close}
        title={t('dissolve.title')}
        confirmLabel={t('dissolve')}
        danger
        onConfirm={() => call('fleet.dissolve', { name }).then(onClose)}
      >
        {t('dissolve.text')}
      </ConfirmDialog>
    </>
  );
}

function Details({ fleet }: { readonly fleet: FleetView }) {
  const t = useTexts('fleets');
  const localize = useLocalizedText();
  const saving = useSaving(fleet);
  const isSample = useIsSample();
  return (
    <Stack gap={5}>
      <SavingStatus saving={saving} />
      <Destination holder={fleet} saving={saving} />
      <KeepRunning />
      {!isSample && <RestartNotice work="receiving" />}
      <TemplateSection fleet={fleet} />
      {!fleet.recordsPeriods && <ReplacedPeriods fleet={fleet} />}
      <Section title={t('onChain')} gap={3}>
        <Text>{localize(fleetOnChain)}</Text>
        <RecordedPeriods fleet={fleet} />
      </Section>
    </Stack>
  );
}

function TemplateSection({ fleet }: { readonly fleet: FleetView }) {
  const { template, checkColumns } = fleet;
  const [open, setOpen] = useState<'column' | 'checks' | null>(null);
  const close = () => setOpen(null);
  const t = useTexts('fleets');
  const language = useLanguage();
  const factsOf = useTemplateFacts();
  const lines = template.columns.map((column) => {
    const range = template.promise.between.find(({ title }) => title === column.title);
    const name = column.optional ? t('template.optional', { column: columnName(column) }) : columnName(column);
    if (range === undefined) return name;
    return t('template.range', {
      column: name,
      low: localDecimal(range.low, language),
      high: localDecimal(range.high, language),
    });
  });
  return (
    <Section title={t('template')} gap={3}>
      <KeyValueList
        items={[
          { label: t('template.columns'), value: <Lines lines={lines} /> },
          ...factsOf(template),
          checkColumns && { label: t('checks'), value: 'template_check, template_reason' },
        ]}
      />
      <Row wrap>
        <Button size="small" onPress={() => setOpen('column')}>
          {t('column.add')}
        </Button>
        {!checkColumns && (
          <Button size="small" onPress={() => setOpen('checks')}>
            {t('checks.add')}
          </Button>
        )}
      </Row>
      {open === 'column' && <AddColumnDialog fleet={fleet} onClose={close} />}
      {open === 'checks' && <CheckColumnsDialog fleet={fleet} onClose={close} />}
    </Section>
  );
}

/** Lets a maker choose whether each period of its invited machines is recorded on the chain. */
function RecordedPeriods({ fleet }: { readonly fleet: FleetView }) {
  const t = useTexts('fleets');
  const localize = useLocalizedText();
  const saving = useSaving(fleet);
  const [isOpen, setOpen] = useState(false);
  const { name, recordsPeriods } = fleet;
  const label = t(recordsPeriods ? 'records.stop' : 'records.start');
  const change = () => saving.run({ name, recordsPeriods: !recordsPeriods });
  return (
    <>
      {recordsPeriods && <Text>{localize(recordedPeriodsNote)}</Text>}
      <ButtonRow size="small" onPress={() => setOpen(true)}>
        {label}
      </ButtonRow>
      {isOpen && (
        <DecisionDialog title={label} confirmLabel={t('records.confirm')} onConfirm={change} onClose={() => setOpen(false)}>
          {saving.running && <TaskProgress task={saving} />}
          <Text>{recordsPeriods ? t('records.stop.text') : localize(recordedPeriodsNote)}</Text>
        </DecisionDialog>
      )}
    </>
  );
}

/** Lets a maker choose whether late or corrected readings of its invited machines replace their period in the table. */
function ReplacedPeriods({ fleet }: { readonly fleet: FleetView }) {
  const t = useTexts('fleets');
  const localize = useLocalizedText();
  const saving = useSaving(fleet);
  const [isOpen, setOpen] = useState(false);
  const { name, replacesPeriods } = fleet;
  const label = t(replacesPeriods ? 'replaces.stop' : 'replaces.start');
  const change = () => saving.run({ name, replacesPeriods: !replacesPeriods });
  return (
    <Section title={t('replaces')} gap={3}>
      <Text>{t(replacesPeriods ? 'replaces.on' : 'replaces.off')}</Text>
      <ButtonRow size="small" onPress={() => setOpen(true)}>
        {label}
      </ButtonRow>
      {isOpen && (
        <DecisionDialog title={label} confirmLabel={t('records.confirm')} onConfirm={change} onClose={() => setOpen(false)}>
          {saving.running && <TaskProgress task={saving} />}
          <Text>{replacesPeriods ? t('replaces.off') : localize(replacedPeriodsNote)}</Text>
        </DecisionDialog>
      )}
    </Section>
  );
}
