/**
 * Defines the vitest projects that scripts/test.mjs runs.
 * `npm test` runs the project `quick`, and `npm run test:integration` runs `expensive` and `integration`.
 * Files named `*.long.test.ts` add more cases, such as more random seeds. Only `npm run test:long` runs these files.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { matchesGlob } from 'node:path/posix';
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
/** These tests take too much processor time for `npm test`. The limit for a file is about two seconds. */
const expensive = [
  'test/circuits/*.test.ts',
  'test/contracts/forge.test.ts',
  'test/integration/feeds/feed-to-table.test.ts',
  'test/property/{codec,consensus-*,crypto-*,import-guesses,ledger-*,meaning,poseidon,shared-execution,vote-log,ways-in}.test.ts',
  'test/simulator/{canaries,recovery,simulator,subscriptions}.test.ts',
  'test/unit/circuits/groth16-arithmetic.test.ts',
  'test/unit/core/adapters/{ceremony/jobs,http/front,viewer/viewer}.test.ts',
  'test/unit/core/adapters/export/{fleet-table,joined,upkeep}.test.ts',
  'test/unit/core/adapters/import/{bad-input,import-limits,times-and-units}.test.ts',
  'test/unit/core/adapters/sources/**/*.test.ts',
  'test/unit/core/adapters/validator/{refill,shared-commits,vote-log}.test.ts',
  'test/unit/core/cli/shared-options.test.ts',
  'test/unit/core/ledger/{cost,ledger-copy,system-transactions}.test.ts',
  'test/unit/core/services/backup/backup.test.ts',
  'test/unit/core/services/member/{data/sources/*,data/watched-folder,home/member-authorities,membership/names}.test.ts',
  'test/unit/core/sharing/authorities/changes/rounds.test.ts',
  'test/unit/core/version-1/*.test.ts',
  'test/unit/scripts/{check-all-linux,electron-runtime,run}.test.ts',
];

const root = import.meta.dirname.replaceAll('\\', '/');
/** Node loads these files itself, from its compile cache. Through Vite, they would load and run more slowly. */
const nativeModules = new RegExp(`${root.replace(/\W/g, '\\$&')}/(?:circuits|contracts|core|test)/.*(?<!\\.test)\\.ts$`);

const testFiles = readdirSync(`${root}/test`, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.test.ts'))
  .map((file) => `test/${file.replaceAll('\\', '/')}`);

/** The code of these tests leaves no state in its process. The tests therefore share processes, which load each module only once. */
const stateless = findFiles([
  'test/{paper-scheme,property,tidy,vectors}/*.test.ts',
  'test/unit/{electron,renderer}/**/*.test.ts',
  'test/unit/core/{base,consensus,crypto,dataset,ledger,operations,proofs,sharing,version-1}/**/*.test.ts',
  'test/unit/core/adapters/{chain,datasets,export,import,journal,ledger}/**/*.test.ts',
  'test/unit/core/services/{health,member,network,operator}/**/*.test.ts',
]).filter((file) => !/\bvi\.|\bprocess\.|globalThis|shifted-clock|'mcl-wasm'|^import \* as /m.test(readSource(file)));

/** Node's `globSync` misses files if several patterns overlap. Comparing the fixed start of a pattern first keeps the matching quick. */
function findFiles(patterns: string[]): string[] {
  return patterns.flatMap((pattern) => {
    const start = pattern.replace(/[*{].*/, '');
    return testFiles.filter((file) => file.startsWith(start) && matchesGlob(file, pattern));
  });
}

function readSource(file: string): string {
  return readFileSync(`${root}/${file}`, 'utf8');
}

const unassigned = new Set(testFiles);

/** Returns the matching files that no earlier call has taken. Each file therefore belongs to only one suite. */
function takeFiles(patterns: string[]): string[] {
  return findFiles(patterns).filter((file) => unassigned.delete(file));
}

takeFiles([...endToEnd, ...unavailable]);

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
    experimental: { diagnostics: false },
    sequence: { sequencer: SlowestFirst },
    projects: [
      ...suite('long-soak', takeFiles(soak), 3_600_000, 2),
      ...suite('long', takeFiles(long), 3_600_000),
      ...suite('quick-trade', takeFiles(trade), 900_000),
      ...suite('expensive', takeFiles(expensive), 900_000),
      ...suite('integration', takeFiles(networked), 900_000),
      ...suite('quick', [...unassigned], 300_000),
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
