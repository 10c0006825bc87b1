/**
 * Reads the catalogue of datasets from all storage nodes (proxies), and merges their copies.
 * Each entry is signed by its owner and the newest one wins, so a single proxy can neither forge an entry nor bring back a withdrawn one.
 * To withdraw an entry, the owner signs a newer entry with an empty description (`words`). The code calls such a withdrawal "taken back".
 */

import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import {
  type CatalogueSources,
  cachingVerifier,
  PROXY_READ_TIMEOUT_MS,
  readFromQuorum,
} from '../../../platform/member/home/storage-nodes.ts';
import { type Documents, singleDocument } from '../../../platform/rules/documents/documents.ts';
import {
  ENTRIES_MAX,
  type Entry,
  entryName,
  entrySchema,
  isEntrySigned,
  newestEntries,
  PAGE_ENTRIES,
} from '../../../platform/rules/market/catalogue.ts';
import type { CatalogueProxy } from '../../../platform/rules/market/ports.ts';
import { ifWritable } from '../../../platform/system/atomic-file.ts';
import { receivedBytes } from '../../../platform/system/link.ts';
import { responseTimeout } from '../../../platform/system/timeout.ts';

const takenBackDocument = singleDocument('catalogue-taken-back', z.strictObject({ version: z.literal(1), entries: z.array(entrySchema) }));
/** The entries whose signatures the last read has checked, keyed by each member's document store. */
const verifiedIn = new WeakMap<Documents, ReadonlySet<string>>();

/**
 * Returns the newest valid entries, keyed by `entryName`. If `only` is set, returns only the entries of that dataset.
 * @throws AppError `CATALOGUE_UNREACHABLE`
 */
export async function readEntries(sources: CatalogueSources, only?: Hex): Promise<ReadonlyMap<string, Entry>> {
  const { deployment, documents } = sources;
  const timeout = responseTimeout(PROXY_READ_TIMEOUT_MS, receivedBytes);
  const verifiedBefore = verifiedIn.get(documents);
  const verified = new Set(only === undefined ? [] : verifiedBefore);
  const isSigned = cachingVerifier((entry: Entry) => isEntrySigned(entry, deployment), verified, verifiedBefore);
  const held = await readFromQuorum(sources, (proxy) => entriesAt(proxy, only, isSigned, timeout));
  verifiedIn.set(documents, verified);

  const stored = (await documents.load(takenBackDocument))?.entries ?? [];
  const newest = newestEntries([...stored, ...[...held.values()].flat()]);
  const takenBack = [...newest.values()].filter(({ words }) => words === '').slice(-ENTRIES_MAX);
  if (JSON.stringify(takenBack) !== JSON.stringify(stored))
    await ifWritable(() => documents.save(takenBackDocument, { version: 1, entries: takenBack }));

  // Pass withdrawals on to the proxies that missed them.
  // Failures are ignored, because the next member who reads the catalogue sends the withdrawals again.
  await Promise.allSettled([...held].map(([proxy, entries]) => forwardTakenBack(proxy, entries, newest, timeout)));
  return newest;
}

/** Reads the entries of one proxy. Returns null if an entry is forged, or if the proxy sends too many pages or is too slow. */
async function entriesAt(
  proxy: CatalogueProxy,
  only: Hex | undefined,
  isSigned: (entry: Entry) => boolean,
  timeout: AbortSignal,
): Promise<Entry[] | null> {
  const found: Entry[] = [];
  let from: Hex = only ?? `0x${'00'.repeat(32)}`;
  for (let page = 0; page < ENTRIES_MAX / PAGE_ENTRIES && !timeout.aborted; page++) {
    const { entries, next } = await proxy.cataloguePage(from);
    const matchingEntries = entries.filter(({ datasetId }) => only === undefined || datasetId === only);
    if (!matchingEntries.every(isSigned)) return null;
    found.push(...matchingEntries);
    if (next === null || only !== undefined) return found;
    from = next;
  }
  return null;
}

/** Sends a proxy the withdrawals that it missed while it was offline. */
async function forwardTakenBack(
  proxy: CatalogueProxy,
  held: readonly Entry[],
  newest: ReadonlyMap<string, Entry>,
  timeout: AbortSignal,
): Promise<void> {
  for (const entry of held) {
    const current = newest.get(entryName(entry));
    if (current?.words === '' && current.serial > entry.serial && !timeout.aborted) await proxy.putEntry(current);
  }
}
