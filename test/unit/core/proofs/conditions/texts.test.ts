/** A cell's text can differ from the requested text but have the same hash. Such a collision must count as the owner's fault. */
import { expect, test } from 'vitest';
import { hasTextOfSameNumber } from '../../../../../core/proofs/conditions/texts.ts';
import { tableOf } from '../../../../kit/small-table.ts';

test.each([
  ['different letter case is not a fault', 'RUNNING', 'Running', false],
  ['a request in another Unicode normal form is not a fault', 'läuft', ' la\u0308uft ', false],
  ['a request with a lone surrogate is not a fault', 'l\ufffduft', 'l\ud800uft', false],
  // Simulates a 63-bit hash collision with a cell that is not in NFC.
  ['a different text with the same hash is a fault', 'j\u030c', 'J\u030c', true],
])('%s', async (_, cell, asked, isFault) => {
  const table = tableOf([{ kind: 'text', title: 'state', unit: '', decimals: 0, rounded: false, cells: ['idle', null, cell] }]);
  const claims = [
    { fact: 'mostFrequent', atLeast: asked },
    { fact: 'mostFrequent', atMost: asked },
  ];
  expect(await hasTextOfSameNumber(table, { version: 2, slots: [{ asks: 'state', kind: 'text', claims }], keywords: [] }, [0])).toBe(
    isFault,
  );
});
