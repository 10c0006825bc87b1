/**
 * The detail pane of a supply, in which a customer sends its machines' readings to their maker's fleet.
 * It shows the customer's next step, the machines, and what the maker asks for.
 */

import { Cable, Factory, Plus } from 'lucide-react';
import { useState } from 'react';
import { secondUseNote, supplyProblems } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { countStates } from '../../../core/platform/operations/machine-state.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { useIsSample } from '../../app/trader.ts';
import { Badge, Button, DetailPane, EmptyState, ErrorPanel, KeyValueList, LinkButton, Menu, Notice, Stack, Tabs } from '../../ui/index.ts';
import { SERIES_REFRESH_MS } from '../feeds/series-picker.tsx';
import { StateCountsBadge } from '../fleets/fleet-badge.tsx';
import { KeepRunning } from '../listings/keep-running.tsx';
import { MissingRole } from '../roles/add-role.tsx';
import { Joining } from '../shares/invitation-detail.tsx';
import { useSinceBackup } from '../shares/since-backup.tsx';
import { isSupplyDue, takesMachines, useHandOver } from '../shares/use-shares.ts';
import { useSupplyFacts } from './facts.tsx';
import { useGatewayEntries } from './gateway-entries.ts';
import { KeyDownload } from './key-download.tsx';
import { AddMachineDialog } from './machine-dialogs.tsx';
import { RecordsQuestion } from './records-question.tsx';
import { SentPeriods } from './sent-dialog.tsx';
import { StatusQuestion, StatusSwitch, type SupplyProps } from './status-consent.tsx';
import { type Steering, SuppliedMachines, useMachineActions } from './supplied-machines.tsx';
import { UnattendedSending } from './unattended-sending.tsx';

/** Shows the state of a supply. The badge is green only if every machine works, apart from those that were ended. */
export function SupplyBadge({ supply }: SupplyProps) {
  const t = useTexts('supplies');
  const { state, machines, obstacle } = supply;
  if (!takesMachines(supply))
    return <Badge tone={state === 'taken' || state === 'needs-role' ? 'warning' : 'neutral'}>{t(`state.${state}`)}</Badge>;
  if (obstacle !== null || isSupplyDue(supply)) return <Badge tone="warning">{t(obstacle === null ? 'state.due' : 'state.blocked')}</Badge>;
  if (supply.machinesElsewhere > 0 && machines.every((machine) => machine.state === 'ended')) return <Badge>{t('state.elsewhere')}</Badge>;
  return <StateCountsBadge counts={countStates(machines)} />;
}

export function SupplyDetail({ supply, onClose }: SupplyProps & { readonly onClose: () => void }) {
  const t = useTexts('supplies');
  const [tab, setTab] = useState('machines');
  const [isAdding, setAdding] = useState(false);
  const steering = useMachineActions(supply);
  const { fleet, from, machines } = supply;
  const isSample = useIsSample();
  const isOpen = takesMachines(supply);
  // Poll the sources until the first machine is added, because a new source becomes usable only when its first readings arrive.
  const sources = useCall('source.list', {}, { enabled: isOpen, ...(machines.length === 0 && { everyMs: SERIES_REFRESH_MS }) });
  const usable = sources.data?.filter(({ series }) => series > 0).map(({ name }) => name) ?? [];
  const forAll = [...useGatewayEntries(supply), ...steering.entries(machines, 'all')];
  const actions = (
    <>
      {isOpen && usable.length > 0 && (
        <Button kind="primary" icon={<Plus />} onPress={() => setAdding(true)}>
          {t('add')}
        </Button>
      )}
      {forAll.length > 0 && <Menu label={t('more')} items={forAll} />}
    </>
  );
  const empty = isOpen && sources.data && (
    <NoMachines supply={supply} hasSource={sources.data.length > 0} hasReadings={usable.length > 0} />
  );
  const list = machines.length > 0 ? <SuppliedMachines supply={supply} steering={steering} /> : empty;
  const lead = t('of', { name: from ?? t('maker') });
  return (
    <DetailPane wide title={fleet} badge={<SupplyBadge supply={supply} />} lead={lead} actions={actions} onClose={onClose}>
      <ErrorPanel error={supply.obstacle ?? sources.error} compact />
      <StateNotice supply={supply} />
      <KeyDownload supply={supply} />
      {isOpen && <Questions supply={supply} steering={steering} />}
      <RecordsQuestion supply={supply} />
      <StatusQuestion supply={supply} />
      {isOpen && !isSample && <UnattendedSending supply={supply} />}
      <Tabs
        label={t('fleet')}
        selected={tab}
        onSelect={setTab}
        tabs={[
          { id: 'machines', label: t('machines'), count: machines.length, fills: true, content: list },
          { id: 'history', label: t('history'), content: <SentPeriods selection={{ supply: supply.supplyId, machines: undefined }} /> },
          { id: 'details', label: t('details'), content: <Details supply={supply} /> },
        ]}
      />
      {isAdding && <AddMachineDialog supply={supply} sources={usable} onClose={() => setAdding(false)} />}
      {steering.dialog}
    </DetailPane>
  );
}

function NoMachines({ supply, hasSource, hasReadings }: SupplyProps & { readonly hasSource: boolean; readonly hasReadings: boolean }) {
  const t = useTexts('supplies');
  const ofFeeds = useTexts('feeds');
  const title = supply.machinesElsewhere > 0 ? t('empty.here') : undefined;
  if (hasReadings) return <EmptyState icon={<Factory />} title={title ?? t('empty')} text={t('empty.text')} />;
  const step = hasSource ? 'noReadings' : 'noSource';
  const action = (
    <LinkButton to={hasSource ? '/feeds' : '/feeds/new-source'} kind="primary">
      {hasSource ? t('noReadings.show') : ofFeeds('source.add')}
    </LinkButton>
  );
  return <EmptyState icon={<Cable />} title={title ?? t(step)} text={t(`${step}.text`)} action={action} />;
}

function StateNotice({ supply: { state, hasSecondUse } }: SupplyProps) {
  const t = useTexts('supplies');
  const localize = useLocalizedText();
  const handOverError = useHandOver();
  if (state === 'joining') return <Joining />;
  if (state === 'needs-role') return <MissingRole wanted="owner" />;
  if (state === 'delegated') return handOverError ? <ErrorPanel error={handOverError} compact /> : <Notice>{t('preparing')}</Notice>;
  const problem = supplyProblems[state];
  if (problem === undefined) return hasSecondUse && <Notice kind="warning">{localize(secondUseNote)}</Notice>;
  return (
    <Notice kind="warning" title={localize(problem.what)}>
      {localize(problem.remedy)}
    </Notice>
  );
}

/**
 * Asks for a pending decision of the customer: confirming the machines after a restore, or responding to columns that the maker has added.
 */
export function Questions({ supply: { supplyId, machines }, steering }: SupplyProps & { readonly steering: Steering }) {
  const t = useTexts('supplies');
  const confirming = useAction('supply.confirm');
  const { sinceBackup, field } = useSinceBackup(machines);
  const asked = machines.find(({ unanswered }) => unanswered.length > 0);
  if (machines.some(({ state }) => state === 'restored')) {
    const confirm = (
      <Button busy={confirming.running} onPress={() => confirming.start({ supply: supplyId, sinceBackup })}>
        {t('restored.confirm')}
      </Button>
    );
    return (
      <>
        <Notice kind="warning" action={confirm}>
          {t('restored')}
        </Notice>
        {field}
        <ErrorPanel error={confirming.error} compact />
      </>
    );
  }
  if (asked === undefined) return null;
  const answer = <Button onPress={() => steering.answer(asked)}>{t('asked.answer', { machine: asked.name })}</Button>;
  return (
    <Notice kind="warning" action={answer}>
      {t('asked', { columns: asked.unanswered.join(', ') })}
    </Notice>
  );
}

function Details({ supply }: SupplyProps) {
  const t = useTexts('supplies');
  const asked = useSupplyFacts().asked(supply);
  return (
    <Stack gap={5}>
      <KeyValueList items={[supply.invitee !== null && { label: t('invitee'), value: supply.invitee }, ...asked]} />
      {takesMachines(supply) && supply.machines.length > 0 && <StatusSwitch supply={supply} />}
      {takesMachines(supply) && <KeepRunning />}
    </Stack>
  );
}
