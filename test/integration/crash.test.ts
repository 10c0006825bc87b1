/** A short run of `npm run crash`, which kills services and clients during a trade. */

import { it } from 'vitest';
import { crashAndCheck } from '../crash/crash-check.ts';

it('a trade survives 6 kills without losing acknowledged data', () => crashAndCheck({ kills: 6, seed: 'integration' }));
