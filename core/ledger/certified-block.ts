/** Verifies that an untrusted block is final, using only the block's certificate and the validators of the block's epoch. */
import { decodeAs } from '../base/binary-format.ts';
import { type Hex, toHex } from '../base/bytes.ts';
import { type Sentence, say } from '../base/sentence.ts';
import type { Committee } from '../consensus/committee.ts';
import { certificate as certificateFormat } from '../consensus/encoded-parts.ts';
import type { Verify } from '../consensus/signing.ts';
import { type Certificate, isCertificate } from '../consensus/vote.ts';
import { type Block, type BlockCertificate, blockHash, decodeBlock } from './block.ts';
import { type Keccak256, orderedTrieRoot } from './merkle-patricia-trie.ts';

/** The value of `BlockCertificate.kind` for certificates of the RBFT consensus protocol (docs/spec/consensus.md). */
export const rbftCertificate = 'rbft';

/** An encoded block with its certificate. */
export interface CertifiedBytes {
  readonly block: Uint8Array;
  readonly certificate: BlockCertificate;
}

/** The values that the caller already trusts. The block is checked against them. */
interface TrustedContext {
  readonly chainId: number;
  readonly height: number;
  readonly committeeOf: (epoch: number) => Committee | undefined;
  readonly verify: Verify;
  readonly keccak256: Keccak256;
}

/** The verified block, or the reason for rejecting it. */
type CertifiedVerdict =
  | { readonly ok: true; readonly hash: Hex; readonly block: Block; readonly votes: Certificate; readonly committee: Committee }
  | { readonly ok: false; readonly reason: Sentence };

/** Verifies that the block is final at the expected height. @throws DecodeError */
export function checkCertified({ block: bytes, certificate }: CertifiedBytes, context: TrustedContext): CertifiedVerdict {
  const { chainId, height, committeeOf, verify, keccak256 } = context;
  const refused = (reason: Sentence): CertifiedVerdict => ({ ok: false, reason });
  const block = decodeBlock(bytes);
  const { header, transactions } = block;
  const hash = blockHash(header, keccak256);
  if (header.height !== height) return refused(say`it is block ${header.height}`);
  if (header.chainId !== chainId) return refused(say`it belongs to the chain ${header.chainId}`);
  if (header.transactionsRoot !== toHex(orderedTrieRoot(transactions, keccak256)))
    return refused(say`its transactions do not match its header`);
  if (certificate.kind !== rbftCertificate) return refused(say`its certificate is of the kind "${certificate.kind}"`);
  const votes = decodeAs(certificateFormat, certificate.votes);
  const committee = committeeOf(header.epoch);
  if (committee === undefined) return refused(say`it belongs to epoch ${header.epoch}, whose validators are unknown`);
  if (votes.phase !== 'commit' || votes.height !== height || votes.blockHash !== hash)
    return refused(say`its certificate is for another block`);
  if (!isCertificate(committee, verify, votes)) return refused(say`its certificate does not hold the signatures of a quorum of groups`);
  return { ok: true, hash, block, votes, committee };
}
