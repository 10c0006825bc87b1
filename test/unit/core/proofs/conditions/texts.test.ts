/** A cell's text can differ from the requested text but have the same hash. Such a collision must count as the owner's fault. */
import { expect, test } from 'vitest';
import { hasCollidingText } from '../../../../../core/proofs/conditions/texts.ts';
import { tableOf } from '../../../../kit/tables/small-table.ts';

test.each([
  ['different letter case is not a fault', 'RUNNING', 'Running', false],
  ['a requested text in another Unicode normal form is not a fault', 'läuft', ' la\u0308uft ', false],
  ['a requested text with a lone surrogate is not a fault', 'l\ufffduft', 'l\ud800uft', false],
  // This case simulates a collision of the 63-bit hash. The cell has the same hash as the requested text.
  // But the cell is not in Unicode's normal form NFC, and normalizing it produces a different text.
  ['a different text with the same hash is a fault', 'j\u030c', 'J\u030c', true],
])('%s', async (_, cell, asked, isFault) => {
  const table = tableOf([{ kind: 'text', title: 'state', unit: '', decimals: 0, rounded: false, cells: ['idle', null, cell] }]);
  const claims = [
    { fact: 'mostFrequent', atLeast: asked },
    { fact: 'mostFrequent', atMost: asked },
  ];
  expect(await hasCollidingText(table, { version: 2, slots: [{ asks: 'state', kind: 'text', claims }], keywords: [] }, [0])).toBe(isFault);
});
