/** An operator's operations on who reads the chain (docs/spec/chain-access.md). */
import { z } from 'zod';
import { auditorOrderSchema, auditorSchema, chainReadersSchema } from '../sharing/auditors.ts';
import { noWindow } from './operation.ts';
import { line, nothing, path } from './shapes.ts';

export const chainReaderOperations = {
  'ownNetwork.chainReaders': noWindow.query(nothing, chainReadersSchema),
  /** Safe to repeat. Members who have never fetched a token need the confirmation. */
  'ownNetwork.closeChain': noWindow.action(z.strictObject({ locksOutOlderMembers: z.boolean() }), z.strictObject({ isNew: z.boolean() })),
  /** Writes the auditor's access file. `node` is the chain endpoint at which it works. */
  'ownNetwork.addAuditor': noWindow.action(auditorOrderSchema.extend({ path }), auditorSchema.extend({ path, node: line(400) })),
  'ownNetwork.removeAuditor': noWindow.action(auditorSchema.pick({ auditorId: true }), auditorSchema),
} as const;
