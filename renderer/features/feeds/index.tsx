/** The screen of an owner's feeds. A feed is one row, however many periods it has. */

import { Activity, Cable, Plus } from 'lucide-react';
import { useState } from 'react';
import { Redirect, useLocation, useRoute } from 'wouter';
import type { FeedView } from '../../../core/operations/feeds.ts';
import { useCall } from '../../api/client.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { feedRoute, machineRoute, sourceRoute } from '../../app/places.ts';
import { useTexts } from '../../app/texts.ts';
import { routePart, textOfPart } from '../../model/route-part.ts';
import {
  Amount,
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
  Stack,
  TitleCell,
} from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';
import { HealthBadge } from '../listings/health.tsx';
import { SampleStart } from '../listings/sample-start.tsx';
import { ConnectMachine, type TickedSeries } from '../machines/connect-machine.tsx';
import { activeSubscribers, FeedDetail } from './feed-detail.tsx';
import { NewFeed } from './new-feed.tsx';
import { Sources } from './sources.tsx';

/** A period begins without an event. */
const REFRESH_MS = 15_000;

/** Routes below `/feeds`: `feed/:name`, `new/:source?`, `sources/:name?`, `new-source`, `connect/:source?` and `listing/:listingId`. */
export default function Feeds() {
  const [, params] = useRoute('/feeds/:view/:name?');
  const sources = useCall('source.list', {});
  const view = params?.view;
  const name = textOfPart(params?.name);
  const openNext = useNextScreen();
  const [connected, setConnected] = useState<{ readonly source: string; readonly series: readonly TickedSeries[] }>();
  const toFeed = (source: string, series: readonly TickedSeries[]) => {
    setConnected({ source, series });
    openNext(`/feeds/new/${routePart(source)}`, { replace: true });
  };
  if (view === 'connect') return name === null ? <ConnectMachine source={undefined} onStored={toFeed} /> : <ChangeMachine name={name} />;
  if (view === 'sources' || view === 'new-source') return <Sources name={name} startsAdding={view === 'new-source'} />;
  if (view === 'listing') return <OwnListing listingId={name} />;
  if (view !== 'new') return <FeedList name={name} hasSource={sources.data?.length !== 0} />;
  return (
    <Query result={sources}>
      {(all) => {
        const first = all.find((source) => source.name === name) ?? all[0];
        if (first === undefined) return <Redirect to={machineRoute()} replace />;
        return (
          <NewFeed
            sources={all.map((source) => source.name)}
            first={first.name}
            ticked={connected?.source === name ? connected.series : []}
          />
        );
      }}
    </Query>
  );
}

function ChangeMachine({ name }: { readonly name: string }) {
  const openNext = useNextScreen();
  return (
    <Query result={useCall('source.list', {})}>
      {(all) => {
        const source = all.find((each) => each.name === name && each.machine !== null);
        if (source === undefined) return <Redirect to="/feeds/sources" replace />;
        return <ConnectMachine key={name} source={source} onStored={() => openNext(sourceRoute(name))} />;
      }}
    </Query>
  );
}

/** A notification names only a listing. This opens the feed or the dataset that it belongs to. */
function OwnListing({ listingId }: { readonly listingId: string | null }) {
  const feeds = useCall('feed.list', {});
  const listings = useCall('listing.mine', {});
  const feed = feeds.data?.find((each) => each.listingId === listingId);
  const datasetId = listings.data?.items.find(({ priced }) => priced.listingId === listingId)?.datasetId;
  if (datasetId) return <Redirect to={`/datasets/${datasetId}`} replace />;
  if (feed !== undefined) return <Redirect to={feedRoute(feed.name)} replace />;
  return <Query result={listings}>{() => <Query result={feeds}>{() => <Redirect to="/feeds" replace />}</Query>}</Query>;
}

function useColumns(): DataColumn<FeedView>[] {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const priceOf = usePriceText();
  return [
    { id: 'name', header: t('feed'), cell: ({ name, price, cadence }) => <TitleCell title={name}>{priceOf(price, cadence)}</TitleCell> },
    {
      id: 'subscribers',
      header: t('subscribers'),
      width: '7rem',
      secondary: true,
      cell: (feed) => <Count value={activeSubscribers(feed)} />,
    },
    { id: 'earned', header: ofListings('earned'), width: '8rem', secondary: true, cell: ({ earned }) => <Amount wei={earned} /> },
    { id: 'state', header: ofListings('state'), width: '7.5rem', cell: ({ health }) => <HealthBadge health={health} /> },
  ];
}

function FeedList({ name, hasSource }: { readonly name: string | null; readonly hasSource: boolean }) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const [, navigate] = useLocation();
  const [search, setSearch] = useState('');
  const columns = useColumns();
  const result = useCall('feed.list', {}, { everyMs: REFRESH_MS });
  const selected = result.data?.find((feed) => feed.name === name);
  const close = () => navigate('/feeds');
  const isEmpty = result.data?.length === 0;
  const next = (
    <LinkButton to={hasSource ? '/feeds/new' : machineRoute()} kind={selected === undefined ? 'primary' : 'secondary'} icon={<Plus />}>
      {t(hasSource ? 'new' : 'source.add.machine')}
    </LinkButton>
  );
  const action = (
    <Row wrap>
      <LinkButton to="/feeds/sources" kind="quiet" icon={<Cable />}>
        {t('sources')}
      </LinkButton>
      {!isEmpty && next}
    </Row>
  );
  const header = (
    <>
      <ListHeader title={t('title')} action={action} search={{ label: t('search'), value: search, onChange: setSearch }} />
      <SampleStart />
    </>
  );
  return (
    <SplitView
      detailLabel={t('feed')}
      onClose={close}
      detail={selected && <FeedDetail key={selected.name} feed={selected} onClose={close} />}
      list={
        <ListPane header={header}>
          <Query result={result}>
            {(all) => (
              <DataTable
                label={t('title')}
                columns={columns}
                rows={all.filter((feed) => matches(search, feed.name, feed.source, ...feed.columns.map(({ title }) => title)))}
                rowKey={(feed) => feed.name}
                selected={name}
                onOpen={(feed) => navigate(feedRoute(feed.name))}
                empty={
                  <EmptyState
                    icon={<Activity />}
                    title={isEmpty ? t('empty') : ofListings('noMatch')}
                    text={t('empty.text')}
                    action={
                      isEmpty && (
                        <Stack gap={2}>
                          {next}
                          {!hasSource && (
                            <LinkButton to="/feeds/new-source" kind="quiet">
                              {t('source.other')}
                            </LinkButton>
                          )}
                        </Stack>
                      )
                    }
                  />
                }
              />
            )}
          </Query>
        </ListPane>
      }
    />
  );
}
