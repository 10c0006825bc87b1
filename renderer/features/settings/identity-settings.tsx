/**
 * The settings section for the profile's membership in its network. A member applies to the operator, and after approval enrols (registers)
 * the pseudonyms under which it trades. The section shows the state of the application, and each pseudonym with its balance and expiry.
 */

import { useState } from 'react';
import { typedHex } from '../../../core/base/typed-text.ts';
import { visibleText } from '../../../core/base/visible-text.ts';
import type { IdentityView } from '../../../core/platform/operations/identity.ts';
import { enrolmentBatchMax } from '../../../core/platform/rules/membership/enrolment.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useProfile } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Amount,
  Button,
  Dialog,
  DialogButtons,
  ErrorPanel,
  formatCoins,
  formatTime,
  Hint,
  LinkButton,
  Menu,
  NumberField,
  PersonName,
  Query,
  Row,
  Stack,
  StateBadge,
  TaskProgress,
  Text,
  TextField,
  Time,
  toast,
  useNow,
} from '../../ui/index.ts';
import { balancePolling } from '../activity/coins.tsx';
import { balanceOf } from '../earnings/money.ts';
import { NameSettings } from '../names/name-settings.tsx';
import { RoleSettings } from '../roles/role-settings.tsx';
import { DelegateSettings } from './delegate-settings.tsx';
import { FeeSettings } from './fee-settings.tsx';
import { Rows, SettingRow } from './rows.tsx';

export function IdentitySettings() {
  const identity = useCall('identity.get', {}, balancePolling);
  return <Query result={identity}>{(view) => <Identity view={view} />}</Query>;
}

function Identity({ view }: { readonly view: IdentityView }) {
  const t = useTexts('settings');
  const [applying, setApplying] = useState(false);
  const [count, setCount] = useState(1);
  const enrol = useTask('identity.enrol');
  const canApply = view.state === 'not-applied' || view.state === 'refused';
  const nowSeconds = useNow() / 1000;
  const hasEnded = view.state === 'enrolled' && view.pseudonyms.every(({ expires }) => expires !== null && expires < nowSeconds);
  const canEnrol = view.state === 'approved' || view.state === 'enrolled';
  return (
    <>
      <Rows>
        <SettingRow title={t('identity.state')} help={view.reason === '' ? t(`identity.${hasEnded ? 'ended' : view.state}`) : view.reason}>
          <StateBadge state={hasEnded ? 'expired' : view.state} />
          {view.unsent && <Button onPress={() => setApplying(true)}>{t('identity.review')}</Button>}
          {canApply && (
            <Button kind="primary" onPress={() => setApplying(true)}>
              {t('identity.apply')}
            </Button>
          )}
        </SettingRow>
        {view.undecided && <SettingRow title={t('identity.undecided')} help={view.undecided.join(', ')} />}
        {(canEnrol || view.state === 'pending') && <RoleSettings view={view} />}
        <Renewal view={view} />
        {canEnrol && (
          <SettingRow title={t('identity.enrol')} help={t('identity.enrol.help')}>
            <NumberField label={t('identity.count')} hideLabel initial={count} onChange={setCount} min={1} max={enrolmentBatchMax} />
            <Button busy={enrol.running} isDisabled={Number.isNaN(count)} onPress={() => enrol.start({ count })}>
              {t('identity.enrol.begin')}
            </Button>
          </SettingRow>
        )}
        <SettingRow title={t('people')} help={t('people.help')}>
          <LinkButton to="/people">{t('people.open')}</LinkButton>
        </SettingRow>
      </Rows>
      <TaskProgress task={enrol} />
      {view.state === 'enrolled' && <NameSettings pseudonyms={view.pseudonyms} />}
      {view.pseudonyms.length > 0 && (
        <>
          <Text tone="quiet">{t('identity.pseudonyms.lead')}</Text>
          <Rows>
            {view.pseudonyms.map((pseudonym) => (
              <PseudonymRow key={pseudonym.index} pseudonym={pseudonym} />
            ))}
          </Rows>
        </>
      )}
      <DelegateSettings canAdd={view.state === 'enrolled'} />
      <FeeSettings />
      {applying && <ApplyDialog unsent={view.unsent} onClose={() => setApplying(false)} />}
    </>
  );
}

function Renewal({ view: { pseudonyms, isRenewalDue } }: { readonly view: IdentityView }) {
  const t = useTexts('settings');
  const renew = useAction('identity.renew');
  const ends = pseudonyms.flatMap(({ expires, isRevoked }) => (isRevoked ? [] : (expires ?? [])));
  if (ends.length === 0) return null;
  return (
    <>
      <SettingRow title={t('identity.expires')} help={t('identity.expires.help')}>
        <Time seconds={Math.min(...ends)} />
        {isRenewalDue && (
          <Button busy={renew.running} onPress={() => renew.start({})}>
            {t('identity.renew')}
          </Button>
        )}
      </SettingRow>
      <ErrorPanel error={renew.error} compact />
    </>
  );
}

function PseudonymRow({ pseudonym }: { readonly pseudonym: IdentityView['pseudonyms'][number] }) {
  const t = useTexts('settings');
  const [to, setTo] = useState<string | null>(null);
  const withdraw = useTask('identity.withdraw');
  const language = useLanguage();
  const balance = balanceOf([pseudonym]);
  const credit = pseudonym.credit ?? '0';
  const address = to === null ? null : typedHex(to, 20);
  const send = () => {
    if (address === null) return;
    withdraw.start({ pseudonymIndex: pseudonym.index, to: address }, () => {
      setTo(null);
      toast({ text: t('withdraw.done'), kind: 'success' });
    });
  };
  return (
    <Row justify="between" gap={4} wrap>
      <Stack gap={0}>
        <PersonName address={pseudonym.address} />
        <Hint>
          {t('pseudonym', { number: pseudonym.index + 1 })}
          {pseudonym.expires !== null &&
            ` · ${t(pseudonym.isRevoked ? 'pseudonym.revoked' : 'pseudonym.expires', { time: formatTime(1000 * pseudonym.expires, language) })}`}
        </Hint>
      </Stack>
      <Row gap={4}>
        {balance === null ? <Text tone="quiet">{t('balance.unknown')}</Text> : <Amount wei={balance} at="now" />}
        <Menu
          label={t('pseudonym.more', { number: pseudonym.index + 1 })}
          items={[{ label: t('withdraw.title'), isDisabled: credit === '0', onAction: () => setTo(pseudonym.address) }]}
        />
      </Row>
      <Dialog
        isOpen={to !== null}
        onClose={() => setTo(null)}
        title={t('withdraw.title')}
        lead={t('withdraw.lead', { amount: formatCoins(credit, language) })}
        size="small"
        footer={
          <DialogButtons onCancel={() => setTo(null)} busy={withdraw.running} isDisabled={address === null} onPress={send}>
            {t('withdraw')}
          </DialogButtons>
        }
      >
        <TextField
          label={t('withdraw.to')}
          value={to ?? ''}
          onChange={setTo}
          mono
          problem={address !== null || to === null ? null : t('withdraw.invalid')}
        />
        <ErrorPanel error={withdraw.error} compact />
      </Dialog>
    </Row>
  );
}

function ApplyDialog({ unsent, onClose }: { readonly unsent: IdentityView['unsent']; readonly onClose: () => void }) {
  const t = useTexts('settings');
  const profile = useProfile();
  const apply = useTask('identity.apply');
  const [realName, setRealName] = useField('application.realName', unsent?.realName ?? '');
  const [contact, setContact] = useField('application.contact', unsent?.contact ?? '');
  const roles = profile?.roles ?? [];
  const send = () => {
    // The error is in `apply.error`, which the dialog shows.
    apply
      .run({ realName: visibleText(realName).trim(), contact: visibleText(contact).trim(), roles: [...roles] })
      .then(onClose, () => undefined);
  };
  return (
    <Dialog
      isOpen
      onClose={onClose}
      title={t('identity.apply')}
      lead={t('identity.apply.lead')}
      size="small"
      footer={
        <DialogButtons onCancel={onClose} busy={apply.running} isDisabled={realName.trim() === '' || contact.trim() === ''} onPress={send}>
          {t('identity.send')}
        </DialogButtons>
      }
    >
      <TextField label={t('identity.real')} value={realName} onChange={setRealName} maxLength={200} autoFocus />
      <TextField label={t('identity.contact')} value={contact} onChange={setContact} maxLength={300} />
      <TaskProgress task={apply} />
    </Dialog>
  );
}
