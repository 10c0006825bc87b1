/**
 * Verifies blocks from an untrusted node without executing them (docs/spec/verified-reads.md).
 * A block's *certificate* holds the validators' votes.
 * Validators execute a block before they vote, so the certificate also covers the block's transactions, receipts and state.
 * A block is authentic if the current validators have certified it, or if parent hashes link it to a newer authentic block.
 * An *epoch* is a run of blocks with the same validators.
 */
import { decodeAs } from '../base/binary-format.ts';
import { type Hex, toHex } from '../base/bytes.ts';
import { DecodeError, Decoder } from '../base/codec.ts';
import { english, type Sentence, say } from '../base/sentence.ts';
import { Committee } from '../consensus/committee.ts';
import { certificate as certificateFormat } from '../consensus/encoded-parts.ts';
import type { Verify } from '../consensus/signing.ts';
import { type Certificate, isCertificate } from '../consensus/vote.ts';
import { type Block, type BlockCertificate, type BlockHeader, blockHash, decodeBlock, decodeHeader } from './block.ts';
import { type GenesisDocument, genesisHash } from './genesis.ts';
import { type Keccak256, orderedTrieRoot } from './merkle-patricia-trie.ts';
import { decodeReceipts, ethereumReceipt, logsBloom, type Receipt } from './receipt.ts';
import { epochAfter, type LedgerEpoch } from './system-transactions.ts';
import { membersOf, validatorListFault } from './validators.ts';

/** The value of `BlockCertificate.kind` for certificates of the RBFT consensus protocol (docs/spec/consensus.md). */
export const rbftCertificate = 'rbft';

/** Thrown if a node's response is false or malformed. Callers convert it to their own result or error. */
export class VerificationError extends Error {
  override name = 'VerificationError';
  readonly reason: Sentence;

  constructor(reason: Sentence) {
    super(english(reason));
    this.reason = reason;
  }
}

export interface BlockId {
  readonly height: number;
  readonly hash: Hex;
}

/** A verified block, from which newer blocks are verified. */
export interface Anchor extends BlockId {
  readonly timestampSeconds: number;
  /** The epoch of the next block. */
  readonly epoch: LedgerEpoch;
}

export interface CertifiedBytes {
  readonly block: Uint8Array;
  readonly certificate: BlockCertificate;
}

/** A block and its receipts, encoded as in the ledger's store. */
export interface StoredBlock {
  readonly block: Uint8Array;
  readonly receipts: Uint8Array;
}

/** A block's encoded header and receipts, without its transactions. */
export interface StoredReceipts {
  readonly header: Uint8Array;
  readonly receipts: Uint8Array;
}

/** Receipts that match their header. */
export interface LinkedReceipts extends HashedHeader {
  readonly receipts: readonly Receipt[];
}

export interface HashedHeader {
  readonly hash: Hex;
  readonly header: BlockHeader;
}

export interface HashedBlock {
  readonly hash: Hex;
  readonly block: Block;
}

/**
 * A block whose transactions and receipts match its header.
 * Each receipt's `contractAddress` is null, because it depends on the transaction's sender, which the verifier does not recover.
 */
export interface LinkedBlock extends HashedBlock {
  readonly receipts: readonly Receipt[];
}

interface VerifierOptions {
  readonly chainId: number;
  readonly genesisHash: Hex;
  readonly verify: Verify;
  readonly keccak256: Keccak256;
}

/** Every method throws {@link VerificationError} if its check fails. */
export class ChainVerifier {
  readonly keccak256: Keccak256;
  readonly #options: VerifierOptions;
  readonly #committees = new WeakMap<LedgerEpoch, Committee>();

  constructor(options: VerifierOptions) {
    this.keccak256 = options.keccak256;
    this.#options = options;
  }

  /** Checks that the genesis document belongs to this network, and returns the anchor at the genesis block. */
  genesis(document: GenesisDocument): Anchor {
    const hash = genesisHash(document);
    if (hash !== this.#options.genesisHash) throw new VerificationError(say`the genesis document belongs to another network`);
    const epoch = { number: 0, startHeight: 0, validators: document.validators };
    return { height: 0, hash, timestampSeconds: document.timestamp, epoch };
  }

  /** Returns the anchor at a trusted checkpoint, which is the last block of an epoch. */
  checkpoint(trusted: BlockId, bytes: Uint8Array): Anchor {
    const given = this.block(bytes);
    const { header } = given.block;
    if (given.hash !== trusted.hash || header.height !== trusted.height)
      throw new VerificationError(say`block ${trusted.height} does not match the checkpoint`);
    const epoch = epochAfter(given.block);
    if (epoch === null) throw new VerificationError(say`block ${header.height} is not the last block of epoch ${header.epoch}`);
    return anchorAfter(epoch, given);
  }

  /**
   * Decodes a block, and checks that its transactions match its header.
   * The caller must still verify that the returned hash belongs to the chain.
   */
  block(bytes: Uint8Array): HashedBlock {
    const block = decodeUntrusted(() => decodeBlock(bytes));
    const { header, transactions } = block;
    if (header.chainId !== this.#options.chainId) throw new VerificationError(say`the block belongs to the chain ${header.chainId}`);
    if (header.transactionsRoot !== toHex(orderedTrieRoot(transactions, this.keccak256)))
      throw new VerificationError(say`the transactions of block ${header.height} do not match its header`);
    return { hash: blockHash(header, this.keccak256), block };
  }

  /**
   * Checks that the validators of `epoch` have committed the block.
   * This proves nothing once that epoch has ended, because former validators could sign anything.
   */
  certify(epoch: LedgerEpoch, header: BlockHeader, certificate: BlockCertificate): { hash: Hex; votes: Certificate; committee: Committee } {
    const { height } = header;
    if (header.epoch !== epoch.number || height <= epoch.startHeight)
      throw new VerificationError(say`block ${height} does not belong to epoch ${epoch.number}`);
    if (certificate.kind !== rbftCertificate) throw new VerificationError(say`block ${height} has no certificate of the validators`);
    const hash = blockHash(header, this.keccak256);
    const votes = decodeUntrusted(() => decodeAs(certificateFormat, certificate.votes));
    if (votes.phase !== 'commit' || votes.height !== height || votes.blockHash !== hash)
      throw new VerificationError(say`the certificate does not make block ${height} final`);
    const committee = this.#committeeOf(epoch);
    if (!isCertificate(committee, this.#options.verify, votes))
      throw new VerificationError(say`block ${height} lacks the signatures of a quorum of groups`);
    return { hash, votes, committee };
  }

  /** Moves the anchor to a newer block of the anchor's epoch. The blocks between them are not needed. */
  advance(anchor: Anchor, certified: CertifiedBytes): Anchor {
    const given = this.block(certified.block);
    const { header } = given.block;
    if (header.height <= anchor.height + 1) requireChainPosition(header, anchor.height + 1, anchor.hash);
    this.certify(anchor.epoch, header, certified.certificate);
    return anchorAfter(anchor.epoch, given);
  }

  /**
   * Checks that consecutive blocks are linked by their parent hashes, and match their receipts.
   * The caller must verify the last block's hash, which then proves them all.
   */
  linked(from: number, blocks: readonly StoredBlock[]): LinkedBlock[] {
    const linked: LinkedBlock[] = [];
    for (const stored of blocks) {
      const { hash, block } = this.block(stored.block);
      requireChainPosition(block.header, from + linked.length, linked.at(-1)?.hash);
      linked.push({ hash, block, receipts: this.#receiptsOf(block.header, stored.receipts, block.transactions.length) });
    }
    return linked;
  }

  /**
   * Checks that consecutive headers are linked by their parent hashes.
   * The caller must verify the last header's hash, which then proves them all.
   */
  linkedHeaders(from: number, headers: readonly Uint8Array[]): HashedHeader[] {
    const linked: HashedHeader[] = [];
    for (const bytes of headers) {
      const header = decodeUntrusted(() => decodeHeader(bytes));
      requireChainPosition(header, from + linked.length, linked.at(-1)?.hash);
      linked.push({ hash: toHex(this.keccak256(bytes)), header });
    }
    return linked;
  }

  /** Like {@link linkedHeaders}, but also checks each block's receipts against its header. */
  linkedReceipts(from: number, blocks: readonly StoredReceipts[]): LinkedReceipts[] {
    const headers = blocks.map(({ header }) => header);
    return this.linkedHeaders(from, headers).map(({ hash, header }, index) => {
      return { hash, header, receipts: this.#receiptsOf(header, (blocks[index] as StoredReceipts).receipts) };
    });
  }

  /**
   * Decodes a block's receipts, and checks them against the header's receipts root.
   * The root also covers the number of receipts, and the transaction type (EIP-2718) of each.
   */
  #receiptsOf(header: BlockHeader, bytes: Uint8Array, transactionCount?: number): Receipt[] {
    const mismatch = () => new VerificationError(say`the receipts of block ${header.height} do not match its header`);
    const given = decodeUntrusted(() => decodeReceipts(new Decoder(bytes)));
    if (given.length !== (transactionCount ?? given.length) || given.some(({ type }) => type > 2)) throw mismatch();
    // The root does not cover `gasUsed` and `contractAddress`, so the node's values cannot be trusted, and are replaced.
    const receipts = given.map((receipt, index): Receipt => {
      const gasUsed = receipt.cumulativeGasUsed - (given[index - 1]?.cumulativeGasUsed ?? 0n);
      return { ...receipt, gasUsed, contractAddress: null };
    });
    // If a block has only one receipt, the receipt's bloom filter equals the block's. Reusing it saves one hash for each address and topic.
    const bloomOf = ({ logs }: Receipt) => (receipts.length === 1 ? header.logsBloom : logsBloom(logs, this.keccak256));
    const encodings = receipts.map((receipt) => ethereumReceipt(receipt, bloomOf(receipt)));
    if (toHex(orderedTrieRoot(encodings, this.keccak256)) !== header.receiptsRoot) throw mismatch();
    return receipts;
  }

  #committeeOf(epoch: LedgerEpoch): Committee {
    return this.#committees.getOrInsertComputed(epoch, () => {
      requireValidList(epoch);
      return new Committee(this.#options.genesisHash, epoch.number, membersOf(epoch.validators));
    });
  }
}

/** Returns the anchor at a verified block of `epoch`. @throws VerificationError */
export function anchorAfter(epoch: LedgerEpoch, { hash, block }: HashedBlock): Anchor {
  const { height, timestampSeconds } = block.header;
  const next = epochAfter(block);
  if (next !== null) requireValidList(next);
  return { height, hash, timestampSeconds, epoch: next ?? epoch };
}

/** Decodes untrusted bytes. @throws VerificationError */
export function decodeUntrusted<Value>(decode: () => Value): Value {
  try {
    return decode();
  } catch (error) {
    if (error instanceof DecodeError) throw new VerificationError(say`the answer cannot be read: ${error.message}`);
    throw error;
  }
}

/** Checks a block's height, and its parent if that is known. @throws VerificationError */
export function requireChainPosition(header: BlockHeader, height: number, parentHash?: Hex): void {
  if (header.height !== height) throw new VerificationError(say`block ${header.height} was sent instead of block ${height}`);
  if (parentHash !== undefined && header.parentHash !== parentHash)
    throw new VerificationError(say`block ${height} does not follow the block before it`);
}

/**
 * Refuses an invalid list of validators before it reaches `Committee`, which would stop the program.
 * A signed list can be invalid, because former validators can sign anything.
 */
function requireValidList({ number, validators }: LedgerEpoch): void {
  if (validatorListFault(validators) !== null) throw new VerificationError(say`epoch ${number} has no valid list of validators`);
}
