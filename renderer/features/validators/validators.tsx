/**
 * Shows the validators of a network that runs on this computer, and how many validators each group can lose.
 * The operator can add, replace or remove validators, and start or stop a group.
 */

import { Play, Square, UserPlus } from 'lucide-react';
import { useState } from 'react';
import type { MemberView, ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import type { JoinedValidatorView, OwnNetworkView, ServiceView } from '../../../electron/views.ts';
import { useCall, useTask } from '../../api/client.ts';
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
import { ChangeValidators, type WantedChange } from './change-validators.tsx';
import { CheckpointSteps } from './checkpoint.tsx';
import { Misbehaviour } from './misbehaviour.tsx';
import { ValidatorTable } from './validator-table.tsx';

export function Validators({ network }: { readonly network: OwnNetworkView }) {
  const networkId = network.id;
  const t = useTexts('network');
  const validators = useCall('ownNetwork.validators', { networkId }, { everyMs: 2_000 });
  const services = useCall('app.services', {});
  const joined = useCall('validator.list', {}).data ?? [];
  const [change, setChange] = useState<WantedChange | null>(null);
  // One process runs all validators of a node, so no group can stop alone.
  const serviceOf = (group: number) =>
    network.isNode ? undefined : services.data?.find(({ id }) => id === `validator-${networkId}-${group + 1}`);
  const isGroupStopped = (group: number) => hasGroupProcesses(network) && serviceOf(group) === undefined;
  return (
    <Query result={validators}>
      {(overview) => (
        <Stack gap={8}>
          <Health network={network}>
            <p>{t('spareGroups', { count: overview.resilience.groupsToSpare })}</p>
          </Health>
          <CheckpointSteps networkId={networkId} />
          <Misbehaviour networkId={networkId} groups={overview.groups} onReplace={(key) => setChange({ kind: 'replace', key })} />
          <ValidatorTable networkId={networkId} seen={overview} joined={joined} isGroupStopped={isGroupStopped} onChange={setChange} />
          <Section
            title={t('groups')}
            lead={t('voting', {
              voting: overview.resilience.groupsThatVote,
              groups: overview.groups.length,
              quorum: overview.resilience.quorum,
            })}
            gap={3}
          >
            {overview.groups.map((members, group) => (
              <Group
                // biome-ignore lint/suspicious/noArrayIndexKey: the index identifies the group.
                key={group}
                network={network}
                group={group}
                members={members}
                joined={joined}
                seen={overview}
                service={serviceOf(group)}
                onChange={setChange}
              />
            ))}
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
  const proposing = seen.primary === null ? t('proposingNone') : t('groupName', { group: seen.primary + 1 });
  return (
    <Disclosure title={t('details')} gap={4}>
      <KeyValueList
        items={[
          { label: t('height'), value: <Count value={seen.height} />, help: t('heightHelp') },
          { label: t('proposing'), value: proposing, help: t('proposingHelp', { view: seen.view }) },
          { label: t('epoch'), value: <Count value={seen.epoch} />, help: t('epochHelp') },
        ]}
      />
      <Text tone="quiet">{t('lies', { count: lyingGroupsMax, liars: liarsThatFork })}</Text>
      <Text tone="quiet">{t('oneMachine')}</Text>
    </Disclosure>
  );
}

interface GroupProps {
  readonly network: OwnNetworkView;
  readonly group: number;
  readonly members: readonly MemberView[];
  /** The validators that run on this computer in processes of their own. */
  readonly joined: readonly JoinedValidatorView[];
  readonly seen: ValidatorsView;
  /** The group's process. Undefined while the group is stopped. */
  readonly service: ServiceView | undefined;
  readonly onChange: (change: WantedChange) => void;
}

function Group(props: GroupProps) {
  const { group, members, seen, service } = props;
  const t = useTexts('network');
  const resilience = seen.resilience.groups[group];
  const name = t('groupName', { group: group + 1 });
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
        <GroupPower {...props} />
      </div>
      <ErrorPanel error={service?.error} compact />
    </section>
  );
}

function GroupPower({ network, group, seen, service, members, joined, onChange }: GroupProps) {
  const networkId = network.id;
  const t = useTexts('network');
  const starting = useTask('ownNetwork.startGroup');
  const stopping = useTask('ownNetwork.stopGroup');
  const [isAsking, setAsking] = useState(false);
  const { groupsToSpare, groups, makesBlocks } = seen.resilience;
  // Validators that were added later do not run in the group's process.
  const isAdded = ({ key, url }: MemberView) => url === null || joined.some(({ listed }) => listed.key === key);
  const remaining = members.filter((member) => isAdded(member) && member.state === 'running').length;
  const { canVote = false, majority = 0 } = groups[group] ?? {};
  const endsBlocks = makesBlocks && groupsToSpare === 0 && canVote && remaining < majority;
  const isStopped = service === undefined || service.state === 'stopped';
  const isFull = members.length >= seen.groupMembersMax;
  const whyNotHere = network.isNode ? 'groupOfNode' : 'groupElsewhere';
  const number = group + 1;
  return (
    <div className={styles.groupPower}>
      <Row wrap>
        {(isStopped || service.state === 'failing') && hasGroupProcesses(network) && (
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
              ...(isFull && { detail: t('groupFull', { most: seen.groupMembersMax }) }),
              isDisabled: isFull,
              onAction: () => onChange({ kind: 'add', group }),
            },
            {
              id: 'stop',
              label: t('stopGroup', { group: number }),
              icon: <Square />,
              danger: true,
              ...(isStopped && { detail: t(hasGroupProcesses(network) ? 'groupStopped' : whyNotHere) }),
              isDisabled: isStopped,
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
        <p>{t(endsBlocks ? 'stopGroupEnds' : 'stopGroupText')}</p>
        {remaining > 0 && <p>{t('stopGroupRemaining', { count: remaining })}</p>}
      </ConfirmDialog>
    </div>
  );
}

/** Whether each group runs in its own process on this computer. False for a node, and if the computer only runs a company's authority. */
function hasGroupProcesses({ groups }: OwnNetworkView): boolean {
  return groups.length > 0;
}
