/** Checks that the paper's trade stays free of features in its words too. `npm run lint` checks its imports. */
import { expect, test } from 'vitest';
import { projectFiles, readProjectFile } from './project.ts';

/** In the trade, "share" alone means a key share, so the feature is recognised by its id and its partner. */
const feature = /feed|listing|subscription|channel|fleet|alarm|shareId|partner/i;
/** A released error code of the catalogue. */
const otherMeanings = /LISTING_INVALID/g;

test('only the stored records and the views of the trade name a feature', () => {
  const files = projectFiles().filter((file) => /^core\/trade\/.*\.ts$/.test(file));
  expect(files.filter((file) => feature.test(readProjectFile(file).replace(otherMeanings, '')))).toEqual([
    'core/trade/datasets/deletion-records.ts',
    'core/trade/operations/datasets.ts',
    'core/trade/operations/offers.ts',
    'core/trade/rules/datasets/dataset-record.ts',
    'core/trade/rules/sale-record.ts',
  ]);
});
