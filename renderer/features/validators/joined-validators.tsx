/** Lists this computer's validators that were set up to join existing networks. A form lets the operator set up another validator. */
import { FileDown, Play, Square, Trash2, UserPlus } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { hostAndPort } from '../../../core/base/hosts.ts';
import type { ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import type { JoinedValidatorView } from '../../../electron/views.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  ConfirmDialog,
  Copyable,
  ErrorPanel,
  Hint,
  Menu,
  Query,
  Row,
  Section,
  Stack,
  TaskProgress,
  Text,
  toast,
} from '../../ui/index.ts';
import styles from '../network/network.module.css';
import { isUp } from '../network/network-choice.tsx';
import { ServiceBadge } from '../network/service-badge.tsx';
import { ChangeValidators } from './change-validators.tsx';
import { useMemberName } from './member-name.ts';
import { NewValidator } from './new-validator.tsx';

export function JoinedValidators() {
  const t = useTexts('network');
  const openNext = useNextScreen();
  const validators = useCall('validator.list', {}, { everyMs: 3_000 });
  return (
    <Stack gap={8}>
      <Query result={validators}>
        {(all) =>
          all.length > 0 && (
            <Section title={t('joinedValidators')} lead={t('joinedValidatorsLead')}>
              <ul className={styles.services} aria-label={t('joinedValidators')}>
                {all.map((validator) => (
                  <JoinedValidator key={validator.id} validator={validator} />
                ))}
              </ul>
            </Section>
          )
        }
      </Query>
      <Section title={t('newValidator')} lead={t('newValidatorLead')}>
        <NewValidator onDone={openNext} />
      </Section>
    </Stack>
  );
}

function JoinedValidator({ validator }: { readonly validator: JoinedValidatorView }) {
  const t = useTexts('network');
  const { id: validatorId, networkName, networkId, listed, group, state, error, standing } = validator;
  const isHosted = useApp().networks.some((network) => network.id === networkId && isUp(network));
  const [, navigate] = useLocation();
  const surveying = useCall('ownNetwork.validators', { networkId: networkId ?? '' }, { enabled: isHosted, everyMs: 2_000 });
  const survey = isHosted ? surveying.data : undefined;
  const nameOf = useMemberName(survey?.groups ?? []);
  const sizes = survey?.groups.map((members) => members.length) ?? [];
  const smallestGroup = sizes.indexOf(Math.min(...sizes));
  /** The group to which the operator is adding this validator. */
  const [target, setTarget] = useState<number | null>(null);
  const starting = useTask('validator.start');
  const stopping = useTask('validator.stop');
  const removing = useTask('validator.remove');
  const saving = useAction('validator.saveFile');
  const [asked, setAsked] = useState<'stop' | 'remove' | null>(null);
  const save = () =>
    saving.start({ validatorId }, ({ path }) => {
      if (path !== null) toast({ kind: 'success', text: t('fileSaved', { path }) });
    });
  const isStopped = state === 'stopped' || state === 'failing';
  // A stopped member can be removed, because its network may be gone, or may have replaced it meanwhile.
  const isVoting = group !== null && !isStopped;
  return (
    <li className={styles.service}>
      <div className={styles.serviceLine}>
        <span className={styles.serviceName}>{survey && group !== null ? `${networkName}, ${nameOf(listed.key)}` : networkName}</span>
        <ServiceBadge state={state === 'running' && standing?.isCaughtUp === false ? 'behind' : state} />
      </div>
      <SyncStatus standing={standing} group={group} isHosted={isHosted} />
      <div className={styles.facts}>
        <span>
          {t('key')} <Copyable text={listed.key} label={t('key')} />
        </span>
        <span>
          {t('listensAt')} {hostAndPort(listed)}
        </span>
      </div>
      <Row wrap>
        {isStopped && (
          <Button size="small" icon={<Play />} busy={starting.running} onPress={() => starting.start({ validatorId })}>
            {t('start')}
          </Button>
        )}
        {state !== 'stopped' && (
          <Button size="small" icon={<Square />} busy={stopping.running} onPress={() => setAsked('stop')}>
            {t('stop')}
          </Button>
        )}
        <Button size="small" icon={<FileDown />} busy={saving.running} onPress={save}>
          {t('saveValidatorFile')}
        </Button>
        {isHosted && group === null && (
          <Button size="small" icon={<UserPlus />} isDisabled={standing === null || !survey} onPress={() => setTarget(smallestGroup)}>
            {t('addToNetwork')}
          </Button>
        )}
        <Menu
          label={t('validatorActions')}
          items={[
            {
              label: t('forgetValidator'),
              icon: <Trash2 />,
              danger: true,
              ...(isVoting && { detail: t('forgetValidatorVoting', { group: group + 1 }) }),
              isDisabled: isVoting || removing.running,
              onAction: () => setAsked('remove'),
            },
          ]}
        />
      </Row>
      <TaskProgress task={starting} />
      <TaskProgress task={stopping} />
      <TaskProgress task={removing} />
      <ErrorPanel error={error ?? saving.error} compact />
      {target !== null && networkId !== null && survey !== undefined && (
        <ChangeValidators
          networkId={networkId}
          seen={survey}
          change={{ kind: 'add', group: target }}
          incoming={{ validatorId, onGroup: setTarget, onAdded: () => navigate(`/network/${networkId}/validators`) }}
          onClose={() => setTarget(null)}
        />
      )}
      {asked === 'stop' && (
        <StopQuestion
          validator={validator}
          survey={survey}
          onConfirm={() => stopping.start({ validatorId })}
          onClose={() => setAsked(null)}
        />
      )}
      <ConfirmDialog
        isOpen={asked === 'remove'}
        onClose={() => setAsked(null)}
        title={t('forgetValidatorTitle')}
        confirmLabel={t('forgetValidator')}
        danger
        onConfirm={() => removing.start({ validatorId })}
      >
        {group !== null && <p>{t('stillMember', { group: group + 1 })}</p>}
        <p>{t('forgetValidatorText')}</p>
      </ConfirmDialog>
    </li>
  );
}

interface StopQuestionProps {
  readonly validator: JoinedValidatorView;
  /** The app knows what the other validators are doing only if the validator's network runs on this computer. */
  readonly survey: ValidatorsView | undefined;
  readonly onConfirm: () => void;
  readonly onClose: () => void;
}

function StopQuestion({ validator: { listed, group }, survey, onConfirm, onClose }: StopQuestionProps) {
  const t = useTexts('network');
  const endsBlocks = survey !== undefined && isNeededForBlocks(listed.key, survey);
  return (
    <ConfirmDialog
      isOpen
      onClose={onClose}
      title={t('stopValidatorTitle')}
      confirmLabel={t('stop')}
      danger={endsBlocks}
      onConfirm={onConfirm}
    >
      <p>{group === null ? t('stopValidatorFollower') : t('stopValidatorMember', { group: group + 1 })}</p>
      {endsBlocks && <p>{t('stopValidatorEnds')}</p>}
    </ConfirmDialog>
  );
}

function isNeededForBlocks(key: string, { groups, resilience }: ValidatorsView): boolean {
  const index = groups.findIndex((members) => members.some((member) => member.key === key && member.state === 'running'));
  const group = resilience.groups[index];
  return resilience.makesBlocks && resilience.groupsToSpare === 0 && group?.canVote === true && group.membersToSpare === 0;
}

function SyncStatus({ standing, group, isHosted }: Pick<JoinedValidatorView, 'standing' | 'group'> & { readonly isHosted: boolean }) {
  const t = useTexts('network');
  if (standing === null) return group !== null && <Text>{t('stillMember', { group: group + 1 })}</Text>;
  const { height, isMute, isCaughtUp, connected, others } = standing;
  const work = group === null ? t('follows', { block: height }) : t('votesIn', { group: group + 1, block: height });
  return (
    <>
      <Text>{isCaughtUp ? work : t('notCaughtUp', { block: height })}</Text>
      <Hint>
        {t('connectedWith', { connected, count: others })} {group === null && isCaughtUp && !isHosted && t('handOver')}
      </Hint>
      {isMute && <Text tone="danger">{t('memberState.mute')}</Text>}
    </>
  );
}
