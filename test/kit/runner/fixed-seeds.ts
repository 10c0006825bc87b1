/** Sets a constant seed for the property tests, which makes every run reproducible. Vitest loads this file before every test file. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: 20_220_831 });
