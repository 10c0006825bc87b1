/**
 * Reads balances and contract state from Merkle proofs, so that a chain node cannot lie about them.
 * A proof must not be older than the anchor, the newest block that we have verified.
 * A node that gives no proof is never believed (docs/spec/verified-reads.md, rules R12 and R15).
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { blockHash, decodeHeader } from '../../../ledger/block.ts';
import { decodeUntrusted, VerificationError } from '../../../ledger/chain-verifier.ts';
import { quantity } from '../../../ledger/ethereum-json.ts';
import { proofBytesMax, provedState, type StateProof, type TrieState } from '../../../ledger/state-proof.ts';
import { hexBytes } from '../validators/block-client.ts';
import type { Follower } from './follower.ts';

interface ProofQuery {
  /** The call, as `eth_call` takes it. */
  readonly call?: unknown;
  readonly accounts?: readonly Hex[];
  readonly seconds?: number;
}

/** The length is checked first, so a huge list costs no work for each item. */
const parts = z
  .array(z.unknown())
  .max(proofBytesMax / 32)
  .pipe(z.array(hexBytes(proofBytesMax)));
const proofSchema = z
  .object({ header: hexBytes(1_024), nodes: parts, codes: parts })
  .refine(({ nodes, codes }) => [...nodes, ...codes].reduce((bytes, part) => bytes + part.length, 0) <= proofBytesMax);

/** Runs `read` on a proved state that is not older than the anchor. @throws AppError `CHAIN_UNREACHABLE`, `CHAIN_FORKED` */
export function readProved<Result>(
  follower: Follower,
  { call = null, accounts = [], seconds = 0 }: ProofQuery,
  read: (state: TrieState) => Promise<Result>,
): Promise<Result> {
  return follower.ask(async (node, anchor) => {
    const proof = parseProof(await node.call('vouchsafe_provenCall', [call, accounts, quantity(seconds)]));
    const { keccak256 } = await follower.verifier();
    await follower.confirm(node, { height: proof.header.height, hash: blockHash(proof.header, keccak256) }, anchor);
    return read(provedState(proof, keccak256));
  });
}

function parseProof(response: unknown): StateProof {
  const { data } = proofSchema.safeParse(response);
  if (data === undefined) throw new VerificationError(say`its proof of the state is malformed`);
  return { ...data, header: decodeUntrusted(() => decodeHeader(data.header)) };
}
