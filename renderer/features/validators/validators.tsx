/**
 * Shows the validator groups of a network that runs on this computer.
 * The screen shows each validator's role and how many blocks it is behind. It also shows how many validators each group can lose.
 * The operator can add, replace or remove validators, and start or stop a group.
 */

import { Play, Square, UserPlus } from 'lucide-react';
import { useState } from 'react';
import type { MemberView, ValidatorsView } from '../../../core/operations/operator-views.ts';
import type { OwnNetworkView, ServiceView } from '../../../electron/views.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  ConfirmDialog,
  Count,
  ErrorPanel,
  KeyValueList,
  Menu,
  Query,
  Row,
  Section,
  Stack,
  StateBadge,
  TaskProgress,
  Text,
} from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { Health } from '../network/health.tsx';
import styles from '../network/network.module.css';
import { ServiceBadge } from '../network/service-badge.tsx';
import { ShortTable } from '../network/short-table.tsx';
import { ChangeValidators, type WantedChange } from './change-validators.tsx';
import { CheckpointSteps } from './checkpoint.tsx';
import { Member } from './member.tsx';
import { Misbehaviour } from './misbehaviour.tsx';

export function Validators({ network }: { readonly network: OwnNetworkView }) {
  const networkId = network.id;
  const t = useTexts('network');
  const validators = useCall('ownNetwork.validators', { networkId }, { everyMs: 2_000 });
  const services = useCall('app.services', {});
  const [change, setChange] = useState<WantedChange | null>(null);
  // One process runs all validators of a node, so no group can stop alone.
  const serviceOf = (group: number) =>
    network.isNode ? undefined : services.data?.find(({ id }) => id === `validator-${networkId}-${group + 1}`);
  return (
    <Query result={validators}>
      {(overview) => (
        <Stack gap={8}>
          <Health network={network}>
            <p>{t('spareGroups', { count: overview.resilience.groupsToSpare })}</p>
          </Health>
          <CheckpointSteps networkId={networkId} />
          <Misbehaviour networkId={networkId} groups={overview.groups} onReplace={(key) => setChange({ kind: 'replace', key })} />
          <Section
            title={t('groups')}
            lead={t('voting', {
              voting: overview.resilience.groupsThatVote,
              groups: overview.groups.length,
              quorum: overview.resilience.quorum,
            })}
          >
            <Stack gap={6}>
              {overview.groups.map((members, group) => (
                <Group
                  // biome-ignore lint/suspicious/noArrayIndexKey: the index identifies the group.
                  key={group}
                  networkId={networkId}
                  group={group}
                  members={members}
                  seen={overview}
                  service={serviceOf(group)}
                  onChange={setChange}
                />
              ))}
            </Stack>
          </Section>
          <Details seen={overview} />
          {change !== null && <ChangeValidators networkId={networkId} seen={overview} change={change} onClose={() => setChange(null)} />}
        </Stack>
      )}
    </Query>
  );
}

function Details({ seen }: { readonly seen: ValidatorsView }) {
  const t = useTexts('network');
  const { lyingGroupsMax, liarsThatFork } = seen.resilience;
  return (
    <Disclosure title={t('details')}>
      <Stack gap={4}>
        <KeyValueList
          items={[
            { label: t('height'), value: <Count value={seen.height} />, help: t('heightHelp') },
            { label: t('proposing'), value: t('groupName', { group: seen.primary + 1 }), help: t('proposingHelp', { view: seen.view }) },
            { label: t('epoch'), value: <Count value={seen.epoch} />, help: t('epochHelp') },
          ]}
        />
        <Text tone="quiet">{t('lies', { count: lyingGroupsMax, liars: liarsThatFork })}</Text>
        <Text tone="quiet">{t('oneMachine')}</Text>
      </Stack>
    </Disclosure>
  );
}

interface GroupProps {
  readonly networkId: string;
  readonly group: number;
  readonly members: readonly MemberView[];
  readonly seen: ValidatorsView;
  /** The group's process. Undefined while the group is stopped. */
  readonly service: ServiceView | undefined;
  readonly onChange: (change: WantedChange) => void;
}

function Group({ networkId, group, members, seen, service, onChange }: GroupProps) {
  const t = useTexts('network');
  const [opened, setOpened] = useState<string | null>(null);
  const resilience = seen.resilience.groups[group];
  const name = t('groupName', { group: group + 1 });
  const isStopped = useIsHostedHere(networkId) && service === undefined;
  const member = members.findIndex(({ key }) => key === opened);
  return (
    <section aria-label={name} className={styles.group}>
      <div className={styles.serviceLine}>
        <h3 className={styles.groupName}>{name}</h3>
        {group === seen.primary && <Badge>{t('proposes')}</Badge>}
        {resilience !== undefined && (
          <Badge tone={resilience.canVote ? 'neutral' : 'danger'}>{t(resilience.canVote ? 'canVote' : 'cannotVote')}</Badge>
        )}
        {service !== undefined && service.state !== 'running' && <StateBadge state={service.state} />}
        <Text as="span" size="small" tone="quiet">
          {resilience?.canVote
            ? t('groupSpare', { count: resilience.membersToSpare, majority: resilience.majority, members: members.length })
            : t('groupNeeds', { majority: resilience?.majority ?? 0, members: members.length })}
        </Text>
        <GroupPower networkId={networkId} group={group} members={members} seen={seen} service={service} onChange={onChange} />
      </div>
      <ErrorPanel error={service?.error} compact />
      <ShortTable
        label={t('membersOf', { group: name })}
        rows={members}
        rowKey={({ key }) => key}
        onOpen={({ key }) => setOpened(key)}
        selected={opened}
        columns={[
          {
            id: 'member',
            header: t('member'),
            width: '1fr',
            cell: (row: MemberView) => t('memberName', { member: members.indexOf(row) + 1 }),
          },
          {
            id: 'role',
            header: t('role'),
            width: '6rem',
            secondary: true,
            cell: ({ role }: MemberView) => (role === null ? '–' : t(`role.${role}`)),
          },
          {
            id: 'state',
            header: t('state'),
            width: '9.5rem',
            cell: ({ state, isConfirmed }: MemberView) => (
              <ServiceBadge state={isStopped && state === 'unreachable' ? 'stopped' : state} isConfirmed={isConfirmed} />
            ),
          },
          {
            id: 'height',
            header: t('blockNumber'),
            width: '4rem',
            align: 'end',
            secondary: true,
            cell: ({ height }: MemberView) => (height === null ? '–' : <Count value={height} />),
          },
          {
            id: 'lag',
            header: t('lag'),
            width: '5rem',
            align: 'end',
            secondary: true,
            cell: ({ lag }: MemberView) => (lag === null ? '–' : <Count value={lag} />),
          },
          {
            id: 'peers',
            header: t('connected'),
            width: '5.5rem',
            align: 'end',
            secondary: true,
            cell: ({ peers, state }: MemberView) =>
              state === 'unreachable' || peers.length === 0
                ? '–'
                : t('ofMembers', { signed: peers.filter(({ isConnected }) => isConnected).length, members: peers.length }),
          },
        ]}
      />
      {member >= 0 && (
        <Member
          member={members[member] as MemberView}
          seen={seen}
          onChange={(change) => {
            setOpened(null);
            onChange(change);
          }}
          onClose={() => setOpened(null)}
        />
      )}
    </section>
  );
}

function GroupPower({ networkId, group, seen, service, members, onChange }: GroupProps) {
  const t = useTexts('network');
  const starting = useTask('ownNetwork.startGroup');
  const stopping = useTask('ownNetwork.stopGroup');
  const [isAsking, setAsking] = useState(false);
  const { groupsToSpare, groups, makesBlocks } = seen.resilience;
  const endsBlocks = makesBlocks && groupsToSpare === 0 && groups[group]?.canVote === true;
  const isHostedHere = useIsHostedHere(networkId);
  const isStopped = service === undefined || service.state === 'stopped' || service.state === 'failing';
  const number = group + 1;
  return (
    <div className={styles.groupPower}>
      <Row gap={2} wrap>
        {isStopped && isHostedHere && (
          <Button size="small" icon={<Play />} busy={starting.running} onPress={() => starting.start({ networkId, group })}>
            {t('startGroup', { group: number })}
          </Button>
        )}
        <Menu
          label={t('groupActions', { group: number })}
          items={[
            {
              id: 'add',
              label: t('addMember', { group: number }),
              icon: <UserPlus />,
              isDisabled: members.length >= seen.groupMembersMax,
              onAction: () => onChange({ kind: 'add', group }),
            },
            {
              id: 'stop',
              label: t('stopGroup', { group: number }),
              icon: <Square />,
              danger: true,
              isDisabled: isStopped || stopping.running,
              onAction: () => setAsking(true),
            },
          ]}
        />
      </Row>
      <TaskProgress task={starting} />
      <TaskProgress task={stopping} />
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('stopGroupTitle', { group: number })}
        confirmLabel={t('stopGroup', { group: number })}
        danger={endsBlocks}
        onConfirm={() => stopping.start({ networkId, group })}
      >
        {t(endsBlocks ? 'stopGroupEnds' : 'stopGroupText')}
      </ConfirmDialog>
    </div>
  );
}

/** Whether the network's validator groups run on this computer. False if the computer only runs a company's authority for this network. */
function useIsHostedHere(networkId: string): boolean {
  return useApp().networks.some(({ id, groups }) => id === networkId && groups.length > 0);
}
