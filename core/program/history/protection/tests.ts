/**
 * Collects the facts about a trade's quality tests: whether they were proved before the payment, and whether the data on this computer
 * passes them. The view of the trade's protection shows these facts, and its evidence file is built from them.
 */
import type { Hex } from '../../../base/bytes.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { holdsTable } from '../../../platform/tables/table-folder.ts';
import { type ColumnMapping, readPublishedMapping } from '../../../proofs/conditions/column-mapping.ts';
import { hasTests, parsePublished, type Requirement } from '../../../proofs/conditions/requirement.ts';
import { findTestEvents, lastProofs } from '../../evidence/proof-chains.ts';
import { failedAmong, readTestGuarantee, recordedAssurance, type TestGuarantee } from '../../evidence/rules/tests.ts';
import type { TradeEvents } from './events.ts';

export interface TradeTests extends TestGuarantee {
  readonly requirement: Requirement;
  /** The offered column of each slot. */
  readonly positions: readonly number[];
  /** The block in which the last test was recorded as proved. */
  readonly provedIn?: { readonly number: number; readonly seconds: number };
}

/** Reads a recorded offer that needs a promise. Returns null if it needs none, or if the request or the offer is malformed. */
export async function readPromisedOffer({ published, verified }: TradeEvents) {
  if (published === undefined || verified === undefined) return null;
  const requestText = published.args.words;
  const requirement = parsePublished(requestText);
  if (requirement === null || !hasTests(requirement)) return null;
  const { words, answer, summaries } = verified.args;
  const mapping = readPublishedMapping(words, requirement, answer, await loadPoseidon());
  return mapping && { requirement, requestText, words, mapping, summaries };
}

/** Reads the quality tests of a recorded offer. Returns null if there are none, or if the request or the offer is malformed. */
export async function readTradeTests(events: TradeEvents, network: Network): Promise<TradeTests | null> {
  const offer = await readPromisedOffer(events);
  if (offer === null) return null;
  const { requirement, mapping } = offer;
  const tests = readTestGuarantee(requirement, offer, network, await loadPoseidon());
  return tests && { ...tests, requirement, positions: mapping.columns.map(({ position }) => position) };
}

/** Looks up whether the tests were recorded as proved before the purchase, or by now if nobody has bought the offer. */
export async function withTestRecords({ openHome: { index } }: MemberContext, tests: TradeTests, events: TradeEvents): Promise<TradeTests> {
  const { recorded, verified, bought } = events;
  if (tests.keys === undefined || recorded === undefined || verified === undefined) return tests;
  const search = withChainErrors(async (): Promise<TradeTests> => {
    const found = await findTestEvents(index.provider, tests, recorded.block.number, bought?.block.number ?? Number.POSITIVE_INFINITY);
    const last = lastProofs(found).at(-1);
    const block = last && (await index.provider.getBlock(last.blockNumber));
    if (!block) return tests;
    return { ...tests, assurance: recordedAssurance(tests.requirement), provedIn: { number: block.number, seconds: block.timestamp } };
  });
  const unknown: TradeTests = { ...tests, assurance: 'unknown' };
  // A large column has its proofs in many blocks, and the app asks every few seconds.
  return index.status().isCurrent ? whileOnline(() => index.remembered(verified.args.offerId, 'tests', search), unknown) : unknown;
}

/** Returns the further slots for which the traded table is not as offered, or null if this home lacks the table. */
export async function falseColumnsInHome(
  home: LocalHome,
  { offerId, datasetId }: { readonly offerId: string; readonly datasetId: string },
  { requirement, mapping }: { readonly requirement: Requirement; readonly mapping: ColumnMapping },
  signal: AbortSignal,
): Promise<number[] | null> {
  const tables = await home.tables;
  if (holdsTable(home.folders.receivedFiles(offerId).path)) return tables.falseReceivedColumns(offerId, requirement, mapping, { signal });
  if (!holdsTable(home.folders.ownFiles(datasetId as Hex).path)) return null;
  return tables.falseColumns(datasetId as Hex, requirement, mapping, { signal });
}

/** Returns the indexes of the tests that the traded table fails, or null if this home lacks the table. */
export async function failedTestsInHome(
  home: LocalHome,
  { offerId, datasetId }: { readonly offerId: string; readonly datasetId: string },
  { requirement, positions }: TradeTests,
  signal: AbortSignal,
): Promise<number[] | null> {
  const tables = await home.tables;
  if (holdsTable(home.folders.receivedFiles(offerId).path))
    return failedAmong(await tables.evaluateReceivedTests(offerId, requirement, positions, { signal }));
  if (!holdsTable(home.folders.ownFiles(datasetId as Hex).path)) return null;
  return failedAmong(await tables.evaluateTests(datasetId as Hex, requirement, positions, null, { signal }));
}
