/** Extends trust along the chain: upwards by the certificates of each epoch, and downwards by parent hashes. */
import { say } from '../base/sentence.ts';
import { decodeBlockHeader } from './block.ts';
import {
  type Anchor,
  type BlockId,
  type CertifiedBytes,
  type ChainVerifier,
  decoded,
  type HashedHeader,
  VerificationError,
} from './chain-verifier.ts';
import { batchBlocksMax } from './limits.ts';

/** An untrusted source of blocks. */
export interface BlockSource {
  certifiedBlock(height: number): Promise<CertifiedBytes | null>;
  /** Returns the height of the last block before an epoch, or null if the epoch has not begun. */
  epochStart(epoch: number): Promise<number | null>;
  /** Returns the first encoded headers of a range, or none if the source lacks block `from`. */
  headers(from: number, to: number): Promise<Uint8Array[]>;
}

/** The source lacks a block. It may be honest and behind. */
export class MissingBlockError extends Error {
  override name = 'MissingBlockError';
}

/**
 * Verifies `target`, a block of `source` above the anchor. Returns an anchor for each epoch that ended on the way, then that of `target`.
 * Only the last hash is proved. The others have the signatures of ended epochs, and no parent hashes link them to it.
 * @throws VerificationError
 */
export async function anchorsUpTo(verifier: ChainVerifier, source: BlockSource, anchor: Anchor, target: CertifiedBytes): Promise<Anchor[]> {
  const { epoch: targetEpoch } = decoded(() => decodeBlockHeader(target.block));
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
