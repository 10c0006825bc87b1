/**
 * The dialog in which a machine maker invites customers to send their machines' readings to its fleet.
 * It writes one invitation file per customer into a folder.
 * Then it shows the code that the maker tells each customer by phone, which proves that the invitation is the maker's.
 */

import { useMutation } from '@tanstack/react-query';
import { FolderOpen } from 'lucide-react';
import { useState } from 'react';
import { invitationDefaults } from '../../../core/base/defaults.ts';
import { customerName, downloadUrl } from '../../../core/features/fleets/operations/invited-fleets.ts';
import { CUSTOMER_MACHINES_MAX, CUSTOMER_NAME_MAX } from '../../../core/features/fleets/rules/limits.ts';
import { addressWarning } from '../../../core/platform/rules/network/address-warning.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, useCall, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useProfile } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Button,
  Checkbox,
  Dialog,
  DialogButtons,
  ErrorPanel,
  Notice,
  NumberField,
  Row,
  Stack,
  TaskProgress,
  Text,
  TextField,
  toastError,
} from '../../ui/index.ts';
import { reveal } from '../catalogue/decision-dialog.tsx';
import { TermsField } from '../feeds/terms-field.tsx';
import { Fields } from '../listings/fields.tsx';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import styles from '../members/members.module.css';
import { useSenderField } from '../shares/sender-field.tsx';
import { AddressWarning, useAdmission } from '../shares/share-dialog.tsx';

/** A customer who is already invited, and whose file is saved again. With `again`, the current invitation is withdrawn and replaced. */
export interface Repeated {
  readonly customer: string;
  readonly again: boolean;
}

interface InviteProps {
  readonly fleet: string;
  readonly repeated?: Repeated;
  readonly onInvited?: () => void;
  readonly onClose: () => void;
}

export function InviteDialog({ fleet, repeated, onInvited, onClose }: InviteProps) {
  const t = useTexts('customers');
  const inviting = useTask('customer.inviteAll');
  const names = useNames();
  const sender = useSenderField();
  const admission = useAdmission('customers');
  const letter = useLetterField();
  const keep = useKeepRunningChoice();
  // Undefined until the user edits the field, so a customer who is already invited keeps its current limit of machines.
  const [machinesMax, setMachinesMax] = useField<number | undefined>('customers.machinesMax', undefined);
  const [terms, setTerms] = useField<string | null>('customers.terms', null);
  if (inviting.value)
    return <SendDialog {...inviting.value} admits={admission.isWanted} hasLetters={letter.value !== undefined} onClose={onClose} />;

  const customers = repeated ? [repeated.customer] : names.customers;
  const invite = async () => {
    const settings = { machinesMax, terms: terms ?? undefined, from: sender.from, admits: admission.isWanted, again: repeated?.again };
    const written = await inviting.run({ name: fleet, customers, letter: letter.value, ...settings }).catch(() => null); // TaskProgress shows it
    if (written === null) return;
    keep.save();
    onInvited?.();
  };
  const isComplete = customers.length > 0 && !Number.isNaN(machinesMax) && terms?.trim() !== '' && letter.isComplete;
  const footer = (
    <DialogButtons onCancel={onClose} busy={inviting.running} isDisabled={!isComplete} onPress={() => void invite()}>
      {t('invite.folder')}
    </DialogButtons>
  );
  const title = t(repeated === undefined ? 'invite' : repeated.again ? 'step.again' : 'step.save');
  return (
    <Dialog isOpen size="large" isDismissable={false} title={title} onClose={onClose} footer={footer} gap={4}>
      {(inviting.running || inviting.error !== null) && (
        <div ref={reveal}>
          <TaskProgress task={inviting} />
        </div>
      )}
      <AddressWarning />
      {repeated === undefined ? (
        <>
          {names.fields}
          <Fields>
            {sender.field}
            <LimitField initial={invitationDefaults.machinesMax} onChange={setMachinesMax} />
          </Fields>
          <TermsField value={terms} onChange={setTerms} />
        </>
      ) : (
        <>
          <Notice kind={repeated.again ? 'warning' : 'info'}>
            {t(repeated.again ? 'again.text' : 'save.text', { name: repeated.customer })}
          </Notice>
          {sender.field}
        </>
      )}
      {letter.field}
      {admission.field}
      {keep.field}
    </Dialog>
  );
}

export function LimitField(field: { readonly initial: number; readonly onChange: (limit: number) => void }) {
  const t = useTexts('customers');
  return <NumberField label={t('limit')} min={1} max={CUSTOMER_MACHINES_MAX} {...field} />;
}

/**
 * Returns the field for the customers' names, and the parsed `customers`, which is empty while a name is invalid or repeated.
 * Names from a file are copied into the field, so the user can review them.
 */
function useNames() {
  const t = useTexts('customers');
  const [typed, setTyped] = useField('customers.typed', '');
  const reading = useMutation({
    mutationFn: async () => {
      const [file] = await call('file.choose', { kind: 'list' });
      if (file !== undefined) setTyped((await call('file.readInvitees', { file: file.token })).join('\n'));
    },
  });
  const names = typed.split('\n').flatMap((line) => line.trim() || []);
  const keys = names.map((name) => name.normalize().toLowerCase());
  const invalid = names.find((name) => !customerName.safeParse(name).success);
  const twice = names.find((_, index) => keys.indexOf(keys[index] as string) < index);
  const problem = invalid ? t('names.invalid', { name: invalid, most: CUSTOMER_NAME_MAX }) : twice && t('names.twice', { name: twice });
  const fields = (
    <Stack gap={2}>
      <TextField
        label={t('names')}
        multiline
        value={typed}
        onChange={setTyped}
        help={t('names.help')}
        problem={problem ?? null}
        autoFocus
      />
      <Row wrap>
        <Button size="small" busy={reading.isPending} onPress={() => reading.mutate()}>
          {t('names.read')}
        </Button>
        {names.length > 0 && <Text tone="quiet">{t('names.count', { count: names.length })}</Text>}
      </Row>
      <ErrorPanel error={reading.error} compact />
    </Stack>
  );
  return { fields, customers: problem ? [] : names };
}

interface SendProps extends NonNullable<ResponseOf<'customer.inviteAll'>> {
  readonly admits: boolean;
  readonly hasLetters: boolean;
  readonly onClose: () => void;
}

function SendDialog({ folder, invitations, admits, hasLetters, onClose }: SendProps) {
  const t = useTexts('customers');
  const paths = invitations.flatMap(({ path }) => path ?? []);
  const withdrawn = invitations.filter(({ path }) => path === null).map(({ customer }) => customer);
  const [path] = paths;
  const footer = (
    <>
      {path !== undefined && (
        <Button icon={<FolderOpen />} onPress={() => void call('file.show', { path }).catch(toastError)}>
          {t('send.show')}
        </Button>
      )}
      <Button kind="primary" onPress={onClose} autoFocus>
        {t('send.done')}
      </Button>
    </>
  );
  return (
    <Dialog isOpen title={t('send')} onClose={onClose} footer={footer} gap={4}>
      <p role="status" className={styles.saved}>
        {t('send.saved', { count: paths.length, folder })}
      </p>
      {withdrawn.length > 0 && <Notice kind="warning">{t('send.withdrawn', { names: withdrawn.join(', ') })}</Notice>}
      <JoiningNeeds admits={admits} />
      <Text>{t('send.text')}</Text>
      {hasLetters && paths.length > 0 && <Text>{t('send.letters')}</Text>}
      <MakerCode code={invitations[0]?.code ?? ''} />
    </Dialog>
  );
}

export function MakerCode({ code }: { readonly code: string }) {
  const t = useTexts('customers');
  return (
    <Stack gap={1}>
      <Text tone="quiet">{t('code')}</Text>
      <Text size="title" strong>
        {code}
      </Text>
    </Stack>
  );
}

/**
 * Tells a maker what a customer on another computer needs in order to join: a network that it can reach, and an approval.
 * `admits` says whether the invitations carry the operator's approval.
 */
function JoiningNeeds({ admits }: { readonly admits: boolean }) {
  const t = useTexts('customers');
  const isHost = Boolean(useProfile()?.networkId);
  const { data: network, error } = useCall('network.file', {});
  if (network === undefined) return <ErrorPanel error={error} compact />;
  const isPublic = addressWarning([network.pkgUrl, ...network.rpcUrls]) === null;
  return (
    <>
      <AddressWarning advice={t('needs.newFiles')} />
      {isPublic && isHost && <Notice>{t('needs.port')}</Notice>}
      {!admits && <Notice>{t('needs.approval')}</Notice>}
    </>
  );
}

/** The field that asks for a letter beside each invitation. `isComplete` is false while a letter is wanted, but has no valid address. */
function useLetterField() {
  const t = useTexts('customers');
  const language = useLanguage();
  const [isWanted, setWanted] = useState(false);
  const [typed, setTyped] = useState('');
  const url = downloadUrl.safeParse(typed.trim()).data;
  const problem = url !== undefined || 'https://'.startsWith(typed) ? null : t('letter.url.invalid');
  const field = (
    <>
      <Checkbox isSelected={isWanted} onChange={setWanted} help={t('letter.help')}>
        {t('letter')}
      </Checkbox>
      {isWanted && (
        <TextField label={t('letter.url')} help={t('letter.url.help')} value={typed} onChange={setTyped} problem={problem} autoFocus />
      )}
    </>
  );
  const value = isWanted && url !== undefined ? { downloadUrl: url, language } : undefined;
  return { field, value, isComplete: !isWanted || value !== undefined };
}
