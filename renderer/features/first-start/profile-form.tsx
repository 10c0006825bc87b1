/**
 * The form for a new profile. It asks for a name to show on this computer, and for the profile's roles.
 * It also asks for the user's real name and contact details. The operator sees the real name and the contact details.
 */

import { Database, FileSearch } from 'lucide-react';
import { createContext, useContext, useState } from 'react';
import type { RoleName } from '../../../core/platform/operations/shapes.ts';
import type { NetworkInvitationView, RequestOf } from '../../../electron/ipc-contract.ts';
import { isStandalone, type ProfileView, sampleNetworkName } from '../../../electron/views.ts';
import { call, useAction, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { usePendingLinks } from '../../app/links.tsx';
import { useApp, useProfile } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import {
  ButtonRow,
  Card,
  Checkbox,
  ErrorPanel,
  Form,
  Notice,
  Row,
  Stack,
  TaskProgress,
  Text,
  TextField,
  toastError,
} from '../../ui/index.ts';
import styles from './first-start.module.css';
import { KeysChoice, useIsKeyChoiceDue } from './keep-keys.tsx';

/** Whether the user has come to collect data from customers. The new profile is then a buyer, and is led to its first fleet. */
export const IsMaker = createContext(false);

export interface ProfileFormProps {
  readonly network: RequestOf<'profile.create'>['network'];
  readonly restore: boolean;
  /** The invitation that `network` names. */
  readonly opened?: NetworkInvitationView;
  readonly onDone: (profileId: string) => void;
}

/**
 * Returns the active profile if it is standalone, and so can join instead of a new one. The result stays the same while it joins.
 * The sample network is excluded, because removing the sample deletes its profiles.
 */
function useStandaloneToJoin(network: ProfileFormProps['network'], restore: boolean): ProfileView | null {
  const profile = useProfile();
  const isSample = useApp().networks.some(({ id, name }) => 'own' in network && id === network.own && name === sampleNetworkName);
  const [standalone] = useState(isStandalone(profile) && !restore && !isSample ? profile : null);
  return standalone;
}

export function ProfileForm({ network, restore, opened, onDone }: ProfileFormProps) {
  const t = useTexts('first-start');
  const task = useTask('profile.create');
  const { keychain } = useApp();
  const isKeyChoiceDue = useIsKeyChoiceDue();
  const standalone = useStandaloneToJoin(network, restore);
  const [keepsProfile, setKeepsProfile] = useState(true);
  const joining = keepsProfile ? standalone : null;
  const begin = useAction('lock.begin');
  const [withPassphrase, setWithPassphrase] = useState(!keychain.available);
  const [typedName, setName] = useField('profile.name', '');
  const [realName, setRealName] = useField('profile.realName', opened?.invitee ?? '');
  // A profile that is still called "My files" takes the name under which its member joins.
  const name = joining?.name === t('files.name') ? realName.trim().slice(0, 80) : (joining?.name ?? typedName);
  const [contact, setContact] = useField('profile.contact', '');
  const { links, invitations } = usePendingLinks();
  // With an invitation to somebody else's fleet, the user is a customer.
  const isMaker = useContext(IsMaker) && !(opened && 'template' in opened);
  const needsData = isMaker || invitations.length > 0 || links.some(({ target }) => 'listing' in target);
  const [chosenRoles, setRoles] = useState<readonly RoleName[]>([needsData ? 'consumer' : 'owner']);
  const hasAdmission = opened?.hasAdmission === true;
  const roles: readonly RoleName[] = hasAdmission ? ['owner', 'consumer'] : [...new Set([...(joining?.roles ?? []), ...chosenRoles])];
  const [pressed, setPressed] = useState(false);
  const complete = name.trim() !== '' && realName.trim() !== '' && contact.trim() !== '' && roles.length > 0;
  const missing = (text: string) => (pressed && text.trim() === '' ? t('profile.missing') : null);
  const toggle = (role: RoleName, on: boolean) => setRoles((before) => (on ? [...before, role] : before.filter((each) => each !== role)));
  const create = async () => {
    if (isKeyChoiceDue) await begin.run({ withPassphrase });
    const created = await task.run({
      name,
      realName,
      contact,
      roles: [...roles],
      network,
      restore,
      ...(joining && { standalone: joining.id }),
    });
    if (isMaker) call('app.settings', { firstFleetProfile: created.profileId }).catch(toastError);
    return created;
  };
  const submit = () => {
    setPressed(true);
    if (!complete || begin.running) return;
    create().then(
      ({ profileId }) => onDone(profileId),
      () => undefined, // the panel below shows the error
    );
  };
  if (task.running) return <TaskProgress task={task} title={t(restore ? 'profile.restoring' : 'profile.making')} />;
  return (
    <Form onSubmit={submit} gap={5}>
      <Card gap={5}>
        {standalone !== null && (
          <Checkbox isSelected={keepsProfile} onChange={setKeepsProfile} help={t('profile.keep.help')}>
            {t('profile.keep', { name: standalone.name })}
          </Checkbox>
        )}
        {joining === null && (
          <TextField
            label={t('profile.name')}
            value={name}
            onChange={setName}
            help={t('profile.name.help')}
            problem={missing(name)}
            isRequired
            autoFocus
            maxLength={80}
          />
        )}
        <div className={styles.pair}>
          <TextField
            label={t('profile.real')}
            value={realName}
            onChange={setRealName}
            help={t('profile.real.help')}
            problem={missing(realName)}
            isRequired
            maxLength={200}
          />
          <TextField
            label={t('profile.contact')}
            value={contact}
            onChange={setContact}
            help={t('profile.contact.help')}
            problem={missing(contact)}
            isRequired
            maxLength={300}
          />
        </div>
        {!hasAdmission && !isMaker && (
          <Stack gap={3}>
            <Text size="small" tone="quiet" strong>
              {t('profile.roles')}
            </Text>
            <Checkbox
              isSelected={roles.includes('owner')}
              isDisabled={joining !== null}
              onChange={(on) => toggle('owner', on)}
              help={t('profile.owner.help')}
            >
              <Row gap={1}>
                <Database /> {t('profile.owner')}
              </Row>
            </Checkbox>
            <Checkbox isSelected={roles.includes('consumer')} onChange={(on) => toggle('consumer', on)} help={t('profile.consumer.help')}>
              <Row gap={1}>
                <FileSearch /> {t('profile.consumer')}
              </Row>
            </Checkbox>
            {pressed && roles.length === 0 && <Text tone="danger">{t('profile.roles.missing')}</Text>}
          </Stack>
        )}
        {isKeyChoiceDue && <KeysChoice withPassphrase={withPassphrase} onChange={setWithPassphrase} />}
      </Card>
      {joining === null ? (
        <Notice>{t(restore ? 'profile.enter-phrase' : 'profile.new-phrase')}</Notice>
      ) : (
        <Notice>{t('profile.joining')}</Notice>
      )}
      <ErrorPanel error={begin.error ?? task.error} />
      <ButtonRow justify="end" kind="primary" type="submit" busy={begin.running}>
        {t(restore ? 'profile.restore' : joining === null ? 'profile.make' : 'profile.join')}
      </ButtonRow>
    </Form>
  );
}
