/**
 * Stores what the maker has acknowledged of one machine, and which messages still wait for that. Only the machine's sender writes it.
 * It also logs each sent revision. An entry holds no readings, is written before the first upload, and is never removed.
 * The log is split into pages, so a new entry costs the same after years.
 */

import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import type { ShareRef } from '../../listings/selling/ports.ts';
import type { Acknowledgement } from '../rules/acknowledgement.ts';
import { initialSenderState, isSameRevision, type PeriodRevision, type SenderState, senderStateSchema } from '../rules/sender-state.ts';

const stateDocument = documentFamily('acknowledged-', senderStateSchema);

export const documentIdOf = ({ listingId, shareId }: ShareRef) => `${listingId}-${shareId.slice(2)}`;

/** The home reports an unreadable document. The state then starts empty, and the next acknowledgement fills it. */
export async function loadSenderState(openHome: LocalHome, share: ShareRef): Promise<SenderState> {
  return (await openHome.record(stateDocument(documentIdOf(share)))) ?? initialSenderState;
}

export function saveSenderState({ documents }: LocalHome, share: ShareRef, state: SenderState): Promise<void> {
  return documents.save(stateDocument(documentIdOf(share)), state);
}

export async function lastAcknowledgement(openHome: LocalHome, listingId: Hex, shareId: Hex): Promise<Acknowledgement | undefined> {
  return (await loadSenderState(openHome, { listingId, shareId })).acknowledgement ?? undefined;
}

/** Lists every period that the maker has ever acknowledged, oldest first. That includes periods which it has bought. */
export async function acknowledgedPeriods(openHome: LocalHome, share: ShareRef): Promise<number[]> {
  const { delivered } = await loadSenderState(openHome, share);
  return delivered.flatMap(([first, count]) => Array.from({ length: count }, (_, index) => first + index));
}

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
