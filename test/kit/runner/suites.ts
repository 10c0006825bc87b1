/** Assigns each test file to a suite. vitest.config.ts makes its projects from these lists. */
import { readdirSync, readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path/posix';

const root = `${import.meta.dirname}/../../..`;

const long = ['test/**/*.long.test.ts'];
/** Twelve validator processes under load need the whole machine, so this test runs alone. */
const soak = ['test/integration/consensus/soak-each-fault.long.test.ts'];
const endToEnd = ['test/e2e/**/*.test.ts'];
/** These tests need programs, devices, signals or loopback addresses that macOS or Windows lacks. */
export const linuxTools = [
  'test/**/*-linux.test.ts',
  'test/integration/*/{headless,node-founding,proxy-script,rpc-for-others,shell-command}.test.ts',
  'test/integration/feeds/template-extremes.long.test.ts',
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
/** These tests take too much processor time for `npm test`. The limit for a file is about one second on a fast core. */
const expensive = [
  'test/circuits/*.test.ts',
  'test/contracts/forge.test.ts',
  'test/integration/feeds/feed-to-table.test.ts',
  'test/paper-scheme/span.test.ts',
  'test/property/{codec,consensus-*,crypto-*,evidence,import*,ledger-*,meaning,poseidon,shared-execution,vote-log,ways-in}.test.ts',
  'test/simulator/{canaries,recovery,restore,scenarios,simulator,subscriptions}.test.ts',
  'test/unit/circuits/groth16-arithmetic.test.ts',
  'test/unit/core/adapters/{ceremony/jobs,chain/connection/other-nodes,chain/index/index-store,datasets/folder-sealing}.test.ts',
  'test/unit/core/adapters/{full-disk-linux,home/home-store,http/front,http/waiting-requests,system/node-curves,viewer/viewer}.test.ts',
  'test/unit/core/adapters/export/{fleet-table,joined,upkeep}.test.ts',
  'test/unit/core/adapters/import/{bad-input,guesses,hundred-ways,import-limits,inspect,plant-files,times-and-units}.test.ts',
  'test/unit/core/adapters/sources/**/*.test.ts',
  'test/unit/core/adapters/validator/{refill,shared-commits,vote-log}.test.ts',
  'test/unit/core/{bucket-credentials,dataset/typed,templates}.test.ts',
  'test/unit/core/cli/{command-line,json,released-commands,trust-text}.test.ts',
  'test/unit/core/cli/{homes/fallback-warning,input/home-folder,input/shared-options}.test.ts',
  'test/unit/core/ledger/{budgets,chain-verifier,cost,ledger-copy,mempool,ordering,system-transactions}.test.ts',
  'test/unit/core/services/{backup/backup,company/backup-schedule,network/connection-test,node/creation,validator/shared-ledger}.test.ts',
  'test/unit/core/services/member/{buying/alarms,buying/message-check,market/mailboxes,market/read-entries}.test.ts',
  'test/unit/core/services/member/{program/job-steps,selling/status}.test.ts',
  'test/unit/core/services/member/work/{agenda,health/monitor,health/working-hours}.test.ts',
  'test/unit/core/services/member/{data/sources/*,data/watched-folder,home/member-authorities,membership/names}.test.ts',
  'test/unit/core/sharing/{alarms/alarm-log,authorities/changes/rounds,channels/status,purchase-workflow,workflows/outbox}.test.ts',
  'test/unit/core/version-1/*.test.ts',
  'test/unit/scripts/{build-steps,check-all-linux,electron-runtime,package-app,platforms,precompiled}.test.ts',
  'test/unit/scripts/{run,set-up-lock,test-report}.test.ts',
  'test/vectors/{dataset,identity-based-re-encryption,preview}.test.ts',
];

const testFiles = readdirSync(`${root}/test`, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.test.ts'))
  .map((file) => `test/${file.replaceAll('\\', '/')}`);

/** The code of these tests leaves no state in its process. The tests therefore share processes, which load each module only once. */
export const stateless = findFiles([
  'test/{paper-scheme,property,tidy,vectors}/*.test.ts',
  'test/unit/{electron,renderer}/**/*.test.ts',
  'test/unit/core/{base,consensus,crypto,dataset,ledger,operations,proofs,sharing,version-1}/**/*.test.ts',
  'test/unit/core/adapters/{chain,datasets,export,import,journal,ledger}/**/*.test.ts',
  'test/unit/core/services/{health,member,network,operator}/**/*.test.ts',
]).filter((file) => !/\bvi\.|\bprocess\.|globalThis|shifted-clock|'mcl-wasm'|^import \* as /m.test(readSource(file)));

/** These tests replace a module or its exports, which only Vite's loader allows. */
export const replacingModules = testFiles.filter((file) => /\bvi\.mock\(|^import \* as /m.test(readSource(file)));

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

takeFiles(unavailable);

export const suiteFiles = {
  endToEnd: takeFiles(endToEnd),
  soak: takeFiles(soak),
  long: takeFiles(long),
  trade: takeFiles(trade),
  expensive: takeFiles(expensive),
  integration: takeFiles(networked),
  quick: [...unassigned],
};
