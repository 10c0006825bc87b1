/**
 * The detail pane of one machine in a maker's fleet: its latest values, its chart with the limits, and its alarms.
 * The subscription that receives the machine's data has no page of its own, so its periods, terms and actions are here too.
 */
import { Pencil, SlidersHorizontal } from 'lucide-react';
import { useState } from 'react';
import { Link } from 'wouter';
import { isExtreme } from '../../../core/features/feeds/rules/template.ts';
import type { FleetMachineView, FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import { useCall, useTask } from '../../api/client.ts';
import { fleetRoute } from '../../app/item-routes.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, DetailPane, ErrorPanel, Figures, Hint, Notice, Stack, type TabContent, Tabs } from '../../ui/index.ts';
import { REFRESH_MS } from '../shares/use-shares.ts';
import { SubscriptionActions, SubscriptionFacts, SubscriptionNotices, SubscriptionPeriods } from '../subscriptions/subscription-detail.tsx';
import { MachineViewer } from '../viewer/fleet-viewer.tsx';
import { AlarmNotice, AlarmTable } from './alarms.tsx';
import { DescribeDialog } from './describe-dialog.tsx';
import { LatestValue } from './latest-value.tsx';
import { findLimits } from './limits.ts';
import { LimitsDialog } from './limits-dialog.tsx';
import { MachineFacts } from './machine-facts.tsx';
import { MachineBadge, MachineNotice } from './machine-state.tsx';

interface MachineProps {
  readonly fleet: FleetView;
  readonly machine: FleetMachineView;
}

/** More would push the chart out of sight. The tab of the alarms has all of them. */
const ALARM_NOTICES_MAX = 3;

/** `error` is set if the last reload failed, so `machine` may be out of date. */
export function MachineDetail({
  fleet,
  machine,
  error,
  onClose,
}: MachineProps & { readonly error: Error | null; readonly onClose: () => void }) {
  const t = useTexts('fleet-machines');
  const ofFleets = useTexts('fleets');
  const ofListings = useTexts('listings');
  const localize = useLocalizedText();
  const [tab, setTab] = useState('readings');
  const { name, subscriptionId, machineState, alarms, heldUpBy } = machine;
  const result = useCall(
    'subscription.get',
    { subscriptionId: subscriptionId ?? '' },
    { enabled: subscriptionId !== null, everyMs: REFRESH_MS },
  );
  const tasks = { saving: useTask('subscription.into'), exporting: useTask('subscription.export') };
  const subscribed = result.data && { subscription: result.data, ...tasks };
  const isExplainedByAlarms = alarms.length > 0 && (machineState.state === 'out-of-range' || machineState.state === 'was-out-of-range');
  const obstacle = result.data?.obstacle;
  const isExplainedByObstacle = obstacle && localize(machineState.why).includes(localize(obstacle.what));
  const details = (
    <Stack gap={5}>
      <MachineFacts machine={machine} />
      {subscribed && <SubscriptionFacts {...subscribed} />}
    </Stack>
  );
  const tabs: TabContent[] = [
    { id: 'readings', label: ofFleets('readings'), content: <Readings fleet={fleet} machine={machine} /> },
    {
      id: 'alarms',
      label: t('alarms'),
      ...(alarms.length > 0 && { count: alarms.length }),
      fills: true,
      content: <AlarmTable fleet={fleet.name} machine={name} />,
    },
    ...(subscribed ? [{ id: 'periods', label: ofListings('periods'), content: <SubscriptionPeriods {...subscribed} /> }] : []),
    { id: 'details', label: t('details'), content: details },
  ];
  return (
    <DetailPane
      wide
      title={machine.displayName}
      badge={<MachineBadge state={machineState} />}
      lead={<Link to={fleetRoute(fleet.name)}>{ofFleets('machine.of', { name: fleet.name, machine: name })}</Link>}
      actions={
        <>
          <MachineSettings fleet={fleet} machine={machine} />
          {subscribed && <SubscriptionActions {...subscribed} />}
        </>
      }
      onClose={onClose}
    >
      <ErrorPanel error={error ?? result.error ?? obstacle} compact />
      {!isExplainedByAlarms && !isExplainedByObstacle && <MachineNotice state={machineState} />}
      {heldUpBy !== null && <Notice>{ofFleets('heldUp', { machine: heldUpBy })}</Notice>}
      {subscribed && <SubscriptionNotices {...subscribed} />}
      <Tabs label={ofFleets('machine')} selected={tab} onSelect={setTab} tabs={tabs} />
    </DetailPane>
  );
}

function MachineSettings({ fleet, machine }: MachineProps) {
  const t = useTexts('fleet-machines');
  const [open, setOpen] = useState<'limits' | 'describe' | null>(null);
  const close = () => setOpen(null);
  return (
    <>
      <Button icon={<SlidersHorizontal />} isDisabled={machine.limits.length === 0} onPress={() => setOpen('limits')}>
        {t('limits')}
      </Button>
      <Button icon={<Pencil />} onPress={() => setOpen('describe')}>
        {t('describe')}
      </Button>
      {open === 'limits' && <LimitsDialog fleet={fleet} machine={machine} onClose={close} />}
      {open === 'describe' && <DescribeDialog fleet={fleet.name} machine={machine} onClose={close} />}
    </>
  );
}

function Readings({ fleet, machine }: MachineProps) {
  const t = useTexts('fleet-machines');
  const { template } = fleet;
  const extremes = template.columns.filter((column) => isExtreme(template, column)).map(({ title }) => title);
  const figures = machine.latest
    .filter(({ title }) => !extremes.includes(title))
    .map((latest) => ({
      label: latest.title,
      value: <LatestValue latest={latest} limits={findLimits(template, machine.limits, latest.title)} />,
    }));
  return (
    <Stack gap={4}>
      {machine.alarms.slice(0, ALARM_NOTICES_MAX).map((alarm) => (
        <AlarmNotice key={alarm.alarmId} alarm={alarm} />
      ))}
      {figures.length > 0 && <Figures label={t('latest')} items={figures} />}
      {machine.latest.some(({ atMs }) => atMs >= (machine.lastDeliveryMs ?? 0)) && <Hint>{t('chart.behind')}</Hint>}
      <MachineViewer fleet={fleet} machine={machine} />
    </Stack>
  );
}
