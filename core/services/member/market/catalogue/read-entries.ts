/**
 * Reads the catalogue from all proxies. A single proxy can neither forge an entry nor bring back an entry that its owner has withdrawn.
 * To withdraw an entry, the owner signs a newer entry whose `words` are empty. The code calls such a withdrawal "taken back".
 */
import { z } from 'zod';
import { ifWritable } from '../../../../adapters/system/atomic-file.ts';
import { responseTimeout } from '../../../../adapters/system/timeout.ts';
import { AppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { type Documents, singleDocument } from '../../../../sharing/documents.ts';
import { resultsOf } from '../../../../sharing/service-ports.ts';
import {
  ENTRIES_MAX,
  type Entry,
  entryName,
  entrySchema,
  isEntrySigned,
  newestEntries,
  PAGE_ENTRIES,
} from '../../../../sharing/trade/catalogue.ts';
import type { CatalogueProxy } from '../../../../sharing/trade/ports.ts';
import { type CatalogueSources, READING_MS } from '../../home/storage-nodes.ts';

const firstId: Hex = `0x${'00'.repeat(32)}`;
const takenBackSchema = z.strictObject({ version: z.literal(1), entries: z.array(entrySchema) });
const takenBackDocument = singleDocument('catalogue-taken-back', takenBackSchema);
/** For each open home, the entries whose signatures the last reading has checked. */
const verifiedIn = new WeakMap<Documents, ReadonlySet<string>>();

/**
 * Returns the newest valid entries, keyed by `entryName`. If `only` is set, returns only the entries of that dataset.
 * @throws AppError `CATALOGUE_UNREACHABLE`
 */
export async function readEntries(
  { proxies, retired = [], quorum, place, documents }: CatalogueSources,
  only?: Hex,
): Promise<ReadonlyMap<string, Entry>> {
  const timeout = responseTimeout(READING_MS);
  const verifiedBefore = verifiedIn.get(documents);
  const verified = new Set(only === undefined ? [] : verifiedBefore);
  const isSigned = (entry: Entry) => {
    const text = JSON.stringify(entry);
    if (!verified.has(text) && (verifiedBefore?.has(text) || isEntrySigned(entry, place))) verified.add(text);
    return verified.has(text);
  };
  const held = new Map<CatalogueProxy, readonly Entry[]>();
  let cause: AppError | undefined;
  const asked = [...proxies, ...retired];
  const answered = () => proxies.filter((proxy) => held.has(proxy)).length;
  // A change of the catalogue may have reached only `quorum` proxies.
  // So if `quorum` or more proxies fail to answer, this function could miss a change.
  const hasQuorum = () => answered() > proxies.length - quorum;
  for await (const response of resultsOf(asked, (proxy) => entriesAt(proxy, only, isSigned, timeout), hasQuorum)) {
    if ('failure' in response) cause = response.failure;
    else if (response.value !== null) held.set(asked[response.position] as CatalogueProxy, response.value);
  }
  verifiedIn.set(documents, verified);
  if (!hasQuorum()) throw tooFewCopies(answered(), proxies.length, cause);
  const remembered = (await documents.load(takenBackDocument))?.entries ?? [];
  const newest = newestEntries([...remembered, ...[...held.values()].flat()]);
  const takenBack = [...newest.values()].filter(({ words }) => words === '').slice(-ENTRIES_MAX);
  if (JSON.stringify(takenBack) !== JSON.stringify(remembered))
    await ifWritable(() => documents.save(takenBackDocument, { version: 1, entries: takenBack }));
  // Send each proxy the withdrawals that it has missed, and ignore failures.
  // If a proxy refuses a withdrawal, the next member who reads the catalogue sends that withdrawal again.
  await Promise.allSettled([...held].map(([proxy, entries]) => forwardTakenBack(proxy, entries, newest, timeout)));
  return newest;
}

export function tooFewCopies(answered: number, asked: number, cause?: AppError): AppError {
  return new AppError(
    'CATALOGUE_UNREACHABLE',
    {
      what: say`Too few storage nodes sent their copy of the catalogue: ${answered} of ${asked}.`,
      consequence: 'Nothing was changed.',
      remedy: cause?.sentences.remedy ?? say`Try again later. If the problem persists, tell the operator of the network.`,
    },
    { cause },
  );
}

/** Reads the entries of one proxy. Returns null if an entry is forged, or if the proxy sends too many pages or is too slow. */
async function entriesAt(
  proxy: CatalogueProxy,
  only: Hex | undefined,
  isSigned: (entry: Entry) => boolean,
  timeout: AbortSignal,
): Promise<Entry[] | null> {
  const found: Entry[] = [];
  let from = only ?? firstId;
  for (let page = 0; page < ENTRIES_MAX / PAGE_ENTRIES && !timeout.aborted; page++) {
    const { entries, next } = await proxy.cataloguePage(from);
    const wanted = entries.filter(({ datasetId }) => only === undefined || datasetId === only);
    if (!wanted.every(isSigned)) return null;
    found.push(...wanted);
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
