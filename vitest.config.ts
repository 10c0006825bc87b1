/**
 * Defines the vitest projects that scripts/test.mjs runs. Most test files get their own process, because they may stop services and change
 * global state.
 * `npm test` runs the projects `light` and `heavy`, and `npm run test:integration` runs `integration`.
 * Files named `*.long.test.ts` add more cases, such as more random seeds. Only `npm run test:long` runs these files.
 */
import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { workersMax } from './test/kit/runner/ports.ts';
import { SlowestFirst } from './test/kit/runner/timings.ts';

const long = ['test/**/*.long.test.ts'];
/** Twelve validator processes under load need the whole machine, so this test runs alone. */
const soak = ['test/integration/consensus/soak-each-fault.long.test.ts'];
const endToEnd = ['test/e2e/**/*.test.ts'];
/** These tests need programs, devices, signals or loopback addresses that macOS or Windows lacks. */
export const linuxTools = [
  'test/**/*-linux.test.ts',
  'test/integration/*/{headless,node-founding,proxy-script,rpc-for-others,shell-command}.test.ts',
  'test/unit/scripts/{check-sandbox,system-libraries,electron-runtime,run,test-user}.test.ts',
  'test/unit/core/adapters/system/core-files.test.ts',
];
const unavailable = process.platform === 'linux' ? [] : linuxTools;
/** These tests run a network, or some of its servers. */
const networked = [
  'test/integration/**/*.test.ts',
  'test/simulator/members.test.ts',
  'test/unit/core/adapters/validator/{peer-transport,snapshots}.test.ts',
  'test/unit/core/services/{authority,hosting,proxy}/**/*.test.ts',
];
/** These are the only tests of `networked` that `npm test` runs. */
const stories = ['test/integration/*/{story-proofs,feed-to-table}.test.ts'];
const heavy = ['test/{circuits,contracts,simulator}/**/*.test.ts'];

const root = import.meta.dirname.replaceAll('\\', '/');
/** Node loads these files itself, from its compile cache. Through Vite, they would load and run more slowly. */
const nativeModules = new RegExp(`${root.replace(/\W/g, '\\$&')}/(?:circuits|contracts|core|test)/.*(?<!\\.test)\\.ts$`);

/** Tests of pure code share their processes, and so load each module once. Those that replace something are left out. */
const pure = globSync('test/{vectors,unit/core/{base,consensus,crypto,dataset,operations,proofs,sharing}}/**/*.test.ts', { cwd: root })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => !file.includes('.long.') && !/\bvi\.|\bprocess\.|globalThis/.test(readFileSync(`${root}/${file}`, 'utf8')));

/** Network tests spend much of their time waiting, and the long ones most of all. So there are more workers than cores. */
const workers = { long: Math.min(2 * availableParallelism(), workersMax), other: Math.min(availableParallelism() + 1, 4) };

/** Returns two projects. The second has the files that replace a module or its exports, which only Vite's loader allows. */
function suite(name: string, include: string[], exclude: string[], timeoutMs: number, groupOrder = 1): TestProjectInlineConfiguration[] {
  const files = globSync(include, { cwd: root }).map((file) => file.replaceAll('\\', '/'));
  const mocking = files.filter((file) => /\bvi\.mock\(|^import \* as /m.test(readFileSync(`${root}/${file}`, 'utf8')));
  const shared = {
    setupFiles: ['test/kit/runner/set-up.ts'],
    maxWorkers: name.startsWith('long') ? workers.long : workers.other,
    isolate: include !== pure,
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    sequence: { groupOrder },
  };
  return [
    {
      extends: true,
      test: { ...shared, name, include, exclude: [...exclude, ...mocking], server: { deps: { external: [nativeModules] } } },
    },
    { extends: true, test: { ...shared, name: `${name}-mocks`, include: mocking, exclude } },
  ];
}

export default defineConfig({
  test: {
    pool: 'forks',
    // A shared server would let one project decide how another loads its modules.
    sharedViteServer: false,
    setupFiles: ['test/kit/runner/processor-time.ts', 'test/kit/runner/fixed-seeds.ts'],
    // A command under test must never open the developer's own home.
    env: { VOUCHSAFE_HOME: '', VOUCHSAFE_PASSPHRASE_FILE: '' },
    allowOnly: false,
    passWithNoTests: false,
    retry: 0,
    // The default of one second is too short on a busy computer.
    expect: { poll: { timeout: 120_000 } },
    // The live summary is off, because two vitest processes may write to the same terminal.
    reporters: [['default', { summary: false }]],
    sequence: { sequencer: SlowestFirst },
    projects: [
      ...suite('light', ['test/**/*.test.ts'], [...pure, ...heavy, ...networked, ...endToEnd, ...long, ...unavailable], 300_000),
      ...suite('light-pure', pure, [], 300_000),
      ...suite('heavy', heavy, [...networked, ...long, ...unavailable], 900_000),
      ...suite('heavy-stories', stories, [], 900_000),
      ...suite('integration', networked, [...stories, ...long, ...unavailable], 900_000),
      ...suite('long', long, soak, 3_600_000),
      ...suite('long-soak', soak, [], 3_600_000, 2),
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
