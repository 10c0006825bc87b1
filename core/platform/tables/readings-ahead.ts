/**
 * Creates the zero-knowledge proofs for a recorded dataset's readings and quality tests ahead of time, and stores them until they are sent to
 * a contract. This work needs no private key and no network connection.
 */

import type { Hex } from '../../base/bytes.ts';
import { createSharedTasks } from '../../base/shared-tasks.ts';
import type { FieldHash } from '../../dataset/field.ts';
import type { Commitment } from '../../dataset/table/commitment.ts';
import { type ReadingsProofs, readingsProofs } from '../../proofs/conditions/statements.ts';
import type { ProvedStatement, Prover } from '../../proofs/proof.ts';
import { proveStatement } from '../proving/prove-statement.ts';
import type { PlainTables, TableFacts } from './home-tables.ts';

export interface ReadingsTools {
  readonly tables: PlainTables;
  readonly prover: Prover;
  /** The SHA-256 of the proving key. A stored proof is valid only for the proving key that was used to create it. */
  readonly key: Hex;
}

export type ChainStatements = Pick<ReadingsProofs, 'states' | 'statement'>;

/**
 * A range of segments in a column. A segment is a fixed number of consecutive cells, and has its own proof.
 * `from` is inclusive and `until` is exclusive.
 */
export interface Segments {
  readonly datasetId: TableFacts['datasetId'];
  readonly circuit: string;
  /** Names the stored proofs: the column's position for its readings, and the subject in hexadecimal for a quality test. */
  readonly name: string;
  readonly proofs: ChainStatements;
  readonly from: number;
  readonly until: number;
}

/**
 * Returns a proof for each segment in the range. Creates and stores the proofs that are not stored yet.
 * Two jobs run at a time, so that the prover can compute the next witness while it works on the current proof.
 */
export async function proveSegments(
  tools: ReadingsTools,
  segments: Segments,
  signal: AbortSignal | undefined,
  onDone: () => void,
): Promise<readonly ProvedStatement[]> {
  const { from, until } = segments;
  const failed = new AbortController();
  const stop = AbortSignal.any(signal ? [signal, failed.signal] : [failed.signal]);
  const proved = new Array<ProvedStatement>(until - from);
  let next = from;
  const proveOneByOne = async (): Promise<void> => {
    while (next < until && !stop.aborted) {
      const segment = next++;
      proved[segment - from] = await proveSegment(tools, segments, segment, stop);
      onDone();
    }
  };
  await Promise.all([proveOneByOne(), proveOneByOne()].map((proving) => proving.catch((error: unknown) => failed.abort(error))));
  stop.throwIfAborted();
  return proved;
}

const proveOnce = createSharedTasks<ProvedStatement>();

/**
 * Returns the stored proof of a segment, or creates it. Concurrent callers share one task, which includes the lookup and the storing.
 * A later caller therefore finds either the task or the stored proof.
 */
function proveSegment(
  { tables, prover, key }: ReadingsTools,
  { datasetId, circuit, name, proofs }: Segments,
  segment: number,
  signal: AbortSignal,
): Promise<ProvedStatement> {
  return proveOnce(tables, `${datasetId} ${key} ${name} ${segment}`, signal, async (shared) => {
    const known = await tables.provedReadings(datasetId, key, name, segment);
    if (known !== undefined) return known;
    const proved = await proveStatement(prover, circuit, proofs.statement(segment), { signal: shared, key });
    await tables.keepReadings(datasetId, key, name, segment, proved);
    return proved;
  });
}

/** Proves every reading in the columns at `positions` (default: all). Computes the dataset's commitment first, unless it is stored. */
export async function proveAhead(
  tools: ReadingsTools,
  facts: TableFacts,
  hash: FieldHash,
  signal: AbortSignal,
  positions?: readonly number[],
): Promise<void> {
  const { datasetId } = facts;
  const { columns }: Commitment = await tools.tables.commitment(facts, { signal });
  for (const [position, column] of columns.entries()) {
    if (column.summary === null || positions?.includes(position) === false) continue;
    const proofs = readingsProofs(column, await tools.tables.cells(datasetId, position, { signal }), hash);
    const segments = { datasetId, circuit: 'readings', name: String(position), proofs, from: 0, until: proofs.states.length - 1 };
    await proveSegments(tools, segments, signal, () => undefined);
  }
}
