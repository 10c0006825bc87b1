/**
 * Downloads the confirmed names from the storage nodes. These are the company names that the network's authorities have signed for
 * pseudonyms. A member always asks for all names, so a node does not learn in whom the member is interested.
 */
import { setImmediate as pause } from 'node:timers/promises';
import { AppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { notifyTransfer, timeLeft } from '../../../http/connection/transfer-notices.ts';
import type { CatalogueProxy } from '../../../rules/market/ports.ts';
import { hasConsent, type NameEntry } from '../../../rules/membership/confirmed-name.ts';
import { NAMES_MAX, PAGE_NAMES } from '../../../rules/membership/name-pages.ts';
import { resultsOf } from '../../../rules/messages/service-ports.ts';
import { responseTimeout } from '../../../system/timeout.ts';
import type { TradingHome } from '../../home/ports.ts';
import { catalogueSources, PROXY_READ_TIMEOUT_MS } from '../../home/storage-nodes.ts';

/**
 * The most pages that are read from one node.
 * This is twice what a full list needs, because a page repeats a pseudonym's entries if the previous page cut them off.
 */
const PAGES_MAX = (2 * NAMES_MAX) / PAGE_NAMES;
const FIRST_PAGE: Hex = `0x${'00'.repeat(20)}`;
/** A shorter reading is not worth a notice. */
const LONG_MS = 3_000;

/** How far a node's list has been read. */
export interface Cursor {
  /** The first address of the next page, or null once the list has been read to its end. */
  readonly from: Hex | null;
  /** When the reading ended. For an unfinished reading, when it began. */
  readonly atMs: number;
}

export interface Round {
  /** Whether so many nodes have been read to the end that no published name can be missing. */
  readonly isComplete: boolean;
  /** Whether a node has sent pages, and has more. */
  readonly isAdvancing: boolean;
}

/**
 * Reads the nodes for at most `timeoutMs`, and passes their unchecked entries to `onEntry`.
 * `cursors` has each node's cursor under the node's position. The round continues from there, and updates the cursors after each page.
 */
export async function readNodes(
  openHome: TradingHome,
  timeoutMs: number,
  cursors: Map<number, Cursor>,
  onEntry: (entry: NameEntry) => void,
): Promise<Round> {
  const { proxies, retired = [], quorum } = catalogueSources(openHome, 0);
  const { clock } = openHome;
  const before = new Map(cursors);
  const timeout = responseTimeout(timeoutMs);
  let farthestShare = 0;
  const readNode = async (node: CatalogueProxy, position: number) => {
    let cursor = cursors.get(position) ?? { from: FIRST_PAGE, atMs: clock.nowMs() };
    const begun = { share: shareBefore(cursor.from), atMs: clock.nowMs() };
    for (let page = 0; cursor.from !== null && page < PAGES_MAX; page++) {
      const from = await readPage(node, cursor.from, timeout, onEntry);
      cursor = { from, atMs: from === null ? clock.nowMs() : cursor.atMs };
      cursors.set(position, cursor);
      const share = shareBefore(from);
      if (share <= Math.max(farthestShare, begun.share)) continue;
      farthestShare = share;
      reportProgress(share, { share: share - begun.share, pages: page + 1, ms: clock.nowMs() - begun.atMs });
    }
    // This node sends more pages than an honest one can have.
    if (cursor.from !== null) cursors.delete(position);
  };
  const inTime = (node: CatalogueProxy, position: number) =>
    readNode(node, position).catch((error: unknown) => (timeout.aborted ? undefined : Promise.reject(error)));
  let answered = 0;
  const hasQuorum = () => answered > proxies.length - quorum;
  for await (const { position } of resultsOf([...proxies, ...retired], inTime, hasQuorum))
    if (cursors.get(position)?.from === null && position < proxies.length) answered++;
  const isAdvancing = [...cursors].some(([position, { from }]) => from !== null && from !== before.get(position)?.from);
  return { isComplete: hasQuorum(), isAdvancing };
}

/** Estimates which share of all names comes before an address. Addresses are hashes, so they are spread evenly. */
function shareBefore(address: Hex | null): number {
  return address === null ? 1 : Number(address) / 2 ** 160;
}

/** Estimates the number of names and the time left from what this round has `read` of one node. */
function reportProgress(share: number, read: { share: number; pages: number; ms: number }): void {
  const isOnlyPage = read.pages === 1 && read.share === 1;
  if (read.ms < LONG_MS || isOnlyPage) return;
  const total = Math.min(PAGE_NAMES * Math.round(read.pages / read.share), NAMES_MAX);
  const amount = say`Downloaded ${Math.floor(100 * share)} % of about ${total} confirmed names`;
  notifyTransfer(share === 1 ? amount : say`${amount}, ${timeLeft(((1 - share) / read.share) * (read.ms / 1000))}`, share);
}

/** Returns the first address of the next page. */
async function readPage(node: CatalogueProxy, from: Hex, signal: AbortSignal, onEntry: (entry: NameEntry) => void): Promise<Hex | null> {
  const { entries, next } = await node.namePage(from, signal);
  for (const entry of entries) {
    onEntry(entry);
    // Yield between entries, because checking signatures is slow, and one node's forged entries must not delay the other nodes.
    await pause();
    signal.throwIfAborted();
  }
  return next;
}

/** Repeats rounds until the names are complete, or no node advances. The number of rounds is limited, because a node may lie. */
export async function whileAdvancing<Result extends Round>(readRound: (isFirst: boolean) => Promise<Result>): Promise<Result> {
  let round = await readRound(true);
  for (let count = 1; count < PAGES_MAX && !round.isComplete && round.isAdvancing; count++) round = await readRound(false);
  return round;
}

/** Returns the entries to which these pseudonyms have consented, also without a majority. @throws AppError `NAMES_UNREACHABLE` */
export async function publishedEntries(openHome: TradingHome, addresses: readonly Hex[]): Promise<NameEntry[]> {
  const found: NameEntry[] = [];
  const onEntry = (entry: NameEntry) => {
    if (addresses.includes(entry.pseudonym) && hasConsent(openHome.network, entry)) found.push(entry);
  };
  const cursors = new Map<number, Cursor>();
  const { isComplete } = await whileAdvancing(() => readNodes(openHome, PROXY_READ_TIMEOUT_MS, cursors, onEntry));
  if (!isComplete) throw namesUnreachable();
  return found;
}

export function namesUnreachable(): AppError {
  return new AppError('NAMES_UNREACHABLE', {
    what: 'Too few storage nodes sent their list of confirmed names.',
    consequence: 'Nothing was changed.',
    remedy: 'Try again later. If the problem persists, tell the operator of the network.',
  });
}
