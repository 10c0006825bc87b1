import { expect, test } from 'vitest';
import { saleWorkSchema } from '../../../../../core/trade/rules/sale-record.ts';

test('the record of an offer keeps its optional flags', () => {
  const id = `0x${'11'.repeat(32)}`;
  const ids = { offerId: '1', requestId: id, datasetId: id, pseudonymIndex: 0 };
  const listed = { listingId: id, terms: null, isKeyTrade: true };
  const work = { ...ids, version: 2, state: 'drafted', positions: [0], acceptsOverlap: true, listed };
  expect(saleWorkSchema.parse(work)).toEqual(work);
});
