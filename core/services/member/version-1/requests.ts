/** Builds the views of version 1 requirements. Existing trades for these requirements can finish, but no new trades start. */

import type { Hex } from '../../../base/bytes.ts';
import type { RequirementView } from '../../../operations/requests.ts';
import { requirements } from '../../../version-1/buying.ts';
import type { MarketRequirement } from '../../../version-1/market.ts';
import { requirementOfDocument } from '../../../version-1/requirement-words.ts';
import { type RequirementWork, requirementDocumentName, requirementWorkSchema } from '../../../version-1/requirement-workflow.ts';
import { requirementSeen } from '../../../version-1/requirements-seen.ts';
import { reclaimEscrow } from '../../../version-1/trade-steps.ts';
import type { CallContext } from '../../hosting/link.ts';
import { unknownRequirement } from '../answers/request-answers.ts';
import { requestContinue, requestDiscard } from '../answers/requests.ts';
import { isOwn, type Member, obstacleOf, secondsView, whileOnline } from '../member.ts';
import { askFor } from '../trade/buying.ts';

const name = (requestId: Hex) => ({ kind: 'requirement', id: requestId }) as const;

/** Lists the profile's requirements and drafts, latest deadline first. */
export async function ownRequirements(member: Member): Promise<RequirementView[]> {
  const works = (await requirements(member.participant)).sort((left, right) => right.terms.deadline - left.terms.deadline);
  return Promise.all(works.map((work) => viewOfOwn(member, work)));
}

/** Returns a requirement, no matter which member published it. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requirementGet(member: Member, requestId: Hex): Promise<RequirementView> {
  const work = await ownWork(member, requestId);
  if (work !== undefined) return viewOfOwn(member, work);
  const { chain, participant } = member;
  const requirement =
    (await whileOnline(() => chain.requirement(requestId), undefined)) ?? (await requirementSeen(participant.documents, requestId));
  if (requirement === undefined) throw unknownRequirement(requestId);
  return viewOfPublished(member, requirement);
}

/** Gives the buyer back the unused money that was locked for a requirement. Money that is reserved for an offer stays locked. */
export async function requirementReclaim(member: Member, requestId: Hex): Promise<{ blockNumber: number }> {
  const { blockNumber } = await reclaimEscrow(member.participant, requestId);
  return { blockNumber };
}

export function ownWork({ participant }: Member, requestId: Hex): Promise<RequirementWork | undefined> {
  return participant.documents.load(requirementDocumentName(requestId), requirementWorkSchema);
}

async function viewOfOwn(member: Member, work: RequirementWork): Promise<RequirementView> {
  const { requestId } = work;
  const { price, bond, deadline } = work.terms;
  const obstacle = obstacleOf(member, name(requestId));
  if (work.state === 'published') {
    const held = await whileOnline(() => member.chain.requirement(requestId), null);
    if (held !== null) return { ...(await viewOfPublished(member, held)), publishedInBlock: work.publishedInBlock, obstacle };
  }
  return {
    requestId,
    state: work.state === 'published' ? 'open' : work.state,
    mine: true,
    closable: false,
    publisher: work.publisher,
    words: requirementOfDocument(work.document),
    terms: { price, deposit: bond, deadline, exclusiveUntil: 0 },
    escrow: work.state === 'published' ? work.escrow : '0',
    requirementHash: work.state === 'drafted' ? null : (work.statement?.publicSignals[1] ?? null),
    publishedInBlock: work.state === 'published' ? work.publishedInBlock : null,
    offers: 0,
    obstacle,
  };
}

async function viewOfPublished(member: Member, requirement: MarketRequirement): Promise<RequirementView> {
  const { requestId, state, publisher, document, terms, escrow, requirementHash } = requirement;
  const { chain } = member;
  const timeline = await whileOnline(() => chain.timelineOfRequirement(requestId), []);
  return {
    requestId,
    state,
    mine: isOwn(member, publisher),
    closable: false,
    publisher,
    words: document && requirementOfDocument(document),
    terms: {
      price: String(terms.price),
      deposit: String(terms.bond),
      deadline: secondsView(terms.deadline),
      exclusiveUntil: 0,
    },
    escrow: String(escrow),
    requirementHash: String(requirementHash),
    publishedInBlock: timeline.find(({ event }) => event === 'RequirementPublished')?.blockNumber ?? null,
    offers: (await whileOnline(() => chain.offersOf(requestId), [])).length,
    obstacle: null,
  };
}

/** Converts a version 1 draft to an equivalent version 2 request, and publishes that request. */
export async function publishFirstDraft(member: Member, requestId: Hex, context: CallContext): Promise<RequirementView> {
  const draft = await ownWork(member, requestId);
  const requirement = draft === undefined || draft.state === 'published' ? null : requirementOfDocument(draft.document);
  if (draft === undefined || requirement === null) return requirementGet(member, requestId);
  const { price, deadline } = draft.terms;
  const made = await askFor(
    member.participant,
    requirement,
    { price, deadline, exclusiveUntil: 0, everyReading: true },
    draft.pseudonymIndex,
  );
  await requestDiscard(member, requestId, requirementDocumentName(requestId));
  return requestContinue(member, made.requestId, context);
}
