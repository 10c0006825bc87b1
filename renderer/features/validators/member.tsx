/**
 * The dialog that shows an operator one validator: its status, its connections to other validators and their faults, with buttons to
 * replace or remove it. In this file, "member" means a validator as a member of its voting group.
 */
import { ArrowLeftRight, UserMinus } from 'lucide-react';
import type { MemberView, ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import { Button, Copyable, Count, Dialog, ErrorPanel, KeyValueList, Notice, Row, Stack, StateBadge, Text } from '../../ui/index.ts';
import styles from '../network/network.module.css';
import { ServiceBadge } from '../network/service-badge.tsx';
import { ShortTable } from '../network/short-table.tsx';
import type { WantedChange } from './change-validators.tsx';
import { useMemberName } from './member-name.ts';

export interface MemberProps {
  readonly member: MemberView;
  /** Whether the operator has stopped the validator on this computer. */
  readonly isStopped: boolean;
  readonly seen: ValidatorsView;
  readonly onChange: (change: WantedChange) => void;
  readonly onClose: () => void;
}

type Peer = MemberView['peers'][number];

export function Member({ member, isStopped, seen, onChange, onClose }: MemberProps) {
  const t = useTexts('network');
  const language = useLanguage();
  const localize = useLocalizedText();
  const number = (value: number | null) => (value === null ? t('unknownNow') : <Count value={value} />);
  const nameOf = useMemberName(seen.groups);
  // Only a validator that has answered itself reports its counters.
  const hasCounters = member.peers.length > 0;
  const total = (count: (peer: Peer) => number) => (hasCounters ? member.peers.reduce((sum, peer) => sum + count(peer), 0) : null);
  const isUnreachable = member.state === 'unreachable' && !isStopped;
  const faults = member.peers.filter(({ fault }) => fault !== null);
  const connections = member.connections && t('ofMembers', { signed: member.connections.connected, members: member.connections.others });
  const ahead = member.clockAheadSeconds;
  return (
    <Dialog isOpen onClose={onClose} title={nameOf(member.key)} size="large" gap={5}>
      {ahead !== null && (
        <Notice kind="warning" title={t(ahead > 0 ? 'memberClockAhead' : 'memberClockBehind')}>
          {t('memberClockText', { difference: localDuration(Math.abs(ahead) * 1000, language) })}
        </Notice>
      )}
      {member.blocker !== null && (
        <Notice kind="warning" title={localize(member.blocker.what)}>
          {localize(member.blocker.remedy)}
        </Notice>
      )}
      {member.blocker === null && (member.state === 'behind' || member.state === 'alone') && (
        <Notice kind="warning">{t(`memberState.${member.state}`)}</Notice>
      )}
      {isStopped && <Notice>{t('memberState.stopped')}</Notice>}
      {member.state === 'running' && member.height === null && <Notice>{t('memberState.unreported')}</Notice>}
      {isUnreachable && member.fault === null && <Notice kind="warning">{t('memberState.unreachable')}</Notice>}
      {isUnreachable && <ErrorPanel error={member.fault} compact />}
      <KeyValueList
        columns={2}
        items={[
          { label: t('state'), value: <ServiceBadge state={isStopped ? 'stopped' : member.state} isConfirmed={member.isConfirmed} /> },
          { label: t('role'), value: member.role === null ? t('unknownNow') : t(`role.${member.role}`) },
          { label: t('company'), value: member.company ?? t('unknownNow') },
          { label: t('connected'), value: connections ?? t('unknownNow') },
          { label: t('key'), value: <Copyable text={member.key} label={t('key')} /> },
          { label: t('answersAt'), value: member.url === null ? t('unknownNow') : member.url },
          { label: t('height'), value: number(member.height) },
          { label: t('lag'), value: number(member.lag) },
          { label: t('view'), value: number(member.view) },
          { label: t('term'), value: number(member.term) },
          { label: t('messagesDropped'), value: number(total(({ dropped }) => dropped)), help: t('messagesDroppedHelp') },
          { label: t('messagesRefused'), value: number(total(({ refused }) => refused)), help: t('messagesRefusedHelp') },
          { label: t('strangers'), value: number(hasCounters ? member.strangersRefused : null), help: t('strangersHelp') },
        ]}
      />
      <Changes member={member} seen={seen} onChange={onChange} />
      {hasCounters && (
        <ShortTable
          label={t('connections')}
          rows={member.peers}
          rowKey={({ key }) => key}
          columns={[
            { header: t('member'), width: '1fr', cell: ({ key }: Peer) => nameOf(key) },
            {
              header: t('state'),
              width: '8.5rem',
              cell: ({ isConnected }: Peer) => <StateBadge state={isConnected ? 'reachable' : 'unreachable'} />,
            },
            ...(['received', 'sent', 'dropped', 'refused'] as const).map((counter) => ({
              id: counter,
              header: t(`messages.${counter}`),
              width: '5.5rem',
              align: 'end' as const,
              secondary: true,
              cell: (peer: Peer) => <Count value={peer[counter]} />,
            })),
          ]}
        />
      )}
      {faults.length > 0 && (
        <ul className={styles.checks}>
          {faults.map(({ key, fault }) => (
            <li key={key}>
              <Text as="span" strong>
                {nameOf(key)}:
              </Text>{' '}
              {fault === null ? '' : `${localize(fault.what)} ${localize(fault.consequence)} ${localize(fault.remedy)}`}
            </li>
          ))}
        </ul>
      )}
    </Dialog>
  );
}

function Changes({ member: { key }, seen, onChange }: Omit<MemberProps, 'isStopped' | 'onClose'>) {
  const t = useTexts('network');
  const size = seen.groups.find((members) => members.some((member) => member.key === key))?.length ?? 0;
  const mayLeave = size > seen.groupMembersMin;
  return (
    <Stack gap={2}>
      <Row wrap>
        <Button icon={<ArrowLeftRight />} onPress={() => onChange({ kind: 'replace', key })}>
          {t('replaceMember')}
        </Button>
        {mayLeave && (
          <Button icon={<UserMinus />} onPress={() => onChange({ kind: 'remove', key })}>
            {t('removeMember')}
          </Button>
        )}
      </Row>
      {!mayLeave && <Text tone="quiet">{t('onlyReplaced', { least: seen.groupMembersMin })}</Text>}
    </Stack>
  );
}
