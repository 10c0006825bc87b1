/** Sets a constant seed for the property tests, so every run is reproducible. Loaded before every test file. */
import fc from 'fast-check';

fc.configureGlobal({ seed: 20_220_831 });
