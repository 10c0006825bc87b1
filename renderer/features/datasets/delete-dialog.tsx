/**
 * Asks before datasets are deleted, each with all its versions, or before one version is deleted. The dialog names each offer, listing and
 * share that ends, who has the data already, and each part that stays.
 */
import { keepPreviousData, useMutation, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { HolderView } from '../../../core/program/operations/holders.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { call, useIsStandalone } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, ConfirmDialog, formatTime, KeyValueList, Notice, ProgressBar, Query, Stack, usePersonName } from '../../ui/index.ts';
import { isSale, useIsOffline, useQueue } from '../queue/use-queue.ts';
import styles from './delete-dialog.module.css';
import { ExclusiveNotice } from './version-changes.tsx';

const NAMES_SHOWN = 10;

export type DeletedVersion = Pick<DatasetView['versions'][number], 'datasetId' | 'number'>;

interface DeleteDialogProps {
  readonly datasets: readonly DatasetView[];
  /** Set to delete only this version of the one dataset. */
  readonly version?: DeletedVersion;
  readonly onDeleted?: () => void;
  readonly onClose: () => void;
}

export function DeleteDialog({ datasets: chosen, version, onDeleted, onClose }: DeleteDialogProps) {
  const t = useTexts('deleting');
  // Each deleted dataset drops out of the caller's list, but the question must stay the same.
  const [datasets] = useState(chosen);
  const [withParts, setWithParts] = useState(false);
  const [deleted, setDeleted] = useState(0);
  const ids = (version ? [version] : datasets).map(({ datasetId }) => datasetId);
  const scope = { withParts, versions: version ? 'only' : 'all' } as const;
  const deleting = useMutation({
    mutationFn: async () => {
      for (const [index, datasetId] of ids.entries()) {
        setDeleted(index);
        await call('dataset.delete', { datasetId, ...scope });
      }
      onDeleted?.();
    },
  });
  const plan = useQuery({
    queryKey: ['deletion.plan', ids, scope],
    queryFn: () => loadPlan(ids, scope),
    // Otherwise each deletion would reload the plans of all datasets.
    enabled: !deleting.isPending,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const partCount = plan.data?.parts.length ?? 0;
  return (
    <ConfirmDialog
      isOpen
      onClose={onClose}
      title={t(version ? 'ask.version-title' : 'ask.title', { name: datasets[0]?.name, count: ids.length, number: version?.number })}
      confirmLabel={t('delete')}
      danger
      size="medium"
      isDisabled={plan.isPending}
      onConfirm={() => deleting.mutateAsync()}
    >
      <Query result={plan}>
        {(planned) => (
          <Stack gap={4}>
            <ExclusiveNotice sale={planned.exclusiveSale} step="delete" />
            <Consequences datasets={datasets} version={version} plan={planned} withParts={withParts} />
            {partCount > 0 && (
              <Checkbox isSelected={withParts} onChange={setWithParts} help={t('ask.parts-help')}>
                {t(ids.length > 1 ? 'ask.their-parts' : 'ask.parts', { count: partCount })}
              </Checkbox>
            )}
            {deleting.isError && deleted > 0 && <Notice kind="warning">{t('ask.partly', { count: deleted })}</Notice>}
            {deleting.isPending && ids.length > 1 && <ProgressBar label={t('state.deleting')} value={deleted / ids.length} />}
          </Stack>
        )}
      </Query>
    </ConfirmDialog>
  );
}

type Plan = Awaited<ReturnType<typeof loadPlan>>;

/** Joins the plans and the trades of all datasets. */
async function loadPlan(datasetIds: readonly string[], scope: Omit<RequestOf<'deletion.plan'>, 'datasetId'>) {
  const each = [];
  for (const datasetId of datasetIds)
    each.push({ ...(await call('deletion.plan', { datasetId, ...scope })), ...(await call('dataset.holders', { datasetId })) });
  const parts = new Map(each.flatMap((plan) => plan.parts).map((part) => [part.datasetId, part]));
  return {
    isOffline: each.some(({ offers }) => offers === null),
    keptUntil: Math.max(...each.map(({ offers }) => offers?.keptUntil ?? 0)),
    deletedIds: new Set(each.flatMap((plan) => plan.deletedIds)),
    parts: [...parts.values()].filter(({ datasetId }) => !datasetIds.includes(datasetId)),
    exclusiveSale: each[0]?.exclusiveSale,
    recipients: each.flatMap((plan) => plan.recipients),
    onOffer: each.flatMap((plan) => plan.onOffer),
  };
}

interface ConsequencesProps {
  readonly datasets: readonly DatasetView[];
  readonly version: DeletedVersion | undefined;
  readonly plan: Plan;
  readonly withParts: boolean;
}

function Consequences({ datasets, version, plan, withParts }: ConsequencesProps) {
  const t = useTexts('deleting');
  const ofHolders = useTexts('holders');
  const language = useLanguage();
  const nameOf = usePersonName();
  const { keptUntil, deletedIds, parts, onOffer } = plan;
  const recipients = plan.recipients.filter((holder) => version === undefined || holder.version === version.number);
  const kept = datasets[0]?.versions.filter(({ number }) => number !== version?.number) ?? [];
  const newest = kept.at(-1)?.number ?? 0;
  const hasNetwork = !useIsStandalone();
  const isOffline = (useIsOffline() || plan.isOffline) && hasNetwork;
  const count = datasets.length;
  const versions = datasets.reduce((sum, dataset) => sum + dataset.versions.length, 0);
  // Only the newest version's view is at hand, so an earlier version may have been sent.
  const mayBeSent = versions > count || datasets.some(({ headerHash, offerParts }) => headerHash !== null || offerParts.length > 0);
  const isSent = hasNetwork && (mayBeSent || onOffer.length + recipients.length > 0 || withParts);
  const names = datasets.slice(0, NAMES_SHOWN).map(({ name }) => name);
  const shown = names.join(', ');
  const members = new Set(recipients.map(({ member }) => (member === null ? t('ask.buyer') : nameOf(member, 'consumer'))));
  const nodes = keptUntil === 0 ? t('ask.nodes') : t('ask.nodes-later', { until: formatTime(keptUntil * 1000, language) });
  const partList = parts.map((part) => (
    <div key={part.datasetId}>
      <strong>{part.name}</strong>
      {!withParts && <Sales onOffer={onOffer} of={(id) => id === part.datasetId} empty={t('ask.no-sales')} />}
    </div>
  ));

  const ofVersions = version === undefined ? 'ask.all-versions' : newest < version.number ? 'ask.version-undone' : 'ask.version-kept';
  const items = [
    count > 1 && { label: t('ask.datasets'), value: count > NAMES_SHOWN ? ofHolders('more', { shown, more: count - NAMES_SHOWN }) : shown },
    { label: t('here'), value: t(version ? 'ask.version-here' : 'ask.here', { count }) },
    versions > count && { label: t('ask.versions'), value: t(ofVersions, { versions, newest }) },
    { label: t('ask.ends'), value: <Sales onOffer={onOffer} of={(id) => deletedIds.has(id)} empty={t('ask.ends-nothing')} /> },
    isSent && { label: t('nodes'), value: nodes },
    { label: t('ask.recipients'), value: [...members].join(', ') || t('ask.nobody') },
    { label: t('ask.stays'), value: t(isSent ? 'ask.stays-recorded' : 'ask.stays-local') },
    version !== undefined && isSent && { label: t('ask.exclusive'), value: t('ask.exclusive-binds') },
    parts.length > 0 && { label: t(withParts ? 'ask.parts-deleted' : 'ask.parts-stay'), value: <Stack gap={2}>{partList}</Stack> },
  ];
  return (
    <>
      {isOffline && (isSent || parts.length > 0) && <Notice kind="warning">{t('ask.offline')}</Notice>}
      <KeyValueList items={items.filter((item) => item !== false)} />
    </>
  );
}

interface SalesProps {
  readonly onOffer: readonly HolderView[];
  readonly of: (datasetId: string) => boolean;
  readonly empty: string;
}

/** Lists the open offers, the listings and the shares of some datasets, including the queued ones. */
function Sales({ onOffer, of, empty }: SalesProps) {
  const t = useTexts('deleting');
  const nameOf = usePersonName();
  const queued = useQueue().entries.filter((entry) => isSale(entry) && of(entry.subject) && entry.share === null);

  const lines = new Map<string | null, string>();
  for (const { offerId, listingId, shareId, member, title } of onOffer.filter(({ datasetId }) => of(datasetId))) {
    const name = member === null ? t('ask.buyer') : nameOf(member, 'consumer');
    if (offerId !== null) lines.set(offerId, title ? t('ask.offer-for', { name, title }) : t('ask.offer', { name }));
    else if (shareId !== null) lines.set(shareId, t('ask.share', { name: title ?? name }));
    else lines.set(listingId, t('ask.listing', { title }));
  }
  for (const { id, partner, title } of queued)
    lines.set(id, partner === null ? t('ask.listing', { title }) : t('ask.share', { name: partner }));

  if (lines.size === 0) return <p>{empty}</p>;
  return (
    <ul className={styles.sales}>
      {[...lines].map(([key, line]) => (
        <li key={key}>{line}</li>
      ))}
    </ul>
  );
}
