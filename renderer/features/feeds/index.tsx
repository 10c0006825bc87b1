/**
 * The owner's screen for sources and feeds, which selects a page by route.
 * A source is a connection through which a machine's readings arrive, and a feed sells those readings period by period.
 */

import { useState } from 'react';
import { Redirect, useRoute } from 'wouter';
import { useCall } from '../../api/client.ts';
import { DraftForm } from '../../app/drafts.tsx';
import { machineRoute, routeOfFeed, sourceRoute, supplyRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { routePart, textOfPart } from '../../model/route-part.ts';
import { Query } from '../../ui/index.ts';
import { ConnectMachine, type TickedSeries } from '../machines/connect-machine.tsx';
import { takesMachines, useSupplies } from '../shares/use-shares.ts';
import { NewFeed } from './new-feed.tsx';
import { Overview } from './overview.tsx';

/** Routes below `/feeds`: `feed/:name`, `new/:source?`, `sources/:name?`, `new-source`, `connect/:source?` and `listing/:listingId`. */
export default function Feeds() {
  const [, params] = useRoute('/feeds/:view/:name?');
  const sources = useCall('source.list', {});
  const view = params?.view;
  const name = textOfPart(params?.name);
  const openNext = useNextScreen();
  const [connected, setConnected] = useState<{ readonly source: string; readonly series: readonly TickedSeries[] }>();
  // If the user was invited to a maker's fleet and has supplied no machine yet, a new connection leads to that fleet's page instead of a
  // new feed.
  const waiting = useSupplies().all.find((supply) => takesMachines(supply) && supply.machines.length === 0);
  const toFeed = (source: string, series: readonly TickedSeries[]) => {
    setConnected({ source, series });
    openNext(waiting ? supplyRoute(waiting.supplyId) : `/feeds/new/${routePart(source)}`, { replace: true });
  };
  if (view === 'connect' && name !== null) return <ChangeMachine name={name} />;
  if (view === 'connect')
    return (
      <DraftForm>
        <ConnectMachine source={undefined} onStored={toFeed} />
      </DraftForm>
    );
  if (view === 'listing') return <OwnListing listingId={name} />;
  if (view !== 'new') return <Overview view={view} name={name} />;
  return (
    <Query result={sources}>
      {(all) => {
        const first = all.find((source) => source.name === name) ?? all[0];
        if (first === undefined) return <Redirect to={machineRoute()} replace />;
        return (
          <DraftForm>
            <NewFeed
              sources={all.map((source) => source.name)}
              first={first.name}
              ticked={connected?.source === name ? connected.series : []}
            />
          </DraftForm>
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
        if (source === undefined) return <Redirect to="/feeds" replace />;
        return <ConnectMachine key={name} source={source} onStored={() => openNext(sourceRoute(name))} />;
      }}
    </Query>
  );
}

/** Redirects to the feed or dataset that a listing belongs to. Notifications link here, because they know only the listing's id. */
function OwnListing({ listingId }: { readonly listingId: string | null }) {
  const feeds = useCall('feed.list', {});
  const listings = useCall('listing.mine', {});
  const feed = feeds.data?.find((each) => each.listingId === listingId);
  const datasetId = listings.data?.items.find(({ priced }) => priced.listingId === listingId)?.datasetId;
  if (datasetId) return <Redirect to={`/datasets/${datasetId}`} replace />;
  if (feed !== undefined) return <Redirect to={routeOfFeed(feed)} replace />;
  return <Query result={listings}>{() => <Query result={feeds}>{() => <Redirect to="/feeds" replace />}</Query>}</Query>;
}
