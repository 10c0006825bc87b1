/**
 * Helpers for asking an untrusted chain node which block contains a transaction or an event.
 * The response is only a hint, so the caller must verify that block and check its content.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { Block } from '../../../ledger/block.ts';
import { type CertifiedBytes, type ChainVerifier, VerificationError } from '../../../ledger/chain-verifier.ts';
import { transactionHashOf } from '../../../ledger/linked-block.ts';
import type { BlockNode } from './nodes.ts';

const blockNumberSchema = z.object({ blockNumber: z.string().max(15).transform(Number).pipe(z.int().min(1)) });

/** Returns the block that a receipt or a log names. */
export function hintedHeight(receiptOrLog: unknown): number {
  const parsed = blockNumberSchema.safeParse(receiptOrLog);
  if (!parsed.success) throw new VerificationError(say`a receipt or an event has no valid block number`);
  return parsed.data.blockNumber;
}

export async function receiptHeight(node: BlockNode, hash: Hex): Promise<number | null> {
  const receipt = await node.call('eth_getTransactionReceipt', [hash]);
  return receipt === null ? null : hintedHeight(receipt);
}

export async function claimedBlock(node: BlockNode, height: number): Promise<CertifiedBytes> {
  const certified = await node.client.certifiedBlock(height);
  if (certified === null) throw new VerificationError(say`block ${height} was announced, but not sent`);
  return certified;
}

/** Returns the position of a transaction in a block, or -1. */
export function positionIn({ transactions }: Block, hash: Hex, { keccak256 }: ChainVerifier): number {
  return transactions.findIndex((raw) => transactionHashOf(raw, keccak256) === hash);
}

export function falseReceipt(height: number): VerificationError {
  return new VerificationError(say`block ${height} does not hold the reported transaction`);
}
