/** The list of sources, with the selected one beside it. */
import { ArrowLeft, Cable, Plus } from 'lucide-react';
import { useState } from 'react';
import { useLocation } from 'wouter';
import type { SourceView } from '../../../core/operations/sources.ts';
import { useCall } from '../../api/client.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { sourceRoute } from '../../app/places.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  Count,
  type DataColumn,
  DataTable,
  EmptyState,
  LinkButton,
  ListHeader,
  ListPane,
  matches,
  Query,
  Row,
  SplitView,
  Time,
  TitleCell,
} from '../../ui/index.ts';
import { HealthBadge } from '../listings/health.tsx';
import { type AddedSource, AddSource } from './add-source.tsx';
import { SOURCE_REFRESH_MS, SourceDetail } from './source-detail.tsx';

export function Sources({ name, startsAdding }: { readonly name: string | null; readonly startsAdding: boolean }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const [, navigate] = useLocation();
  const openNext = useNextScreen();
  const [search, setSearch] = useState('');
  const [isAdding, setAdding] = useState(startsAdding);
  const [withToken, setWithToken] = useState<AddedSource>();
  const result = useCall('source.list', {}, { everyMs: SOURCE_REFRESH_MS });
  const selected = result.data?.find((source) => source.name === name);
  const close = () => navigate('/feeds/sources');
  const added = async (source: AddedSource) => {
    setWithToken(source);
    openNext(sourceRoute(source.name));
    await result.refetch();
  };
  const columns: DataColumn<SourceView>[] = [
    {
      id: 'name',
      header: t('source'),
      cell: (source) => (
        <TitleCell title={source.name}>
          {source.kind === 'folder' ? t('source.folder') : source.address.replace(/^[\w.]+:\/\//, '')}
        </TitleCell>
      ),
    },
    { id: 'series', header: t('series'), width: '6rem', secondary: true, cell: ({ series }) => <Count value={series} /> },
    {
      id: 'last',
      header: t('lastReading'),
      width: '10rem',
      secondary: true,
      cell: ({ lastMs }) => (lastMs === null ? '–' : <Time ms={lastMs} relative />),
    },
    { id: 'state', header: ofListings('state'), width: '7.5rem', cell: ({ health }) => <HealthBadge health={health} /> },
  ];
  const add = (
    <Button kind={selected === undefined ? 'primary' : 'secondary'} icon={<Plus />} onPress={() => setAdding(true)}>
      {t('source.add')}
    </Button>
  );
  const isEmpty = result.data?.length === 0;
  const action = (
    <Row wrap>
      <LinkButton to="/feeds" kind="quiet" icon={<ArrowLeft />}>
        {t('title')}
      </LinkButton>
      {!isEmpty && add}
    </Row>
  );
  const token = withToken?.name === name ? withToken.token : null;
  return (
    <>
      <SplitView
        detailLabel={t('source')}
        onClose={close}
        detail={selected && <SourceDetail key={selected.name} source={selected} token={token} onToken={setWithToken} onClose={close} />}
        list={
          <ListPane
            header={
              <ListHeader
                title={t('sources')}
                action={action}
                search={{ label: t('sources.search'), value: search, onChange: setSearch }}
              />
            }
          >
            <Query result={result}>
              {(all) => (
                <DataTable
                  label={t('sources')}
                  columns={columns}
                  rows={all.filter((source) => matches(search, source.name, source.address))}
                  rowKey={(source) => source.name}
                  selected={name}
                  onOpen={(source) => navigate(sourceRoute(source.name))}
                  empty={
                    <EmptyState
                      icon={<Cable />}
                      title={isEmpty ? t('sources.empty') : ofListings('noMatch')}
                      text={t('sources.text')}
                      action={isEmpty && add}
                    />
                  }
                />
              )}
            </Query>
          </ListPane>
        }
      />
      {isAdding && <AddSource onAdded={(source) => void added(source)} onClose={() => setAdding(false)} />}
    </>
  );
}
