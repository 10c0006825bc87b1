/**
 * `demo --force` tries to offer data that does not meet the requirement, and shows two refusals.
 * First, the circuit cannot prove the false statement that the data meets the requirement.
 * Second, the contract refuses a valid proof that was made for a weaker requirement.
 */
import { join } from 'node:path';
import type { Hex } from '../base/bytes.ts';
import type { TradingHome } from '../platform/member/home/ports.ts';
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
import type { ProvedStatement } from '../proofs/proof.ts';
import { requireReadyDataset } from '../trade/datasets/tables.ts';
import { requirePublishedRequest } from '../trade/market/requests/published-requests.ts';
import { saleMachine } from '../trade/rules/offer-workflow.ts';
import type { SaleWork } from '../trade/rules/sale-record.ts';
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
    const commitment = await (await owner.tables).commitment(await requireReadyDataset(owner, datasetId), {});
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

/** Submits an offer without checking the given proof. */
async function sendSale(
  openHome: TradingHome,
  requestId: Hex,
  datasetId: Hex,
  positions: readonly number[],
  statement: ProvedStatement,
): Promise<SaleWork> {
  const dataset = await requireReadyDataset(openHome, datasetId);
  const { request } = await requirePublishedRequest(openHome, requestId);
  const tables = await openHome.tables;
  const { columns } = await tables.document(datasetId);
  const words = JSON.stringify(columnMappingOf(columns, positions));

  const { pseudonymIndex } = dataset;
  const offerId = tradeOfferId(requestId, datasetId).toString();
  const work: SaleWork = { version: 2, state: 'drafted', offerId, requestId, datasetId, pseudonymIndex, positions: [...positions] };
  const ports = {
    dataset,
    request,
    ciphertextPath: tables.ciphertextPath(datasetId),
    prove: async () => ({ statement, words }),
    proveColumns: async () => undefined,
    noteRecipient: async () => undefined,
    leaveTerms: async () => undefined,
    leavePreview: async () => undefined,
    requireStillWanted: async () => undefined,
  };
  return advance(saleMachine(tradeTools(openHome, {}, request.market), ports), work);
}
