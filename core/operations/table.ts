/**
 * The whole API of a member's program, as one table. Each entry is an operation: a named call with a request schema and a response schema
 * (see operation.ts). The app's window, the command line and the tests call these operations and nothing else.
 * Amounts are in wei, written as decimal strings. Times are in Unix seconds, unless the field's name ends in `Ms`.
 * Offer ids and Poseidon hashes are decimal strings. Other ids and hashes are lower-case hexadecimal.
 */

import type { z } from 'zod';
import { alarmOperations } from './alarms.ts';
import { catalogueOperations } from './catalogue.ts';
import { datasetOperations } from './datasets.ts';
import { delegateOperations } from './delegates.ts';
import { deletionOperations } from './deletions.ts';
import { evidenceOperations } from './evidence.ts';
import { feedOperations } from './feeds.ts';
import { feeOperations } from './fees.ts';
import { fleetOperations } from './fleets.ts';
import { healthOperations } from './health.ts';
import { historyOperations } from './history.ts';
import { identityOperations } from './identity.ts';
import { customerOperations, supplyOperations } from './invited-fleets.ts';
import { listingOperations, orderOperations } from './listings.ts';
import { machineOperations } from './machines.ts';
import { namingOperations } from './naming.ts';
import { networkOperations } from './network.ts';
import { offerOperations } from './offers.ts';
import { partOperations } from './parts.ts';
import { protectionOperations } from './protection.ts';
import { purchaseOperations } from './purchases.ts';
import { queueOperations } from './queue.ts';
import { reconciliationOperations } from './reconciliation.ts';
import { requestOperations } from './requests.ts';
import { invitationOperations, shareOperations } from './shares.ts';
import { sourceOperations } from './sources.ts';
import { statementOperations } from './statements.ts';
import { subscriptionOperations } from './subscriptions.ts';
import { version1Operations } from './version-1.ts';
import { viewerOperations } from './viewer.ts';

export const operations = {
  ...datasetOperations,
  ...partOperations,
  ...deletionOperations,
  ...requestOperations,
  ...offerOperations,
  ...purchaseOperations,
  ...evidenceOperations,
  ...protectionOperations,
  ...catalogueOperations,
  ...listingOperations,
  ...orderOperations,
  ...sourceOperations,
  ...machineOperations,
  ...feedOperations,
  ...subscriptionOperations,
  ...fleetOperations,
  ...alarmOperations,
  ...customerOperations,
  ...supplyOperations,
  ...shareOperations,
  ...invitationOperations,
  ...delegateOperations,
  ...viewerOperations,
  ...healthOperations,
  ...historyOperations,
  ...queueOperations,
  ...identityOperations,
  ...namingOperations,
  ...networkOperations,
  ...reconciliationOperations,
  ...feeOperations,
  ...statementOperations,
  ...version1Operations,
} as const;

export type OperationName = keyof typeof operations;
export type RequestOf<Name extends OperationName> = z.infer<(typeof operations)[Name]['request']>;
export type ResponseOf<Name extends OperationName> = z.infer<(typeof operations)[Name]['response']>;
