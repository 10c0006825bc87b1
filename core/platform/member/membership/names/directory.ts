/**
 * Caches the network's confirmed names on this computer, and refreshes them from the storage nodes (docs/spec/membership.md). A confirmed name
 * is a company name that the network's authorities (the services that admit members) have signed for a pseudonym, which is a member's
 * blockchain account. Invariant: each cached entry is signed by its pseudonym and by a majority of the authorities in `signers` (rule N5).
 * A refresh only adds entries, so no storage node can remove a name.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { hexOfLength } from '../../../../base/hex-shapes.ts';
import { createKeyedQueue } from '../../../../base/task-queue.ts';
import type { PseudonymKeys } from '../../../../crypto/key-derivation.ts';
import type { ConfirmedNameView } from '../../../operations/confirmed-names.ts';
import { whileOnline } from '../../../rules/chain/while-online.ts';
import { singleDocument } from '../../../rules/documents/documents.ts';
import { type NameEntry, type NameNetwork, nameEntrySchema, validEntry } from '../../../rules/membership/confirmed-name.ts';
import { NAMES_MAX } from '../../../rules/membership/name-pages.ts';
import { ifWritable } from '../../../system/atomic-file.ts';
import type { LocalHome, ReadingHome, TradingHome } from '../../home/ports.ts';
import { catalogueSources, sendToProxies } from '../../home/storage-nodes.ts';
import { tradeTools } from '../../home/trade-tools.ts';
import { type Cursor, type Round, readNodes, whileAdvancing } from './read-names.ts';

const FRESH_MS = 10 * 60_000;
/** How soon a refresh is repeated if too few storage nodes answered it. */
const RETRY_MS = 60_000;
/**
 * The length of one round of a refresh. It is short, because lists on the screen wait for the names.
 * The next round continues at the page where this one ended.
 */
const ROUND_MS = 10_000;
const CHECKED_MAX = 2 * NAMES_MAX;

const directorySchema = z.strictObject({
  version: z.literal(1),
  /** The addresses of the membership contract and of the authorities against which the entries were checked. */
  signers: z.string(),
  readAtMs: z.number(),
  isComplete: z.boolean(),
  entries: z.array(nameEntrySchema),
  /** The hashes of the entries that the nodes sent most recently. Their signatures need no second check. */
  checked: z.array(z.string()),
});
const directoryDocument = singleDocument('confirmed-names', directorySchema);
type Directory = z.infer<typeof directorySchema>;

/** The cursors of an incomplete refresh, by the node's position in the list of `market`. */
const cursorsDocument = singleDocument(
  'name-cursors',
  z.object({
    version: z.literal(1),
    market: z.string(),
    cursors: z.array(z.tuple([z.int(), z.object({ from: hexOfLength(20).nullable(), atMs: z.number() })])),
  }),
);

const mutex = createKeyedQueue<LocalHome>();

/** Returns the confirmed names for display. While offline, it uses the cached names and the stored index of the chain. */
export async function confirmedNames(
  openHome: TradingHome,
  { addresses, refresh = false }: { readonly addresses?: readonly string[] | undefined; readonly refresh?: boolean | undefined } = {},
): Promise<ConfirmedNameView[]> {
  if (addresses?.length === 0) return [];
  const directory = await readDirectory(openHome, refresh);
  const read = () => openHome.index.reading(() => validEntries(openHome, directory, addresses), { orOld: true });
  return (await whileOnline(read, [])).map((entry) => describeNameEntry(entry, authorityCount(openHome)));
}

export function authorityCount({ network }: LocalHome): number {
  return network.authorities?.members.length ?? 0;
}

export function describeNameEntry({ pseudonym, name, signatures }: NameEntry, authorities: number): ConfirmedNameView {
  return { address: pseudonym, name, confirmedBy: signatures.length, authorities };
}

/**
 * Returns the cached entries for `addresses`, or for all pseudonyms. Omits pseudonyms that are revoked or have two names (rule N7).
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function validEntries({ chain }: ReadingHome, { entries }: Directory, addresses?: readonly string[]): Promise<NameEntry[]> {
  const byPseudonym = Map.groupBy(entries, ({ pseudonym }): string => pseudonym);
  const valid: NameEntry[] = [];
  for (const address of new Set(addresses ?? byPseudonym.keys())) {
    const own = byPseudonym.get(address);
    if (own?.length === 1 && (await chain.entity(address as Hex))?.revoked === false) valid.push(...own);
  }
  return valid;
}

/** Returns the cached names. If they are old, or if `refresh` is set, first reads from the storage nodes for one round. */
export function readDirectory(openHome: TradingHome, refresh: boolean): Promise<Directory> {
  return mutex(openHome, async () => {
    const stored = await load(openHome);
    const isFresh = Math.abs(openHome.clock.nowMs() - stored.readAtMs) < (stored.isComplete ? FRESH_MS : RETRY_MS);
    return isFresh && !refresh ? stored : (await readRound(openHome, stored, refresh)).directory;
  });
}

/** Refreshes the names, for as many rounds as the storage nodes keep sending pages. Lists can read the names between two rounds. */
export async function readWholeDirectory(openHome: TradingHome): Promise<Directory> {
  const { directory } = await whileAdvancing((isFirst) => mutex(openHome, async () => readRound(openHome, await load(openHome), isFirst)));
  return directory;
}

/** Reads for one round, and stores the result. A `refresh` reads every node again, but continues the readings that began recently. */
async function readRound(openHome: TradingHome, stored: Directory, refresh: boolean): Promise<Round & { directory: Directory }> {
  const { network, clock, documents } = openHome;
  if (network.authorities === undefined || openHome.pseudonyms.length === 0)
    return { directory: stored, isComplete: true, isAdvancing: false };
  const { address: market } = tradeTools(openHome).deployment.market;
  const saved = stored.isComplete ? undefined : await openHome.record(cursorsDocument);
  const isUsable = ({ from, atMs }: Cursor) => {
    const isRecent = Math.abs(clock.nowMs() - atMs) < FRESH_MS;
    return refresh ? from !== null && isRecent : from !== null || isRecent;
  };
  const cursors = new Map(saved?.market === market ? saved.cursors.filter(([, cursor]) => isUsable(cursor)) : []);

  const entries = [...stored.entries];
  const checked = new Set(stored.checked);
  const round = await readNodes(openHome, ROUND_MS, cursors, (entry) => {
    const copy = hash('sha256', JSON.stringify(entry), 'base64');
    // Deleting and adding moves the hash to the end, so the limit drops the entries that the nodes have stopped sending.
    if (!checked.delete(copy)) merge(network, entries, entry);
    checked.add(copy);
  });
  const { isComplete } = round;
  const directory = { ...stored, readAtMs: clock.nowMs(), isComplete, entries, checked: [...checked].slice(-CHECKED_MAX) };
  // Without saved cursors, the next round would read the same pages again.
  let isAdvancing = false;
  await ifWritable(async () => {
    await documents.save(directoryDocument, directory);
    // Save the cursors last, so that they never skip an entry that was not saved.
    if (!isComplete) await documents.save(cursorsDocument, { version: 1, market, cursors: [...cursors] });
    isAdvancing = round.isAdvancing;
  });
  return { directory, isComplete, isAdvancing };
}

/** Sends an entry to the storage nodes, signed with the `keys` of its pseudonym. @throws a node's error */
export async function publishName(openHome: TradingHome, keys: PseudonymKeys, entry: NameEntry): Promise<void> {
  const sources = { ...catalogueSources(openHome, 0), proxies: openHome.proxies(keys) };
  const failure = await sendToProxies(sources, (node) => node.putName(entry));
  if (failure !== undefined) throw failure;
  await mutex(openHome, async () => {
    const stored = await load(openHome);
    const entries = [...stored.entries];
    merge(openHome.network, entries, entry);
    await save(openHome, { ...stored, entries });
  });
}

/**
 * Adds a received entry to `entries` if it is valid. If the pseudonym already has an entry with that name, their signatures are combined.
 */
function merge(network: NameNetwork, entries: NameEntry[], copy: NameEntry): void {
  const position = entries.findIndex(({ pseudonym, name }) => pseudonym === copy.pseudonym && name === copy.name);
  const known = entries[position]?.signatures ?? [];
  const signatures = [...new Set([...known, ...copy.signatures])];
  if (signatures.length === known.length) return;
  const valid = validEntry(network, { ...copy, signatures });
  if (valid !== null) entries[position === -1 ? entries.length : position] = valid;
}

async function load(openHome: LocalHome): Promise<Directory> {
  const { network } = openHome;
  const signers = [network.contracts.entityRegistry, ...(network.authorities?.members ?? []).map(({ account }) => account)].join();
  const stored = await openHome.record(directoryDocument);
  if (stored?.signers === signers) return stored;
  const entries = stored?.entries.flatMap((entry) => validEntry(network, entry) ?? []) ?? [];
  return { version: 1, signers, readAtMs: 0, isComplete: true, entries, checked: [] };
}

function save({ documents }: LocalHome, directory: Directory): Promise<void> {
  return ifWritable(() => documents.save(directoryDocument, directory));
}
