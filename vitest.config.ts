/**
 * The test projects that scripts/test.mjs runs. Each file gets its own process, because tests may stop services and change global
 * state.
 * Files named `*.long.test.ts` add more cases, such as further seeds. Only `npm run test:long` runs them.
 */
import { defineConfig } from 'vitest/config';

const long = ['test/**/*.long.test.ts'];
const endToEnd = ['test/e2e/**/*.test.ts'];
/** These set-up tests call Linux programs. */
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
    // No live summary, because two vitest processes may write to the same terminal.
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
          // Test files run one at a time, because a network that restarts needs its ports to be still free. These ports are below 20,000.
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
          // The networks in these tests use the product's ports, from 20,000 up. Those differ from the ports of the `network` project, so
          // both projects can run at the same time.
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
