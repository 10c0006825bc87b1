/** The form for a new network: its name, who can use it, its founding companies, its storage nodes and its TLS certificate. */

import { Laptop, Users } from 'lucide-react';
import { type SubmitEvent, useState } from 'react';
import { networkDefaults } from '../../../core/base/defaults.ts';
import { networkNameMax, proxiesMax } from '../../../core/base/limits.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  Card,
  Checkbox,
  ErrorPanel,
  Notice,
  NumberField,
  RadioCards,
  Row,
  Stack,
  Text,
  TextField,
  toastError,
} from '../../ui/index.ts';
import { AddressesField, addressesIn } from '../authorities/addresses-field.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './first-start.module.css';

export interface NetworkDraft {
  readonly name: string;
  readonly users: 'local' | 'others';
  readonly host: string;
  /**
   * Null unless several companies create the network together.
   * `founders` is the text that the user typed into the field for the other companies' addresses.
   */
  readonly founding: { readonly company: string; readonly founders: string } | null;
  readonly proxies: number;
  readonly threshold: number;
  /** The operator's own TLS certificate and private key. Null means that the app creates a certificate authority (CA) for the network. */
  readonly tls: { readonly certificate?: FileView; readonly privateKey?: FileView } | null;
}

interface DraftProps {
  readonly draft: NetworkDraft;
  readonly onChange: (change: Partial<NetworkDraft>) => void;
}

/** Returns the arguments for `ownNetwork.create`, or the name of the first invalid field. */
function planOf({
  name,
  users,
  host,
  proxies,
  threshold,
  tls,
  founding,
}: NetworkDraft): RequestOf<'ownNetwork.create'> | keyof NetworkDraft {
  if (name.trim() === '') return 'name';
  if (Number.isNaN(proxies + threshold)) return 'proxies';
  if (!(2 * threshold - 1 <= proxies)) return 'threshold';
  const plan = { name, proxies, threshold };
  if (users === 'local') return plan;
  if (/^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[?::1?\]?)?$/i.test(host.trim())) return 'host';
  const founders = addressesIn(founding?.founders ?? '');
  if (founding !== null && (founding.company.trim() === '' || founders.length === 0)) return 'founding';
  const shared = { ...plan, host, ...(founding && { founding: { ...founding, founders } }) };
  if (tls === null) return shared;
  return tls.certificate && tls.privateKey
    ? { ...shared, tls: { certificate: tls.certificate.token, privateKey: tls.privateKey.token } }
    : 'tls';
}

export function NetworkForm({
  draft,
  onChange,
  error,
  onSubmit,
}: DraftProps & { readonly error: Error | null; readonly onSubmit: (plan: RequestOf<'ownNetwork.create'>) => void }) {
  const t = useTexts('first-start');
  const [pressed, setPressed] = useState(false);
  const plan = planOf(draft);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    setPressed(true);
    if (typeof plan !== 'string') onSubmit(plan);
  };
  return (
    <form onSubmit={submit} className={styles.form}>
      <ErrorPanel error={error} />
      <Card>
        <Stack gap={5}>
          <TextField
            label={t('network.name')}
            value={draft.name}
            onChange={(name) => onChange({ name })}
            isRequired
            maxLength={networkNameMax}
          />
          <RadioCards
            label={t('network.users')}
            value={draft.users}
            onChange={(users) => onChange({ users })}
            columns={2}
            options={[
              { id: 'local', title: t('network.local'), detail: t('network.local.text'), icon: <Laptop /> },
              { id: 'others', title: t('network.others'), detail: t('network.others.text'), icon: <Users /> },
            ]}
          />
          {draft.users === 'others' && (
            <TextField
              label={t('network.host')}
              value={draft.host}
              onChange={(host) => onChange({ host })}
              help={t(draft.founding === null ? 'network.host.help' : 'node.host.help')}
              isRequired
              maxLength={253}
            />
          )}
          {draft.users === 'others' && <Founders draft={draft} onChange={onChange} />}
          <MoreOptions draft={draft} onChange={onChange} />
        </Stack>
      </Card>
      {draft.users === 'others' && draft.founding !== null ? (
        <Notice>{t('network.founding.text')}</Notice>
      ) : (
        <Notice title={t('network.development')}>{t('network.development.text')}</Notice>
      )}
      {pressed && typeof plan === 'string' && <Notice kind="danger">{t(`network.${plan}.problem`)}</Notice>}
      <div className={styles.end}>
        <Button kind="primary" type="submit">
          {t('network.make')}
        </Button>
      </div>
    </form>
  );
}

function Founders({ draft: { founding }, onChange }: DraftProps) {
  const t = useTexts('first-start');
  return (
    <>
      <Checkbox
        isSelected={founding !== null}
        onChange={(on) => onChange({ ...networkDefaults, founding: on ? { company: '', founders: '' } : null })}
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
  const { tls, users } = draft;
  const choose = (part: 'certificate' | 'privateKey') =>
    choosing.run({ kind: 'pem' }).then(([file]) => file && onChange({ tls: { ...tls, [part]: file } }), toastError);
  return (
    <Disclosure title={t('network.more')}>
      <Stack gap={4}>
        {(users === 'local' || draft.founding === null) && (
          <div className={styles.pair}>
            {(['proxies', 'threshold'] as const).map((field) => (
              <NumberField
                key={field}
                label={t(`network.${field}`)}
                initial={draft[field]}
                onChange={(value) => onChange({ [field]: value })}
                min={1}
                max={proxiesMax}
                help={t(`network.${field}.help`)}
              />
            ))}
          </div>
        )}
        {users === 'others' && (
          <Checkbox isSelected={tls !== null} onChange={(on) => onChange({ tls: on ? {} : null })} help={t('network.tls.help')}>
            {t('network.tls')}
          </Checkbox>
        )}
        {users === 'others' &&
          tls !== null &&
          (['certificate', 'privateKey'] as const).map((part) => (
            <Row key={part} wrap>
              <Button onPress={() => void choose(part)}>{t(`network.${part}`)}</Button>
              <Text tone="quiet">{tls[part]?.name}</Text>
            </Row>
          ))}
      </Stack>
    </Disclosure>
  );
}
