/**
 * Drafts, publishes, closes and loads a buyer's own requests for data. A request is first saved as a draft in the home, the member's data folder.
 * Publishing then proves that its conditions (the requirement) can be met, and sends it to the market contract.
 * Every step is safe to repeat after a crash.
 */

import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Hex } from '../../../base/bytes.ts';
import { isPast } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import { guarded, provingKeyOf, tradeTools } from '../../../platform/member/home/trade-tools.ts';
import type { CallerWatch } from '../../../platform/member/work/progress.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import { proveStatement } from '../../../platform/proving/prove-statement.ts';
import { isEarlierMarket } from '../../../platform/rules/authorities/split.ts';
import { whileOnline } from '../../../platform/rules/chain/while-online.ts';
import { namesUnsupported } from '../../../platform/rules/membership/confirmed-name.ts';
import type { Guard } from '../../../platform/rules/workflows/outbox.ts';
import type { Watch } from '../../../platform/rules/workflows/watch.ts';
import { advance } from '../../../platform/rules/workflows/workflow.ts';
import { encodeSlots } from '../../../proofs/conditions/encoding.ts';
import { exampleFor } from '../../../proofs/conditions/example.ts';
import { tradeBinding } from '../../../proofs/conditions/identifiers.ts';
import { inNewestEdition, type Requirement, serializeRequest } from '../../../proofs/conditions/requirement.ts';
import { requirementStatement } from '../../../proofs/conditions/statements.ts';
import { requireTestSupport } from '../../market/judge-check.ts';
import { marketOfRequest, requirePublishedRequest } from '../../market/requests/published-requests.ts';
import { unknownHere } from '../../rules/purchase-workflow.ts';
import {
  draftRequest,
  impossibleRequirement,
  type RequestWork,
  requestDocument,
  requestMachine,
  requestTooLong,
  requirementOf,
  type StoredTerms,
} from '../../rules/request-workflow.ts';
import { recipientOf } from '../../rules/seals/recipient.ts';
import { prepareRequest, requireJudgesForTests } from './request-check.ts';

/** Saves a draft of a request, without publishing it. @throws AppError `REQUIREMENT_*`, `TERMS_INVALID`, `IDENTITY_NOT_LIVE`, `SERVICE_UNREACHABLE` */
export async function saveRequestDraft(
  openHome: OpenHome,
  typed: Requirement,
  terms: StoredTerms,
  pseudonymIndex: number,
  { worksOffline = false } = {},
): Promise<RequestWork> {
  if (typed.named && openHome.network.authorities === undefined) throw namesUnsupported();
  const { requirement, problem } = await prepareRequest(openHome, typed, terms.everyReading);
  const work = draftRequest(tradeTools(openHome), openHome.keysOf(pseudonymIndex), requirement, terms);
  if (problem !== null) throw problem;
  if (!worksOffline) await requireJudgesForTests(openHome, requirement);
  // This check can be skipped offline, because the market checks the membership again when the request is sent.
  const requireLive = () => openHome.membership.requireLive(pseudonymIndex, 'consumer');
  await (worksOffline ? whileOnline(requireLive, undefined) : requireLive());
  await openHome.documents.save(requestDocument(work.requestId), work);
  return work;
}

/** Returns one of the user's own requests. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requireOwnRequest({ documents }: LocalHome, requestId: Hex): Promise<RequestWork> {
  const work = await documents.load(requestDocument(requestId));
  if (work === undefined) throw unknownHere('REQUIREMENT_UNKNOWN', say`request`, requestId);
  return work;
}

/** The step of a request's job. `mayUpdate` gets the request's description, and says whether {@link updateDraft} may change it. */
export async function advanceRequest(
  openHome: TradingHome,
  requestId: Hex,
  watch: CallerWatch,
  mayUpdate: (description: string) => boolean,
) {
  const work = await openHome.documents.load(requestDocument(requestId));
  // A job can outlast its request.
  if (work === undefined) return;
  if (mayUpdate(work.words)) await updateDraft(openHome, work);
  watch.begin('prove');
  await publishRequest(openHome, requestId, watch);
}

/** Gives a saved request the newest edition of its tests, unless it was ever sent. Its proof stays valid, because it covers no tests. */
async function updateDraft({ documents, outbox }: TradingHome, work: RequestWork): Promise<void> {
  const requirement = inNewestEdition(requirementOf(work));
  const wasSent = work.state === 'published' || recipientOf(work) !== null || (await outbox.has(`publish-${work.requestId.slice(2)}`));
  if (wasSent || isDeepStrictEqual(requirement, requirementOf(work))) return;
  const words = serializeRequest(requirement);
  if (words === null) throw requestTooLong();
  await documents.save(requestDocument(work.requestId), { ...work, words });
}

/** Publishes a drafted request, together with a proof that its conditions can be met. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function publishRequest(openHome: TradingHome, requestId: Hex, watch: Watch = {}): Promise<RequestWork> {
  return publishDraft(openHome, await requireOwnRequest(openHome, requestId), watch);
}

/**
 * Proves and publishes a draft. `guard` is an optional check that runs just before the transaction is signed.
 * With a guard, the request is stored only once it is published, so that nothing can resume the draft without that check.
 */
export async function publishDraft(openHome: TradingHome, work: RequestWork, watch: Watch, guard?: Guard): Promise<RequestWork> {
  const { requestId } = work;
  // The request's id derives from a market's address, so publish on the market for which the request was drafted.
  const tools = tradeTools(openHome, watch, marketOfRequest(openHome, work));
  const requirement = requirementOf(work);
  const prove = async () => {
    const hash = await loadPoseidon();
    const example = exampleFor(requirement, openHome.random, hash);
    if (example === null) throw impossibleRequirement();
    const statement = requirementStatement(example, encodeSlots(requirement), [...requirement.slots.keys()], tradeBinding(requestId), hash);
    return proveStatement(openHome.prover, 'requirement', statement, { signal: watch.signal, key: provingKeyOf(tools, 'requirement') });
  };

  const market = tools.deployment.market.address;
  const requireSupported = () => requireTestSupport(openHome, requirement, market, say`Nothing was published.`, watch);
  const machine = requestMachine(guarded(tools, 'publish', guard), prove, requireSupported);
  const save = async (next: RequestWork) => (guard === undefined || next.state === 'published' ? machine.save(next) : undefined);
  return advance({ ...machine, save }, work, { onState: ({ state }) => watch.onState?.(state) });
}

/**
 * Whether a request is on a replaced market contract, where it gets no more offers. A network can start with a single key service and later
 * split that service among several companies. It then moves to a new market. Works offline.
 */
export function isMarketClosed(openHome: LocalHome, work: RequestWork): boolean {
  const market = marketOfRequest(openHome, work);
  return market !== undefined && isEarlierMarket(openHome.network, market);
}

/** Lists the user's own requests. */
export function requests(openHome: LocalHome): Promise<RequestWork[]> {
  return openHome.records(requestDocument);
}

/**
 * Closes a request, unless it has already ended. Its open offers end as unsold, and sales in progress continue.
 * @throws AppError `REQUIREMENT_UNKNOWN`, `CHAIN_*`
 */
export async function closeRequest(openHome: TradingHome, { requestId, pseudonymIndex }: RequestWork): Promise<void> {
  const { request } = await requirePublishedRequest(openHome, requestId);
  if (isPast(request.deadline, await openHome.trade.timeSeconds())) return;
  const { outbox, keysOf } = tradeTools(openHome, {}, request.market);
  const call = { contract: 'tradeMarket', method: 'close', arguments: [requestId] } as const;
  await outbox.performAgain(`close-${requestId.slice(2)}`, keysOf(pseudonymIndex).account, call);
  // The contract sets the deadline to the current second, so the request counts as closed only once that second has passed.
  await wait(1000);
}
