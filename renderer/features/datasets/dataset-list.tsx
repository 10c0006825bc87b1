/** The list of datasets, with its search and its filter. */

import { Database, FileUp, FolderSync, Plus } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { SortOrder } from '../../../core/platform/operations/page.ts';
import { type DatasetSortKey, readerGroups } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, EmptyState, LinkButton, ListHeader, ListPane, Query, Row, SplitView, usePage, useRemembered } from '../../ui/index.ts';
import { DatasetDetail } from './dataset-detail.tsx';
import { DatasetTable } from './dataset-table.tsx';
import { DeletionTable, UnfinishedDeletions } from './deletions.tsx';

const shelves = ['current', ...readerGroups, 'archived', 'deleted'] as const;
const newestFirst = { by: 'imported', descending: true } as const;

/** Shows all datasets, with the details of the selected dataset beside the list. */
export function DatasetList({ selected }: { readonly selected: string | null }) {
  const t = useTexts('datasets');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const ofDeleting = useTexts('deleting');
  const [shelf, setShelf] = useState<(typeof shelves)[number]>('current');
  const [sort, setSort] = useRemembered<SortOrder<DatasetSortKey>>('order of datasets', newestFirst);
  const readers = readerGroups.find((group) => group === shelf);
  const archived = shelf === 'archived';
  const { result: datasets, pager } = usePage('dataset.list', { search, sort, readers, archived, withoutOfferParts: true });
  const none = `none.${readers ? 'readers' : shelf}`;
  // The first sorting by rows reads a file of every dataset. A long list asks for it in the background, before the owner does.
  useCall('dataset.list', { sort: { by: 'rows', descending: true }, limit: 0 }, { enabled: pager.total > pager.limit });
  const hasNone = useCall('dataset.summary', {}).data?.total === 0;
  return (
    <SplitView
      detailLabel={t('detail')}
      onClose={() => navigate('/datasets')}
      detail={selected === null ? null : <DatasetDetail key={selected} datasetId={selected} />}
      list={
        <ListPane
          header={
            <ListHeader
              title={t('title')}
              action={
                <Row wrap>
                  <LinkButton to="/datasets/watched" kind="quiet" icon={<FolderSync />}>
                    {t('watch.title')}
                  </LinkButton>
                  <LinkButton to="/datasets/import" kind={selected === null && !hasNone ? 'primary' : 'secondary'} icon={<Plus />}>
                    {t('import')}
                  </LinkButton>
                </Row>
              }
              search={{ label: t('search'), value: search, onChange: setSearch }}
              filter={{
                label: ofDeleting('shelf'),
                value: shelf,
                onChange: setShelf,
                options: shelves.map((id) => ({ id, label: ofDeleting(`shelf.${id}`) })),
              }}
            />
          }
        >
          {shelf === 'current' && <UnfinishedDeletions onShow={() => setShelf('deleted')} />}
          {shelf === 'deleted' ? (
            <DeletionTable search={search} selected={selected} />
          ) : (
            <Query result={datasets}>
              {({ items }) => (
                <DatasetTable
                  rows={items}
                  scope={JSON.stringify([search, shelf, pager.total])}
                  sorting={{ order: sort, onChange: (order) => setSort(order ?? newestFirst) }}
                  pager={pager}
                  selected={selected}
                  empty={
                    archived || (!hasNone && search === '') ? (
                      <EmptyState icon={<Database />} title={ofDeleting(none)} text={ofDeleting(`${none}-text`)} />
                    ) : hasNone ? (
                      <EmptyState
                        icon={<Database />}
                        title={t('empty.title')}
                        text={t('empty.text')}
                        action={
                          <Button kind="primary" icon={<FileUp />} onPress={() => navigate('/datasets/import')}>
                            {t('import')}
                          </Button>
                        }
                      />
                    ) : (
                      <EmptyState icon={<Database />} title={t('none-found.title')} text={t('none-found.text', { search })} />
                    )
                  }
                />
              )}
            </Query>
          )}
        </ListPane>
      }
    />
  );
}
