/** Tests how the deletions of a dataset and of its parts are shown as one. */
import { expect, test } from 'vitest';
import {
  type DeletionView,
  isKeptForBuyer,
  mergeDeletions,
  type NodeDeletionView,
} from '../../../../../core/trade/operations/deletions.ts';

function deletionOf(state: NodeDeletionView['state']): DeletionView {
  const node = { number: 1, url: 'http://node', retired: false, state, until: state === 'kept' ? 100 : null, error: null };
  return {
    datasetId: '',
    name: 'Boiler',
    askedAtMs: 0,
    state: state === 'deleted' ? 'deleted' : 'deleting',
    nodes: [node],
    obstacle: null,
  };
}

test.each([
  ['kept', 'deleted', true],
  ['deleted', 'kept', true],
  ['kept', 'away', false],
  ['away', 'kept', false],
  ['deleted', 'deleted', false],
] as const)('a dataset that is %s and a part that is %s wait only for a buyer: %s', (own, part, expected) => {
  expect(isKeptForBuyer(mergeDeletions(deletionOf(own), deletionOf(part)))).toBe(expected);
});
