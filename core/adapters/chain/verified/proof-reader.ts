/** Fetches proofs of the state, and reads from them (docs/spec/verified-reads.md, R12 and R15). */
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { blockHash, decodeHeader } from '../../../ledger/block.ts';
import { decoded, VerificationError } from '../../../ledger/chain-verifier.ts';
import { quantity } from '../../../ledger/ethereum-json.ts';
import { rpcErrorCodes } from '../../../ledger/json-rpc.ts';
import { proofBytesMax, provedState, type StateProof, type TrieState } from '../../../ledger/state-proof.ts';
import { hexBytes } from '../block-client.ts';
import { askAll, rpcErrorIn } from './all-nodes.ts';
import type { MethodContext } from './method-table.ts';

interface ProofQuery {
  /** The call, as `eth_call` takes it. */
  readonly call?: unknown;
  readonly accounts?: readonly Hex[];
  readonly seconds?: number;
}

const METHOD = 'vouchsafe_provenCall';
/** If no node offers proofs, we ask again after this time. */
const UNPROVED_MS = 60_000;

/** The length is checked first, so a huge list costs no work for each item. */
const parts = z
  .array(z.unknown())
  .max(proofBytesMax / 32)
  .pipe(z.array(hexBytes(proofBytesMax)));
const proofSchema = z
  .object({ header: hexBytes(1_024), nodes: parts, codes: parts })
  .refine(({ nodes, codes }) => [...nodes, ...codes].reduce((bytes, part) => bytes + part.length, 0) <= proofBytesMax);

export class ProofReader {
  readonly #context: MethodContext;
  #unprovedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: MethodContext) {
    this.#context = context;
  }

  /**
   * Runs `read` on a proved state that is not older than the anchor.
   * Returns null if no node gives a proof, some are released validators, and the network has never had a checkpoint.
   * @throws AppError `CHAIN_UNREACHABLE`, `CHAIN_FORKED`
   */
  async read<Result>(query: ProofQuery, read: (state: TrieState) => Promise<Result>): Promise<Result | null> {
    const { follower, provider, clock } = this.#context;
    const isOptional = !(await follower.requiresProofs());
    // An unproved read must still notice a fork or a frozen node.
    if (isOptional && Math.abs(clock.nowMs() - this.#unprovedAtMs) < UNPROVED_MS) return follower.ask(async () => null);
    let result = await this.#ask(query, read, isOptional);
    if (result !== null) return result;
    // Asking one node after the other would wait for each silent one.
    const { results } = await askAll(provider, METHOD, paramsOf({}), ({ results }) => results.length > 0);
    try {
      if (results.length > 0) result = await this.#ask(query, read, false);
    } catch (error) {
      // Otherwise a liar among released validators could stop all reads by offering false proofs.
      if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    }
    if (result === null) this.#unprovedAtMs = clock.nowMs();
    return result;
  }

  /** If `stopsAtReleased`, returns null at the first node that lacks the method. */
  #ask<Result>(query: ProofQuery, read: (state: TrieState) => Promise<Result>, stopsAtReleased: boolean): Promise<Result | null> {
    const { follower } = this.#context;
    return follower.ask(async (node, anchor) => {
      let response: unknown;
      try {
        response = await node.call(METHOD, paramsOf(query));
      } catch (error) {
        if (stopsAtReleased && rpcErrorIn(error)?.code === rpcErrorCodes.method) return null;
        throw error;
      }
      const proof = parseProof(response);
      const { keccak256 } = await follower.verifier();
      await follower.confirm(node, { height: proof.header.height, hash: blockHash(proof.header, keccak256) }, anchor);
      return read(provedState(proof, keccak256));
    });
  }
}

function paramsOf({ call = null, accounts = [], seconds = 0 }: ProofQuery): unknown[] {
  return [call, accounts, quantity(seconds)];
}

function parseProof(response: unknown): StateProof {
  const { data } = proofSchema.safeParse(response);
  if (data === undefined) throw new VerificationError(say`its proof of the state is malformed`);
  return { ...data, header: decoded(() => decodeHeader(data.header)) };
}
