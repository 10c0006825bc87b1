/**
 * The test runner, in projects that scripts/test.mjs chooses from. Each file has a process of its own, because its tests may end services and change global state.
 * A file named `*.long.test.ts` only adds more of the same, such as further seeds: `npm run test:long` runs it, not `npm test`.
 */
import { defineConfig } from 'vitest/config';

const long = ['test/**/*.long.test.ts'];
const endToEnd = ['test/e2e/**/*.test.ts'];
/** These tests of the set-up call programs of Linux. */
const linuxTools = ['test/unit/scripts/{check-sandbox,system-libraries,electron-runtime}.test.ts'];
const heavy = ['test/circuits/**/*.test.ts', 'test/contracts/**/*.test.ts', 'test/simulator/**/*.test.ts'];
const network = ['test/integration/*.test.ts'];
const ownPorts = ['test/integration/own-ports/*.test.ts'];

export default defineConfig({
  test: {
    pool: 'forks',
    setupFiles: ['test/kit/fixed-seeds.ts'],
    allowOnly: false,
    passWithNoTests: false,
    retry: 0,
    // Two runs may share a terminal.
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
          // One file after another: a network that is stopped for a moment must find its ports free. They are below 20,000.
          name: 'network',
          include: network,
          exclude: long,
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: {
          // The same for networks to which the product gives ports, from 20,000 on. So one file of these and one of those may run side by side.
          name: 'own-ports',
          include: ownPorts,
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
          fileParallelism: false,
          testTimeout: 3_600_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 4 },
        },
      },
      {
        extends: true,
        test: {
          name: 'e2e',
          include: endToEnd,
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 300_000,
          sequence: { groupOrder: 5 },
        },
      },
    ],
  },
});
