/**
 * Two dialogs of the chart viewer. `SeriesDialog` chooses which series (sensors or columns) of some data are drawn.
 * `CompareDialog` first chooses other data, such as another dataset or a subscription, to draw in the same charts.
 */

import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { receivedName } from '../../../core/features/listings/operations/listings.ts';
import { SERIES_READ_MAX, type ViewerSubject } from '../../../core/platform/operations/viewer.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import {
  DataTable,
  Dialog,
  ErrorPanel,
  formatCount,
  matches,
  Notice,
  PersonName,
  Query,
  SearchField,
  Skeleton,
  Text,
  TitleCell,
  useDistinctNames,
  useSettled,
} from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { useTradeSearch } from '../my-offers/trade-search.ts';
import { Checklist } from './checklist.tsx';
import { firstIds, keyOf, type NamedSubject, panelOf } from './lines.ts';
import { outlineQuery, type View } from './use-view.ts';
import styles from './viewer.module.css';

/** The maximum number of datasets, and of purchases, to list. The user reaches the others through the search. */
const LISTED_MAX = 100;

interface DialogProps {
  readonly view: View;
  readonly onClose: () => void;
}

export function SeriesDialog({ view, of: { subject, name }, onClose }: DialogProps & { readonly of: NamedSubject }) {
  const t = useTexts('viewer');
  const outline = useQuery(outlineQuery(subject));
  const [ticked, setTicked] = useState(view.selections.find((each) => keyOf(each.subject) === keyOf(subject))?.ids);
  const fits = outline.data?.axis === view.outline.axis;
  const numbers = outline.data?.series.filter(({ kind }) => kind === 'number') ?? [];
  const room = Math.max(0, SERIES_READ_MAX - view.lines.filter((line) => keyOf(line.subject) !== keyOf(subject)).length);
  const panels = new Set(view.lines.map(panelOf));
  const alike = numbers.filter((series) => panels.has(panelOf(series)));
  const ids = ticked ?? firstIds(alike.length > 0 ? alike : numbers).slice(0, room);
  const labels = useDistinctNames()(numbers.map((series) => ({ name: columnName(series), number: Number(series.id) + 1 || null })));
  const options = numbers.map(({ id }, index) => ({ id, label: labels[index] as string }));
  const show = () => view.select({ subject, name, ids });
  const choices = <Checklist of="series" options={options} ids={ids} room={room} onChange={setTicked} />;
  return (
    <DecisionDialog title={t('series.of', { name })} confirmLabel={t('show')} onConfirm={fits ? show : null} onClose={onClose}>
      <Query result={outline}>{() => (fits ? choices : <Notice>{t('compare.axis')}</Notice>)}</Query>
    </DecisionDialog>
  );
}

interface Candidate extends NamedSubject {
  readonly subject: Exclude<ViewerSubject, { kind: 'fleet' }>;
  /** The seller of bought data. */
  readonly owner: string | undefined;
}

function useCandidates(search: string) {
  const subscriptions = useCall('subscription.list', { withoutFleets: true, brief: true });
  const feeds = useCall('feed.list', {});
  const sources = useCall('source.list', {});
  const purchases = useCall('received.list', { search: useTradeSearch(search, 'owner'), limit: LISTED_MAX }, { keepPrevious: true });
  const datasets = useCall(
    'dataset.list',
    { search: useSettled(search), limit: LISTED_MAX, withoutOfferParts: true },
    { keepPrevious: true },
  );
  const candidate = (kind: Candidate['subject']['kind'], id: string, name: string, owner?: string): Candidate => ({
    subject: { kind, id },
    name,
    owner,
  });
  const live = [
    ...(subscriptions.data ?? []).map(({ subscriptionId, title, owner }) => candidate('subscription', subscriptionId, title, owner)),
    ...(feeds.data ?? []).map(({ listingId, name }) => candidate('feed', listingId, name)),
    ...(sources.data ?? []).map(({ name }) => candidate('source', name, name)),
  ];
  const tables = [
    ...(purchases.data?.items ?? []).map((each) => candidate('purchase', each.offerId, receivedName(each), each.owner)),
    ...(datasets.data?.items ?? []).map(({ datasetId, name }) => candidate('dataset', datasetId, name)),
  ];
  const results = [subscriptions, feeds, sources, purchases, datasets];
  return {
    candidates: [...live.filter(({ name }) => matches(search, name)), ...tables],
    unlisted: (purchases.data?.total ?? 0) + (datasets.data?.total ?? 0) - tables.length,
    isPending: results.some(({ isLoading }) => isLoading),
    error: results.find(({ isError }) => isError)?.error,
  };
}

export function CompareDialog({ view, onClose }: DialogProps) {
  const t = useTexts('viewer');
  const language = useLanguage();
  const [search, setSearch] = useState('');
  const [chosen, setChosen] = useState<NamedSubject | null>(null);
  const { candidates, unlisted, isPending, error } = useCandidates(search);
  if (chosen !== null) return <SeriesDialog view={view} of={chosen} onClose={onClose} />;
  const nameOf = ({ name, owner }: Candidate) => (
    <TitleCell title={name}>{owner && <PersonName address={owner} side="owner" plain />}</TitleCell>
  );
  return (
    <Dialog isOpen title={t('compare.title')} onClose={onClose}>
      <SearchField label={t('compare.search')} value={search} onChange={setSearch} autoFocus />
      <ErrorPanel error={error} compact />
      <div className={styles.candidates}>
        <DataTable
          label={t('compare.title')}
          rows={candidates.filter(({ subject }) => keyOf(subject) !== keyOf(view.own.subject))}
          rowKey={({ subject }) => keyOf(subject)}
          onOpen={setChosen}
          empty={isPending ? <Skeleton lines={3} /> : <Text tone="quiet">{t('compare.none')}</Text>}
          columns={[
            { header: t('compare.name'), cell: nameOf },
            { header: t('compare.kind'), width: '7rem', cell: ({ subject }) => t(`kind.${subject.kind}`) },
          ]}
        />
      </div>
      {unlisted > 0 && <Text tone="quiet">{t('unlisted', { number: formatCount(unlisted, language) })}</Text>}
    </Dialog>
  );
}
