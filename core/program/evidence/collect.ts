/**
 * Fetches from the chain what an auditor needs to verify one finished trade offline: the transaction of each step, the validators'
 * signatures, and the zero-knowledge proofs about the readings and their tests. Instead of whole blocks, the evidence holds Merkle inclusion proofs,
 * which do not reveal other members' trades. Blocks come from the `follower`, the provider's light client. A third-party chain has no
 * follower, so its evidence holds only the signed transactions.
 */
import { Transaction } from 'ethers';
import { type Hex, toHex } from '../../base/bytes.ts';
import { encodeHeader } from '../../ledger/block.ts';
import type { ChainVerifier, LinkedBlock } from '../../ledger/chain-verifier.ts';
import { inclusionProof } from '../../ledger/merkle-patricia-trie.ts';
import { ethereumReceipt, logsBloom } from '../../ledger/receipt.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import type { BlockClient } from '../../platform/chain/validators/block-client.ts';
import type { Follower } from '../../platform/chain/verified/follower.ts';
import { falseReceipt, positionIn } from '../../platform/chain/verified/hints.ts';
import type { TimelineEntry } from '../../platform/rules/chain/timeline.ts';
import { fetchProofs, findProofEvents, findTestEvents, lastProofs } from './proof-chains.ts';
import {
  type CertifiedStep,
  type CertifiedTransaction,
  canonicalJson,
  type Evidence,
  mapSteps,
  type OwnChainEvidence,
  PROOFS_MAX,
  type Steps,
  stepNames,
} from './rules/document.ts';
import { missingHistory, required } from './rules/refusals.ts';
import type { TestGuarantee } from './rules/tests.ts';
import { checkCertificates } from './rules/transactions.ts';

const eventNames: Steps<string> = { request: 'Published', record: 'DataRecorded', offer: 'Offered', purchase: 'Bought', ending: 'Ended' };

interface EndedTrade {
  readonly market: Hex;
  readonly timeline: readonly TimelineEntry[];
  /** The summaries of the columns whose readings were proved. */
  readonly summaries: readonly bigint[];
  readonly tests: TestGuarantee | null;
}

type SentTransaction = Pick<TimelineEntry, 'blockNumber' | 'transactionHash'>;

/** @throws AppError `CHAIN_UNREACHABLE`, `EVIDENCE_NOT_AVAILABLE` */
export const collectEvidence = withChainErrors(
  async (
    provider: ChainProvider,
    trade: EndedTrade,
    signal: AbortSignal,
  ): Promise<Required<Pick<Evidence, 'chain' | 'readings' | 'quality'>>> => {
    const events = mapSteps(eventNames, (name, step) => {
      // Use the last event of each step, because an offer can be made several times, and the last version was bought.
      // The exception is the dataset's record.
      // A network can replace the contract that holds the records, so a dataset may be recorded twice, and the first record counts.
      const matching = trade.timeline.filter(({ event }) => event === name);
      return required(matching.at(step === 'record' ? 0 : -1));
    });
    const fromBlock = events.record.blockNumber;
    const readingsSearch = { address: trade.market, subjects: trade.summaries, fromBlock, toBlock: events.offer.blockNumber };
    const readings = await fetchProofs(provider, await findProofEvents(provider, 'readings', readingsSearch), PROOFS_MAX, signal);
    const tests = await findTestEvents(provider, trade.tests, fromBlock, events.purchase.blockNumber);
    const proofs = await fetchProofs(provider, tests, PROOFS_MAX - readings.length, signal);
    const { chain, records } =
      provider.follower === null
        ? { chain: await fetchSigned(provider, events), records: [] }
        : await fetchCertified(provider.follower, events, lastProofs(tests));
    return {
      chain,
      readings: readings.map(({ subject, ...proof }) => ({ summary: subject, ...proof })),
      quality: { records, proofs, failed: [] },
    };
  },
);

async function fetchSigned(provider: ChainProvider, events: Steps<TimelineEntry>): Promise<Evidence['chain']> {
  const steps = await awaitSteps(events, async ({ transactionHash }) => {
    return Transaction.from(required(await provider.getTransaction(transactionHash))).serialized as Hex;
  });
  return { kind: 'external', steps };
}

async function fetchCertified(follower: Follower, events: Steps<TimelineEntry>, testRecords: readonly SentTransaction[]) {
  const verifier = await follower.verifier();
  const locate = async ({ blockNumber, transactionHash }: SentTransaction) => {
    const linked = required(await follower.block(blockNumber));
    const index = positionIn(linked.block, transactionHash, verifier);
    if (index < 0) throw missingHistory();
    return { linked, index };
  };
  const located = await awaitSteps(events, locate);
  const locatedRecords = await Promise.all(testRecords.map(locate));

  // Fetch the blocks' certificates (the validators' signed votes), which are not stored locally.
  // If a node lacks a certificate or sends a false one, the search asks the other nodes.
  const found = await follower.search(async ({ client }) => {
    const certify = async ({ linked, index }: typeof located.offer): Promise<CertifiedStep | null> => {
      const certified = await client.certifiedBlock(linked.block.header.height);
      if (certified === null) return null;
      const transaction = toCertifiedTransaction(linked.block, certified.certificate.votes, index, verifier);
      return { ...transaction, receiptProof: receiptProof(linked, index, verifier) };
    };
    const certified = await awaitSteps(located, certify);
    const certifiedRecords = await Promise.all(locatedRecords.map(certify));
    const validatorChanges = await fetchValidatorChanges(client, verifier, located.ending.linked.block.header.epoch);
    if (validatorChanges === null || [...Object.values(certified), ...certifiedRecords].includes(null)) return null;
    const steps = mapSteps(certified, required);
    const records = certifiedRecords.map(required);
    const chain: OwnChainEvidence = { kind: 'own', genesis: canonicalJson(await client.genesis()), validatorChanges, steps };
    checkCertificates(chain, records, verifier);
    return { chain, records };
  });
  return required(found);
}

/** Returns the transactions that lead from the first validators to those of `lastEpoch`, or null if the node lacks one. */
async function fetchValidatorChanges(
  client: BlockClient,
  verifier: ChainVerifier,
  lastEpoch: number,
): Promise<CertifiedTransaction[] | null> {
  const changes: CertifiedTransaction[] = [];
  for (let epoch = 1; epoch <= lastEpoch; epoch++) {
    const height = await client.epochStart(epoch);
    const certified = height === null ? null : await client.certifiedBlock(height);
    if (certified === null) return null;
    const { block } = verifier.block(certified.block);
    if (block.transactions.length === 0) throw falseReceipt(block.header.height);
    changes.push(toCertifiedTransaction(block, certified.certificate.votes, block.transactions.length - 1, verifier));
  }
  return changes;
}

function toCertifiedTransaction(
  { header, transactions }: LinkedBlock['block'],
  votes: Uint8Array,
  index: number,
  { keccak256 }: ChainVerifier,
): CertifiedTransaction {
  const transactionProof = inclusionProof(transactions, index, keccak256).map((node) => toHex(node));
  return { header: toHex(encodeHeader(header)), votes: toHex(votes), index, transactionProof };
}

function receiptProof({ receipts }: LinkedBlock, index: number, { keccak256 }: ChainVerifier): Hex[] {
  const encoded = receipts.map((receipt) => ethereumReceipt(receipt, logsBloom(receipt.logs, keccak256)));
  return inclusionProof(encoded, index, keccak256).map((node) => toHex(node));
}

async function awaitSteps<From, To>(steps: Steps<From>, fetch: (value: From) => Promise<To>): Promise<Steps<To>> {
  const entries = [];
  for (const name of stepNames) entries.push([name, await fetch(steps[name])]);
  return Object.fromEntries(entries);
}
