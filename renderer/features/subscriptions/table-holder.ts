/** A subscription and a fleet both have a table and an export. These functions choose the operation for either. */
import type { FleetView } from '../../../core/operations/fleets.ts';
import type { SubscriptionView } from '../../../core/operations/subscriptions.ts';
import { type Task, useTask } from '../../api/client.ts';

export type TableHolder = SubscriptionView | FleetView;
export type Saving = Task<'subscription.into' | 'fleet.into'>;
export type Exporting = Task<'subscription.export' | 'fleet.export'>;

export const isFleet = (holder: TableHolder): holder is FleetView => 'machines' in holder;
export const refOf = (holder: TableHolder) => (isFleet(holder) ? { name: holder.name } : { subscriptionId: holder.subscriptionId });

export const useSaving = (holder: TableHolder): Saving => useTask(isFleet(holder) ? 'fleet.into' : 'subscription.into');
export const useExporting = (holder: TableHolder): Exporting => useTask(isFleet(holder) ? 'fleet.export' : 'subscription.export');
