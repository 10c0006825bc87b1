/** A long run of `npm run crash`. crash.test.ts has the short run. */

import { expect, it } from 'vitest';
import { crashChanges } from '../../crash/changes-under-fire.ts';
import { crashAndCheck } from '../../crash/crash-check.ts';

it('trades lose no acknowledged data after 30 process kills', () => crashAndCheck({ kills: 30, seed: 'long' }));

it('authorities keep their current shares and delete old ones, despite 12 process kills while the authorities change', async () => {
  expect(await crashChanges({ kills: 12, seed: 'long', onNote: () => undefined })).toBeGreaterThan(1);
});
