/**
 * The dialog in which an operator proposes to add, remove or replace one of the companies that run the network, or to renew their key
 * shares. Each company runs an authority, a service that holds a share of the network's secret key.
 * The operator sees the resulting list of companies before confirming.
 */

import { useState } from 'react';
import { networkNameMax } from '../../../core/base/limits.ts';
import type { AuthoritiesView } from '../../../core/network/operations/operator-views.ts';
import type { OwnNetworkView } from '../../../electron/views.ts';
import { isProposed, useAction, useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, ErrorPanel, Notice, TaskProgress, Text, TextField, toast } from '../../ui/index.ts';
import { ChangeNodes } from '../node/change-nodes.tsx';
import { AddressesField, addressesIn } from './addresses-field.tsx';

export interface WantedChange {
  readonly kind: 'invite' | 'remove' | 'replace' | 'renew';
  /** The name of the company to remove or replace. */
  readonly name?: string;
}

interface ChangeProps {
  readonly network: OwnNetworkView;
  readonly seen: AuthoritiesView;
  readonly change: WantedChange;
  readonly onClose: () => void;
}

export function ChangeAuthorities({ network, seen, change: { kind, name }, onClose }: ChangeProps) {
  const t = useTexts('authorities');
  const networkId = network.id;
  const hasNodes = useCall('ownNetwork.file', { networkId }).data?.hasNodes;
  const [typed, setTyped] = useState('');
  const finding = useAction('ownNetwork.companies');
  const changing = useTask('ownNetwork.changeAuthorities');
  const add = addressesIn(typed);
  const added = kind === 'invite' || kind === 'replace' ? finding.value : [];
  // A network's first authority has a default name instead of a company name.
  // So an operator who invites a second company must also enter the name of their own company.
  const [ownName, setOwnName] = useState(kind === 'invite' && seen.members.length === 1 && !network.isNode ? '' : null);
  const staying = ownName === null ? seen.members.map((member) => member.name).filter((each) => each !== name) : [ownName];
  const change = { add, remove: name === undefined ? [] : [name], renew: kind === 'renew', ...(ownName !== null && { name: ownName }) };
  const propose = async () => {
    try {
      const { faulty } = await changing.run({ networkId, change, ...(change.renew && { renewsAgain: true }) });
      toast({ kind: 'success', text: t('changed') });
      for (const company of faulty) toast({ kind: 'danger', text: t('faulty', { name: company }) });
    } catch (error) {
      if (!isProposed(error)) return; // TaskProgress shows the error
      toast({ text: t('proposed') });
    }
    onClose();
  };
  const title = t(`${kind}.title`, { name });
  const names = [...staying, ...(added ?? []).map((company) => company.name)];
  if (added !== undefined && kind !== 'renew' && (hasNodes || added.some(({ isNode }) => isNode)))
    return <ChangeNodes network={network} seen={seen} title={title} names={names} change={change} onClose={onClose} />;
  const footer = (
    <>
      <Button onPress={onClose}>{t(changing.running ? 'close' : 'cancel')}</Button>
      {added === undefined ? (
        <Button
          kind="primary"
          isDisabled={add.length === 0 || ownName?.trim() === ''}
          busy={finding.running}
          onPress={() => finding.start({ networkId, addresses: add })}
        >
          {t('continue')}
        </Button>
      ) : (
        <Button kind={kind === 'remove' ? 'danger' : 'primary'} busy={changing.running} onPress={() => void propose()}>
          {t('propose')}
        </Button>
      )}
    </>
  );
  return (
    <Dialog isOpen isDismissable={false} onClose={onClose} title={title} footer={footer} gap={4}>
      {added === undefined && ownName !== null && (
        <TextField label={t('ownName')} value={ownName} onChange={setOwnName} maxLength={networkNameMax} />
      )}
      {added === undefined ? (
        <AddressesField value={typed} onChange={(text) => finding.running || setTyped(text)} />
      ) : (
        <NextList names={names} seen={seen} />
      )}
      <ErrorPanel error={finding.error} compact />
      <TaskProgress task={changing} />
    </Dialog>
  );
}

function NextList({ names, seen }: { readonly names: readonly string[]; readonly seen: AuthoritiesView }) {
  const t = useTexts('authorities');
  const count = names.length;
  return (
    <>
      <Text strong>{t('next', { count, names: names.join(', ') })}</Text>
      {count < 3 ? <Notice kind="warning">{t(`advice.${count}`)}</Notice> : <Text>{t('next.majority')}</Text>}
      <Text>{t('next.text')}</Text>
      {seen.needsSplit && <Notice title={t('split')}>{t('split.text')}</Notice>}
      {seen.members.length === 1 && <Notice kind="warning">{t('next.backups')}</Notice>}
    </>
  );
}
