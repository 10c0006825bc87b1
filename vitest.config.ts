/**
 * Defines the vitest projects that scripts/test.mjs runs.
 * `npm test` runs the project `quick`, and `npm run test:integration` runs `expensive` and `integration`.
 * Files named `*.long.test.ts` add more cases, such as more random seeds. Only `npm run test:long` runs these files.
 */
import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { checkedCommitVariable } from './scripts/test-results.mjs';
import { workersMax } from './test/kit/runner/ports.ts';
import { replacingModules, stateless, suiteFiles } from './test/kit/runner/suites.ts';
import { SlowestFirst } from './test/kit/runner/timings.ts';

const root = import.meta.dirname.replaceAll('\\', '/');
/** Node loads these files itself, from its compile cache. Through Vite, they would load and run more slowly. */
const nativeModules = new RegExp(`${root.replace(/\W/g, '\\$&')}/(?:circuits|contracts|core|test)/.*(?<!\\.test)\\.ts$`);
const server = { deps: { external: [nativeModules] } };

/** Network tests spend much of their time waiting, and the long ones most of all. So there are more workers than cores. */
const workers = { long: Math.min(2 * availableParallelism(), workersMax), other: Math.min(availableParallelism() + 1, 4) };

/**
 * Returns three projects. In the first, each file has its own process, because it may stop services and change global state.
 * The second shares its processes. The third loads all modules through Vite.
 */
function suite(name: string, files: string[], timeoutMs: number, groupOrder = 1): TestProjectInlineConfiguration[] {
  const mocking = files.filter((file) => replacingModules.includes(file));
  const sharing = files.filter((file) => stateless.includes(file));
  const isolated = files.filter((file) => !mocking.includes(file) && !sharing.includes(file));
  const settings = {
    setupFiles: ['test/kit/runner/set-up.ts'],
    maxWorkers: name.startsWith('long') ? workers.long : workers.other,
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    sequence: { groupOrder },
  };
  const projects = [
    { extends: true, test: { ...settings, name, include: isolated, server } },
    { extends: true, test: { ...settings, name: `${name}-shared`, include: sharing, isolate: false, server } },
    { extends: true, test: { ...settings, name: `${name}-mocks`, include: mocking } },
  ];
  // Each project starts its own Vite server, even if it has no file.
  return projects.filter(({ test }) => test.include.length > 0);
}

export default defineConfig({
  test: {
    pool: 'forks',
    // A shared server would let one project decide how another loads its modules.
    sharedViteServer: false,
    globalSetup: ['test/kit/runner/run-folder.ts'],
    setupFiles: ['test/kit/runner/processor-time.ts', 'test/kit/runner/fixed-seeds.ts'],
    // A command under test must never open the developer's own home, or add results to a running `npm run check:all`.
    // No verdict may depend on this computer's clock battery, NTP or uptime.
    // Only the tests that ask for it wait for the key for quality tests (test/kit/networks/quality-key.ts).
    env: {
      VOUCHSAFE_BOOT_DATE: 'set',
      VOUCHSAFE_QUALITY_KEY: 'off',
      VOUCHSAFE_HOME: '',
      VOUCHSAFE_PASSPHRASE_FILE: '',
      [checkedCommitVariable]: '',
    },
    allowOnly: false,
    passWithNoTests: false,
    retry: 0,
    // The default of one second is too short on a busy computer.
    expect: { poll: { timeout: 120_000 } },
    // The live summary is off, because two vitest processes may write to the same terminal.
    reporters: [['default', { summary: false }]],
    experimental: { diagnostics: false },
    sequence: { sequencer: SlowestFirst },
    projects: [
      ...suite('long-soak', suiteFiles.soak, 3_600_000, 2),
      ...suite('long', suiteFiles.long, 3_600_000),
      ...suite('quick-trade', suiteFiles.trade, 900_000),
      ...suite('expensive', suiteFiles.expensive, 900_000),
      ...suite('integration', suiteFiles.integration, 900_000),
      ...suite('quick', suiteFiles.quick, 300_000),
      {
        extends: true,
        test: {
          name: 'e2e',
          include: suiteFiles.endToEnd,
          setupFiles: ['test/e2e/kit/after-each.ts'],
          server,
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 300_000,
          sequence: { groupOrder: 6 },
        },
      },
    ],
  },
});
