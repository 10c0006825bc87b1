/**
 * The HTTP bodies with which an operator manages who can read the chain of a closed network (docs/spec/chain-access.md).
 * Such a chain is open only to members, services and auditors.
 * The operator can add an auditor for a limited number of days, remove one, and list them.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { statedName } from '../membership/admission.ts';

export const AUDITOR_DAYS_MAX = 365;

const auditorIdSchema = hexOfLength(8);
export const auditorSchema = z.strictObject({ auditorId: auditorIdSchema, name: statedName, expiresAtMs: z.int() });
export type Auditor = z.infer<typeof auditorSchema>;

export const auditorOrderSchema = z.strictObject({ name: statedName, days: z.int().min(1).max(AUDITOR_DAYS_MAX) });
export const newAuditorSchema = auditorOrderSchema.extend({ version: z.literal(3), key: hexOfLength(32) });
export type NewAuditor = Omit<z.infer<typeof newAuditorSchema>, 'version'>;
export const auditorResponseSchema = z.object({ version: z.literal(3), auditor: auditorSchema });
export const auditorRemovalSchema = z.strictObject({ version: z.literal(3), auditorId: auditorIdSchema });

export const chainReadersSchema = z.object({ auditors: z.array(auditorSchema) });
export type ChainReaders = z.infer<typeof chainReadersSchema>;

export function auditorIdOf(key: Hex): Hex {
  return key.slice(0, 18) as Hex;
}
