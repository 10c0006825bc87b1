/**
 * Defines the blocks of Vouchsafe's blockchain, and their binary encoding (docs/spec/formats-ledger.md, "Blocks").
 * The hash of the header identifies a block. A block's certificate holds the validators' votes that made it final.
 * The certificate is not an input to the hash, because two valid certificates for one block may have different signers.
 */
import { fromHex, type Hex, toHex } from '../base/bytes.ts';
import { DecodeError, Decoder, decodeAll, Encoder } from '../base/codec.ts';
import { blockBytesMax, blockTransactionsMax, transactionBytesMax } from './limits.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';

const headerTag = 'vouchsafe:block-header:1';
export const headerBytesMax = 1_024;
export const certificateBytesMax = 1_048_576;

/** The fields from which the block hash is computed. */
export interface BlockHeader {
  readonly chainId: number;
  /** 0 is the genesis block. */
  readonly height: number;
  /** The hash of the previous block. In the genesis block, this is the hash of the genesis document. */
  readonly parentHash: Hex;
  /** The epoch in which the block was first proposed. An epoch is a run of blocks with the same validators. */
  readonly epoch: number;
  /** The consensus view in which the block was first proposed. The view determines which group of validators proposes. */
  readonly view: number;
  /** Unix time in seconds. The timestamp is never earlier than that of the parent block. */
  readonly timestampSeconds: number;
  readonly transactionsRoot: Hex;
  readonly stateRoot: Hex;
  readonly receiptsRoot: Hex;
  readonly gasUsed: bigint;
  readonly logsBloom: Uint8Array;
}

/** A header and its transactions, each in its signed encoding. */
export interface Block {
  readonly header: BlockHeader;
  readonly transactions: readonly Uint8Array[];
}

/** The proof that a block is final. It consists of the name of a consensus protocol, and the votes in that protocol's encoding. */
export interface BlockCertificate {
  /** The name of the consensus protocol. The kind is `local` if a single proposer makes the blocks without any votes. */
  readonly kind: string;
  readonly votes: Uint8Array;
}

export function encodeHeader(header: BlockHeader): Uint8Array {
  return new Encoder()
    .text(headerTag)
    .uint(header.chainId, 8)
    .uint(header.height, 8)
    .fixed(fromHex(header.parentHash), 32)
    .uint(header.epoch, 8)
    .uint(header.view, 8)
    .uint(header.timestampSeconds, 8)
    .fixed(fromHex(header.transactionsRoot), 32)
    .fixed(fromHex(header.stateRoot), 32)
    .fixed(fromHex(header.receiptsRoot), 32)
    .uint(header.gasUsed, 8)
    .fixed(header.logsBloom, 256)
    .finish();
}

function readHeader(decoder: Decoder): BlockHeader {
  if (decoder.text(headerTag.length) !== headerTag) throw new DecodeError('not a block header of this version');
  return {
    chainId: decoder.count(8),
    height: decoder.count(8),
    parentHash: toHex(decoder.fixed(32)),
    epoch: decoder.count(8),
    view: decoder.count(8),
    timestampSeconds: decoder.count(8),
    transactionsRoot: toHex(decoder.fixed(32)),
    stateRoot: toHex(decoder.fixed(32)),
    receiptsRoot: toHex(decoder.fixed(32)),
    gasUsed: decoder.uint(8),
    logsBloom: decoder.fixed(256),
  };
}

/** Returns the Keccak-256 of the encoded header. */
export function blockHash(header: BlockHeader, keccak256: Keccak256): Hex {
  return toHex(keccak256(encodeHeader(header)));
}

export function encodeBlock(block: Block): Uint8Array {
  const encoder = new Encoder().bytes(encodeHeader(block.header)).uint(block.transactions.length, 2);
  for (const transaction of block.transactions) encoder.bytes(transaction);
  return encoder.finish();
}

export function blockHeaderBytes(block: Uint8Array): Uint8Array {
  return new Decoder(block).bytes(headerBytesMax);
}

export function decodeBlockHeader(bytes: Uint8Array): BlockHeader {
  return decodeHeader(blockHeaderBytes(bytes));
}

/** Reverses {@link encodeHeader}. @throws DecodeError */
export function decodeHeader(bytes: Uint8Array): BlockHeader {
  return decodeAll(bytes, readHeader);
}

/** Decodes an untrusted block. Throws {@link DecodeError} unless the encoding is canonical. */
export function decodeBlock(bytes: Uint8Array): Block {
  const decoder = new Decoder(bytes);
  const header = decodeHeader(decoder.bytes(headerBytesMax));
  const count = decoder.count(2);
  if (count > blockTransactionsMax) throw new DecodeError(`more than ${blockTransactionsMax} transactions`);
  const transactions = Array.from({ length: count }, () => decoder.bytes(transactionBytesMax));
  if (transactions.reduce((total, raw) => total + raw.length, 0) > blockBytesMax)
    throw new DecodeError(`more than ${blockBytesMax} bytes of transactions`);
  decoder.finish();
  return { header, transactions };
}

export function encodeCertificate(certificate: BlockCertificate): Uint8Array {
  return new Encoder().text(certificate.kind).bytes(certificate.votes).finish();
}

export function decodeCertificate(bytes: Uint8Array): BlockCertificate {
  return decodeAll(bytes, (decoder) => ({ kind: decoder.text(64), votes: decoder.bytes(certificateBytesMax) }));
}
