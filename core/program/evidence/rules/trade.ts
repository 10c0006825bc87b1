/**
 * The second stage of verifying an evidence file, with which an auditor checks a trade offline. transactions.ts has checked each of the
 * five transactions by itself (request, record, offer, purchase and ending). This file checks that together they form one trade.
 * It computes each id from the calls, as the contracts do, so a transaction of another trade never fits.
 * In the calls, `words` is the published JSON description of a request or an offer, and `answer` is the hash of the offered columns.
 */
import type { Hex } from '../../../base/bytes.ts';
import { storageQuorum } from '../../../base/quorums.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { FieldHash } from '../../../dataset/field.ts';
import { isSealedTrade } from '../../../features/listings/rules/share-rules.ts';
import { VerificationError } from '../../../ledger/chain-verifier.ts';
import { isRecordSigned } from '../../../platform/rules/chain/typed-data.ts';
import type { CallArguments, MarketCodec } from '../../../platform/rules/market/calls.ts';
import type { RequestTerms, SaleState } from '../../../platform/rules/market/market.ts';
import { describedHash } from '../../../platform/rules/market/messages.ts';
import { offerSignals, receiptSigners } from '../../../platform/rules/market/offer-call.ts';
import type { Network, TradeMarket } from '../../../platform/rules/network/network-file.ts';
import { type ColumnMapping, readPublishedMapping } from '../../../proofs/conditions/column-mapping.ts';
import { readPublishedRequirement } from '../../../proofs/conditions/encoding.ts';
import { tradeBinding, tradeOfferId, tradeRequestId } from '../../../proofs/conditions/identifiers.ts';
import type { Requirement } from '../../../proofs/conditions/requirement.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import { type Groth16Proof, snarkjsProof } from '../../../proofs/proof.ts';
import { matchesStatedPrice } from '../../../trade/rules/offer-description.ts';
import type { ChainedProof, Evidence, Steps } from './document.ts';
import { evidenceOfOtherNetwork } from './refusals.ts';
import { readTestGuarantee, recordedAssurance, type TestGuarantee } from './tests.ts';
import type { CheckedChain, CheckedTransaction } from './transactions.ts';

/** The states that a bought offer ends in. They never change, whereas an unsold offer can be made again. */
export type FinalOutcome = Extract<SaleState, 'paid' | 'at-fault' | 'no-verdict'>;
export const isFinalOutcome = (state: SaleState): state is FinalOutcome => ['paid', 'at-fault', 'no-verdict'].includes(state);

export interface TradeProof {
  /** The name of the proof's folder in the evidence file. */
  readonly name: string;
  readonly circuit: 'requirement' | 'readings' | 'quality';
  readonly publicSignals: readonly string[];
  readonly proof: Groth16Proof;
}

/** The facts of a trade, as read from its transactions. The caller must still verify `proofs`. */
export interface RecordedTrade {
  readonly network: Network;
  readonly market: TradeMarket;
  readonly steps: Steps<CheckedTransaction>;
  readonly offerId: bigint;
  readonly requestId: Hex;
  readonly datasetId: Hex;
  readonly datasetRoot: bigint;
  readonly owner: Hex;
  readonly buyer: Hex;
  readonly terms: RequestTerms;
  readonly requirement: Requirement;
  readonly mapping: ColumnMapping;
  /** The offer's description as JSON. No proof covers its fields apart from the mapping, which names the offered columns. */
  readonly offerDescription: string;
  readonly isSealed: boolean;
  /** The numbers of the storage nodes that have signed a promise to deliver. */
  readonly storageNodes: readonly number[];
  /** Null on an external chain (one that Vouchsafe does not run), where the evidence cannot show the outcome. */
  readonly outcome: FinalOutcome | null;
  readonly isConfirmedByBuyer: boolean;
  /** Null if the request has no quality tests. `keys` is set only if the evidence has records or proofs of them. */
  readonly tests: TestGuarantee | null;
  readonly proofs: readonly TradeProof[];
}

/** Returns the key with which a circuit's proofs of this trade are verified. It comes from the verifier's network file. */
export function verifyingKeyOf({ market, tests }: RecordedTrade, circuit: TradeProof['circuit']): unknown {
  return (circuit === 'quality' ? tests?.keys?.circuit : market.circuits[circuit])?.verifyingKey;
}

export interface CheckTools {
  readonly network: Network;
  readonly codec: MarketCodec;
  readonly hash: FieldHash;
}

/** Checks that the transactions belong to one trade, and returns its facts. @throws VerificationError, AppError `EVIDENCE_OTHER_NETWORK` */
export function checkTrade(
  chain: CheckedChain,
  { version, readings, quality }: Pick<Evidence, 'version' | 'readings' | 'quality'>,
  tools: CheckTools,
): RecordedTrade {
  const { steps } = chain;
  const { network, codec, hash } = tools;
  const { chainId } = network.chain;
  const market = network.markets.find(({ address }) => address === steps.offer.to);
  if (market === undefined) throw evidenceOfOtherNetwork(network.name);

  const buyer = steps.request.sender;
  const request = successfulCall(steps.request, 'publish', [market.address], codec);
  const requestId = tradeRequestId(BigInt(chainId), market.address, buyer, request.salt);
  const requirement = readPublishedRequirement(request.words, request.requirementHash, hash);
  demand(requirement !== null, say`the text of the request does not match its conditions`);
  // The report of another version would not say what is checked only on delivery.
  demand((version === 3) === (requirement.version === 3), say`its version does not fit the version of the request`);

  const record = successfulCall(steps.record, 'record', [network.contracts.dataRecords, network.earlier?.dataRecords], codec);
  const { owner, datasetRoot } = record;
  const datasetId = datasetIdOf(owner, record.salt);
  const signed = { ...record, datasetId };
  demand(isRecordSigned(signed, record.signature, chainId, steps.record.to), say`the owner has not signed the record`);

  const offer = successfulCall(steps.offer, 'offer', [market.address], codec).made;
  const offerId = tradeOfferId(requestId, datasetId);
  demand(offer.requestId === requestId, say`the offer answers another request`);
  demand(offer.datasetId === datasetId && steps.offer.sender === owner, say`the offer does not belong to the recorded dataset`);
  demand(matchesStatedPrice(offer.words, request.terms), say`the owner made the offer for another price or exclusive period`);
  const mapping = readPublishedMapping(offer.words, requirement, offer.statement.answer, hash);
  demand(mapping !== null, say`the offer describes other columns than it proves`);
  const signers = offer.receipts.length > market.proxies.length ? [] : receiptSigners(offer, chainId, market);
  demand(signers.length >= storageQuorum(market.threshold), say`too few storage nodes have promised to deliver the data`);

  // An unsold offer can be made again under the same id, with other columns or terms. The purchase therefore carries `described`, a hash of
  // the offer's columns and description, which identifies the version that was bought.
  const purchase = successfulCall(steps.purchase, 'buy', [market.address], codec);
  const isThisVersion = purchase.described === describedHash(offer.statement.answer, offer.words);
  demand(purchase.offerId === offerId && steps.purchase.sender === buyer && isThisVersion, say`the buyer has bought another offer`);

  const { ending } = steps;
  const confirmed = ending.to === market.address && ending.sender === buyer ? codec.call('confirm', ending.data) : null;
  const isConfirmedByBuyer = confirmed?.offerId === offerId;
  const outcome = outcomeIn(ending, market.address, offerId, codec);
  demand(!isConfirmedByBuyer || outcome === null || outcome === 'paid', say`the last transaction does not end this trade`);
  demand(isInOrder(steps), say`the steps of the trade are not in order`);

  const { summaries } = offer.statement;
  const readingsProofs = readings.map(({ summary, ...proof }) => ({ subject: summary, ...proof }));
  const testProofs = quality?.proofs ?? [];
  const guarantee = readTestGuarantee(requirement, { requestText: request.words, words: offer.words, mapping, summaries }, network, hash);
  const checked = checkTests(guarantee, chain, testProofs.length > 0, tools);
  const tests = checked?.assurance === 'proved' ? { ...checked, assurance: recordedAssurance(requirement) } : checked;

  const example = request.statement;
  const requestSignals = [
    1n,
    request.requirementHash,
    request.exampleRoot,
    0n,
    tradeBinding(requestId),
    example.answer,
    ...example.summaries,
  ];
  return {
    network,
    market,
    steps,
    offerId,
    requestId,
    datasetId,
    datasetRoot,
    owner,
    buyer,
    terms: request.terms,
    requirement,
    mapping,
    offerDescription: offer.words,
    isSealed: isSealedTrade(request.terms.price, request.words, offer.words),
    storageNodes: signers.map(({ index }) => index),
    outcome,
    isConfirmedByBuyer,
    tests,
    proofs: [
      requirementProof('request', requestSignals, snarkjsProof(example.proof)),
      requirementProof('offer', offerSignals(offer, request.requirementHash, datasetRoot), snarkjsProof(offer.statement.proof)),
      ...linkProofs('readings', readingsProofs, summaries),
      ...linkProofs('quality', testProofs, [...new Set(tests?.subjects)]),
    ],
  };
}

function demand(holds: boolean, reason: Sentence): asserts holds {
  if (!holds) throw new VerificationError(reason);
}

/**
 * Whether the steps were recorded in the order of a real trade. Replaced validators can still sign blocks for the time in which they
 * served. Without this check, they could use such an old block to give a later trade a false ending.
 */
function isInOrder({ request, record, offer, purchase, ending }: Steps<CheckedTransaction>): boolean {
  const precedes = ({ block: earlier }: CheckedTransaction, { block: later }: CheckedTransaction) =>
    earlier === null || later === null || (earlier.hash === later.hash ? earlier.index < later.index : earlier.height < later.height);
  return precedes(request, offer) && precedes(record, offer) && precedes(offer, purchase) && precedes(purchase, ending);
}

/**
 * Returns the arguments of a transaction that has successfully called `method` on one of `contracts`, and throws otherwise.
 * A block can contain failed transactions.
 * We recognise success by the logs, because each of these functions emits an event, and a failed transaction has no logs.
 */
function successfulCall<Method extends keyof CallArguments>(
  { hash, to, data, block }: CheckedTransaction,
  method: Method,
  contracts: readonly (Hex | undefined)[],
  codec: MarketCodec,
): CallArguments[Method] {
  const call = contracts.includes(to) ? codec.call(method, data) : null;
  demand(call !== null, say`the transaction ${hash} does not call the contract's function ${method}`);
  demand(block === null || block.logs.some(({ address }) => address === to), say`the contract has refused the transaction ${hash}`);
  return call;
}

/**
 * Returns how the trade ended, or null on an external chain. The outcome is read from the market's event and not from the call, because the
 * authorities that judge a sale end it through their own contract.
 */
function outcomeIn({ block }: CheckedTransaction, market: Hex, offerId: bigint, codec: MarketCodec): FinalOutcome | null {
  if (block === null) return null;
  const endings = block.logs.filter(({ address }) => address === market).map((log) => codec.ending(log));
  const state = endings.find((ending) => ending?.offerId === offerId)?.state;
  demand(state !== undefined && isFinalOutcome(state), say`the last transaction does not end this trade`);
  return state;
}

function requirementProof(name: string, signals: readonly bigint[], proof: Groth16Proof): TradeProof {
  return { name, circuit: 'requirement', publicSignals: signals.map(String), proof };
}

/**
 * Checks that the tests were recorded as proved before the purchase, if the evidence has such records.
 * Valid proofs alone do not show that, because the market does not demand them, and the owner can still make them after the sale.
 */
function checkTests(tests: TestGuarantee | null, chain: CheckedChain, hasProofs: boolean, tools: CheckTools): TestGuarantee | null {
  const { steps, testRecords } = chain;
  // Drop the keys, so that the report is the same for a network file that does not list them yet.
  if (testRecords.length === 0 && !hasProofs) return tests && { ...tests, keys: undefined, subjects: [] };
  demand(tests?.assurance === 'unproved', say`it has proofs of quality tests that the trade does not demand`);
  const { keys, subjects } = tests;
  if (keys === undefined) throw evidenceOfOtherNetwork(tools.network.name);
  const purchase = steps.purchase.block;
  if (purchase === null) return { ...tests, assurance: 'unknown' };
  if (testRecords.length === 0) return tests;

  const logs = testRecords.filter(({ height }) => height < purchase.height).flatMap((record) => record.logs);
  const proved = logs.filter(({ address }) => address === keys.address).map((log) => tools.codec.provedTest(log));
  const isComplete = subjects.every((subject) => proved.includes(subject));
  demand(isComplete, say`its records do not show that every quality test was proved before the purchase`);
  return { ...tests, assurance: 'proved' };
}

const incompleteProofs = {
  readings: say`the proofs of the readings are incomplete, or belong to other columns`,
  quality: say`the proofs of the quality tests are incomplete, or belong to other tests`,
};

/**
 * Checks that the proofs cover all subjects or none, and returns them for verification. A subject of 0 stands for a column without proofs.
 * A subject's proofs must form a chain of states that starts and ends with 0 (docs/spec/proofs.md, "The statement `readings`").
 */
function linkProofs(circuit: 'readings' | 'quality', chained: readonly ChainedProof[], subjects: readonly bigint[]): TradeProof[] {
  if (chained.length === 0) return [];
  const unproved = subjects.filter((subject) => subject !== 0n).map(String);
  let state = '0';
  const proofs = chained.map(({ subject, before, next, proof }, index): TradeProof => {
    demand(subject === unproved[0] && before === state, incompleteProofs[circuit]);
    state = next;
    if (next === '0') unproved.shift();
    return { name: `${circuit}-${index + 1}`, circuit, publicSignals: [subject, before, next], proof };
  });
  demand(unproved.length === 0, incompleteProofs[circuit]);
  return proofs;
}
