/**
 * An evidence file lets an auditor verify a finished trade offline. This file defines its main part, `evidence.json`, from which the
 * verifier derives everything else (docs/spec/evidence.md). That document holds only signed, certified or proved bytes. It states no price,
 * party or outcome, so it makes no claim that could go unchecked.
 */

import canonicalize from 'canonicalize';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { decimal, hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { isBoundedJson, tryParseJson } from '../../../base/json.ts';
import { say } from '../../../base/sentence.ts';
import { certificateBytesMax, headerBytesMax } from '../../../ledger/block.ts';
import { transactionBytesMax } from '../../../ledger/limits.ts';
import { REQUEST_SLOTS_MAX, REQUEST_TESTS_MAX } from '../../../proofs/conditions/requirement.ts';
import { proofShape } from '../../../proofs/proof.ts';
import { TESTS_MAX } from '../../../proofs/quality/tests.ts';
import { unreadableEvidence } from './refusals.ts';

/** Evidence has version 3 exactly if its request has version 3. The verifier demands that. */
export const EVIDENCE_FORMAT = { format: 'vouchsafe-evidence', version: 3 } as const;
export const DOCUMENT_BYTES_MAX = 16 * 2 ** 20;
/**
 * The most proofs of readings and of quality tests that evidence can hold together. The evidence of a larger table omits some, and says so.
 * This limit and the one above are part of the format: a verifier calls a larger file damaged before it reads the file's version.
 */
export const PROOFS_MAX = 5000;
/** A proof has about 25 JSON values, so the largest valid document has less than half as many. */
const VALUES_MAX = 500_000;
const VALIDATOR_CHANGES_MAX = 1000;
const GENESIS_LENGTH_MAX = 2 ** 20;
const TRIE_DEPTH_MAX = 8;

/** The five transactions of a trade. */
export const stepNames = ['request', 'record', 'offer', 'purchase', 'ending'] as const;
export type StepName = (typeof stepNames)[number];
export type Steps<Value> = Readonly<Record<StepName, Value>>;

export function mapSteps<From, To>(steps: Steps<From>, convert: (value: From, name: StepName) => To): Steps<To> {
  return Object.fromEntries(stepNames.map((name) => [name, convert(steps[name], name)])) as Steps<To>;
}

/**
 * Returns a schema for a bounded array.
 * It checks the length before the items, because Zod would otherwise collect an issue for each of a million items.
 */
const listOf = <Item extends z.ZodType>(item: Item, lengthMax: number) =>
  z.custom<z.input<Item>[]>((value) => Array.isArray(value) && value.length <= lengthMax).pipe(z.array(item));
const stepsOf = <Step extends z.ZodType>(step: Step) =>
  z.strictObject({ request: step, record: step, offer: step, purchase: step, ending: step });

const trieNodes = listOf(hexUpTo(2 * transactionBytesMax), TRIE_DEPTH_MAX);
const certifiedTransaction = z.strictObject({
  header: hexUpTo(headerBytesMax),
  /** The validators' COMMIT votes for the header. */
  votes: hexUpTo(certificateBytesMax),
  /** The transaction's position in its block. */
  index: z.int().min(0),
  transactionProof: trieNodes,
});
export type CertifiedTransaction = z.infer<typeof certifiedTransaction>;
const certifiedStep = certifiedTransaction.extend({ receiptProof: trieNodes });
export type CertifiedStep = z.infer<typeof certifiedStep>;

const ownChain = z.strictObject({
  kind: z.literal('own'),
  /** The genesis document as canonical JSON. It is a text here, so that its size is checked before it is parsed. */
  genesis: z.string().max(GENESIS_LENGTH_MAX),
  /** The transactions that changed the set of validators before the trade's last step, oldest first. */
  validatorChanges: listOf(certifiedTransaction, VALIDATOR_CHANGES_MAX),
  steps: stepsOf(certifiedStep),
});
export type OwnChainEvidence = z.infer<typeof ownChain>;

/**
 * An external chain, which Vouchsafe does not run, has no validators' signatures that we could check.
 * Its evidence therefore has only the signed transactions.
 */
const externalChain = z.strictObject({ kind: z.literal('external'), steps: stepsOf(hexUpTo(transactionBytesMax)) });

const readingsProof = z.strictObject({ summary: decimal, before: decimal, next: decimal, proof: proofShape });
/** One proof in a chain of proofs about `subject`, which is a column's summary or the subject of a quality test. */
const chainedProof = readingsProof.omit({ summary: true }).extend({ subject: decimal });
export type ChainedProof = z.infer<typeof chainedProof>;

const quality = z.strictObject({
  /** Either the transactions that recorded all tests as proved, or none. An external chain has none, because it certifies nothing. */
  records: listOf(certifiedStep, TESTS_MAX),
  /** Either all proofs of the tests, subject by subject and in order, or none. */
  proofs: listOf(chainedProof, PROOFS_MAX),
  /** The indexes of the tests that the included table fails. The report needs them, and the verifier compares them with the table. */
  failed: listOf(z.int().min(0), REQUEST_TESTS_MAX),
  /** The same for the further slots whose columns are not as offered. Only version 3 has this field. */
  falseColumns: listOf(z.int().min(0), REQUEST_SLOTS_MAX).exactOptional(),
});

const documentSchema = z.strictObject({
  format: z.literal(EVIDENCE_FORMAT.format),
  version: z.literal([1, 2, EVIDENCE_FORMAT.version]),
  chain: z.discriminatedUnion('kind', [ownChain, externalChain]),
  /** Either all proofs of the offered columns' readings, column by column and in order, or none. */
  readings: listOf(readingsProof, PROOFS_MAX),
  /**
   * Null if the evidence does not include the traded table. `originalSha256` is the hash of the file from which the owner imported the
   * table. The verifier needs it because the table's root hash covers it.
   */
  table: z.strictObject({ originalSha256: hexOfLength(32).nullable() }).nullable(),
  /** Every document has this field, except those of version 1. */
  quality: quality.exactOptional(),
});
export type Evidence = z.infer<typeof documentSchema>;

/** RFC 8785 gives each value exactly one text, so a hash of the text identifies the value. */
export const canonicalJson = (value: unknown): string => canonicalize(value) ?? 'null';

/** @throws AppError `EVIDENCE_UNREADABLE`, `EVIDENCE_NEWER_VERSION` */
export function parseEvidence(text: string): Evidence {
  if (!isBoundedJson(text, VALUES_MAX)) throw unreadableEvidence(say`evidence.json has too many values or levels`);
  const json = tryParseJson(text);
  const stated = z.object({ format: z.literal(EVIDENCE_FORMAT.format), version: z.int() }).safeParse(json).data;
  if (stated !== undefined && stated.version > EVIDENCE_FORMAT.version)
    throw new AppError('EVIDENCE_NEWER_VERSION', {
      what: 'This evidence was saved by a newer version of Vouchsafe.',
      consequence: 'Nothing was verified.',
      remedy: 'Update Vouchsafe, and verify the file again.',
    });
  const parsed = documentSchema.safeParse(json);
  if (!parsed.success || !isConsistent(parsed.data)) throw unreadableEvidence(say`evidence.json is malformed`);
  return parsed.data;
}

function isConsistent({ version, chain, table, quality }: Evidence): boolean {
  if (quality === undefined) return version === 1;
  if (version === 1 || (version === 3) !== (quality.falseColumns !== undefined)) return false;
  const hasFindings = quality.failed.length > 0 || Boolean(quality.falseColumns?.length);
  return (chain.kind === 'own' || quality.records.length === 0) && (table !== null || !hasFindings);
}
