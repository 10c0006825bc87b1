/**
 * `demo --force` tries to offer data that does not meet the requirement, and shows two refusals.
 * First, the circuit cannot prove the false statement that the data meets the requirement.
 * Second, the contract refuses a valid proof that was made for a weaker requirement.
 */
import { join } from 'node:path';
import { tradeTools } from '../platform/member/home/trade-tools.ts';
import { loadPoseidon } from '../platform/proving/poseidon.ts';
import { proveStatement } from '../platform/proving/prove-statement.ts';
import { advance } from '../platform/rules/workflows/workflow.ts';
import { unlockMemberHome } from '../program/home/home-opening.ts';
import { columnMappingOf } from '../proofs/conditions/column-mapping.ts';
import { encodeSlots } from '../proofs/conditions/encoding.ts';
import { tradeBinding, tradeOfferId } from '../proofs/conditions/identifiers.ts';
import type { Requirement } from '../proofs/conditions/requirement.ts';
import { requirementStatement } from '../proofs/conditions/statements.ts';
import { requireReadyDataset } from '../trade/datasets/tables.ts';
import { requirePublishedRequest } from '../trade/market/requests/published-requests.ts';
import { saleMachine } from '../trade/rules/offer-workflow.ts';
import { codeOf, type DataNotFitting, refusalOf } from './sale.ts';
import type { StoryListener, StoryPlan } from './story-parts.ts';

/** Checks that the circuit refuses the false statement, and that the contract refuses a proof of a weaker statement. */
export async function forceRefusals(
  plan: StoryPlan,
  { requestId, datasetId, positions }: DataNotFitting,
  listener: StoryListener,
): Promise<void> {
  await using owner = await unlockMemberHome({ home: join(plan.folder, 'owner'), lock: plan.lock });
  const tables = await owner.tables;
  const dataset = await requireReadyDataset(owner, datasetId);
  const commitment = await tables.commitment(dataset, {});
  const { request, requirement } = await requirePublishedRequest(owner, requestId);
  const offerId = tradeOfferId(requestId, datasetId);
  const hash = await loadPoseidon();
  const prove = (asked: Requirement) =>
    proveStatement(
      owner.prover,
      'requirement',
      requirementStatement(commitment, encodeSlots(asked), positions, tradeBinding(offerId), hash),
    );
  const code = await codeOf(prove(requirement));
  listener.check(`the circuit refuses: it cannot prove a false statement (${code})`, code === 'PROOF_WITNESS_REFUSED');

  const weaker = { ...requirement, slots: requirement.slots.map((slot) => ({ ...slot, claims: [] })) };
  const statement = await prove(weaker);
  const words = JSON.stringify(columnMappingOf((await tables.document(datasetId)).columns, positions));
  // The owner bypasses its program, and runs the offer's workflow with this proof and without any check.
  const skip = async () => undefined;
  const machine = saleMachine(tradeTools(owner, {}, request.market), {
    dataset,
    request,
    ciphertextPath: tables.ciphertextPath(datasetId),
    prove: async () => ({ statement, words }),
    proveColumns: skip,
    noteRecipient: skip,
    leaveTerms: skip,
    leavePreview: skip,
    requireStillWanted: skip,
  });
  const draft = { offerId: String(offerId), requestId, datasetId, pseudonymIndex: dataset.pseudonymIndex, positions: [...positions] };
  const refusal = await refusalOf(advance(machine, { version: 2, state: 'drafted', ...draft }));
  listener.check(`the contract refuses a true proof of weaker conditions: ${refusal}`, refusal.startsWith('ProofInvalid'));
}
