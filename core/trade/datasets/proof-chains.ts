/**
 * Makes and sends *chains* of zero-knowledge proofs about a dataset's columns. Each proof covers one segment of a column, and continues from
 * the state in which the proof before it ended. After the last proof, a contract records the chain's subject as proved for all buyers.
 * The readings of a column are one such subject, and each quality test is another.
 */

import { type AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { createSharedTasks } from '../../base/shared-tasks.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import type { ChainCall } from '../../platform/rules/chain/chain.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { type ChainStatements, proveSegments, type Segments } from '../../platform/tables/readings-ahead.ts';
import type { ProvedStatement } from '../../proofs/proof.ts';
import type { ReadyDataset } from '../rules/datasets/dataset-record.ts';

/** One proof with its public signals. */
interface ChainLink {
  readonly subject: string;
  readonly before: string;
  readonly next: string;
  readonly proof: ProvedStatement['proof'];
}

export interface ProofChain extends Pick<Segments, 'circuit' | 'name'> {
  /** The SHA-256 of the proving key. */
  readonly key: Hex;
  readonly length: number;
  /** The prefix of the outbox steps. It identifies the contract and the subject. */
  readonly step: string;
  /** The statements hold the cells of a column. They are built when needed, so that only one column is in memory at a time. */
  statements(): Promise<ChainStatements>;
  isProved(): Promise<boolean>;
  /** Returns the state from which `sender` must continue, or 0 if it has no unfinished chain. */
  stateOf(sender: Hex): Promise<bigint>;
  /** Returns the transaction that submits the proofs. */
  call(links: readonly ChainLink[]): Promise<ChainCall>;
}

/** A proof costs up to 260,000 gas, and an account below 0.01 coin may use 2,000,000 in one transaction. */
const PROOFS_PER_TRANSACTION = 6;

/**
 * Makes the missing proofs of the chains, and submits them.
 * If the blockchain is unreachable, this function still makes and stores all proofs, and then throws. The next call submits them.
 * Concurrent calls make each proof and send each transaction only once.
 * While online, `requireUseful` can stop the work before the first proof and before each transaction. It gets the number of unsent proofs.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function proveChains(
  openHome: TradingHome,
  dataset: ReadyDataset,
  chains: readonly ProofChain[],
  watch: Watch,
  requireUseful: (unsent: number) => Promise<void> = async () => undefined,
): Promise<void> {
  const { datasetId, owner } = dataset;
  const tables = await openHome.tables;
  let offline: AppError | undefined;
  const unlessOffline = async <T>(work: () => Promise<T>, otherwise: T): Promise<T> => {
    if (offline !== undefined) return otherwise;
    return work().catch((error: unknown) => {
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
      offline = error;
      return otherwise;
    });
  };

  const unfinished: { readonly chain: ProofChain; readonly first: number }[] = [];
  for (const chain of chains) {
    const first = await unlessOffline(() => acceptedProofs(chain, owner), 0);
    if (first < chain.length) unfinished.push({ chain, first });
  }

  const total = unfinished.reduce((sum, { chain, first }) => sum + chain.length - first, 0);
  if (total > 0) await unlessOffline(() => requireUseful(total), undefined);
  let done = 0;
  const countProof = () => watch.onProgress?.({ step: 'prove', done: ++done, total });
  watch.onProgress?.({ step: 'prove', done, total });

  // The next proofs are made while a transaction becomes final.
  let sending: Promise<void> | undefined;
  try {
    for (const { chain, first } of unfinished) {
      const { circuit, name, key, length } = chain;
      const proofs = await chain.statements();
      for (let from = first; from < length; from += PROOFS_PER_TRANSACTION) {
        const range = { datasetId, circuit, name, proofs, from, until: Math.min(from + PROOFS_PER_TRANSACTION, length) };
        const proved = await proveSegments({ tables, prover: openHome.prover, key }, range, watch.signal, countProof);
        await sending;
        await unlessOffline(() => requireUseful(total - done + proved.length), undefined);
        sending = unlessOffline(() => sendProofs(openHome, dataset, chain, range, proved, watch.signal), undefined);
        sending.catch(() => undefined); // the error is thrown where `sending` is awaited
      }
    }
  } finally {
    await sending;
  }
  if (offline !== undefined) throw offline;
}

/** Returns how many of a chain's proofs the contract has accepted. `statements` is called only if the chain is partly accepted. */
async function acceptedProofs(chain: ProofChain, sender: Hex, statements = chain.statements): Promise<number> {
  // Read the state before `isProved`, because the last proof resets the state to 0.
  // In the other order, a chain that is finished between the two reads would look new.
  const state = await chain.stateOf(sender);
  if (await chain.isProved()) return chain.length;
  return state === 0n ? 0 : (await statements()).states.indexOf(state);
}

/**
 * Lets concurrent callers wait for the same transaction for each step.
 * The member's document store is part of the key, which keeps different members apart.
 */
const sendOnce = createSharedTasks<void>();

/**
 * Submits the proofs of a range, unless the contract already has them.
 * The contract is asked because the outbox of sent transactions remembers only recent steps.
 */
function sendProofs(
  { documents, outbox, keysOf }: TradingHome,
  { pseudonymIndex }: ReadyDataset,
  chain: ProofChain,
  { proofs, from, until }: Segments,
  proved: readonly ProvedStatement[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const { account } = keysOf(pseudonymIndex);
  const step = `${chain.step}-${from}`;
  return sendOnce(documents, step, signal, async (shared) => {
    if ((await acceptedProofs(chain, account.address, async () => proofs)) >= until) return;
    const links = proved.map(({ publicSignals, proof }) => {
      const [subject, before, next] = publicSignals as [string, string, string];
      return { subject, before, next, proof };
    });
    await outbox.perform(step, account, await chain.call(links), shared);
  });
}
