/** Tests when a text is the owner's fault although its hash matches the requested text. */
import { expect, test } from 'vitest';
import { hasTextOfSameNumber } from '../../../../../core/proofs/conditions/texts.ts';
import { tableOf } from '../../../../kit/small-table.ts';

test.each([
  ['other capitals are no fault', 'RUNNING', 'Running', false],
  ['a request in another normal form is no fault', 'läuft', ' la\u0308uft ', false],
  ['a request with half a surrogate pair is no fault', 'l\ufffduft', 'l\ud800uft', false],
  // Simulates a 63-bit hash collision with a cell that is not in NFC.
  ['another text with the same number is a fault', 'j\u030c', 'J\u030c', true],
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
