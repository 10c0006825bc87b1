/**
 * The operations of the platform, and the types of all operations. The trade and the program add theirs to `Operations` by declaration
 * merging, so every layer names a request or a response in the same way. core/program/operations/table.ts has the whole table.
 */
import type { z } from 'zod';
import { feeOperations } from './fees.ts';
import { healthOperations } from './health.ts';
import { identityOperations } from './identity.ts';
import { namingOperations } from './naming.ts';
import { networkOperations } from './network.ts';
import { viewerOperations } from './viewer.ts';

export const platformSubjects = {
  fees: feeOperations,
  health: healthOperations,
  identity: identityOperations,
  naming: namingOperations,
  network: networkOperations,
  viewer: viewerOperations,
};

/** The operations of all subjects in one table. A subject is a table of operations that share their handler. */
export type OperationsOf<Subjects> = { [Name in keyof Subjects]: (table: Subjects[Name]) => void }[keyof Subjects] extends (
  table: infer All,
) => void
  ? All
  : never;
export interface Operations extends OperationsOf<typeof platformSubjects> {}

export type OperationName = keyof Operations;
export type RequestOf<Name extends OperationName> = z.infer<Operations[Name]['request']>;
export type ResponseOf<Name extends OperationName> = z.infer<Operations[Name]['response']>;
