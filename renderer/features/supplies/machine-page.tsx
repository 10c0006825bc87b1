/** The detail pane of one machine whose readings a customer sends to its maker. */
import { Redirect } from 'wouter';
import type { SuppliedMachineView, SupplyView } from '../../../core/operations/invited-fleets.ts';
import { useCall } from '../../api/client.ts';
import { supplyRoute } from '../../app/item-routes.ts';
import { UsesCoins } from '../../app/texts.ts';
import { FeedDetail } from '../feeds/feed-detail.tsx';
import { LoadingPane } from '../received/loading-pane.tsx';
import { REFRESH_MS } from '../shares/use-shares.ts';

interface SuppliedMachinePageProps {
  readonly supply: SupplyView;
  readonly machine: SuppliedMachineView;
  readonly onClose: () => void;
}

export function SuppliedMachinePage({ supply, machine, onClose }: SuppliedMachinePageProps) {
  const feeds = useCall('feed.list', {}, { everyMs: REFRESH_MS });
  const feed = feeds.data?.find(({ listingId }) => listingId === machine.listingId);
  if (feed === undefined && feeds.isSuccess && !feeds.isFetching) return <Redirect to={supplyRoute(supply.supplyId)} replace />;
  if (feed === undefined) return <LoadingPane title={machine.name} result={feeds} onClose={onClose} />;
  return (
    <UsesCoins value={feed.price !== '0'}>
      <FeedDetail feed={feed} onClose={onClose} />
    </UsesCoins>
  );
}
