/**
 * Records each revision that a machine has sent through its channel. An entry is written before the first upload, and is never removed.
 * It holds no readings. The log is split into pages, so a new entry costs the same after years.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import type { ShareRef } from '../../listings/selling/ports.ts';
import { isSameRevision, type PeriodRevision } from '../rules/sender-state.ts';
import { documentIdOf } from './acknowledged.ts';

const PAGE_PERIODS = 128;

const entrySchema = z.strictObject({
  period: z.int(),
  revision: z.int(),
  /** Null for a revision without rows. */
  datasetId: hexOfLength(32).nullable(),
  rows: z.int(),
  sentAtMs: z.int(),
});
export type SentEntry = z.infer<typeof entrySchema>;

const pageDocument = documentFamily('sent-', z.strictObject({ version: z.literal(1), entries: z.array(entrySchema) }));
const pageOf = (share: ShareRef, period: number) => pageDocument(`${documentIdOf(share)}-${Math.floor(period / PAGE_PERIODS)}`);

export async function wasSent(openHome: LocalHome, share: ShareRef, wanted: PeriodRevision): Promise<boolean> {
  const page = await openHome.record(pageOf(share, wanted.period));
  return page?.entries.some((entry) => isSameRevision(entry, wanted)) ?? false;
}

/** Calls for one share must not overlap. The home reports an unreadable page, which is then replaced, so it cannot stop the machine. */
export async function logSent(openHome: LocalHome, share: ShareRef, entry: SentEntry): Promise<void> {
  const document = pageOf(share, entry.period);
  const entries = (await openHome.record(document))?.entries ?? [];
  await openHome.documents.save(document, { version: 1, entries: [...entries, entry] });
}

export async function readSentLog(openHome: LocalHome, share: ShareRef): Promise<SentEntry[]> {
  const names = await openHome.documents.list(pageDocument(`${documentIdOf(share)}-`).name);
  return (await openHome.records(pageDocument, [...names])).flatMap(({ entries }) => entries);
}
