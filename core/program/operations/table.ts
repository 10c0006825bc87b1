/**
 * The whole API of a member's program, as one table. Each entry is an operation: a named call with a request schema and a response schema
 * (core/platform/operations/operation.ts). The app's window, the command line and the tests call these operations and nothing else.
 * Amounts are in wei, written as decimal strings. Times are in Unix seconds, unless the field's name ends in `Ms`.
 * Offer ids and Poseidon hashes are decimal strings. Other ids and hashes are lower-case hexadecimal.
 */

import { alarmOperations } from '../../features/alarms/operations/alarms.ts';
import { delegateOperations } from '../../features/delegates/operations/delegates.ts';
import { feedOperations } from '../../features/feeds/operations/feeds.ts';
import { fleetOperations } from '../../features/fleets/operations/fleets.ts';
import { customerOperations, supplyOperations } from '../../features/fleets/operations/invited-fleets.ts';
import { listingOperations, orderOperations } from '../../features/listings/operations/listings.ts';
import { queueOperations } from '../../features/shares/operations/queue.ts';
import { invitationOperations, shareOperations } from '../../features/shares/operations/shares.ts';
import { machineOperations } from '../../features/sources/operations/machines.ts';
import { sourceOperations } from '../../features/sources/operations/sources.ts';
import { periodViewerOperations } from '../../features/subscriptions/operations/period-viewer.ts';
import { subscriptionOperations } from '../../features/subscriptions/operations/subscriptions.ts';
import { statementOperations } from '../../network/operations/statements.ts';
import { type OperationsOf, platformSubjects } from '../../platform/operations/table.ts';
import { tradeSubjects } from '../../trade/operations/table.ts';
import { evidenceOperations } from './evidence.ts';
import { historyOperations, peopleOperations } from './history.ts';
import { holderOperations } from './holders.ts';
import { protectionOperations } from './protection.ts';
import { qualityOperations } from './quality.ts';
import { reconciliationOperations } from './reconciliation.ts';

export const subjects = {
  ...platformSubjects,
  ...tradeSubjects,
  activity: historyOperations,
  alarms: alarmOperations,
  customers: customerOperations,
  delegates: delegateOperations,
  evidence: evidenceOperations,
  feeds: feedOperations,
  fleets: fleetOperations,
  holders: holderOperations,
  invitations: invitationOperations,
  listings: listingOperations,
  orders: orderOperations,
  people: peopleOperations,
  periodViewer: periodViewerOperations,
  protection: protectionOperations,
  quality: qualityOperations,
  queue: queueOperations,
  reconciliation: reconciliationOperations,
  shares: shareOperations,
  sources: { ...sourceOperations, ...machineOperations },
  statements: statementOperations,
  subscriptions: subscriptionOperations,
  supplies: supplyOperations,
};

type Table = OperationsOf<typeof subjects>;
export const operations: Table = Object.assign({}, ...Object.values(subjects));

declare module '../../platform/operations/table.ts' {
  interface Operations extends Table {}
}
