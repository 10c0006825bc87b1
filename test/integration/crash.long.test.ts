/** A long run of `npm run crash`. crash.test.ts has the short run. */

import { expect, it } from 'vitest';
import { crashChanges } from '../crash/changes-under-fire.ts';
import { crashAndCheck } from '../crash/crash-check.ts';

it('trades survive 100 kills without losing acknowledged data', () => crashAndCheck({ kills: 100, seed: 'long' }));

it('changes of the authorities survive 12 kills without losing a current share or keeping an old one', async () => {
  expect(await crashChanges({ kills: 12, seed: 'long', onNote: () => undefined })).toBeGreaterThan(1);
});
