/**
 * The HTTP bodies that a trade of protocol version 2 exchanges with the storage nodes (proxies) and the key service (PKG). The key service
 * also acts as the judge, which checks a sale's data if the buyer complains. This file also signs and checks receipts. A receipt
 * is a proxy's promise to deliver an offer's data, and the market contract accepts an offer only with enough of them (docs/spec/trade.md).
 */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import { concatBytes, type Hex, toBigEndian, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { isDigestSignedBy, signDigest } from '../chain/signatures.ts';
import { contractDomain } from '../membership/enrolment.ts';

export const tradeMessagesVersion = 2;
const version = z.literal(tradeMessagesVersion);
const offerId = z
  .string()
  .regex(/^(0|[1-9][0-9]{0,77})$/, { abort: true })
  .refine((text) => BigInt(text) < 1n << 256n);
const contextBytesMax = 2 * 1024;

/** A proxy's response to `GET /v2/info`. */
export const tradeProxyInfoSchema = z.object({
  version,
  chainId: z.string().regex(/^[1-9][0-9]{0,19}$/),
  /** The chain account that signs the proxy's receipts. */
  account: hexOfLength(20),
  signingKey: hexOfLength(32),
  messageKey: hexOfLength(32),
});

/** The response of the PKG or a proxy to `GET /v2/network`. `file` is the text of the signed network file. */
export const networkResponseSchema = z.object({
  version,
  file: z
    .string()
    .max(1 << 20)
    .nullable(),
});

/**
 * The body of `PUT /v2/grants/:offerId` on a proxy.
 * It holds the public part of the offer's re-encryption key (the grant), its context, and this proxy's encrypted share of that key.
 */
export const saleGrantSchema = z.strictObject({
  version,
  requestId: hexOfLength(32),
  grant: hexUpTo(32 * 1024),
  context: hexUpTo(contextBytesMax),
  shareBox: hexUpTo(512),
});

/**
 * The proxy's signed confirmation that it has stored its key share, the encrypted file, and the header with the file's encrypted key.
 * The contract verifies the signature.
 */
export const receiptSchema = z.object({ version, receipt: hexOfLength(65) });

/** The body of `POST /v2/fragments`, with which the buyer asks a proxy for its fragment of the dataset's key. The buyer signs it. */
export const saleFragmentSchema = z.strictObject({ version, offerId });

/** The body of `POST /v2/judgements` on the PKG, signed by the operator. */
export const judgementRequestSchema = z.strictObject({
  version,
  offerId,
  /** Whether to send the verdict to the market now. If false, the judge checks the sale but sends no verdict. */
  decide: z.boolean(),
});
export const REASON_LENGTH_MAX = 1000;
export const judgementSchema = z.union([
  /** `isUnseen` is set if nobody complained, so the judge never had the keys. */
  z.object({ ok: z.literal(true), isUnseen: z.literal(true).exactOptional() }),
  z.object({ ok: z.literal(false), step: z.literal([1, 2, 3, 4]), reason: z.string().max(REASON_LENGTH_MAX) }),
]);
/** On failure, `step` identifies the faulty part: 1 = header, 2 = file, 3 = table, 4 = dataset root, preview or quality test. */
export type Judgement = z.infer<typeof judgementSchema>;
/** A sale is `waiting` while it has neither a complaint nor a verdict. */
export type JudgeOutcome = Judgement | 'waiting';
export const judgementResponseSchema = z.object({
  version,
  /** Null while the judge is still checking. */
  judgement: judgementSchema.or(z.literal('waiting')).nullable(),
});
export type JudgementResponse = z.infer<typeof judgementResponseSchema>;

const receiptTypes = {
  Receipt: [
    { name: 'offerId', type: 'uint256' },
    { name: 'grantHash', type: 'bytes32' },
  ],
};

/** The chain id and the address of a market. A receipt's signature is valid only for that market. */
export interface MarketDeployment {
  readonly chainId: bigint;
  readonly market: Hex;
}

export function signReceipt(account: ChainAccount, deployment: MarketDeployment, offer: bigint, grantHash: Hex): Hex {
  return signDigest(account, receiptDigest(deployment, offer, grantHash));
}

/** Returns whether `account` signed this receipt. The signature must have its canonical encoding, because the market accepts no other. */
export function isReceiptOf(account: Hex, receipt: Hex, deployment: MarketDeployment, offer: bigint, grantHash: Hex): boolean {
  return isDigestSignedBy(account, receipt, receiptDigest(deployment, offer, grantHash));
}

function receiptDigest({ chainId, market }: MarketDeployment, offer: bigint, grantHash: Hex): string {
  return TypedDataEncoder.hash(contractDomain(chainId, market, '2'), receiptTypes, { offerId: offer, grantHash });
}

/**
 * Hashes an offer's description. The buyer passes the hash to the contract's function `buy`.
 * That function refuses the payment if the owner has changed the offer.
 */
export function describedHash(mappingHash: bigint, description: string): Hex {
  return toHex(keccak_256(concatBytes(toBigEndian(mappingHash, 32), utf8(description))));
}

/** The response to `GET /v2/limits`: the caller's storage quota at a storage node. */
export const nodeLimitsSchema = z.object({
  version: z.literal(tradeMessagesVersion),
  quotaBytes: z.int().min(0),
  usedBytes: z.int().min(0),
  /** How much the caller may still store. If the node as a whole is nearly full, this is less than the rest of the caller's own quota. */
  freeBytes: z.int().min(0),
  /** The bytes that each dataset counts against the quota in addition to its file. */
  datasetOverheadBytes: z.int().min(0),
  freeListings: z.int().min(0),
  freeListingVersions: z.int().min(0),
});
export type NodeLimits = z.infer<typeof nodeLimitsSchema>;

const COMPLAINT_BYTES_MAX = 4096;
const boxedComplaintSchema = z.strictObject({ offerId, box: hexUpTo(COMPLAINT_BYTES_MAX) });
export type BoxedComplaint = z.infer<typeof boxedComplaintSchema>;
/** The body of `POST /v3/complaints`. The request has no signature, because the buyer's signature is inside the box. */
export const complaintRequestSchema = boxedComplaintSchema.extend({ version: z.literal(3) });

export const QUESTION_OFFERS_MAX = 500;
export const ANSWER_BYTES_MAX = QUESTION_OFFERS_MAX * (2 * COMPLAINT_BYTES_MAX + 128);
/** The body of `POST /v3/complaint-questions`, with which a judge asks another one for its complaints. The asking authority signs it. */
export const complaintQuestionSchema = z.strictObject({ version: z.literal(3), offerIds: z.array(offerId).max(QUESTION_OFFERS_MAX) });
export const complaintAnswerSchema = z.object({
  version: z.literal(3),
  complaints: z.array(boxedComplaintSchema).max(QUESTION_OFFERS_MAX),
});

/** A judge's answer once it has stored a complaint. */
export const complaintReceiptSchema = z.object({ version: z.literal(3) });
