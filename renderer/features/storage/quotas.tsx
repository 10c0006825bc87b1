/**
 * Quotas limit how much a storage node stores, in total and for each owner. This file has the warning that an operator sees when a quota is
 * nearly used up, and the dialog that changes the quotas of the nodes on this computer.
 */
import { type ReactNode, useState } from 'react';
import type { ProxyStorageView } from '../../../core/network/operations/operator-views.ts';
import { nearlyUsedQuotas, type QuotaSettings, quotaBytes } from '../../../core/platform/operations/unattended.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, Dialog, DialogButtons, ErrorPanel, formatBytes, Hint, Notice, NumberField } from '../../ui/index.ts';
import { diskCapacity } from './storage-shares.ts';

const gigabyte = 1e9;
const quotaNames = ['totalBytesMax', 'ownerBytesMax'] as const;

/**
 * Converts a quota to gigabytes for its input field. A quota that a user typed is a whole number of megabytes, and is shown exactly.
 * Others, such as the default, are rounded to three digits, as on the node's card.
 */
const shownGigabytes = (bytes: number) => (bytes % 1e6 === 0 ? bytes / gigabyte : Number((bytes / gigabyte).toPrecision(3)));

/**
 * Warns about quotas that are nearly used up. One notice covers all nodes, because they usually hold the same files and fill up together.
 */
export function QuotaWarning({ networkId, action }: { readonly networkId: string; readonly action?: ReactNode }) {
  const t = useTexts('storage');
  const language = useLanguage();
  const nodes = useCall('ownNetwork.proxies', { networkId }).data ?? [];
  const used = nodes
    .filter(({ retired }) => !retired)
    .flatMap((node) => nearlyUsedQuotas(node).map((use) => ({ ...use, index: node.index })));
  if (used.length === 0) return null;
  return (
    <Notice kind="warning" title={t('quota.warning')} action={action}>
      {used.map(({ index, quota, usedBytes, bytesMax }) => (
        <p key={`${index} ${quota}`}>
          {t(`quota.used.${quota}`, { index, used: formatBytes(usedBytes, language), quota: formatBytes(bytesMax, language) })}
        </p>
      ))}
      <p>{t('quota.warningText')}</p>
    </Notice>
  );
}

interface QuotaDialogProps {
  readonly networkId: string;
  readonly index: number;
  readonly storage: ProxyStorageView;
  readonly onClose: () => void;
}

export function QuotaDialog({ networkId, index, storage, onClose }: QuotaDialogProps) {
  const t = useTexts('storage');
  const language = useLanguage();
  const capacity = diskCapacity(storage);
  const saving = useAction('ownNetwork.setQuotas');
  const local = useCall('ownNetwork.proxies', { networkId }).data?.flatMap((node) => node.index ?? []) ?? [index];
  // The quotas are kept in bytes. A field that the user leaves alone therefore keeps its exact value, although it shows a rounded one.
  const [quotas, setQuotas] = useState<Required<QuotaSettings>>({
    totalBytesMax: storage.totalBytesMax,
    ownerBytesMax: storage.ownerBytesMax,
  });
  const [forAll, setForAll] = useState(false);
  const save = () => {
    saving.run({ networkId, nodes: forAll ? local : [index], quotas }).then(onClose, () => undefined); // the dialog shows the error
  };
  const footer = (
    <DialogButtons onCancel={onClose} busy={saving.running} isDisabled={Object.values(quotas).some(Number.isNaN)} onPress={save}>
      {t('quota.save')}
    </DialogButtons>
  );
  return (
    <Dialog isOpen onClose={onClose} title={t('quota.title', { index })} footer={footer} gap={4}>
      {quotaNames.map((name) => (
        <NumberField
          key={name}
          label={t(`quota.${name}`)}
          suffix="GB"
          min={quotaBytes.least / gigabyte}
          max={quotaBytes.most / gigabyte}
          decimals={3}
          initial={shownGigabytes(storage[name])}
          onChange={(size) => setQuotas({ ...quotas, [name]: Math.round(size * gigabyte) })}
        />
      ))}
      {quotas.totalBytesMax > capacity && <Notice>{t('quota.aboveDisk', { size: formatBytes(capacity, language) })}</Notice>}
      {quotas.ownerBytesMax > quotas.totalBytesMax && <Notice kind="warning">{t('quota.aboveTotal')}</Notice>}
      <Checkbox isSelected={forAll} onChange={setForAll}>
        {t('quota.forAll')}
      </Checkbox>
      <Hint>{t('quota.help')}</Hint>
      <ErrorPanel error={saving.error} compact />
    </Dialog>
  );
}
