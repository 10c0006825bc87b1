/**
 * Verifies that a block is final. The verification trusts only the network's genesis document.
 * The block and its certificate (the validators' signatures) may come from any source.
 * docs/spec/formats-ledger.md describes the layout of both.
 */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { rememberingVerifier } from '../../../adapters/system/node-ed25519.ts';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DecodeError } from '../../../base/codec.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { Committee } from '../../../consensus/committee.ts';
import type { Certificate } from '../../../consensus/vote.ts';
import { type Block, decodeBlock } from '../../../ledger/block.ts';
import { type CertifiedBytes, checkCertified } from '../../../ledger/certified-block.ts';
import { type GenesisDocument, genesisHash } from '../../../ledger/genesis.ts';
import { membershipOrderIn } from '../../../ledger/system-transactions.ts';
import { membersOf } from '../../../ledger/validators.ts';

export interface VerifiedBlock {
  readonly hash: Hex;
  readonly block: Block;
  readonly certificate: Certificate;
  /** The validators of the block's epoch. */
  readonly committee: Committee;
  /** The keys that signed the certificate, listed per validator group. */
  readonly signers: readonly { readonly group: number; readonly keys: readonly Hex[] }[];
}

/**
 * Derives the committee (the validators) of each epoch, starting from the genesis document.
 * The last block of an epoch lists the validators of the next epoch. `lastBlocks` must have the last block of each epoch, in order.
 * @throws AppError `BLOCK_NOT_VERIFIED`
 */
export function committeesOf(document: GenesisDocument, lastBlocks: readonly CertifiedBytes[]): Committee[] {
  const genesis = genesisHash(document);
  const committees = [new Committee(genesis, 0, membersOf(document.validators))];
  for (const [epoch, last] of lastBlocks.entries()) {
    const { header, transactions } = decodedBlock(last.block);
    verifyBlock(document, header.height, last, committees);
    const order = membershipOrderIn(transactions);
    if (header.epoch !== epoch || order === null) throw notVerified(header.height, say`it is not the last block of epoch ${epoch}`);
    committees.push(new Committee(genesis, epoch + 1, membersOf(order.validators)));
  }
  return committees;
}

/** An untrusted source of blocks. */
export interface BlockSource {
  certifiedBlock(height: number): Promise<CertifiedBytes | null>;
  /** Returns the height of the last block before an epoch, or null if the epoch has not begun. */
  epochStart(epoch: number): Promise<number | null>;
}

/** Fetches the last block of each epoch that ended before `height`. {@link committeesOf} verifies these blocks. */
export async function lastBlocksBefore(source: BlockSource, height: number): Promise<CertifiedBytes[]> {
  const blocks: CertifiedBytes[] = [];
  let reached = 0;
  for (let epoch = 1; ; epoch++) {
    const start = await source.epochStart(epoch);
    // Each epoch must start at a greater height than the epoch before it.
    // Without this check, a dishonest source could keep the loop running forever.
    if (start === null || start <= reached || start >= height) return blocks;
    const last = await source.certifiedBlock(start);
    if (last === null) return blocks;
    reached = start;
    blocks.push(last);
  }
}

/**
 * Verifies that the validators of a block's epoch have certified the block.
 * For a block after epoch 0, pass the result of {@link committeesOf} as `committees`.
 * @throws AppError `BLOCK_NOT_VERIFIED`
 */
export function verifyBlock(
  document: GenesisDocument,
  height: number,
  certified: CertifiedBytes,
  committees: readonly Committee[] = committeesOf(document, []),
): VerifiedBlock {
  try {
    const verdict = checkCertified(certified, {
      chainId: document.chainId,
      height,
      committeeOf: (epoch) => committees[epoch],
      verify: rememberingVerifier(),
      keccak256: keccak_256,
    });
    if (!verdict.ok) throw notVerified(height, verdict.reason);
    const { hash, block, votes, committee } = verdict;
    const signers = votes.groups.map(({ group, signatures }) => ({
      group,
      keys: signatures.map(({ member }) => committee.nameOf(member)),
    }));
    return { hash, block, certificate: votes, committee, signers };
  } catch (error) {
    if (error instanceof DecodeError) throw notVerified(height, say`it cannot be read: ${error.message}`);
    throw error;
  }
}

function decodedBlock(bytes: Uint8Array): Block {
  try {
    return decodeBlock(bytes);
  } catch (error) {
    if (error instanceof DecodeError) throw notVerified(0, say`it cannot be read: ${error.message}`);
    throw error;
  }
}

function notVerified(height: number, reason: Sentence): AppError {
  return new AppError(
    'BLOCK_NOT_VERIFIED',
    {
      what: say`The block given for height ${height} could not be verified as final: ${reason}.`,
      consequence: 'Do not rely on the content of this block.',
      remedy: 'Ask another validator, and check that the genesis document belongs to this network.',
    },
    { data: { height } },
  );
}
