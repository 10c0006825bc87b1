/**
 * The first step of "Connect a machine". The user enters the address of an OPC UA server or MQTT broker, chooses how to log in, and tests
 * the connection. The form has no password field, because the main process asks for passwords in a separate window.
 */

import { useEffect, useRef, useState } from 'react';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import type { FileView } from '../../../electron/views.ts';
import { errorViewOf } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Checkbox, ErrorPanel, FileChoice, Form, KeyValueList, ProgressBar, Select, Stack, TextField } from '../../ui/index.ts';
import { Fields } from '../listings/fields.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { TestResult } from './test-result.tsx';
import type { Connecting } from './use-connection.ts';

const logins = ['none', 'password', 'certificate'] as const;

interface Entries {
  readonly address: string;
  /** `stored` keeps the certificate that the source has. */
  readonly login: (typeof logins)[number] | 'stored';
  readonly user: string;
  readonly certificate?: FileView;
  readonly key?: FileView;
  readonly authority?: FileView;
  readonly unencrypted: boolean;
  readonly clientId: string;
  readonly alpn: string;
}

const isOpcua = (address: string) => /^\s*opc/i.test(address);

function formOf(source: SourceView | undefined): Entries {
  const { user = null, hasIdentity = false, unencrypted = false, clientId, alpn } = source?.machine ?? {};
  return {
    address: source?.address ?? '',
    login: user !== null ? 'password' : hasIdentity ? 'stored' : 'none',
    user: user ?? '',
    unencrypted,
    clientId: clientId ?? '',
    alpn: alpn ?? '',
  };
}

/** Returns the form's access settings for `source.connect`, or null while the login is incomplete. */
function accessOf({ address, login, user, certificate, key, authority, unencrypted, clientId, alpn }: Entries) {
  const broker = !isOpcua(address) && { clientId: clientId.trim(), alpn: alpn.trim() };
  const shared = { unencrypted, ...broker, ...(authority && { authority: authority.token }) };
  if (login === 'password') return user.trim() === '' ? null : { ...shared, user: user.trim() };
  if (login !== 'certificate') return shared;
  return certificate && key ? { ...shared, identity: { certificate: certificate.token, key: key.token } } : null;
}

/** Identifies a login. A new test reuses the previous connection's password only if the address, the method and the user are unchanged. */
const loginKey = ({ address, login, user }: Entries) => JSON.stringify([address.trim(), login, user.trim()]);

/**
 * If the form keeps an existing source's login, returns that source's name, with the new address if it has changed. Otherwise returns null.
 */
function storedLogin(source: SourceView | undefined, form: Entries) {
  if (source === undefined || loginKey(formOf(source)) !== loginKey({ ...form, address: source.address })) return null;
  const url = form.address.trim();
  return { source: source.name, ...(url !== source.address && { url }) };
}

interface StepProps {
  /** Set if the user changes a source that exists. Its connection is tested at once. */
  readonly source: SourceView | undefined;
  readonly connecting: Connecting;
  readonly onConnected: () => void;
}

function useTest(form: Entries, { source, connecting: { connection, connect }, onConnected }: StepProps) {
  const [tested, setTested] = useState<string>();
  // A certificate that the user has confirmed for an address needs no second question, even with another login.
  const [trusted, setTrusted] = useState({ address: form.address, fingerprint: source?.machine?.fingerprint });
  const isSame = tested === loginKey(form);
  const access = accessOf(form);
  const test = (confirmed?: string, isAgain = isSame) => {
    if (access === null) return;
    if (confirmed !== undefined) setTrusted({ address: form.address, fingerprint: confirmed });
    const fingerprint = confirmed ?? (trusted.address === form.address ? trusted.fingerprint : undefined);
    const stored = storedLogin(source, form);
    const earlier = isAgain && connection !== null ? { connectionId: connection.connectionId } : stored;
    const lacksPassword = earlier === null || 'url' in earlier || (isAgain && connection?.failure?.step === 'password');
    const askPassword = form.login === 'password' && lacksPassword;
    // Reset the connection to the source's stored time field.
    // The next step starts from that value, so a choice from an earlier visit must not remain.
    const timeField = source?.machine?.timeField ?? null;
    connect(
      {
        to: earlier ?? { url: form.address.trim() },
        access: { ...access, ...(fingerprint && { fingerprint }) },
        askPassword,
        timeField,
        rules: source?.machine?.rules,
      },
      {
        onSuccess(next) {
          if (next !== null) setTested(loginKey(form));
          if (next?.failure === null) onConnected();
        },
        onError(error) {
          setTested(undefined);
          // The earlier connection may have expired, for example while the user waited for the machine's administrator.
          // Retry with a new one.
          if (isAgain && errorViewOf(error).code === 'CONNECTION_ENDED') test(confirmed, false);
        },
      },
    );
  };
  // A draft can hold a half-typed address, which only the user may try.
  const hasBegun = useRef(source === undefined || JSON.stringify(form) !== JSON.stringify(formOf(source)));
  useEffect(() => {
    if (!hasBegun.current) test();
    hasBegun.current = true;
  });
  return { test, isComplete: access !== null && form.address.trim() !== '', result: isSame ? connection : null };
}

export function AddressStep(props: StepProps) {
  const { source, connecting } = props;
  const t = useTexts('machines');
  const [form, setForm] = useField('machine.form', () => formOf(source));
  const change = (changed: Partial<Entries>) => setForm((before) => ({ ...before, ...changed }));
  const { test, isComplete, result } = useTest(form, props);
  const { isRunning, error } = connecting;
  const hasScheme = /^(?:opc\.tcp|mqtts?|wss?):\/\//i.test(form.address.trim());
  const [isSent, setSent] = useState(false);
  const failure = isRunning ? null : result?.failure;
  return (
    <Stack gap={5}>
      <Form
        onSubmit={() => {
          setSent(true);
          if (isComplete && hasScheme && !isRunning) test();
        }}
        gap={4}
      >
        <TextField
          label={t('address')}
          value={form.address}
          onChange={(address) => change({ address })}
          help={t(source === undefined ? 'address.help' : 'address.change')}
          problem={isSent && !hasScheme ? t('address.scheme') : null}
          maxLength={4096}
          autoFocus
        />
        <Login form={form} change={change} hasStored={formOf(source).login === 'stored'} />
        <ButtonRow
          justify="end"
          type="submit"
          kind={failure && result?.toConfirm ? 'secondary' : 'primary'}
          busy={isRunning}
          isDisabled={!isComplete}
        >
          {t(failure?.step === 'password' && form.login === 'password' ? 'test.password' : 'test')}
        </ButtonRow>
      </Form>
      {isRunning && <ProgressBar label={t('testing')} value={null} />}
      <ErrorPanel error={error} compact />
      {result && failure && (
        <TestResult connection={result} failure={failure} isKnown={Boolean(source?.machine?.fingerprint)} onTrust={test} />
      )}
    </Stack>
  );
}

interface LoginProps {
  readonly form: Entries;
  readonly change: (change: Partial<Entries>) => void;
  readonly hasStored: boolean;
}

function Login({ form, change, hasStored }: LoginProps) {
  const t = useTexts('machines');
  const offered = hasStored ? (['stored', ...logins] as const) : logins;
  const file = (name: 'certificate' | 'key' | 'authority') => ({
    label: t(`file.${name}`),
    value: <FileChoice kind="pem" label={t(`file.${name}.choose`)} file={form[name]} onChange={(chosen) => change({ [name]: chosen })} />,
  });
  return (
    <>
      <Fields>
        <Select
          label={t('login')}
          value={form.login}
          onChange={(id) => change({ login: offered.find((each) => each === id) ?? form.login })}
          options={offered.map((id) => ({ id, label: t(`login.${id}`) }))}
        />
        {form.login === 'password' && (
          <TextField label={t('user')} value={form.user} onChange={(user) => change({ user })} maxLength={256} help={t('user.help')} />
        )}
      </Fields>
      {form.login === 'certificate' && <KeyValueList items={[file('certificate'), file('key')]} />}
      <Disclosure title={t('security')} gap={3}>
        <KeyValueList items={[file('authority')]} />
        <Checkbox isSelected={form.unencrypted} onChange={(unencrypted) => change({ unencrypted })} help={t('unencrypted.help')}>
          {t('unencrypted')}
        </Checkbox>
        {!isOpcua(form.address) && (
          <Fields>
            <TextField
              label={t('clientId')}
              value={form.clientId}
              onChange={(clientId) => change({ clientId })}
              maxLength={128}
              help={t('clientId.help')}
            />
            <TextField label={t('alpn')} value={form.alpn} onChange={(alpn) => change({ alpn })} maxLength={255} help={t('alpn.help')} />
          </Fields>
        )}
      </Disclosure>
    </>
  );
}
