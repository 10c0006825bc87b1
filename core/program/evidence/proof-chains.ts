/**
 * Finds the chains of proofs that a contract has verified: those of a column's readings, and those of a quality test.
 * A chain belongs to a *subject*, and not to a trade. It may have been sent for an earlier buyer, and by any account.
 */
import { type Log, toBeHex } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { abiOf } from '../../platform/chain/contracts/contract-artifacts.ts';
import { findLogs, hex } from '../../platform/chain/contracts/contract-events.ts';
import { marketCodec } from '../../platform/chain/contracts/trade-calls.ts';
import { snarkjsProof } from '../../proofs/proof.ts';
import { type ChainedProof, PROOFS_MAX } from './rules/document.ts';
import { required } from './rules/refusals.ts';
import type { TestGuarantee } from './rules/tests.ts';

const circuits = {
  readings: { contract: 'tradeMarket', event: 'ReadingsProved', method: 'proveReadings' },
  quality: { contract: 'qualityRecords', event: 'TestProved', method: 'proveTests' },
} as const;

interface ProofSearch {
  /** The contract that has verified the proofs. Without one, there is nothing to find. */
  readonly address: Hex | undefined;
  readonly subjects: readonly bigint[];
  readonly fromBlock: number;
  readonly toBlock: number;
}

interface ProofEvents extends ProofSearch {
  readonly circuit: keyof typeof circuits;
  /** One event for each proof, oldest first. */
  readonly logs: readonly Log[];
}

export async function findProofEvents(provider: ChainProvider, circuit: keyof typeof circuits, search: ProofSearch): Promise<ProofEvents> {
  const { address, subjects, fromBlock, toBlock } = search;
  const within = (logs: Log[]) => ({ ...search, circuit, logs: logs.filter(({ blockNumber }) => blockNumber <= toBlock) });
  if (address === undefined || subjects.length === 0) return within([]);
  const { contract, event } = circuits[circuit];
  const topics = [abiOf(contract).getEvent(event)?.topicHash ?? null, subjects.map((subject) => toBeHex(subject, 32))];
  return within(await findLogs(provider, { address, topics, fromBlock }, (logs) => lastProofs(within(logs)).length > 0));
}

/** Finds the proofs of an offer's quality tests between the dataset's record and the purchase. */
export function findTestEvents(
  provider: ChainProvider,
  tests: TestGuarantee | null,
  recordBlock: number,
  purchaseBlock: number,
): Promise<ProofEvents> {
  const search = {
    address: tests?.keys?.address,
    subjects: [...new Set(tests?.subjects)],
    fromBlock: recordBlock,
    toBlock: purchaseBlock - 1,
  };
  return findProofEvents(provider, 'quality', search);
}

/** Returns the transactions in which the subjects were first recorded as proved, oldest first. Returns none unless all subjects were. */
export function lastProofs({ subjects, logs }: ProofEvents): { blockNumber: number; transactionHash: Hex }[] {
  const ends = subjects.map((subject) => logs.find(({ topics, data }) => topics[1] === toBeHex(subject, 32) && BigInt(data) === 0n));
  if (ends.includes(undefined)) return [];
  const blocks = new Map(logs.filter((log) => ends.includes(log)).map((log) => [hex(log.transactionHash), log.blockNumber]));
  return [...blocks].map(([transactionHash, blockNumber]) => ({ blockNumber, transactionHash }));
}

/**
 * Returns the proofs of all subjects, in order. They need no certificates, because the auditor's program checks each proof itself.
 * Returns none if there are more than `countMax`, or if some were not sent directly to the contract. The auditor's report then says so.
 */
export async function fetchProofs(
  provider: ChainProvider,
  events: ProofEvents,
  countMax: number,
  signal: AbortSignal,
): Promise<ChainedProof[]> {
  const { circuit, address, subjects, logs } = events;
  if (logs.length > PROOFS_MAX) return [];
  const byNextState = new Map<string, ChainedProof>();
  for (const hash of new Set(logs.map(({ transactionHash }) => transactionHash))) {
    signal.throwIfAborted();
    const { to, data } = required(await provider.getTransaction(hash));
    const call = hex(to) === address ? marketCodec.call(circuits[circuit].method, data as Hex) : null;
    for (const sent of call?.proofs ?? []) {
      const subject = String('subject' in sent ? sent.subject : sent.summary);
      byNextState.set(`${subject} ${sent.next}`, {
        subject,
        before: String(sent.before),
        next: String(sent.next),
        proof: snarkjsProof(sent.proof),
      });
    }
  }
  const chains = subjects.map((subject) => linkBackwards(subject, byNextState));
  const proofs = chains.flat();
  return proofs.length <= countMax && chains.every(([first]) => first?.before === '0') ? proofs : [];
}

/**
 * Orders a subject's proofs, each of which continues from the state of the one before.
 * It works backwards from the last proof, because other members can send first proofs that lead nowhere.
 */
function linkBackwards(subject: bigint, byNextState: ReadonlyMap<string, ChainedProof>): ChainedProof[] {
  const proofs: ChainedProof[] = [];
  let proof = byNextState.get(`${subject} 0`);
  while (proof !== undefined && proofs.length < byNextState.size) {
    proofs.push(proof);
    proof = proof.before === '0' ? undefined : byNextState.get(`${subject} ${proof.before}`);
  }
  return proofs.reverse();
}
