/**
 * The dialog that adds a source, a connection through which readings arrive. A source is a machine, a listener for InfluxDB's write API, or
 * a folder of files. For a machine, the dialog continues on the page "Connect a machine".
 */

import { useLocation } from 'wouter';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { machineRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import { FileChoice, KeyValueList, RadioCards, Select, TaskProgress, Text, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useKeepRunningChoice } from '../listings/keep-running.tsx';
import { isLoopback } from './telegraf.ts';

export type AddedSource = NonNullable<ResponseOf<'source.add'>>;
const kinds = ['machine', 'influx', 'folder'] as const;
/**
 * The option that reads each file with the preset (saved import settings) that matches its columns.
 * Its id is blank, so it cannot collide with a preset's name.
 */
const ANY_PRESET = ' ';

export function AddSource({ onAdded, onClose }: { readonly onAdded: (source: AddedSource) => void; readonly onClose: () => void }) {
  const t = useTexts('feeds');
  const [, navigate] = useLocation();
  const adding = useTask('source.add');
  const keep = useKeepRunningChoice();
  const presets = useCall('preset.list', {}).data ?? [];
  const [name, setName] = useField('source.name', '');
  const [kind, setKind] = useField<(typeof kinds)[number]>('source.kind', 'machine');
  const [typedAddress, setAddress] = useField('source.typedAddress', '127.0.0.1:8086');
  const [preset, setPreset] = useField('source.preset', ANY_PRESET);
  const [files, setFiles] = useField<KeyFiles>('source.files', {});
  const { certificate, key } = files;
  const address = typedAddress.trim().replace(/^\w+:\/\//, '');
  const needsTls = kind === 'influx' && address !== '' && !isLoopback(address);
  const tls = needsTls && certificate && key && { certificate: certificate.token, key: key.token };
  const add = async () => {
    const where =
      kind === 'folder' ? { url: null, ...(preset !== ANY_PRESET && { preset }) } : { url: `influx://${address}`, ...(tls && { tls }) };
    const added = await adding.run({ name, ...where });
    if (added === null) return;
    keep.save();
    onAdded(added);
  };
  const isComplete = name.trim() !== '' && (kind === 'folder' || (address !== '' && tls !== undefined));
  const next = kind === 'machine' ? () => navigate(machineRoute()) : isComplete ? add : null;
  return (
    <DecisionDialog title={t('source.add')} confirmLabel={t(`source.add.${kind}`)} onConfirm={next} onClose={onClose}>
      {adding.running && <TaskProgress task={adding} />}
      <RadioCards
        label={t('source.kind')}
        value={kind}
        onChange={setKind}
        options={kinds.map((id) => ({ id, title: t(`source.${id}`), detail: t(`source.${id}.help`) }))}
      />
      {kind !== 'machine' && (
        <TextField label={t('name')} value={name} onChange={setName} maxLength={80} placeholder={t('source.example')} />
      )}
      {kind === 'influx' && (
        <TextField
          label={t('address')}
          value={typedAddress}
          onChange={setAddress}
          maxLength={300}
          help={t(needsTls ? 'address.tls' : 'address.local')}
        />
      )}
      {needsTls && <TlsFiles files={files} onChange={setFiles} />}
      {kind === 'folder' &&
        (presets.length === 0 ? (
          <Text tone="quiet">{t('preset.help')}</Text>
        ) : (
          <Select
            label={t('preset')}
            value={preset}
            onChange={setPreset}
            options={[{ id: ANY_PRESET, label: t('preset.any') }, ...presets.map(({ name: id }) => ({ id, label: id }))]}
            help={t('preset.help')}
          />
        ))}
      {kind !== 'machine' && keep.field}
    </DecisionDialog>
  );
}

export interface KeyFiles {
  readonly certificate?: FileView;
  readonly key?: FileView;
}

export function TlsFiles({ files, onChange }: { readonly files: KeyFiles; readonly onChange: (files: KeyFiles) => void }) {
  const t = useTexts('feeds');
  const item = (name: keyof KeyFiles) => ({
    label: t(`tls.${name}`),
    value: (
      <FileChoice kind="pem" label={t(`tls.${name}.choose`)} file={files[name]} onChange={(file) => onChange({ ...files, [name]: file })} />
    ),
  });
  return <KeyValueList items={[item('certificate'), item('key')]} />;
}
