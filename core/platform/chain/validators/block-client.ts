/**
 * Fetches blocks from one validator (a server of the blockchain) over JSON-RPC. This client checks only the form and size of each response,
 * so the caller must verify the content. A block's *certificate* is the validators' signed votes for it.
 */

import { type JsonRpcPayload, makeError } from 'ethers';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { type BlockCertificate, certificateBytesMax, headerBytesMax } from '../../../ledger/block.ts';
import {
  type CertifiedBytes,
  decodeUntrusted,
  type StoredBlock,
  type StoredReceipts,
  VerificationError,
} from '../../../ledger/chain-verifier.ts';
import type { BlockSource } from '../../../ledger/chain-walk.ts';
import { type GenesisDocument, parseGenesisDocument } from '../../../ledger/genesis.ts';
import { batchBlocksMax, blockBytesMax } from '../../../ledger/limits.ts';
import { unpackReceipts } from './packed-receipts.ts';

/** Returns a schema that converts hexadecimal text to at most `bytesMax` bytes. */
export const hexBytes = (bytesMax: number) =>
  z
    .string()
    .max(2 + 2 * bytesMax)
    .transform((text, context): Uint8Array => {
      const bytes = Buffer.from(text.slice(2), 'hex');
      // `Buffer.from` silently stops at the first invalid digit, so compare the lengths.
      if (!text.startsWith('0x') || text.length !== 2 + 2 * bytes.length) context.addIssue('must be hexadecimal');
      return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    });

/**
 * Returns a schema for a list that checks the length before the items.
 * Zod would otherwise build an error for each of millions of invalid items.
 */
const listOf = <Item extends z.ZodType>(item: Item, lengthMax: number) =>
  z.custom<z.input<Item>[]>((list) => Array.isArray(list) && list.length <= lengthMax).pipe(z.array(item));

const hash = hexOfLength(32);
const encoded = hexBytes(2 * blockBytesMax);

export const certificateSchema = z.object({ kind: z.string().max(64), votes: hexBytes(certificateBytesMax) });
const certifiedSchema = z.object({ block: encoded, certificate: certificateSchema });
const headSchema = z.union([certifiedSchema, z.strictObject({ hash })]);
const headersSchema = listOf(hexBytes(headerBytesMax), batchBlocksMax);
const storedSchema = z.object({ block: encoded, receipts: encoded });
const batchSchema = z.object({ blocks: listOf(storedSchema, batchBlocksMax), certificate: certificateSchema }).nullable();
const receiptBatchSchema = z.object({ earlier: z.string(), last: storedSchema, certificate: certificateSchema }).nullable();

/** Consecutive blocks that have the same validators (one epoch), with the signed votes for the last block. */
export interface BlockBatch {
  readonly blocks: StoredBlock[];
  readonly certificate: BlockCertificate;
}

/** A batch whose `earlier` blocks come without their transactions. */
export interface ReceiptBatch extends BlockBatch {
  readonly earlier: StoredReceipts[];
}

/** A node's response to one call. Nothing in it has been checked. */
type Reply = { readonly result?: unknown; readonly error?: unknown } | null | undefined;

/** Every method throws `VerificationError` for a malformed result, and an error of ethers if the node refuses or fails. */
export class BlockClient implements BlockSource {
  readonly #send: (payload: JsonRpcPayload) => Promise<readonly Reply[]>;

  constructor(send: (payload: JsonRpcPayload) => Promise<readonly Reply[]>) {
    this.#send = send;
  }

  async genesis(): Promise<GenesisDocument> {
    const document = await this.#call('vouchsafe_genesis', [], z.unknown());
    try {
      return parseGenesisDocument(document);
    } catch (error) {
      throw error instanceof AppError ? malformed('vouchsafe_genesis') : error;
    }
  }

  /** Returns the node's newest block. Returns `known` if that block has the given hash, and otherwise `genesis` if it is block 0. */
  async head(known?: Hex): Promise<CertifiedBytes | 'known' | 'genesis'> {
    const head = await this.#call('vouchsafe_head', known ? [known] : [], headSchema);
    if ('block' in head) return head;
    return head.hash === known ? 'known' : 'genesis';
  }

  certifiedBlock(height: number): Promise<CertifiedBytes | null> {
    return this.#call('vouchsafe_certifiedBlock', [height], certifiedSchema.nullable());
  }

  async epochStart(epoch: number): Promise<number | null> {
    const found = await this.#call('vouchsafe_validators', [epoch], z.object({ startHeight: z.int().min(1) }).nullable());
    return found?.startHeight ?? null;
  }

  async headers(from: number, to: number): Promise<Uint8Array[]> {
    const headers = await this.#call('vouchsafe_headers', [from, to], headersSchema);
    if (headers.length > to - from + 1) throw malformed('vouchsafe_headers');
    return headers;
  }

  /** Returns the first blocks of a range, or null if the node lacks block `from`. */
  async blocks(from: number, to: number): Promise<BlockBatch | null> {
    const batch = await this.#call('vouchsafe_blocks', [from, to], batchSchema);
    if (batch !== null && (batch.blocks.length === 0 || batch.blocks.length > to - from + 1)) throw malformed('vouchsafe_blocks');
    return batch;
  }

  /** Like {@link blocks}, but only the last block is whole. */
  async receipts(from: number, to: number): Promise<ReceiptBatch | null> {
    const batch = await this.#call('vouchsafe_receipts', [from, to], receiptBatchSchema);
    if (batch === null) return null;
    const earlier = decodeUntrusted(() => unpackReceipts(batch.earlier));
    if (earlier.length > to - from) throw malformed('vouchsafe_receipts');
    return { earlier, blocks: [batch.last], certificate: batch.certificate };
  }

  async #call<Result>(method: string, params: unknown[], schema: z.ZodType<Result>): Promise<Result> {
    const [reply] = await this.#send({ jsonrpc: '2.0', id: 0, method, params });
    if (reply?.result === undefined) throw Object.assign(makeError(`the node refused ${method}`, 'UNKNOWN_ERROR'), { error: reply?.error });
    const parsed = schema.safeParse(reply.result);
    if (!parsed.success) throw malformed(method);
    return parsed.data;
  }
}

function malformed(method: string): VerificationError {
  return new VerificationError(say`the result of ${method} has an unexpected format`);
}
