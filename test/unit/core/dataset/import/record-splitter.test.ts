/** Tests that the rows of a text do not depend on where the text is cut, which decides between the splitter's two paths. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RecordSplitter } from '../../../../../core/dataset/import/formats/records.ts';

test('returns the original rows for any chunk size', async () => {
  const cell = fc.constantFrom('', '1', '21.5', 'on', '°C', 'a;b');
  const table = fc.array(fc.array(cell, { maxLength: 4 }).filter((row) => row.length !== 1 || row[0] !== ''));
  await fc.assert(
    fc.property(table, fc.constantFrom('\n', '\r\n'), fc.integer({ min: 1, max: 60 }), (rows, end, size) => {
      const text = rows.map((row) => row.map((each) => (each.includes(';') ? `"${each}"` : each)).join(';') + end).join('');
      const found: unknown[] = [];
      const splitter = new RecordSplitter(';', (cells, line) => found.push({ cells, line }));
      for (let at = 0; at < text.length; at += size) splitter.push(text.slice(at, at + size));
      splitter.end();
      expect(found).toEqual(rows.map((cells, index) => ({ cells, line: index + 1 })));
    }),
    { numRuns: 1000 },
  );
});
