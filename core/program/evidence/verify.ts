/**
 * Verifies an evidence file, which an owner or buyer has saved to prove a trade to an auditor.
 * The check trusts only the network file that the auditor supplies, the signed list of the network's contracts and verifying keys.
 * It needs no account and no connection (docs/spec/evidence.md).
 */
import { setImmediate } from 'node:timers/promises';
import { bn254 } from '@noble/curves/bn254.js';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { Table } from '../../dataset/table/table.ts';
import { readJoiningFile } from '../../features/fleets/rules/joining-file.ts';
import { VerificationError } from '../../ledger/chain-verifier.ts';
import { verifyProof } from '../../platform/proving/snarkjs-prover.ts';
import { licenceOf } from '../../platform/rules/market/terms-of-use.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { readNetworkFile, type SignedNetwork } from '../../platform/rules/network/network-file.ts';
import { signerCode } from '../../platform/rules/network/signer-code.ts';
import { KeyedFile } from '../../platform/system/keyed-file.ts';
import { notReadable } from '../../platform/system/text-file.ts';
import { type ExportFile, exportTable } from '../../platform/tables/export/export-table.ts';
import type { Groth16Proof } from '../../proofs/proof.ts';
import { parseVerifyingKey } from '../../proofs/verifying-key.ts';
import { statedIn } from '../../trade/rules/offer-description.ts';
import type { EvidenceView } from '../operations/evidence.ts';
import { EvidenceArchive } from './archive.ts';
import { readRecordedTrade } from './recorded-trade.ts';
import { type Evidence, parseEvidence, stepNames } from './rules/document.ts';
import { evidenceFiles } from './rules/files.ts';
import { describeChecks, describeLimits, describeOutcome } from './rules/findings.ts';
import { falseEvidence } from './rules/refusals.ts';
import { describeTests } from './rules/tests.ts';
import { type RecordedTrade, verifyingKeyOf } from './rules/trade.ts';
import { findFailedTests, requireTraded, withUnpackedTable } from './table.ts';

export interface Verification {
  readonly path: string;
  /** The text of a network file, or of an invitation that carries one. */
  readonly networkFile: string;
  /** Where to export the included table. It is written only after every check has passed. */
  readonly saveData?: ExportFile | undefined;
  /** The user agrees to check a table that is so large that this takes long. */
  readonly acceptLarge?: boolean | undefined;
}

/**
 * @throws AppError `EVIDENCE_FALSE`, `EVIDENCE_UNREADABLE`, `EVIDENCE_OTHER_NETWORK`, `EVIDENCE_NEWER_VERSION`, `EVIDENCE_WITHOUT_DATA`,
 * and `EVIDENCE_TABLE_LARGE` before any long check
 */
export function verifyEvidence(verification: Verification, options: TransferOptions = {}): Promise<EvidenceView> {
  return withVerified(verification, options, async ({ view }) => view);
}

export interface Verified {
  readonly view: EvidenceView;
  readonly trade: RecordedTrade;
  /** Null if the file has no data. */
  readonly table: Table | null;
}

/** Calls `use` once every check has passed. The table can be read only during that call. @throws the errors of {@link verifyEvidence} */
export async function withVerified<Result>(
  verification: Verification,
  options: TransferOptions,
  use: (verified: Verified) => Promise<Result>,
): Promise<Result> {
  const { path, networkFile, saveData, acceptLarge = false } = verification;
  const signed = readNetworkFile(readJoiningFile(networkFile).network);
  const file = await KeyedFile.open({ path, key: null }).catch((cause: unknown) => {
    throw notReadable(path, say`the evidence`, cause);
  });
  try {
    const archive = await EvidenceArchive.open(file);
    const evidence = parseEvidence(await archive.document());
    if (saveData !== undefined && evidence.table === null) throw withoutData();
    const trade = await readRecordedTrade(evidence, signed.network);
    await archive.compare(evidenceFiles(evidence, trade), evidence.table !== null);
    if (evidence.table === null) {
      await verifyProofs(trade, options);
      return await use({ view: describeEvidence(evidence, trade, signed, null), trade, table: null });
    }
    const expected = { trade, ...evidence.table };
    // The table is unpacked before the proofs are checked, because thousands of proofs would delay the question about its size.
    return await withUnpackedTable(archive.table(), { acceptLarge, signal: options.signal }, async (table, seed) => {
      await verifyProofs(trade, options);
      await requireTraded(table, seed, expected, options);
      const failed = await findFailedTests(table, trade, evidence.quality);
      if (saveData !== undefined) await exportTable(table, saveData, `Offer ${trade.offerId}, from its evidence`, options);
      return use({ view: describeEvidence(evidence, trade, signed, { rows: table.rows, failed }), trade, table });
    });
  } catch (error) {
    throw error instanceof VerificationError ? falseEvidence(error.reason) : error;
  } finally {
    await file.close();
  }
}

/**
 * Verifies each proof with the keys from the auditor's network file.
 * The keys inside the evidence are not trusted, and exist only for checks with snarkjs.
 */
async function verifyProofs(trade: RecordedTrade, { signal, onProgress }: TransferOptions): Promise<void> {
  const { proofs } = trade;
  for (const [index, { name, circuit, publicSignals, proof }] of proofs.entries()) {
    await setImmediate(); // lets a cancellation arrive
    signal?.throwIfAborted();
    const key = parseVerifyingKey(verifyingKeyOf(trade, circuit));
    const isValid = isInField(proof) && (await verifyProof(key, publicSignals, proof));
    if (!isValid) throw new VerificationError(say`the proof "${name}" is not valid`);
    onProgress?.(index + 1, proofs.length);
  }
}

/**
 * Returns whether all coordinates are below the field's modulus.
 * The verifier contract refuses a larger coordinate, whereas snarkjs would reduce it and accept the proof.
 */
function isInField({ pi_a, pi_b, pi_c }: Groth16Proof): boolean {
  return [...pi_a, ...pi_b.flat(), ...pi_c].every((coordinate) => BigInt(coordinate) < bn254.fields.Fp.ORDER);
}

interface CheckedTable {
  readonly rows: number;
  readonly failed: readonly number[];
}

function describeEvidence(
  evidence: Evidence,
  trade: RecordedTrade,
  { network, signer }: SignedNetwork,
  table: CheckedTable | null,
): EvidenceView {
  const { requestId, datasetId, owner, buyer, outcome, terms } = trade;
  const failed = table?.failed ?? [];
  const termsOfUse = statedIn(trade.offerDescription).terms;
  return {
    verdict: outcome === null ? 'needs-chain' : 'verified',
    network: network.name,
    networkCode: signerCode(signer),
    offerId: String(trade.offerId),
    requestId,
    datasetId,
    owner,
    buyer,
    price: String(terms.price),
    terms: termsOfUse,
    licence: termsOfUse && licenceOf(termsOfUse),
    outcome,
    summary: describeOutcome(evidence, trade, failed),
    // Omit the request's title, its keywords and its demand for a confirmed name, because no proof covers them.
    conditions: { version: trade.requirement.version, slots: trade.requirement.slots, keywords: [] },
    columns: trade.mapping.columns,
    rows: table?.rows ?? null,
    tests: describeTests(trade.requirement).map((test, index) => ({ test, holds: table && !failed.includes(index) })),
    testAssurance: trade.tests?.assurance ?? null,
    falseColumns: evidence.quality?.falseColumns ?? [],
    steps: stepNames.map((step) => {
      const { hash, block } = trade.steps[step];
      return { step, transaction: hash, block: block?.height ?? null, time: block?.atSeconds ?? null };
    }),
    checks: describeChecks(evidence, trade, failed),
    notProved: describeLimits(evidence, trade),
  };
}

function withoutData(): AppError {
  return new AppError('EVIDENCE_WITHOUT_DATA', {
    what: 'This evidence does not include the data.',
    consequence: 'No file was written.',
    remedy: 'Verify it without saving the data, or ask the sender for evidence that includes the data.',
  });
}
