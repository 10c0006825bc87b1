/**
 * The document that authorities exchange to found a network, or to change the list of authorities (docs/spec/formats-authorities.md). An
 * authority is one company's service that holds a share of the network's master secret. In each round of the exchange, authorities add
 * signed messages, called pieces. One run through all rounds is called an attempt. Invariant: when an authority signs a piece, it also
 * signs a hash of the attempt and of the pieces from all earlier rounds. So the proposer cannot replace those earlier pieces later.
 * A card holds an authority's name, URL and public keys.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { authoritiesMax } from '../../../base/limits.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { signerOf } from '../../../platform/rules/authorities/calls.ts';
import { signDigest } from '../../../platform/rules/chain/signatures.ts';
import {
  type AuthorityCard,
  authorityCard,
  checkpointSchema,
  NETWORK_FILE_BYTES_MAX,
  networkChain,
  networkNode,
  readNetworkFile,
  type TradeMarket,
} from '../../../platform/rules/network/network-file.ts';
import { inGroups } from '../../../platform/rules/network/signer-code.ts';

const networkFactsSchema = z.object({
  name: authorityCard.shape.name,
  chain: networkChain,
  authority: authorityCard.shape.authority,
  firstBlock: z.int().min(0),
  // The next three fields are set only if the network is founded by nodes, each of which runs all services of one company.
  nodes: z.array(networkNode).max(authoritiesMax).optional(),
  checkpoint: checkpointSchema.optional(),
  marketId: hexOfLength(32).optional(),
});

export const proposalSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('founding'),
    network: networkFactsSchema,
    contract: hexOfLength(20),
    next: z.array(authorityCard).min(1).max(authoritiesMax),
  }),
  // `file` is the network file (the signed list of services and contracts) that takes effect with the change.
  // That file contains the new list of authorities.
  z.strictObject({ kind: z.literal('change'), number: z.int().positive(), file: z.string().max(NETWORK_FILE_BYTES_MAX) }),
]);
export type Proposal = z.infer<typeof proposalSchema>;

const attemptSchema = z.strictObject({
  proposal: proposalSchema,
  proposer: authorityCard,
  nonce: hexOfLength(16),
  /** The last second in which the contract accepts this attempt, in Unix time. */
  until: z.int().positive(),
});
export type Attempt = z.infer<typeof attemptSchema>;

export const rounds = ['consent', 'sealing-key', 'deal', 'part', 'signature'] as const;
export type Round = (typeof rounds)[number];

export const pieceSchema = z.strictObject({ author: hexOfLength(20), content: hexUpTo(4096), signature: hexOfLength(65) });
/** One authority's message in one round. */
export type Piece = z.infer<typeof pieceSchema>;

const roundSchema = z.array(pieceSchema).max(2 * authoritiesMax);
const changeDocumentSchema = z.strictObject({
  version: z.literal(3),
  attempt: attemptSchema,
  /** The pieces of each completed round. When an authority receives the document, it answers with its piece for the next round. */
  pieces: z.array(roundSchema).max(rounds.length - 1),
});
export type ChangeDocument = z.infer<typeof changeDocumentSchema>;

/** The body of `POST /v3/changes`. The fields `consents` and `needed` serve only to show the operator how many approvals are missing. */
export const changeRequestSchema = changeDocumentSchema.extend({
  consents: roundSchema,
  needed: z
    .int()
    .min(1)
    .max(2 * authoritiesMax),
});
export type ChangeRequest = z.infer<typeof changeRequestSchema>;

export const changeResponseSchema = z.object({ version: z.literal(3), piece: pieceSchema.or(z.enum(['waiting', 'refused'])) });
/** An authority answers with its piece, with `refused`, or with `waiting`. `waiting` means that its operator has not decided yet. */
export type ChangeResponse = z.infer<typeof changeResponseSchema>['piece'];

/** The facts that an operator approves. These facts stay the same in all attempts at one change. */
export interface ChangeTerms {
  readonly network: z.infer<typeof networkFactsSchema>;
  readonly contract: Hex;
  readonly number: number;
  readonly next: readonly AuthorityCard[];
  /** The encoded public parameters. Null while a network is being founded, because the parameters do not exist yet. */
  readonly parameters: Hex | null;
}

/** Extracts from a proposal the facts that operators approve. @throws AppError `CHANGE_INVALID`, `NETWORK_FILE_*` */
export function termsOf(proposal: Proposal): ChangeTerms {
  if (proposal.kind === 'founding') {
    const { network, contract, next } = proposal;
    return { network: networkFactsSchema.parse(network), contract, number: 1, next, parameters: null };
  }
  const { name, chain, authority, firstBlock, authorities, pkg } = readNetworkFile(proposal.file).network;
  if (authorities === undefined) throw changeInvalid(say`The network file lists no authorities.`);
  const { contract, members: next } = authorities;
  return { network: { name, chain, authority, firstBlock }, contract, number: proposal.number, next, parameters: pkg.parameters };
}

export function termsId(terms: ChangeTerms): Hex {
  return digestOf('terms', terms);
}

/** Returns a hash of a market's storage nodes and proving keys. */
export function marketIdOf({ circuits, threshold, proxies }: Pick<TradeMarket, 'circuits' | 'threshold' | 'proxies'>): Hex {
  return digestOf('market', { circuits, threshold, proxies });
}

/**
 * Returns the short fingerprint of a proposal, which the operators compare with each other.
 * The fingerprint needs 160 bits. With fewer bits, a dishonest proposer could find two lists of authorities with the same fingerprint.
 */
export function proposalCode(proposal: Proposal): string {
  return inGroups(termsId(termsOf(proposal)).slice(2, 42));
}

/** Returns a hash of the attempt and of the pieces from its completed rounds. */
export function documentId({ attempt, pieces }: Omit<ChangeDocument, 'version'>): Hex {
  return digestOf('document', { attempt, pieces });
}

/** Signs `content` as an authority's answer to a change document. `document` is the id of that document. */
export function signPiece(account: ChainAccount, document: Hex, content: Hex): Piece {
  const author = account.address;
  const signature = signDigest(account, digestOf('piece', { document, author, content }));
  return { author, content, signature };
}

export function isSignedPiece({ author, content, signature }: Piece, document: Hex): boolean {
  return signerOf(digestOf('piece', { document, author, content }), signature) === author;
}

export function changeInvalid(what: Sentence): AppError {
  return new AppError('CHANGE_INVALID', {
    what,
    consequence: 'The list of authorities is unchanged.',
    remedy: 'Look at the list of authorities, then propose the change again.',
  });
}

function digestOf(purpose: string, value: unknown): Hex {
  return toHex(sha256(utf8(`vouchsafe:change-${purpose}:3\n${canonicalize(value)}`)));
}
