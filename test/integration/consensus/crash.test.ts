/** A short run of `npm run crash`, which kills services and clients during a trade. */

import { it } from 'vitest';
import { crashAndCheck } from '../../crash/crash-check.ts';

it('a trade loses no acknowledged data after 6 process kills', () => crashAndCheck({ kills: 6, seed: 'integration' }));
