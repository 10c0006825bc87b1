/** Builds the views of version 1 requirements. Existing trades for these requirements can finish, but no new trades start. */
import { AppError } from '../../core/base/app-error.ts';
import type { Hex } from '../../core/base/bytes.ts';
import { requirements } from '../../core/version-1/buying.ts';
import type { MarketRequirement } from '../../core/version-1/market.ts';
import { requirementOfDocument } from '../../core/version-1/requirement-words.ts';
import { type RequirementWork, requirementDocumentName, requirementWorkSchema } from '../../core/version-1/requirement-workflow.ts';
import { requirementSeen } from '../../core/version-1/requirements-seen.ts';
import { reclaimEscrow } from '../../core/version-1/trade-steps.ts';
import type { RequirementView } from '../views.ts';
import { isOwn, obstacleOf, secondsView, type Vault, whileOnline } from './vault-context.ts';

const name = (requestId: Hex) => ({ kind: 'requirement', id: requestId }) as const;

/** Lists the profile's requirements and drafts, latest deadline first. */
export async function ownRequirements(vault: Vault): Promise<RequirementView[]> {
  const works = (await requirements(vault.participant)).sort((left, right) => right.terms.deadline - left.terms.deadline);
  return Promise.all(works.map((work) => viewOfOwn(vault, work)));
}

/** Returns a requirement, no matter which member published it. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function requirementGet(vault: Vault, requestId: Hex): Promise<RequirementView> {
  const work = await ownWork(vault, requestId);
  if (work !== undefined) return viewOfOwn(vault, work);
  const { chain, participant } = vault;
  const requirement =
    (await whileOnline(() => chain.requirement(requestId), undefined)) ?? (await requirementSeen(participant.documents, requestId));
  if (requirement === undefined) throw unknownRequirement(requestId);
  return viewOfPublished(vault, requirement);
}

/** Gives the buyer back the unused money that was locked for a requirement. Money that is reserved for an offer stays locked. */
export async function requirementReclaim(vault: Vault, requestId: Hex): Promise<{ blockNumber: number }> {
  const { blockNumber } = await reclaimEscrow(vault.participant, requestId);
  return { blockNumber };
}

export function ownWork({ participant }: Vault, requestId: Hex): Promise<RequirementWork | undefined> {
  return participant.documents.load(requirementDocumentName(requestId), requirementWorkSchema);
}

async function viewOfOwn(vault: Vault, work: RequirementWork): Promise<RequirementView> {
  const { requestId } = work;
  const { price, bond, deadline } = work.terms;
  const obstacle = obstacleOf(vault, name(requestId));
  if (work.state === 'published') {
    const held = await whileOnline(() => vault.chain.requirement(requestId), null);
    if (held !== null) return { ...(await viewOfPublished(vault, held)), publishedInBlock: work.publishedInBlock, obstacle };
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

async function viewOfPublished(vault: Vault, requirement: MarketRequirement): Promise<RequirementView> {
  const { requestId, state, publisher, document, terms, escrow, requirementHash } = requirement;
  const { chain } = vault;
  const timeline = await whileOnline(() => chain.timelineOfRequirement(requestId), []);
  return {
    requestId,
    state,
    mine: isOwn(vault, publisher),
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

function unknownRequirement(requestId: Hex): AppError {
  return new AppError(
    'REQUIREMENT_UNKNOWN',
    {
      what: 'This request is not known here.',
      consequence: 'Nothing was changed.',
      remedy:
        'If you followed a link, check that this profile is in the network that the link belongs to, and that the network is reachable.',
    },
    { data: { requestId } },
  );
}
