/** Builds columns and statements for the circuit `quality`, at its real size or at the size of `small-quality`. */
import { circuitNamed } from '../../circuits/catalogue.ts';
import type { FieldHash } from '../../core/dataset/field.ts';
import { treeRoot } from '../../core/dataset/poseidon-tree.ts';
import type { Summary } from '../../core/dataset/table/commitment.ts';
import { PACK_CELLS } from '../../core/dataset/table/constants.ts';
import { type EncodedTest, encodeTest } from '../../core/proofs/quality/encoding.ts';
import { type QualityProofs, qualityProofs } from '../../core/proofs/quality/statements.ts';
import type { QualityTest } from '../../core/proofs/quality/tests.ts';

/** A column as the circuit sees it. A cell is 0 for padding, 1 if it is empty, and otherwise (reading - least + 2). */
export interface CellColumn {
  readonly cells: Uint32Array;
  readonly least: bigint;
}

/** Encodes a test whose numbers are the column's stored integers. */
export const inIntegers = (test: QualityTest): EncodedTest => encodeTest(test, '1', { unit: '1', decimals: 0 });

/** Commits to a column in segments that fit the circuit, and builds its statements. `forged` replaces fields of the summary. */
export function chainOf(
  circuit: string,
  { cells, least }: CellColumn,
  test: EncodedTest,
  hash: FieldHash,
  forged: Partial<Summary> = {},
): QualityProofs {
  const size = circuitNamed(circuit).parameters as [number, number];
  const [nodeCells, nodes] = size;
  const segmentCells = 3 * nodes * nodeCells;
  const packOf = (pack: readonly bigint[]) => pack.reduceRight((sum, cell) => (sum << 32n) + cell, 0n);
  const nodeOf = (node: readonly bigint[]) => treeRoot(hash, chunks(node, PACK_CELLS).map(packOf));
  const padded = Array.from({ length: Math.ceil(cells.length / segmentCells) * segmentCells }, (_, row) => BigInt(cells[row] ?? 0));
  const segments = chunks(padded, segmentCells).map((segment) => treeRoot(hash, chunks(segment, nodeCells).map(nodeOf)));
  const distances = padded.filter((cell) => cell >= 2n).map((cell) => cell - 2n);
  const summary = {
    cells: segments.reduce((chain, root) => hash.hash([chain, root]), 0n),
    values: BigInt(distances.length),
    empty: BigInt(padded.filter((cell) => cell === 1n).length),
    least,
    spread: BigInt(Math.max(0, ...distances.map(Number))),
    sum: distances.reduce((sum, distance) => sum + distance, 0n),
    salt: 5n,
    ...forged,
  };
  return qualityProofs({ summary, segments }, cells, test, hash, size);
}

function chunks<Item>(items: readonly Item[], length: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / length) }, (_, index) => items.slice(index * length, (index + 1) * length));
}

/** Returns a column with the readings of `readingsExample`. Its second cell is empty. */
export function exampleColumn(rows: number): CellColumn {
  return { cells: Uint32Array.from({ length: rows }, (_, row) => (row === 1 ? 1 : 2 + ((row * 7919) % 5000))), least: 20n };
}
