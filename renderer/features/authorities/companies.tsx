/**
 * Lists the companies that run a network's authorities, the services that together admit members and issue their keys.
 * A majority of the authorities must keep working, so the list also says how many more of them can fail.
 */
import { Replace, Trash2, UserPlus } from 'lucide-react';
import { useState } from 'react';
import { authoritiesMax } from '../../../core/base/limits.ts';
import type { AuthoritiesView } from '../../../core/network/operations/operator-views.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Badge, Button, ErrorPanel, Hint, Menu, Notice, Query, Section } from '../../ui/index.ts';
import { ServiceBadge } from '../network/service-badge.tsx';
import { Rows, SettingRow } from '../settings/rows.tsx';
import styles from './authorities.module.css';
import { ChangeAuthorities, type WantedChange } from './change-authorities.tsx';

export function Companies({ network }: { readonly network: OwnNetworkView }) {
  const networkId = network.id;
  const t = useTexts('authorities');
  const survey = useCall('ownNetwork.authorities', { networkId }, { everyMs: 5_000 });
  const isLocal = useCall('ownNetwork.file', { networkId }).data?.reach === null;
  const [change, setChange] = useState<WantedChange | null>(null);
  return (
    <Query result={survey}>
      {(seen) => {
        const { members } = seen;
        const isMember = members.some(({ isOwn }) => isOwn);
        const invite = isMember && (
          <Button icon={<UserPlus />} isDisabled={members.length >= authoritiesMax} onPress={() => setChange({ kind: 'invite' })}>
            {t('invite')}
          </Button>
        );
        return (
          <Section title={t('companies')} actions={invite} gap={3}>
            {survey.error === null ? <Tolerance seen={seen} /> : <ErrorPanel error={survey.error} compact />}
            {seen.handOverPending && (
              <Notice kind="warning" title={t('handOver')}>
                {t('handOver.text')}
              </Notice>
            )}
            {!isMember && (
              <Notice kind="warning" title={t('removed')}>
                {t('removed.text')}
              </Notice>
            )}
            <Rows>
              {members.map((member) => (
                <Company
                  key={member.name}
                  member={member}
                  isLast={members.length === 1}
                  onChange={isMember && !seen.needsSplit ? setChange : null}
                />
              ))}
            </Rows>
            {members.length > 1 && <Hint>{t('backups')}</Hint>}
            {members.length > 1 && seen.wholeBackups.length > 0 && (
              <p className={styles.words}>{t('backups.whole', { paths: seen.wholeBackups.join(', ') })}</p>
            )}
            {isLocal && <Hint>{t('local')}</Hint>}
            {change !== null && <ChangeAuthorities network={network} seen={seen} change={change} onClose={() => setChange(null)} />}
          </Section>
        );
      }}
    </Query>
  );
}

function Tolerance({ seen: { members, threshold, mayFail } }: { readonly seen: AuthoritiesView }) {
  const t = useTexts('authorities');
  const all = members.length;
  const working = members.filter(({ ability }) => ability !== 'unable').length;
  const isConfirmed = members.every(({ ability }) => ability === 'able');
  if (working < threshold)
    return (
      <Notice kind="danger" title={t('down')}>
        {t('down.text', { working, threshold })}
      </Notice>
    );
  if (all === 1) return <Notice title={t('sole')}>{t('advice.1')}</Notice>;
  return (
    <Notice kind={mayFail > 0 && isConfirmed ? 'success' : 'warning'} title={t('working', { working, all, threshold })}>
      {all === 2 ? t('advice.2') : t('mayFail', { count: mayFail })} {working === all && !isConfirmed && t('unconfirmed')}
    </Notice>
  );
}

interface CompanyProps {
  readonly member: AuthoritiesView['members'][number];
  readonly isLast: boolean;
  /** Null if the operator cannot remove or replace this company. */
  readonly onChange: ((change: WantedChange) => void) | null;
}

function Company({ member: { name, url, answers, hasShare, ability, isOwn }, isLast, onChange }: CompanyProps) {
  const t = useTexts('authorities');
  const lacksShare = answers && !hasShare;
  const fault = lacksShare ? 'noShare' : answers && ability === 'unable' ? 'unable' : null;
  return (
    <SettingRow title={name} help={fault === null ? url : t(`${fault}.text`)}>
      {isOwn && <Badge>{t('own')}</Badge>}
      {fault === null ? (
        <ServiceBadge state={answers ? 'reachable' : 'unreachable'} isConfirmed={ability === 'able'} />
      ) : (
        <Badge tone="danger">{t(fault)}</Badge>
      )}
      {onChange !== null && lacksShare && (
        <Button size="small" onPress={() => onChange({ kind: 'renew' })}>
          {t('renew')}
        </Button>
      )}
      {onChange !== null && (
        <Menu
          label={t('actions', { name })}
          items={[
            { label: t('replace'), icon: <Replace />, onAction: () => onChange({ kind: 'replace', name }) },
            { label: t('remove'), icon: <Trash2 />, danger: true, isDisabled: isLast, onAction: () => onChange({ kind: 'remove', name }) },
          ]}
        />
      )}
    </SettingRow>
  );
}
