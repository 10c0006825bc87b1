/**
 * An operator can close a network, so that only members, services and named auditors may read its chain (docs/spec/chain-access.md).
 * This file declares the calls that close the network, and list, add or remove auditors.
 * `noWindow` means that the app's windows cannot make these calls (see operation.ts).
 */
import { z } from 'zod';
import { noWindow } from '../../platform/operations/operation.ts';
import { line, nothing, path } from '../../platform/operations/shapes.ts';
import { auditorOrderSchema, auditorSchema, chainReadersSchema } from '../../platform/rules/chain/auditors.ts';

export const chainReaderOperations = {
  'ownNetwork.chainReaders': noWindow.query(nothing, chainReadersSchema, []),
  /** Closes the network. Safe to repeat. */
  'ownNetwork.closeChain': noWindow.action(nothing, z.strictObject({ isNew: z.boolean() })),
  /** Writes the auditor's access file. `node` is the chain endpoint at which it works. */
  'ownNetwork.addAuditor': noWindow.action(auditorOrderSchema.extend({ path }), auditorSchema.extend({ path, node: line(400) })),
  'ownNetwork.removeAuditor': noWindow.action(auditorSchema.pick({ auditorId: true }), auditorSchema),
} as const;
