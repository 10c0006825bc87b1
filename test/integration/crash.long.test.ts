/** A long run of `npm run crash`. crash.test.ts has the short run. */
import { it } from 'vitest';
import { crashAndCheck } from '../crash/crash-check.ts';

it('trades survive 100 kills without losing acknowledged data', () => crashAndCheck({ kills: 100, seed: 'long' }));
