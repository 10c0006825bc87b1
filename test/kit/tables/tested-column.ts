/** Evaluates a quality test on a list of stored integers, as the programs do on a table. */
import { numberCells } from '../../../core/dataset/table/cells.ts';
import { EMPTY } from '../../../core/dataset/table/table.ts';
import { encodeTest } from '../../../core/proofs/quality/encoding.ts';
import { evaluateTest, type TestResult } from '../../../core/proofs/quality/evaluate.ts';
import { type QualityTest, qualityTestShape } from '../../../core/proofs/quality/tests.ts';

/** Null stands for an empty cell. */
export async function testIntegers(
  test: QualityTest,
  integers: readonly (number | bigint | null)[],
  { asked = '', unit = asked, decimals = 0 }: { readonly asked?: string; readonly unit?: string; readonly decimals?: number } = {},
): Promise<TestResult> {
  async function* blocks() {
    yield BigInt64Array.from(integers, (integer) => (integer === null ? EMPTY : BigInt(integer)));
  }
  return evaluateTest(encodeTest(qualityTestShape.parse(test), asked, { unit, decimals }), await numberCells(blocks, integers.length));
}
