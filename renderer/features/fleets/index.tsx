/**
 * The "Fleets" screen. It lists a maker's own fleets, and the fleets to which a customer sends its machines' readings (its supplies).
 * The route selects the detail pane: a fleet, or one of its machines.
 */

import { Redirect, useLocation, useRoute } from 'wouter';
import { roundsToZero } from '../../../core/base/coins.ts';
import { useCall } from '../../api/client.ts';
import { DraftForm } from '../../app/drafts.tsx';
import { fleetRoute, newFleetRoute, supplyRoute } from '../../app/item-routes.ts';
import { UsesCoins, useTexts } from '../../app/texts.ts';
import { textOfPart } from '../../model/route-part.ts';
import { LoadingPane, SplitView } from '../../ui/index.ts';
import { REFRESH_MS, useSupplies } from '../shares/use-shares.ts';
import { SuppliedMachinePage } from '../supplies/machine-page.tsx';
import { SupplyDetail } from '../supplies/supply-detail.tsx';
import { FleetDetail } from './fleet-detail.tsx';
import { FleetList } from './fleet-list.tsx';
import { MachineDetail } from './machine-detail.tsx';
import { NewFleet } from './new-fleet.tsx';

/** Routes below `/fleets`: `new`, `own/:name/:machine?` and `supplied/:supply/:listingId?`. */
export default function Fleets() {
  const t = useTexts('fleets');
  const [path, navigate] = useLocation();
  const [, params] = useRoute('/fleets/:side/:name/:machine?');
  const name = textOfPart(params?.name);
  const machine = textOfPart(params?.machine);
  const isOwn = params?.side === 'own';
  const supplies = useSupplies(REFRESH_MS).all;
  if (path === newFleetRoute)
    return (
      <DraftForm>
        <NewFleet />
      </DraftForm>
    );
  const supply = isOwn ? undefined : supplies.find(({ supplyId, fleet }) => name === supplyId || name === fleet);
  const selected = isOwn && name !== null ? fleetRoute(name) : supply && supplyRoute(supply.supplyId);
  const close = () => navigate(selected !== undefined && machine !== null ? selected : '/fleets');
  const detail = () => {
    if (isOwn && name !== null) return <OwnFleet key={name} name={name} machineName={machine} onClose={close} />;
    if (supply === undefined) return undefined;
    const supplied = supply.machines.find(({ listingId }) => listingId === machine);
    if (supplied === undefined) return <SupplyDetail key={supply.supplyId} supply={supply} onClose={close} />;
    return <SuppliedMachinePage key={machine} supply={supply} machine={supplied} onClose={close} />;
  };
  const label = t(machine === null ? 'fleet' : 'machine');
  return <SplitView list={<FleetList selected={selected} />} detail={detail()} detailLabel={label} onClose={close} />;
}

interface OwnFleetProps {
  readonly name: string;
  readonly machineName: string | null;
  readonly onClose: () => void;
}

function OwnFleet({ name, machineName, onClose }: OwnFleetProps) {
  const result = useCall('fleet.get', { name }, { everyMs: REFRESH_MS });
  const fleet = result.data;
  if (fleet === undefined) return <LoadingPane wide title={name} result={result} onClose={onClose} />;
  const machine = fleet.machines.find((each) => each.name === machineName);
  // A machine that has just joined can be missing from the cached fleet, so wait for the reload.
  if (machineName !== null && machine === undefined && !result.isFetching) return <Redirect to={fleetRoute(name)} replace />;
  return (
    <UsesCoins value={fleet.budget !== '0' || !roundsToZero(fleet.spent)}>
      {machine === undefined ? (
        <FleetDetail fleet={fleet} error={result.error} onClose={onClose} />
      ) : (
        <MachineDetail key={machine.name} fleet={fleet} machine={machine} error={result.error} onClose={onClose} />
      )}
    </UsesCoins>
  );
}
