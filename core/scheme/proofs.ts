/**
 * The commitment to a table, and the zero-knowledge proof that the committed table meets a buyer's conditions (docs/spec/proofs.md).
 * The proof covers the statistics in the commitment. The buyer checks them against the readings by committing to the delivered table.
 * The first proof makes development keys, and stores them in the user's cache. The computer that makes them could forge proofs.
 */
import { toHex } from '../base/bytes.ts';
import { once } from '../base/once.ts';
import { type Commitment, commitTable } from '../dataset/table/commitment.ts';
import { circuitArtifacts } from '../platform/proving/circuit-artifacts.ts';
import { loadPoseidon } from '../platform/proving/poseidon.ts';
import { createProver } from '../platform/proving/prover.ts';
import { systemRandom } from '../platform/system/system-random.ts';
import { columnMappingOf, readPublishedMapping } from '../proofs/conditions/column-mapping.ts';
import { encodeSlots, requirementHash } from '../proofs/conditions/encoding.ts';
import { exampleFor } from '../proofs/conditions/example.ts';
import type { Requirement } from '../proofs/conditions/requirement.ts';
import { requirementStatement } from '../proofs/conditions/statements.ts';
import { tryColumns } from '../proofs/conditions/trial.ts';
import { proofShape } from '../proofs/proof.ts';
import { testColumn } from '../proofs/quality/evaluate.ts';
import { explainResult } from '../proofs/quality/trial.ts';
import { parseVerifyingKey } from '../proofs/verifying-key.ts';
import { qualityTestOf, requireMet, requirementOf } from './conditions.ts';
import type { DataRecord } from './encryption.ts';
import { parseJson, proofJson, recordJson, withJson } from './json.ts';
import { tableColumnOf, tableOf } from './table.ts';

const artifacts = once(() => circuitArtifacts('requirement'));
/** The prover's process starts with the first proof, and does not keep the program from exiting. */
const prover = createProver(artifacts);

/** A column of readings. `unit` is a UCUM code, such as `Cel`. No value may have more than `decimals` decimal places. Null is an empty cell. */
export interface NumberColumn {
  readonly title: string;
  readonly unit: string;
  readonly decimals: number;
  readonly values: readonly (number | null)[];
}

/** D: the owner's table, and the secret from which the commitment's salts are derived. The buyer needs both to check the record. */
export interface Dataset {
  readonly columns: readonly NumberColumn[];
  /** 32 random bytes, in hexadecimal. */
  readonly seed: string;
}

/** A bound on a statistic: `mean`, or a fact of docs/spec/proofs.md, such as `least`, `greatest` or `values`. */
export type Claim = { readonly fact: string; readonly atLeast: string } | { readonly fact: string; readonly atMost: string };

/** What a buyer demands of the column with the title `asks`. The bounds are in `unit`, and the proof converts the column's unit. */
export interface Condition {
  readonly asks: string;
  readonly unit: string;
  readonly claims: readonly Claim[];
}

/**
 * π with its results. R is 1 if the conditions hold, and h is their hash. `groth16` is in the JSON format of snarkjs.
 * `JSON.stringify` writes a proof or a record, and {@link parseProof} and {@link parseRecord} read them.
 */
export interface Proof {
  readonly R: bigint;
  readonly h: bigint;
  /** The other public signals, in the circuit's order. The first two are the dataset's root and id. */
  readonly otherSignals: readonly bigint[];
  readonly groth16: unknown;
  /** JSON with the title and unit of each proved column. A public signal holds its hash. Null in a buyer's proof. */
  readonly columns: string | null;
}

/** The verdict of a quality test. `found` is the figure that the test limits, or the failed parts of `healthy`. Rows count from 1. */
export interface TestVerdict {
  readonly holds: boolean;
  readonly found: string;
  readonly faults: readonly { readonly firstRow: number; readonly lastRow: number }[];
}

/** Returns a dataset with a new seed. */
export function newDataset(columns: readonly NumberColumn[]): Dataset {
  return { columns, seed: toHex(systemRandom.bytes(32)) };
}

/** Commits to every reading. Without `datasetId`, the record gets a new id. The same dataset and id always give the same root. */
export async function commit(
  dataset: Dataset,
  datasetId: `0x${string}` = `0x00${toHex(systemRandom.bytes(31)).slice(2)}`,
): Promise<DataRecord> {
  return withJson({ datasetId, root: (await commitmentOf(dataset, datasetId)).root });
}

/** The buyer's π′: proves with an invented table that the conditions can be met. Throws if they contradict each other. */
export async function proveConditions(conditions: readonly Condition[]): Promise<Proof> {
  const requirement = requirementOf(conditions);
  const example = exampleFor(requirement, systemRandom, await loadPoseidon());
  if (example === null) throw new Error('No table can meet these conditions.');
  return withJson({ ...(await proveStatement(example, requirement, [...conditions.keys()])), columns: null });
}

/** Prove: the owner's π, which shows that the recorded dataset meets the conditions. Throws if it does not. */
export async function prove(dataset: Dataset, record: DataRecord, conditions: readonly Condition[]): Promise<Proof> {
  const requirement = requirementOf(conditions);
  const positions = positionsIn(dataset, conditions);
  const commitment = await commitmentOf(dataset, record.datasetId);
  if (commitment.root !== record.root) throw new Error('The dataset is not the one in the record.');
  const known = dataset.columns.map((column, position) => ({ ...tableColumnOf(column), facts: commitment.columns[position]?.facts ?? [] }));
  requireMet(tryColumns(requirement, known, positions));
  const columns = JSON.stringify(columnMappingOf(known, positions));
  return withJson({ ...(await proveStatement(commitment, requirement, positions)), columns });
}

/**
 * Verify: returns whether the proof is valid, has the result R = 1, and is for these conditions.
 * Pass the `record` to verify an owner's proof, which must be about that record, and about the columns with the requested titles.
 * Pass null for a buyer's proof, which is about an invented table.
 * @param key the result of {@link verifyingKey} on the prover's computer. By default, this computer's key is used.
 */
export async function verify(proof: Proof, conditions: readonly Condition[], record: DataRecord | null, key?: unknown): Promise<boolean> {
  const { R, h, otherSignals } = proof;
  const requirement = requirementOf(conditions);
  const hash = await loadPoseidon();
  if (R !== 1n || h !== requirementHash(encodeSlots(requirement), hash)) return false;
  if (record !== null) {
    const [root, datasetId, , columnsHash = 0n] = otherSignals;
    const mapping = readPublishedMapping(proof.columns ?? '', requirement, columnsHash, hash);
    const hasTitles = mapping?.columns.every(({ title }, index) => title === conditions[index]?.asks);
    if (root !== record.root || datasetId !== BigInt(record.datasetId) || !hasTitles) return false;
  }

  const checkedKey = parseVerifyingKey(key ?? (await verifyingKey()));
  const signals = [R, h, ...otherSignals];
  const groth16 = proofShape.safeParse(proof.groth16);
  return groth16.success && signals.length === checkedKey.IC.length - 1 && prover.verify(checkedKey, signals, groth16.data);
}

/** VK_C: the key for this computer's proofs, in the JSON format of snarkjs. A verifier must trust the computer that made it. */
export async function verifyingKey(): Promise<unknown> {
  return structuredClone((await artifacts()).verifyingKey);
}

/**
 * Evaluates a quality test of docs/spec/quality.md, such as `{ test: 'healthy', edition: 2 }`, as a judge does. It makes no proof.
 * The test's numbers are in the column's unit. A single column has no times, so the test can have no duration and no `while`.
 */
export async function testQuality(
  column: NumberColumn,
  test: { readonly test: string; readonly [field: string]: unknown },
): Promise<TestVerdict> {
  const asked = { test: qualityTestOf(test), position: 0, unit: column.unit };
  const table = tableOf([column]);
  return explainResult(table, asked, await testColumn(table, asked));
}

export function parseProof(json: string): Proof {
  return withJson(parseJson(json, proofJson, 'proof'));
}

export function parseRecord(json: string): DataRecord {
  return withJson(parseJson(json, recordJson, 'record'));
}

function positionsIn({ columns }: Dataset, conditions: readonly { readonly asks: string }[]): number[] {
  return conditions.map(({ asks }) => {
    const position = columns.findIndex(({ title }) => title === asks);
    if (position < 0) throw new Error(`The dataset has no column "${asks}".`);
    return position;
  });
}

async function proveStatement(commitment: Commitment, requirement: Requirement, positions: readonly number[]) {
  // A market binds each proof to one request or offer. There is none here, so the binding is 0.
  const statement = requirementStatement(commitment, encodeSlots(requirement), positions, 0n, await loadPoseidon());
  const groth16 = await prover.prove('requirement', statement);
  const [R = 0n, h = 0n, ...otherSignals] = statement.publicSignals;
  return { R, h, otherSignals, groth16 };
}

async function commitmentOf({ columns, seed }: Dataset, datasetId: string): Promise<Commitment> {
  const table = tableOf(columns);
  if (!/^0x[0-9a-f]{64}$/.test(seed)) throw new TypeError('The seed is not valid. Make the dataset with newDataset.');
  const secrets = { seed: Buffer.from(seed.slice(2), 'hex'), original: null, datasetId: BigInt(datasetId) };
  return commitTable(table, secrets, await loadPoseidon());
}
