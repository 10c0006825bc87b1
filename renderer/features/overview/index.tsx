/**
 * The Overview, the first screen for the operator of a network. It shows the network's health, key figures, pending decisions and backups.
 * The most urgent action gets the primary button.
 */

import { Play } from 'lucide-react';
import type { ReactNode } from 'react';
import type { Finding } from '../../../core/network/operations/network-health.ts';
import type { ApplicationView } from '../../../core/network/operations/operator-views.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Amount, Button, ErrorPanel, Figures, LinkButton, Notice, Page, PageHeader, Stack, TaskProgress } from '../../ui/index.ts';
import { Invite } from '../members/invite.tsx';
import { isWaiting } from '../members/waiting.ts';
import { Health } from '../network/health.tsx';
import { isUp, useOwnNetwork, WhileRunning } from '../network/network-choice.tsx';
import { useNetworkHealth } from '../network/use-health.ts';
import { WebhookSection } from '../network/webhook.tsx';
import { ChainReaders } from '../node/chain-readers.tsx';
import { CompanyTable } from '../node/company-table.tsx';
import { DiskForecast } from '../node/disk-forecast.tsx';
import { LoneAddress } from '../node/lone-address.tsx';
import { NodeChanges } from '../node/node-changes.tsx';
import { useIsAlone, useNodeStatus } from '../node/node-status.ts';
import { type Month, monthName, totalOf } from '../settlement/statement.ts';
import { QuotaWarning } from '../storage/quotas.tsx';
import { CheckpointSteps } from '../validators/checkpoint.tsx';
import { Backup } from './backup.tsx';
import { LastDay } from './last-day.tsx';
import { PowerMenu } from './power-menu.tsx';
import { ScheduleWarning } from './schedule.tsx';

export default function Overview() {
  const t = useTexts('overview');
  const { network, choice } = useOwnNetwork();
  if (network?.stage === 'ready') return <NetworkOverview key={network.id} network={network} choice={choice} />;
  return (
    <Page>
      <PageHeader
        title={t('title')}
        actions={
          network && (
            <>
              {choice}
              <PowerMenu network={network} />
            </>
          )
        }
      />
      <WhileRunning network={network}>{() => null}</WhileRunning>
    </Page>
  );
}

function NetworkOverview({ network, choice }: { readonly network: OwnNetworkView; readonly choice: ReactNode }) {
  const t = useTexts('overview');
  const { id: networkId, state } = network;
  const starting = useTask('ownNetwork.start');
  const whenUp = { enabled: isUp(network) && state !== 'starting' };
  const { reach, hasNodes } = useCall('ownNetwork.file', { networkId }).data ?? {};
  const isAlone = useIsAlone(network);
  const members = useCall('ownNetwork.applications', { networkId }, whenUp).data;
  const months = useCall('ownNetwork.settlement', { networkId }, whenUp).data;
  const services = useCall('app.services', {}).data ?? [];
  // An approved change of the nodes publishes its own checkpoint (the block from which members verify the chain), so the manual steps for
  // that are hidden meanwhile.
  const isChanging = useNodeStatus(network).data?.changes.some(({ isApproved }) => isApproved);
  const findings = useNetworkHealth(network, whenUp).data?.findings ?? [];
  const authorityRuns = services.some((service) => service.id === `pkg-${networkId}` && service.state === 'running');
  const failing = services.filter((service) => service.belongsTo === networkId && service.state === 'failing');
  const pending = members?.filter(isWaiting) ?? [];
  const unsettled = months?.findLast(({ isOver, lines }) => isOver && lines.some(({ isSettled }) => !isSettled))?.month;
  const due = { start: state !== 'running', review: pending.length > 0, settle: unsettled, invite: reach, backup: true };
  const next = Object.entries(due).find(([, isDue]) => isDue)?.[0];
  const kindOf = (step: keyof typeof due) => (step === next ? 'primary' : 'secondary');
  return (
    <Page>
      <PageHeader
        title={t('title')}
        lead={
          reach === undefined || (network.isNode && !isAlone)
            ? network.name
            : t(reach === null ? 'local' : 'shared', { name: network.name, host: reach?.host })
        }
        actions={
          <>
            {choice}
            {state === 'partly-running' && (
              <Button kind="primary" icon={<Play />} busy={starting.running} onPress={() => starting.start({ networkId })}>
                {t('startAll')}
              </Button>
            )}
            <Invite networkId={networkId} kind={kindOf('invite')} />
            <PowerMenu network={network} />
          </>
        }
      />
      <Stack gap={4}>
        <ScheduleWarning networkId={networkId} />
        <WhileRunning network={network}>
          {() => (
            <>
              <Health network={network} />
              <NodeChanges network={network} />
              {!isChanging && <CheckpointSteps networkId={network.id} />}
              {failing.map(({ id, error }) => (
                <ErrorPanel key={id} error={error} compact />
              ))}
              <TaskProgress task={starting} />
              <QuotaWarning networkId={networkId} action={<LinkButton to="/storage">{t('toStorage')}</LinkButton>} />
              <NetworkFigures networkId={networkId} members={members} months={months} />
              <Decisions pending={pending} unsettled={unsettled} kind={{ review: kindOf('review'), settle: kindOf('settle') }} />
              {network.isNode && isAlone === false && <CompanyTable network={network} />}
              {hasNodes && isAlone && <LoneAddress network={network} />}
              {network.isNode && <DiskForecast network={network} />}
              {network.isNode && <ChainReaders network={network} />}
            </>
          )}
        </WhileRunning>
        <Backup network={network} kind={kindOf('backup')} />
        {network.lastBackupAtMs !== null && <MaintenanceNotice finding={findings.find(({ code }) => code === 'backup-outdated')} />}
        {whenUp.enabled && <LastDay network={network} />}
        {authorityRuns && <WebhookSection networkId={networkId} />}
        <MaintenanceNotice finding={findings.find(({ code }) => code === 'development-keys')} />
      </Stack>
    </Page>
  );
}

function MaintenanceNotice({ finding }: { readonly finding: Finding | undefined }) {
  const localize = useLocalizedText();
  if (finding === undefined) return null;
  return (
    <Notice kind={finding.severity === 'info' ? 'info' : 'warning'} title={localize(finding.what)}>
      {localize(finding.remedy)}
    </Notice>
  );
}

interface DecisionsProps {
  readonly pending: readonly ApplicationView[];
  readonly unsettled: string | undefined;
  readonly kind: Readonly<Record<'review' | 'settle', 'primary' | 'secondary'>>;
}

function Decisions({ pending, unsettled, kind }: DecisionsProps) {
  const t = useTexts('overview');
  const ofMembers = pending.some(({ requestedRoleState }) => requestedRoleState === 'pending') ? 'review.roles' : 'review.names';
  const language = useLanguage();
  return (
    <>
      {pending.length > 0 && (
        <Notice
          kind="warning"
          title={t('pending', { count: pending.length })}
          action={
            <LinkButton to="/members" kind={kind.review}>
              {t('review')}
            </LinkButton>
          }
        >
          {t(pending.some(({ state }) => state === 'pending') ? 'review.text' : ofMembers)}
        </Notice>
      )}
      {unsettled !== undefined && (
        <Notice
          kind="warning"
          title={t('unsettled', { month: monthName(unsettled, language) })}
          action={
            <LinkButton to={`/settlement/${unsettled}`} kind={kind.settle}>
              {t('settle')}
            </LinkButton>
          }
        >
          {t('settle.text')}
        </Notice>
      )}
    </>
  );
}

interface FiguresProps {
  readonly networkId: string;
  readonly members: readonly ApplicationView[] | undefined;
  readonly months: readonly Month[] | undefined;
}

/** The key figures. Each links to the screen with its details. An unknown figure appears as a dash. */
function NetworkFigures({ networkId, members, months }: FiguresProps) {
  const t = useTexts('overview');
  const validators = useCall('ownNetwork.validators', { networkId }).data?.groups.flat();
  const storage = useCall('ownNetwork.proxies', { networkId }).data?.filter(({ retired }) => !retired);
  const figures = {
    members: members?.filter(({ state }) => state === 'approved').length,
    validators: validators && t('of', { some: validators.filter(({ state }) => state === 'running').length, all: validators.length }),
    storage: storage && t('of', { some: storage.filter(({ reachable }) => reachable).length, all: storage.length }),
    settlement: months && <Amount wei={totalOf(months.find(({ isOver }) => !isOver)?.lines ?? [], 'sold')} />,
  };
  const items = Object.entries(figures).map(([screen, value]) => ({ label: t(`figure.${screen}`), value, to: `/${screen}` }));
  return <Figures label={t('figures')} items={items} />;
}
