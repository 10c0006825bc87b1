/**
 * Reads any buyer's published request from the local index of the chain.
 * A request has a JSON description of its conditions (`words`), and a hash of those conditions, to which proofs refer.
 * The buyer supplies both, so this file checks that they match before it returns the decoded conditions (the `Requirement`).
 */

import { AppError, fallBackTo, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import { noContract } from '../../../platform/rules/chain/chain.ts';
import type { IndexedRequest } from '../../../platform/rules/chain/chain-index.ts';
import type { TradeRequest } from '../../../platform/rules/market/market.ts';
import { readPublishedMapping } from '../../../proofs/conditions/column-mapping.ts';
import { encodeSlots, requirementHash as hashOfSlots, readPublishedRequirement } from '../../../proofs/conditions/encoding.ts';
import { tradeRequestId } from '../../../proofs/conditions/identifiers.ts';
import { needsNewerVersion, type Requirement } from '../../../proofs/conditions/requirement.ts';
import { type RequestWork, requestDocument, requirementOf } from '../../rules/request-workflow.ts';
import type { SaleFacts } from '../../rules/seals/sale-facts.ts';

/** A request on the chain, with its decoded conditions. */
export interface KnownRequest {
  readonly request: TradeRequest;
  readonly requirement: Requirement;
}
type PublishedRequest = TradeRequest & { readonly words: string };
export type RequestWithDescription = KnownRequest & { readonly request: PublishedRequest };

/**
 * Reads a request. It also works offline, so an owner can still check data against the request and make proofs.
 * @throws AppError `REQUIREMENT_UNKNOWN`, `REQUIREMENT_CONTRADICTS_CHAIN`, `CHAIN_UNREACHABLE`
 */
export async function requirePublishedRequest(openHome: ReadingHome, requestId: Hex): Promise<RequestWithDescription> {
  const request = await publishedRequest(openHome, requestId);
  const requirement = await verifiedRequirement(request);
  if (requirement !== null) return { request, requirement };
  const consequence = 'Nothing was proved, offered or sent for it.';
  if (needsNewerVersion(request.words)) {
    const sentences = {
      what: say`This request needs a newer version of Vouchsafe.`,
      consequence,
      remedy: say`Update Vouchsafe. If you have the newest version, ignore this request.`,
    };
    throw new AppError('REQUIREMENT_CONTRADICTS_CHAIN', sentences, { data: { requestId } });
  }
  const what = 'The text of this request does not match its recorded conditions.';
  const remedy = 'Ignore this request, or fetch it through another node.';
  throw new AppError('REQUIREMENT_CONTRADICTS_CHAIN', { what, consequence, remedy }, { data: { requestId } });
}

/**
 * Like {@link requirePublishedRequest}, but for a purchase whose data has arrived.
 * Falls back to the buyer's own record, because a network that was restored from a backup may have lost the request.
 */
export function requestOfPurchase(openHome: ReadingHome, requestId: Hex): Promise<RequestWithDescription> {
  return requirePublishedRequest(openHome, requestId).catch(async (error: unknown) => {
    const work = isAppError(error) ? await openHome.documents.load(requestDocument(requestId)) : undefined;
    if (work === undefined) throw error;
    return { request: await asPublished(work, marketOfRequest(openHome, work) ?? noContract), requirement: requirementOf(work) };
  });
}

/**
 * Finds a request, trying these sources in order: the up-to-date index, the index as last stored, and the buyer's own records.
 * The last two are used only while offline.
 */
async function publishedRequest(openHome: ReadingHome, requestId: Hex): Promise<PublishedRequest> {
  const { trade } = openHome;
  let outage: AppError | undefined;
  const noteOutage = (error: unknown) => {
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    outage = error;
    return null;
  };
  const read = async () => {
    const [request, words] = await Promise.all([trade.request(requestId), trade.requestDescription(requestId)]);
    return request && { ...request, words };
  };

  let found = await read().catch(noteOutage);
  if (outage !== undefined) found = await openHome.index.reading(read, { orOld: true }).catch(noteOutage);
  if (outage !== undefined) found ??= await ownRequest(openHome, requestId);
  if (found !== null) return found;
  if (outage !== undefined) throw outage;
  const what = say`There is no ${say`request`} ${requestId}.`;
  const remedy = 'Look up the id in the list, and try again.';
  throw new AppError('REQUIREMENT_UNKNOWN', { what, consequence: 'Nothing was changed.', remedy }, { data: { id: requestId } });
}

/**
 * Reads a request from the buyer's own record.
 * After the buyer's data is restored from a backup, there is no index yet, but the buyer must still be able to save bought data offline.
 */
async function ownRequest(openHome: LocalHome, requestId: Hex): Promise<PublishedRequest | null> {
  const work = await openHome.documents.load(requestDocument(requestId));
  if (work?.state !== 'published') return null;
  const market = marketOfRequest(openHome, work);
  return market === undefined ? null : asPublished(work, market);
}

async function asPublished(work: RequestWork, market: Hex): Promise<PublishedRequest> {
  const { requestId, buyer, words, terms } = work;
  return {
    requestId,
    market,
    buyer,
    words,
    price: BigInt(terms.price),
    deadline: BigInt(terms.deadline),
    exclusiveUntil: BigInt(terms.exclusiveUntil),
    everyReading: terms.everyReading,
    requirementHash: hashOfSlots(encodeSlots(requirementOf(work)), await loadPoseidon()),
  };
}

export function marketOfRequest({ network: { markets, chain } }: LocalHome, { requestId, buyer, salt }: RequestWork): Hex | undefined {
  return markets.find(({ address }) => tradeRequestId(BigInt(chain.chainId), address, buyer, salt) === requestId)?.address;
}

/** Caches the latest results by hash and description, because one check takes some milliseconds. */
const verificationCache = new Map<string, Requirement | null>();
const CHECKED_MAX = 5000;

/** Returns the conditions of a request, or null if its description does not match its hash. */
export async function verifiedRequirement({
  requirementHash,
  words,
}: Pick<PublishedRequest, 'requirementHash' | 'words'>): Promise<Requirement | null> {
  const key = `${requirementHash} ${words}`;
  const known = verificationCache.get(key);
  if (known !== undefined) return known;
  const requirement = readPublishedRequirement(words, requirementHash, await loadPoseidon());
  if (verificationCache.size >= CHECKED_MAX) verificationCache.delete(verificationCache.keys().next().value as string);
  verificationCache.set(key, requirement);
  return requirement;
}

/**
 * Reads a sale's conditions and its offered columns, for the buyer and the judge. Each is null if its text does not match its hash.
 * `asked` holds the conditions with the positions of those columns.
 */
export async function conditionsOf({ requestText, requirementHash, offerText, answer }: SaleFacts) {
  const requirement = await verifiedRequirement({ words: requestText, requirementHash: BigInt(requirementHash) });
  const mapping = requirement && readPublishedMapping(offerText, requirement, BigInt(answer), await loadPoseidon());
  const asked = requirement && mapping && { requirement, positions: mapping.columns.map(({ position }) => position) };
  return { requirement, mapping, asked };
}

/** A request with the result of {@link verifiedRequirement}. */
export interface CheckedRequest {
  readonly request: TradeRequest;
  readonly requirement: Requirement | null;
  /** Set if only a newer version of Vouchsafe can read the request. */
  readonly needsUpdate?: boolean;
}

/**
 * Checks the descriptions of the given open requests.
 * The index stores the results, so the next start of the program need not repeat the work.
 */
export async function verifyOpenRequests({ index }: ReadingHome, open: readonly IndexedRequest[]): Promise<CheckedRequest[]> {
  if (open.length === 0) return [];
  const hash = await loadPoseidon();
  // The index must not remember a verdict that an update would change.
  const newer = new Set(open.filter(({ words }) => needsNewerVersion(words)));
  const passed = new Set(
    await index.withMatchingDescription(
      open.filter((request) => !newer.has(request)),
      ({ words, requirementHash }) => readPublishedRequirement(words, requirementHash, hash) !== null,
    ),
  );
  return open.map((request) => ({
    request,
    requirement: passed.has(request) ? requirementOf(request) : null,
    needsUpdate: newer.has(request),
  }));
}

/** Reads a request. Returns undefined if the request is unknown, or if its description does not match its recorded hash. */
export function loadPublishedRequest({ openHome }: MemberContext, requestId: Hex): Promise<RequestWithDescription | undefined> {
  const isUnusable = (error: unknown) => isAppError(error, 'REQUIREMENT_UNKNOWN') || isAppError(error, 'REQUIREMENT_CONTRADICTS_CHAIN');
  return requirePublishedRequest(openHome, requestId).catch(fallBackTo(undefined, isUnusable));
}
