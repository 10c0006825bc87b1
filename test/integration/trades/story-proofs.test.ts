/** Runs the README's `vouchsafe demo`: a whole trade of the sample data, with real proofs and validators. */
import { expect, test } from 'vitest';
import { vouchsafeProcess } from '../../kit/commands/command-line.ts';
import { disableQuickProofs } from '../../kit/runner/quick-proofs.ts';

disableQuickProofs();

test('the demo passes every stage and check with one month of the 22,695 readings', async () => {
  const { code, output, errors } = await vouchsafeProcess(['demo']);
  expect(errors).toBe('');
  const stages = [...output.matchAll(/^Stage (\d+): /gm)].map(([, number]) => Number(number));
  expect(stages).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(output).toContain('9 services run');
  expect(output).toContain('22695 rows of 2 columns are imported');
  expect(output).toContain('without the original file, in 8385 rows');
  expect(output).toContain('every reading is proved, and three proxies signed storage receipts');
  expect(output).toContain('checked: the contract refuses the offer: ExclusivelyTaken');
  expect(output).toContain('a chart of 100 points and 20 sample rows');
  expect(output).toContain('checked: the received file equals the sent one');
  // The number in the demo's summary line must equal the number of checks that the demo printed.
  const [, announced] = /^All (\d+) checks passed\./m.exec(output) ?? [];
  expect(output.match(/^ {2}checked: /gm)).toHaveLength(Number(announced));
  expect(code).toBe(0);
});
