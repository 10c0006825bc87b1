/**
 * `demo --force` tries to offer data that does not meet the requirement, and shows two refusals.
 * First, the circuit cannot prove the false statement that the data meets the requirement.
 * Second, the contract refuses a valid proof that was made for a weaker requirement.
 */
import { join } from 'node:path';
import { loadPoseidon } from '../platform/proving/poseidon.ts';
import { proveStatement } from '../platform/proving/prove-statement.ts';
import { unlockMemberHome } from '../program/home/home-opening.ts';
import { encodeSlots } from '../proofs/conditions/encoding.ts';
import { tradeBinding, tradeOfferId } from '../proofs/conditions/identifiers.ts';
import type { Requirement } from '../proofs/conditions/requirement.ts';
import { requirementStatement } from '../proofs/conditions/statements.ts';
import { requireDataset } from '../trade/datasets/datasets.ts';
import { requirePublishedRequest } from '../trade/market/requests/published-requests.ts';
import { sendSale } from '../trade/owner/offers.ts';
import { codeOf, type DataNotFitting, refusalOf } from './sale.ts';
import type { StoryListener, StoryPlan } from './story-parts.ts';

/** Checks that the circuit refuses the false statement, and that the contract refuses a proof of a weaker statement. */
export async function forceRefusals(
  plan: StoryPlan,
  { requestId, datasetId, positions }: DataNotFitting,
  listener: StoryListener,
): Promise<void> {
  const owner = await unlockMemberHome({ home: join(plan.folder, 'owner'), lock: plan.lock });
  try {
    const commitment = await (await owner.tables).commitment(await requireDataset(owner, datasetId), {});
    const { requirement } = await requirePublishedRequest(owner, requestId);
    const hash = await loadPoseidon();
    const prove = (asked: Requirement) => {
      const binding = tradeBinding(tradeOfferId(requestId, datasetId));
      return proveStatement(owner.prover, 'requirement', requirementStatement(commitment, encodeSlots(asked), positions, binding, hash));
    };
    const code = await codeOf(prove(requirement));
    listener.check(`the circuit refuses: it cannot prove a false statement (${code})`, code === 'PROOF_WITNESS_REFUSED');

    const weaker = { ...requirement, slots: requirement.slots.map((slot) => ({ ...slot, claims: [] })) };
    const refusal = await refusalOf(sendSale(owner, requestId, datasetId, positions, await prove(weaker)));
    listener.check(`the contract refuses a true proof of weaker conditions: ${refusal}`, refusal.startsWith('ProofInvalid'));
  } finally {
    await owner.close();
  }
}
