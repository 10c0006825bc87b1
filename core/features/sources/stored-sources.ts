/**
 * Stores the settings of a member's sources.
 * A source is a connection to a machine or folder, which records readings in an encrypted folder called its journal.
 * All sources are in one encrypted document, together with their journals' keys, their logins, and which feeds use them.
 */

import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { sourceKindNames } from './connectors/kinds.ts';
import { pin } from './connectors/pins.ts';
import type { JournalLocation } from './journal/segment.ts';
import { rule } from './operations/machines.ts';

export const keyPair = z.strictObject({ certificate: z.string(), key: z.string() });

/**
 * The login at a broker or server.
 * `machineAccess` in operations/machines.ts describes the fields, but here certificates and keys are stored as content instead of paths.
 */
const storedAccess = z.strictObject({
  user: z.string().optional(),
  password: z.string().optional(),
  identity: keyPair.optional(),
  authority: z.string().optional(),
  fingerprint: z.string().optional(),
  unencrypted: z.boolean().optional(),
  clientId: z.string().optional(),
  alpn: z.string().optional(),
});
export type StoredAccess = z.infer<typeof storedAccess>;

const storedMachine = z.strictObject({
  access: storedAccess,
  picks: z.array(z.string()),
  pins: z.array(pin).optional(),
  timeField: z.string().optional(),
  historyFromMs: z.int().optional(),
  rules: z.array(rule).optional(),
  rebirth: z.boolean().optional(),
});
export type StoredMachine = z.infer<typeof storedMachine>;

/**
 * A series (one sensor's readings) that a feed sells or shares with other members. journal/series-register.ts explains this, and
 * the fields `resets`, `continued` and `answers` below.
 */
const soldSeries = z.object({
  series: z.string(),
  title: z.string(),
  kind: z.enum(['number', 'text']),
  unit: z.string(),
  statedUnit: z.string().nullable(),
  origin: z.string().optional(),
});

/** This schema and `soldSeries` are not strict, because stored sources may have fields that nothing reads. */
const storedSource = z.object({
  name: z.string(),
  /** The name of the journal's folder. */
  id: z.string().regex(/^[0-9a-f]{16}$/),
  key: z.string().regex(/^0x[0-9a-f]{64}$/),
  kind: z.enum(sourceKindNames),
  address: z.string(),
  tls: keyPair.optional(),
  machine: storedMachine.optional(),
  /** The rules for reading incoming data, if this source listens on a port. Brokers and servers have theirs in `machine`. */
  rules: z.array(rule).optional(),
  tokenHash: z.string().nullable(),
  preset: z.string().optional(),
  /** Null if the readings have no age limit. */
  keepDays: z.int().nullable(),
  /** Set from the migration that has lifted the age limit, until the owner was notified. */
  isAgeLimitLifted: z.literal(true).optional(),
  keepBytes: z.int(),
  /** Whether the owner was notified that the journal is nearly full. */
  isNearlyFull: z.boolean().optional(),
  uses: z.array(
    z.strictObject({ feed: z.string(), name: z.string().optional(), cursor: z.int().min(0), sold: z.array(soldSeries).optional() }),
  ),
  resets: z.array(z.strictObject({ series: z.string(), epoch: z.int() })).optional(),
  continued: z.array(z.strictObject({ series: z.string(), from: z.string() })).optional(),
  answers: z
    .array(
      z.strictObject({
        code: z.string(),
        series: z.string().nullable(),
        answer: z.enum(['keep', 'split', 'replace']),
        affects: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  /** When the owner last repaired each series. A null series means the whole source. Problems from before that time count as solved. */
  repairs: z.array(z.strictObject({ series: z.string().nullable(), atMs: z.number() })).optional(),
});
export type StoredSource = z.infer<typeof storedSource>;
export const sourcesDocument = singleDocument('sources', z.strictObject({ version: z.literal(1), sources: z.array(storedSource) }));

export async function storedSources(documents: Documents): Promise<readonly StoredSource[]> {
  return (await documents.load(sourcesDocument))?.sources ?? [];
}

export function saveSources(documents: Documents, sources: readonly StoredSource[]): Promise<void> {
  return documents.save(sourcesDocument, { version: 1, sources: [...sources] });
}

/** Returns the source with this name. @throws AppError `SOURCE_UNKNOWN` */
export async function requireSource(documents: Documents, name: string): Promise<StoredSource> {
  const found = (await storedSources(documents)).find((source) => source.name === name);
  if (found !== undefined) return found;
  const what = say`There is no source "${name}".`;
  const remedy = 'Look at the list of sources, and check the name.';
  throw new AppError('SOURCE_UNKNOWN', { what, consequence: 'Nothing was done.', remedy }, { data: { name } });
}

export const soldOf = ({ uses }: StoredSource) => uses.flatMap(({ sold = [] }) => sold);

/** Returns the folder and the encryption key of a source's journal. */
export function journalLocation(home: string, { id, key }: StoredSource): JournalLocation {
  return { folder: join(home, 'journals', id), key: key as Hex };
}
