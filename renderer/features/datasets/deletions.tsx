/**
 * Lists the datasets that the owner has deleted.
 * The network's storage nodes must delete their encrypted copies too, so the detail pane shows which of them have confirmed that.
 */
import { RefreshCw, Trash2 } from 'lucide-react';
import { useLocation } from 'wouter';
import { type DeletionView, hasAccepted, isKeptForBuyer, type NodeDeletionView } from '../../../core/trade/operations/deletions.ts';
import { useCall, useTask } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  DataTable,
  DetailPane,
  EmptyState,
  ErrorPanel,
  formatTime,
  KeyValueList,
  Notice,
  Query,
  Text,
  Time,
  TitleCell,
  usePage,
} from '../../ui/index.ts';

export function DeletionTable({ search, selected }: { readonly search: string; readonly selected: string | null }) {
  const t = useTexts('deleting');
  const [, navigate] = useLocation();
  const { result, pager } = usePage('deletion.list', { search });
  const language = useLanguage();
  const confirmed = ({ nodes }: DeletionView) => {
    if (nodes.length === 0) return undefined;
    if (!isKeptForBuyer({ nodes })) return t('confirmed', { done: nodes.filter(hasAccepted).length, all: nodes.length });
    return t('node.kept', { until: formatTime(Math.max(...nodes.map(({ until }) => until ?? 0)) * 1000, language) });
  };
  return (
    <Query result={result}>
      {({ items }) => (
        <DataTable
          label={t('shelf.deleted')}
          rows={items}
          pager={pager}
          rowKey={({ datasetId }) => datasetId}
          selected={selected}
          onOpen={({ datasetId }) => navigate(`/datasets/${datasetId}`)}
          empty={<EmptyState icon={<Trash2 />} title={t('none.deleted')} text={t('none.deleted-text')} />}
          columns={[
            { header: t('name'), cell: (row: DeletionView) => <TitleCell title={row.name}>{confirmed(row)}</TitleCell> },
            { header: t('state'), width: '8rem', cell: (row) => <DeletionBadge deletion={row} /> },
            { header: t('when'), width: '12rem', secondary: true, cell: ({ askedAtMs }) => <Time ms={askedAtMs} /> },
          ]}
        />
      )}
    </Query>
  );
}

/** A notice above the list of datasets while any deletion is unfinished, unless it only waits for a buyer's time to pass. */
export function UnfinishedDeletions({ onShow }: { readonly onShow: () => void }) {
  const t = useTexts('deleting');
  const unfinished = useCall('deletion.list', { unfinished: true }).data?.items ?? [];
  const count = unfinished.filter((deletion) => !isKeptForBuyer(deletion)).length;
  return count === 0 ? null : <Notice action={<Button onPress={onShow}>{t('show')}</Button>}>{t('unfinished', { count })}</Notice>;
}

export function DeletionDetail({ datasetId, onClose }: { readonly datasetId: string; readonly onClose: () => void }) {
  const t = useTexts('deleting');
  const found = useCall('deletion.list', { datasetId });
  const again = useTask('dataset.delete');
  const deletion = found.data?.items[0];
  if (deletion === undefined)
    return (
      <DetailPane title={t('shelf.deleted')} onClose={onClose}>
        <Query result={found}>{() => null}</Query>
      </DetailPane>
    );
  const { name, state, nodes, obstacle, askedAtMs } = deletion;
  const labelOf = ({ retired, number, url }: NodeDeletionView) => (retired ? t('node.retired', { url }) : t('node', { number }));
  const isWaiting = state === 'deleting' && nodes.length === 0;
  return (
    <DetailPane
      title={name}
      badge={<DeletionBadge deletion={deletion} />}
      onClose={onClose}
      actions={
        (state === 'deleting' || nodes.length > 0) && (
          <Button icon={<RefreshCw />} busy={again.running} onPress={() => again.start({ datasetId })}>
            {t('again')}
          </Button>
        )
      }
      gap={5}
    >
      {obstacle !== null && isWaiting && <Notice kind="warning">{t('offers-open')}</Notice>}
      <ErrorPanel error={again.error ?? obstacle} compact />
      <KeyValueList
        items={[
          { label: t('when'), value: <Time ms={askedAtMs} /> },
          isWaiting && { label: t('nodes'), value: t('node.unasked') },
          ...nodes.map((node) => ({ label: labelOf(node), value: <NodeResponse node={node} /> })),
        ]}
      />
      {state === 'deleting' && <Text tone="quiet">{t(isKeptForBuyer(deletion) ? 'kept-why' : 'goes-on')}</Text>}
    </DetailPane>
  );
}

function DeletionBadge({ deletion }: { readonly deletion: DeletionView }) {
  const state = isKeptForBuyer(deletion) ? 'kept' : deletion.state;
  return <Badge tone={state === 'deleting' ? 'warning' : 'neutral'}>{useTexts('deleting')(`state.${state}`)}</Badge>;
}

function NodeResponse({ node: { state, until, error } }: { readonly node: NodeDeletionView }) {
  const t = useTexts('deleting');
  const values = { until: formatTime((until ?? 0) * 1000, useLanguage()), reason: useLocalizedText()(error?.what ?? '') };
  return t(`node.${state}`, values);
}
