/**
 * Starts from one trusted block, the *anchor*, and verifies other blocks that an untrusted node supplies.
 * Older blocks are verified by following parent hashes. Newer blocks are verified by the validators' signatures, one *epoch* at a time.
 * An epoch is a run of blocks with the same validators, and its last block names the next validators.
 */
import { say } from '../base/sentence.ts';
import { decodeBlockHeader } from './block.ts';
import {
  type Anchor,
  type BlockId,
  type CertifiedBytes,
  type ChainVerifier,
  decodeUntrusted,
  type HashedHeader,
  VerificationError,
} from './chain-verifier.ts';
import { batchBlocksMax } from './limits.ts';

/** An untrusted source of blocks. */
export interface BlockSource {
  certifiedBlock(height: number): Promise<CertifiedBytes | null>;
  /** Returns the height of the last block before an epoch, or null if the epoch has not begun. */
  epochStart(epoch: number): Promise<number | null>;
  /** Returns the encoded headers from `from` to `to`. The result may end early, and is empty if the source lacks block `from`. */
  headers(from: number, to: number): Promise<Uint8Array[]>;
}

/** Thrown if the source lacks a block. This does not prove dishonesty, because the source may just be lagging. */
export class MissingBlockError extends Error {
  override name = 'MissingBlockError';
}

/**
 * Verifies `target`, a block from `source` that is newer than the anchor.
 * Returns an anchor for each epoch that ended in between, followed by the anchor at `target`.
 * Only the hash of the last anchor is proved.
 * The other anchors are signed by the validators of ended epochs, and this function does not link them to `target` by parent hashes.
 * @throws VerificationError
 */
export async function anchorsUpTo(verifier: ChainVerifier, source: BlockSource, anchor: Anchor, target: CertifiedBytes): Promise<Anchor[]> {
  const { epoch: targetEpoch } = decodeUntrusted(() => decodeBlockHeader(target.block));
  const anchors: Anchor[] = [];
  let reached = anchor;
  for (let epoch = anchor.epoch.number; epoch < targetEpoch; epoch++) {
    const height = await source.epochStart(epoch + 1);
    const last = height === null ? null : await source.certifiedBlock(height);
    if (last === null) throw new VerificationError(say`the last block of epoch ${epoch} is missing`);
    reached = verifier.advance(reached, last);
    if (reached.epoch.number === epoch) throw new VerificationError(say`block ${reached.height} is not the last block of epoch ${epoch}`);
    anchors.push(reached);
  }
  return [...anchors, verifier.advance(reached, target)];
}

/** Yields the proved headers from `trusted` down to `downTo`, which is at least 1. @throws VerificationError, MissingBlockError */
export async function* headersBelow(
  verifier: ChainVerifier,
  source: BlockSource,
  trusted: BlockId,
  downTo: number,
): AsyncGenerator<HashedHeader> {
  let expected = trusted.hash;
  for (let to = trusted.height; to >= downTo; to -= batchBlocksMax) {
    const from = Math.max(downTo, to - batchBlocksMax + 1);
    const headers = verifier.linkedHeaders(from, await allHeaders(source, from, to));
    if (headers.at(-1)?.hash !== expected) throw new VerificationError(say`block ${to} is not part of the verified chain`);
    expected = (headers[0] as HashedHeader).header.parentHash;
    yield* headers.reverse();
  }
}

async function allHeaders(source: BlockSource, from: number, to: number): Promise<Uint8Array[]> {
  const headers: Uint8Array[] = [];
  for (let next = from; next <= to; next = from + headers.length) {
    const part = await source.headers(next, to);
    if (part.length === 0) throw new MissingBlockError(`the node lacks block ${next}`);
    headers.push(...part);
  }
  return headers;
}
