/**
 * Describes buyers' requests (*requirements*) of the legacy trade protocol (version 1) for the app and the command line.
 * Existing trades for these requests can finish, but no new trades start.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { secondsView } from '../../platform/operations/shapes.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import type { RequirementView } from '../../trade/operations/requests.ts';
import { requirements } from './buying.ts';
import { type FirstHome, isOwn } from './home.ts';
import type { MarketRequirement } from './market.ts';
import { requirementOfDocument } from './requirement-words.ts';
import { type RequirementWork, requirementDocument } from './requirement-workflow.ts';
import { knownRequirement } from './requirements-seen.ts';

/** Lists the profile's requirements and drafts, latest deadline first. */
export async function ownRequirements(home: FirstHome): Promise<RequirementView[]> {
  const works = (await requirements(home)).toSorted((left, right) => right.terms.deadline - left.terms.deadline);
  return Promise.all(works.map((work) => describeOwnRequirement(home, work)));
}

/** Returns a requirement of any member, or undefined if version 1 does not know it. */
export async function requirementGet(home: FirstHome, requestId: Hex): Promise<RequirementView | undefined> {
  const work = await ownWork(home, requestId);
  if (work !== undefined) return describeOwnRequirement(home, work);
  const requirement = await knownRequirement(home, requestId);
  return requirement && describePublishedRequirement(home, requirement);
}

/** Deletes a draft. @throws AppError `REQUIREMENT_NOT_A_DRAFT` */
export async function discardDraft(home: FirstHome, requestId: Hex): Promise<void> {
  if ((await home.outbox.has(`publish-${requestId.slice(2)}`)) || (await ownWork(home, requestId))?.state === 'published')
    throw new AppError(
      'REQUIREMENT_NOT_A_DRAFT',
      {
        what: 'The request is published, or is being published.',
        consequence: 'Nothing was removed.',
        remedy: 'The request closes at its deadline. You pay nothing unless you buy.',
      },
      { data: { requestId } },
    );
  await home.documents.remove(requirementDocument(requestId));
}

function ownWork({ documents }: FirstHome, requestId: Hex): Promise<RequirementWork | undefined> {
  return documents.load(requirementDocument(requestId));
}

async function describeOwnRequirement(home: FirstHome, work: RequirementWork): Promise<RequirementView> {
  const { requestId } = work;
  const { price, bond, deadline } = work.terms;
  if (work.state === 'published') {
    const held = await whileOnline(() => home.market.requirement(requestId), null);
    if (held !== null) return { ...(await describePublishedRequirement(home, held)), publishedInBlock: work.publishedInBlock };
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
    obstacle: null,
  };
}

async function describePublishedRequirement(home: FirstHome, requirement: MarketRequirement): Promise<RequirementView> {
  const { requestId, state, publisher, document, terms, escrow, requirementHash } = requirement;
  const [published] = await whileOnline(() => home.index.read((tables) => tables.named('RequirementPublished', requestId)), []);
  return {
    requestId,
    state,
    mine: isOwn(home, publisher),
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
    publishedInBlock: published?.block.number ?? null,
    offers: (await whileOnline(() => home.market.offerIds({ requestId }), [])).length,
    obstacle: null,
  };
}
