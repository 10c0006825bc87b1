/** Lists this computer's validators that were set up to join existing networks. A form lets the operator set up another validator. */
import { FileDown, Play, Square, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { hostAndPort } from '../../../core/base/hosts.ts';
import type { JoinedValidatorView } from '../../../electron/views.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  ConfirmDialog,
  Copyable,
  ErrorPanel,
  LinkButton,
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
import { ServiceBadge } from '../network/service-badge.tsx';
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
  const { id: validatorId, networkName, networkId, listed, state, error, standing } = validator;
  const starting = useTask('validator.start');
  const stopping = useTask('validator.stop');
  const removing = useTask('validator.remove');
  const saving = useAction('validator.saveFile');
  const [isAsking, setAsking] = useState(false);
  const save = async () => {
    const { path } = await saving.run({ validatorId });
    if (path !== null) toast({ kind: 'success', text: t('fileSaved', { path }) });
  };
  const isStopped = state === 'stopped' || state === 'failing';
  const isMember = standing !== null && standing.group !== null;
  return (
    <li className={styles.service}>
      <div className={styles.serviceLine}>
        <span className={styles.serviceName}>{networkName}</span>
        <ServiceBadge state={state === 'running' && standing?.isCaughtUp === false ? 'behind' : state} />
      </div>
      <SyncStatus standing={standing} />
      <div className={styles.facts}>
        <span>
          {t('key')} <Copyable text={listed.key} label={t('key')} />
        </span>
        <span>
          {t('listensAt')} {hostAndPort(listed)}
        </span>
      </div>
      <Row gap={2} wrap>
        {isStopped ? (
          <Button size="small" icon={<Play />} busy={starting.running} onPress={() => starting.start({ validatorId })}>
            {t('start')}
          </Button>
        ) : (
          <Button size="small" icon={<Square />} busy={stopping.running} onPress={() => stopping.start({ validatorId })}>
            {t('stop')}
          </Button>
        )}
        <Button
          size="small"
          icon={<FileDown />}
          busy={saving.running}
          onPress={() => {
            save().catch(() => undefined); // the action holds the error, and the panel below shows it
          }}
        >
          {t('saveValidatorFile')}
        </Button>
        {networkId !== null && !isMember && (
          <LinkButton size="small" to={`/network/${networkId}/validators`}>
            {t('toValidators')}
          </LinkButton>
        )}
        {!isMember && (
          <Menu
            label={t('validatorActions')}
            items={[
              {
                id: 'remove',
                label: t('forgetValidator'),
                icon: <Trash2 />,
                danger: true,
                isDisabled: removing.running,
                onAction: () => setAsking(true),
              },
            ]}
          />
        )}
      </Row>
      <TaskProgress task={starting} />
      <TaskProgress task={stopping} />
      <TaskProgress task={removing} />
      <ErrorPanel error={error ?? saving.error} compact />
      <ConfirmDialog
        isOpen={isAsking}
        onClose={() => setAsking(false)}
        title={t('forgetValidatorTitle')}
        confirmLabel={t('forgetValidator')}
        danger
        onConfirm={() => removing.start({ validatorId })}
      >
        {t('forgetValidatorText')}
      </ConfirmDialog>
    </li>
  );
}

function SyncStatus({ standing }: Pick<JoinedValidatorView, 'standing'>) {
  const t = useTexts('network');
  if (standing === null) return null;
  const { height, group, isMute, isCaughtUp, connected, others } = standing;
  const work = group === null ? t('follows', { block: height }) : t('votesIn', { group: group + 1, block: height });
  return (
    <>
      <Text>{isCaughtUp ? work : t('notCaughtUp', { block: height })}</Text>
      <Text size="small" tone="quiet">
        {t('connectedWith', { connected, count: others })} {group === null && isCaughtUp && t('handOver')}
      </Text>
      {isMute && <Text tone="danger">{t('memberState.mute')}</Text>}
    </>
  );
}
