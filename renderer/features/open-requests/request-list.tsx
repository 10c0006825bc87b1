/**
 * Shows an owner the open requests of buyers, starting with those that the owner's datasets fit best.
 * The details of the selected request appear beside the list.
 */
import { Inbox, SearchX } from 'lucide-react';
import { useState } from 'react';
import { Link, useLocation } from 'wouter';
import type { OpenRequestView } from '../../../core/trade/operations/requests.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Badge,
  type DataColumn,
  DataTable,
  Due,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  Notice,
  Price,
  Query,
  Row,
  SplitView,
  Text,
  TitleCell,
  usePage,
} from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-text.ts';
import { RequestDetail } from './request-detail.tsx';
import { useRequestText } from './request-text.tsx';

const filters = ['all', 'can-meet', 'offered'] as const;
const tones = { fits: 'success', nearly: 'warning', no: 'neutral', offered: 'neutral' } as const;

/** If `datasetId` is set, requests are matched against that dataset only. */
export function RequestList({ selected, datasetId }: { readonly selected: string | null; readonly datasetId: string | null }) {
  const t = useTexts('open-requests');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const [filter, setFilter] = useState<(typeof filters)[number]>(datasetId === null ? 'all' : 'can-meet');
  const { result, pager } = usePage('requirement.open', { search, ...(filter !== 'all' && { filter }), ...(datasetId && { datasetId }) });
  const needsUpdate = result.data?.needsUpdate ?? 0;
  const columns = useColumns(selected === null);
  const base = datasetId === null ? '/open-requirements' : `/open-requirements/for/${datasetId}`;
  const close = () => navigate(base);
  const header = (
    <>
      <ListHeader
        title={t('title')}
        search={{ label: t('search'), value: search, onChange: setSearch }}
        filter={{
          label: t('filter'),
          value: filter,
          onChange: setFilter,
          options: filters.map((id) => ({ id, label: t(`filter.${id}`) })),
        }}
      />
      {datasetId !== null && <OnlyFor datasetId={datasetId} />}
      {needsUpdate > 0 && <Notice>{t('needs-update', { count: needsUpdate })}</Notice>}
    </>
  );
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={close}
      detail={selected === null ? null : <RequestDetail key={selected} requestId={selected} datasetId={datasetId} onClose={close} />}
      list={
        <ListPane header={header}>
          <Query result={result}>
            {({ items, open }) => (
              <DataTable
                label={t('title')}
                columns={columns}
                rows={items}
                pager={pager}
                rowKey={({ requirement }) => requirement.requestId}
                selected={selected}
                onOpen={({ requirement }) => navigate(`${base}/${requirement.requestId}`)}
                empty={<Empty isFiltered={open > 0} />}
              />
            )}
          </Query>
        </ListPane>
      }
    />
  );
}

function OnlyFor({ datasetId }: { readonly datasetId: string }) {
  const t = useTexts('open-requests');
  const name = useCall('dataset.get', { datasetId }).data?.name;
  return (
    <Row justify="between" wrap>
      <Text strong>{name !== undefined && t('only-for', { name })}</Text>
      <Link to="/open-requirements">{t('only-for.end')}</Link>
    </Row>
  );
}

function Empty({ isFiltered }: { readonly isFiltered: boolean }) {
  const t = useTexts('open-requests');
  if (isFiltered) return <EmptyState icon={<SearchX />} title={t('none-found.title')} text={t('none-found.text')} />;
  return (
    <EmptyState
      icon={<Inbox />}
      title={t('empty.title')}
      text={t('empty.text')}
      action={
        <LinkButton to="/datasets" kind="primary">
          {t('empty.action')}
        </LinkButton>
      }
    />
  );
}

function useColumns(isWide: boolean): readonly DataColumn<OpenRequestView>[] {
  const t = useTexts('open-requests');
  const text = useRequestText();
  const titleOf = useRequestTitle();
  return [
    {
      header: t('detail'),
      cell: ({ requirement: { words, terms } }) => (
        <TitleCell title={titleOf(words)}>{isWide ? text(words) : <Price wei={terms.price} at="now" />}</TitleCell>
      ),
    },
    { header: t('column.fit'), width: '6rem', cell: ({ fit }) => <Badge tone={tones[fit]}>{t(`fit.${fit}`)}</Badge> },
    { header: t('deadline'), width: '7rem', secondary: true, cell: ({ requirement }) => <Due seconds={requirement.terms.deadline} /> },
    {
      header: t('price'),
      width: '7rem',
      align: 'end',
      secondary: true,
      cell: ({ requirement }) => <Price wei={requirement.terms.price} at="now" stacked />,
    },
  ];
}
