/**
 * Defines the vitest projects that scripts/test.mjs runs. Each test file gets its own process, because tests may stop services and change
 * global state.
 * Files named `*.long.test.ts` add more cases, such as more random seeds. Only `npm run test:long` runs these files.
 */
import { defineConfig } from 'vitest/config';

const long = ['test/**/*.long.test.ts'];
/** These long tests open no ports, so they can run beside the other long tests. */
const longHeavy = ['test/{circuits,simulator}/**/*.long.test.ts', 'test/integration/backup-size.long.test.ts'];
const endToEnd = ['test/e2e/**/*.test.ts'];
/** These tests call programs that exist only on Linux. */
const linuxTools = [
  'test/unit/scripts/{check-sandbox,system-libraries,electron-runtime,run,test-user}.test.ts',
  'test/unit/core/adapters/system/core-files.test.ts',
];
const heavy = ['test/circuits/**/*.test.ts', 'test/contracts/**/*.test.ts', 'test/simulator/**/*.test.ts'];
const network = ['test/integration/*.test.ts'];
const ownPorts = ['test/integration/own-ports/*.test.ts'];

export default defineConfig({
  test: {
    pool: 'forks',
    setupFiles: ['test/kit/fixed-seeds.ts'],
    // A command under test must never open the developer's own home.
    env: { VOUCHSAFE_HOME: '', VOUCHSAFE_PASSPHRASE_FILE: '' },
    allowOnly: false,
    passWithNoTests: false,
    retry: 0,
    // The live summary is off, because two vitest processes may write to the same terminal.
    reporters: [['default', { summary: false }]],
    projects: [
      {
        extends: true,
        test: {
          name: 'light',
          include: ['test/**/*.test.ts'],
          exclude: [...heavy, ...network, ...ownPorts, ...endToEnd, ...long, ...(process.platform === 'linux' ? [] : linuxTools)],
          maxWorkers: 2,
          testTimeout: 300_000,
          hookTimeout: 300_000,
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: 'heavy',
          include: heavy,
          exclude: long,
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          // Each of the two workers has its own range of ports below 20,000 (test/kit/story-network.ts). Otherwise another file could
          // take the ports of a network while that network restarts.
          name: 'network',
          include: network,
          exclude: long,
          maxWorkers: 2,
          testTimeout: 900_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: {
          // The networks in these tests use the same ports as the product, from 20,000 up. The project `network` uses lower ports, so both
          // projects can run at the same time.
          name: 'own-ports',
          include: ownPorts,
          exclude: long,
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 3 },
        },
      },
      {
        extends: true,
        test: {
          name: 'long',
          include: long,
          exclude: longHeavy,
          fileParallelism: false,
          testTimeout: 3_600_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 4 },
        },
      },
      {
        extends: true,
        test: {
          name: 'long-heavy',
          include: longHeavy,
          fileParallelism: false,
          testTimeout: 3_600_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 5 },
        },
      },
      {
        extends: true,
        test: {
          name: 'e2e',
          include: endToEnd,
          setupFiles: ['test/e2e/after-each.ts'],
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 300_000,
          sequence: { groupOrder: 6 },
        },
      },
    ],
  },
});
