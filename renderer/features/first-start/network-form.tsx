/** The form for a new network: its name, who can use it, its address, its founding companies and its TLS certificate. */

import { Laptop, Users } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { networkDefaults } from '../../../core/base/defaults.ts';
import { isDialable } from '../../../core/base/hosts.ts';
import { networkNameMax } from '../../../core/base/limits.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  ButtonRow,
  Card,
  Checkbox,
  ErrorPanel,
  Form,
  Notice,
  RadioCards,
  Row,
  Text,
  TextField,
  toastError,
} from '../../ui/index.ts';
import { AddressesField, addressesIn } from '../authorities/addresses-field.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { HostWarning } from '../node/host-warning.tsx';
import { isPort } from '../node/port-fields.tsx';
import styles from './first-start.module.css';

export interface NetworkDraft {
  readonly name: string;
  readonly users: 'local' | 'others';
  readonly host: string;
  readonly port: string;
  /**
   * Null unless several companies create the network together.
   * `founders` is the text that the user typed into the field for the other companies' addresses.
   */
  readonly founding: { readonly company: string; readonly founders: string } | null;
  /** The operator's own TLS certificate and private key. Null means that the app creates a certificate authority (CA) for the network. */
  readonly tls: { readonly certificate?: FileView; readonly privateKey?: FileView } | null;
}

interface DraftProps {
  readonly draft: NetworkDraft;
  readonly onChange: (change: Partial<NetworkDraft>) => void;
}

/** One company hosts the network, or several found it together. */
export type NetworkPlan = RequestOf<'ownNetwork.host'> | RequestOf<'ownNetwork.create'>;

/** Returns the request, or the name of the first invalid field. */
function planOf({ name, users, host, port, tls, founding }: NetworkDraft): NetworkPlan | keyof NetworkDraft {
  if (name.trim() === '') return 'name';
  if (users === 'local') return { name, port: 0 };
  if (!isDialable(host.trim()) || /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[?::1\]?)$/i.test(host.trim())) return 'host';
  const { certificate, privateKey } = tls ?? {};
  const files = certificate && privateKey && { tls: { certificate: certificate.token, privateKey: privateKey.token } };
  if (tls !== null && files === undefined) return 'tls';
  const shared = { name, host, ...files };
  if (founding === null) return isPort(port) && Number(port) > 0 ? { ...shared, port: Number(port) } : 'port';
  const founders = addressesIn(founding.founders);
  if (founding.company.trim() === '' || founders.length === 0) return 'founding';
  return { ...shared, ...networkDefaults, founding: { ...founding, founders } };
}

interface FormProps extends DraftProps {
  readonly restartField: ReactNode;
  readonly error: Error | null;
  readonly onSubmit: (plan: NetworkPlan) => void;
}

export function NetworkForm({ draft, onChange, restartField, error, onSubmit }: FormProps) {
  const t = useTexts('first-start');
  const [pressed, setPressed] = useState(false);
  const plan = planOf(draft);
  const submit = () => {
    setPressed(true);
    if (typeof plan !== 'string') onSubmit(plan);
  };
  return (
    <Form onSubmit={submit} gap={5}>
      <ErrorPanel error={error} />
      <Card gap={5}>
        <TextField
          label={t('network.name')}
          value={draft.name}
          onChange={(name) => onChange({ name })}
          help={t('network.name.help')}
          isRequired
          autoFocus
          maxLength={networkNameMax}
        />
        <RadioCards
          label={t('network.users')}
          value={draft.users}
          onChange={(users) => onChange({ users })}
          columns={2}
          options={[
            { id: 'others', title: t('network.others'), detail: t('network.others.text'), icon: <Users /> },
            { id: 'local', title: t('network.local'), detail: t('network.local.text'), icon: <Laptop /> },
          ]}
        />
        {draft.users === 'others' && (
          <>
            <Address draft={draft} onChange={onChange} />
            <Founders draft={draft} onChange={onChange} />
            <MoreOptions draft={draft} onChange={onChange} />
          </>
        )}
        {restartField}
      </Card>
      {draft.users === 'others' && draft.founding !== null ? (
        <Notice>{t('network.founding.text')}</Notice>
      ) : (
        <Notice title={t('network.development')}>{t('network.development.text')}</Notice>
      )}
      {pressed && typeof plan === 'string' && <Notice kind="danger">{t(`network.${plan}.problem`)}</Notice>}
      <ButtonRow justify="end" kind="primary" type="submit">
        {t('network.make')}
      </ButtonRow>
    </Form>
  );
}

function Address({ draft: { host, port, founding }, onChange }: DraftProps) {
  const t = useTexts('first-start');
  return (
    <>
      <div className={styles.pair}>
        <TextField
          label={t('network.host')}
          value={host}
          onChange={(typed) => onChange({ host: typed })}
          help={t(founding === null ? 'network.host.help' : 'node.host.help')}
          isRequired
          maxLength={253}
        />
        {founding === null && (
          <TextField
            label={t('network.port')}
            value={port}
            onChange={(typed) => onChange({ port: typed })}
            help={t('network.port.help')}
            isRequired
            maxLength={5}
          />
        )}
      </div>
      <HostWarning host={host} />
    </>
  );
}

function Founders({ draft: { founding }, onChange }: DraftProps) {
  const t = useTexts('first-start');
  return (
    <>
      <Checkbox
        isSelected={founding !== null}
        onChange={(on) => onChange({ founding: on ? { company: '', founders: '' } : null })}
        help={t('network.founding.help')}
      >
        {t('network.founding')}
      </Checkbox>
      {founding !== null && (
        <>
          <TextField
            label={t('network.company')}
            help={t('network.company.help')}
            value={founding.company}
            onChange={(company) => onChange({ founding: { ...founding, company } })}
            isRequired
            maxLength={networkNameMax}
          />
          <AddressesField value={founding.founders} onChange={(founders) => onChange({ founding: { ...founding, founders } })} />
        </>
      )}
    </>
  );
}

function MoreOptions({ draft, onChange }: DraftProps) {
  const t = useTexts('first-start');
  const choosing = useAction('file.choose');
  const { tls } = draft;
  const choose = (part: 'certificate' | 'privateKey') =>
    choosing.run({ kind: 'pem' }).then(([file]) => file && onChange({ tls: { ...tls, [part]: file } }), toastError);
  return (
    <Disclosure title={t('network.more')} gap={4}>
      <Checkbox isSelected={tls !== null} onChange={(on) => onChange({ tls: on ? {} : null })} help={t('network.tls.help')}>
        {t('network.tls')}
      </Checkbox>
      {tls !== null &&
        (['certificate', 'privateKey'] as const).map((part) => (
          <Row key={part} wrap>
            <Button onPress={() => void choose(part)}>{t(`network.${part}`)}</Button>
            <Text tone="quiet">{tls[part]?.name}</Text>
          </Row>
        ))}
    </Disclosure>
  );
}
