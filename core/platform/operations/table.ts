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

export const platformOperations = {
  ...feeOperations,
  ...healthOperations,
  ...identityOperations,
  ...namingOperations,
  ...networkOperations,
  ...viewerOperations,
} as const;

type Table = typeof platformOperations;
export interface Operations extends Table {}

export type OperationName = keyof Operations;
export type RequestOf<Name extends OperationName> = z.infer<Operations[Name]['request']>;
export type ResponseOf<Name extends OperationName> = z.infer<Operations[Name]['response']>;
