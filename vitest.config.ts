/**
 * Defines the vitest projects that scripts/test.mjs runs.
 * `npm test` runs the project `quick`, and `npm run test:integration` runs `expensive` and `integration`.
 * Files named `*.long.test.ts` add more cases, such as more random seeds. Only `npm run test:long` runs these files.
 */
import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { checkedCommitVariable } from './scripts/test-results.mjs';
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
/** A whole trade with real proofs and validators. It is the only test of `networked` that `npm test` runs. */
const trade = ['test/integration/trades/story-proofs.test.ts'];
/** These tests run on every system, but each takes too much processor time for `npm test`: about four seconds or more. */
const expensive = [
  'test/circuits/*.test.ts',
  'test/contracts/forge.test.ts',
  'test/integration/feeds/feed-to-table.test.ts',
  'test/property/{consensus-*,crypto-*,import-guesses,ledger-execution,meaning,shared-execution,ways-in}.test.ts',
  'test/simulator/{canaries,recovery,simulator}.test.ts',
  'test/unit/core/adapters/{ceremony/jobs,export/fleet-table,import/{bad-input,import-limits},validator/vote-log}.test.ts',
  'test/unit/core/adapters/sources/{mqtt,opcua,opcua-readings}.test.ts',
  'test/unit/core/cli/shared-options.test.ts',
  'test/unit/core/ledger/{cost,ledger-copy}.test.ts',
  'test/unit/core/services/backup/backup.test.ts',
  'test/unit/core/services/member/{data/sources/{repair,sources},home/member-authorities}.test.ts',
  'test/unit/core/sharing/authorities/changes/rounds.test.ts',
  'test/unit/scripts/{check-all-linux,run}.test.ts',
];

const root = import.meta.dirname.replaceAll('\\', '/');
/** Node loads these files itself, from its compile cache. Through Vite, they would load and run more slowly. */
const nativeModules = new RegExp(`${root.replace(/\W/g, '\\$&')}/(?:circuits|contracts|core|test)/.*(?<!\\.test)\\.ts$`);

/** The code of these tests leaves no state in its process. The tests therefore share processes, which load each module only once. */
const stateless = findFiles([
  'test/{paper-scheme,property,tidy,vectors}/*.test.ts',
  'test/unit/{electron,renderer}/**/*.test.ts',
  'test/unit/core/{base,consensus,crypto,dataset,ledger,operations,proofs,sharing,version-1}/**/*.test.ts',
  'test/unit/core/adapters/{chain,datasets,export,import,journal,ledger}/**/*.test.ts',
  'test/unit/core/services/{health,member,network,operator}/**/*.test.ts',
]).filter((file) => !/\bvi\.|\bprocess\.|globalThis|shifted-clock|^import \* as /m.test(readSource(file)));

function findFiles(patterns: string[]): string[] {
  return globSync(patterns, { cwd: root }).map((file) => file.replaceAll('\\', '/'));
}

function readSource(file: string): string {
  return readFileSync(`${root}/${file}`, 'utf8');
}

function filesOf(include: string[], exclude: string[]): string[] {
  const excluded = findFiles(exclude);
  return findFiles(include).filter((file) => !excluded.includes(file));
}

const cheap = filesOf(['test/**/*.test.ts'], [...expensive, ...networked, ...endToEnd, ...long, ...unavailable]);

/** Network tests spend much of their time waiting, and the long ones most of all. So there are more workers than cores. */
const workers = { long: Math.min(2 * availableParallelism(), workersMax), other: Math.min(availableParallelism() + 1, 4) };

/**
 * Returns three projects. In the first, each file has its own process, because it may stop services and change global state.
 * The second shares its processes. The third has the files that replace a module or its exports, which only Vite's loader allows.
 */
function suite(name: string, files: string[], timeoutMs: number, groupOrder = 1): TestProjectInlineConfiguration[] {
  const mocking = files.filter((file) => /\bvi\.mock\(|^import \* as /m.test(readSource(file)));
  const sharing = files.filter((file) => stateless.includes(file));
  const isolated = files.filter((file) => !mocking.includes(file) && !sharing.includes(file));
  const settings = {
    setupFiles: ['test/kit/runner/set-up.ts'],
    maxWorkers: name.startsWith('long') ? workers.long : workers.other,
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    sequence: { groupOrder },
  };
  const server = { deps: { external: [nativeModules] } };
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
    setupFiles: ['test/kit/runner/processor-time.ts', 'test/kit/runner/fixed-seeds.ts'],
    // A command under test must never open the developer's own home, or add results to a running `npm run check:all`.
    env: { VOUCHSAFE_HOME: '', VOUCHSAFE_PASSPHRASE_FILE: '', [checkedCommitVariable]: '' },
    allowOnly: false,
    passWithNoTests: false,
    retry: 0,
    // The default of one second is too short on a busy computer.
    expect: { poll: { timeout: 120_000 } },
    // The live summary is off, because two vitest processes may write to the same terminal.
    reporters: [['default', { summary: false }]],
    sequence: { sequencer: SlowestFirst },
    projects: [
      ...suite('quick', cheap, 300_000),
      ...suite('quick-trade', trade, 900_000),
      ...suite('expensive', filesOf(expensive, [...long, ...unavailable]), 900_000),
      ...suite('integration', filesOf(networked, [...trade, ...expensive, ...long, ...unavailable]), 900_000),
      ...suite('long', filesOf(long, soak), 3_600_000),
      ...suite('long-soak', soak, 3_600_000, 2),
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
