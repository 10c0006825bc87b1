/**
 * An evidence file lets an auditor verify a finished trade offline, and contains the trade's transactions. This file declares the arguments
 * of the contract calls in those transactions, and the interface that decodes them with the contracts' ABIs.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { Log } from '../../../ledger/receipt.ts';
import type { ContractProof } from '../../../proofs/proof.ts';
import type { RequestTerms, SaleState } from './market.ts';
import type { OfferCall, SentStatement } from './offer-call.ts';

/** The arguments of each function. `record` belongs to the contract `DataRecords`, `proveTests` to `QualityRecords`, and the others to the market. */
export interface CallArguments {
  readonly publish: {
    salt: Hex;
    requirementHash: bigint;
    terms: RequestTerms;
    exampleRoot: bigint;
    statement: SentStatement;
    words: string;
  };
  readonly record: {
    salt: Hex;
    owner: Hex;
    datasetRoot: bigint;
    headerHash: Hex;
    ciphertextHash: Hex;
    ciphertextSize: bigint;
    recordedAt: bigint;
    signature: Hex;
  };
  readonly proveReadings: { proofs: { summary: bigint; before: bigint; next: bigint; proof: ContractProof }[] };
  readonly proveTests: { proofs: { subject: bigint; before: bigint; next: bigint; proof: ContractProof }[] };
  readonly offer: { made: OfferCall };
  readonly buy: { offerId: bigint; described: Hex };
  readonly confirm: { offerId: bigint };
}

export interface MarketCodec {
  /** Returns null if the data is not a call of this function. */
  call<Method extends keyof CallArguments>(method: Method, data: Hex): CallArguments[Method] | null;
  /** Returns null if the log is not the event `Ended`. The caller must check which contract has emitted it. */
  ending(log: Log): { readonly offerId: bigint; readonly state: SaleState } | null;
  /** Returns the subject if the log is the event `TestProved` of a last proof, and otherwise null. The caller must check the contract. */
  provedTest(log: Log): bigint | null;
}
