/** Tests how the parts of a dataset are found and ordered. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { offerPartFinder, type Parts, underSources } from '../../../../../../core/trade/rules/datasets/dataset-record.ts';

const parts: Parts = new Map([
  ['0x11', { sourceId: '0x01', cut: '0x', forOffer: true }],
  ['0x12', { sourceId: '0x01', cut: '0x', forOffer: false }],
  ['0x21', { sourceId: '0x11', cut: '0x', forOffer: true }],
  ['0x19', { sourceId: '0x09', cut: '0x', forOffer: false }],
]);

function order(ids: readonly Hex[], below?: Hex): string[] {
  const items = ids.map((datasetId) => ({ datasetId }));
  return underSources(items, (id) => parts.get(id)?.sourceId, below).map(({ item, depth }) => `${item.datasetId} at ${depth}`);
}

test('finds only the parts that the program has cut, including the parts of parts', () => {
  expect(offerPartFinder(parts)('0x01')).toEqual(['0x11', '0x21']);
});

test('lists each part below its source, and a part without a source at the top', () => {
  expect(order(['0x21', '0x19', '0x11', '0x01', '0x12'])).toEqual(['0x19 at 0', '0x01 at 0', '0x11 at 1', '0x21 at 2', '0x12 at 1']);
});

test('lists only the descendants of a given dataset', () => {
  expect(order(['0x21', '0x19', '0x11'], '0x01')).toEqual(['0x11 at 1', '0x21 at 2']);
});
