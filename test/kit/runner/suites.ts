/** Assigns each test file to a suite. vitest.config.ts makes its projects from these lists. */
import { readdirSync, readFileSync } from 'node:fs';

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
  'test/unit/core/platform/system/core-files.test.ts',
];
const unavailable = process.platform === 'linux' ? [] : linuxTools;
/** These tests run a network, or some of its servers. */
const networked = [
  'test/integration/**/*.test.ts',
  'test/simulator/members.test.ts',
  'test/unit/core/network/validator/ports/{peer-transport,snapshots}.test.ts',
  'test/unit/core/{network/authority,platform/hosting,trade/judge,trade/storage-node,features/*/storage-node}/**/*.test.ts',
];
/** A whole trade with real proofs and validators. It is the only test of `networked` that `npm test` runs. */
const trade = ['test/integration/trades/story-proofs.test.ts'];
/**
 * These tests take too much processor time for `npm test`. The limit for a file is about one second on a fast core.
 * Some folders are listed whole, because their many files add up.
 */
const expensive = [
  'test/assurance/{reduction,sale-model}.test.ts',
  'test/circuits/*.test.ts',
  'test/contracts/forge.test.ts',
  'test/integration/feeds/feed-to-table.test.ts',
  'test/paper-scheme/span.test.ts',
  'test/property/{codec,consensus-*,crypto-*,evidence*,import*,ledger-*,meaning,poseidon,shared-execution,vote-log,ways-in}.test.ts',
  'test/simulator/{canaries,recovery,restore,scenarios,simulator,subscriptions}.test.ts',
  'test/unit/circuits/groth16-arithmetic.test.ts',
  'test/unit/core/dataset/readings/messages/*.test.ts',
  'test/unit/core/features/alarms/{alarms,rules/alarm-log}.test.ts',
  'test/unit/core/features/channels/buying/message-check.test.ts',
  'test/unit/core/features/{feeds/selling,feeds/tables,subscriptions}/*.test.ts',
  'test/unit/core/features/fleets/{mailboxes,rules/status,status/reporting/status,status/reporting/machine-status}.test.ts',
  'test/unit/core/features/sources/{connections,connectors/date-wait,connectors/folder/followed-folder}.test.ts',
  'test/unit/core/features/sources/{connectors/folder/history,connectors/influx,connectors/kept-sources,connectors/mqtt}.test.ts',
  'test/unit/core/features/sources/{connectors/opcua-readings,connectors/opcua,repair,sources}.test.ts',
  'test/unit/core/network/company/backup-schedule.test.ts',
  'test/unit/core/network/node/creation.test.ts',
  'test/unit/core/network/rules/changes/rounds.test.ts',
  'test/unit/core/network/validator/{ports/refill,ports/shared-commits,ports/vote-log,shared-ledger}.test.ts',
  'test/unit/core/platform/chain/{connection/other-nodes,index/index-store}.test.ts',
  'test/unit/core/platform/clients/waiting-requests.test.ts',
  'test/unit/core/platform/home/home-store.test.ts',
  'test/unit/core/platform/http/server/front.test.ts',
  'test/unit/core/platform/member/{home/member-authorities,membership/names/names,work/agenda/agenda,work/health/monitor}.test.ts',
  'test/unit/core/features/periods/working-hours.test.ts',
  'test/unit/core/platform/network-file/connection-test.test.ts',
  'test/unit/core/platform/proving/ceremony/jobs.test.ts',
  'test/unit/core/platform/rules/workflows/outbox.test.ts',
  'test/unit/core/platform/system/{full-disk-linux,node-curves}.test.ts',
  'test/unit/core/platform/{ledger,monitoring,tables}/**/*.test.ts',
  'test/unit/core/program/backup/backup.test.ts',
  'test/unit/core/program/member/job-steps.test.ts',
  'test/unit/core/program/migrations/steps.test.ts',
  'test/unit/core/program/operator/invitee-list.test.ts',
  'test/unit/core/trade/datasets/watched-folder/watched-folder.test.ts',
  'test/unit/core/trade/datasets/updates.test.ts',
  'test/unit/core/trade/market/catalogue/read-entries.test.ts',
  'test/unit/core/{trade/owner/policy,program/policies/owner}.test.ts',
  'test/unit/core/trade/rules/{offer,purchase}-workflow.test.ts',
  'test/unit/core/{bucket-credentials,dataset/typed,templates}.test.ts',
  'test/unit/core/cli/{command-line,json,released-commands,trust-text}.test.ts',
  'test/unit/core/cli/{input/home-folder,input/ignored-options,input/shared-options}.test.ts',
  'test/unit/core/ledger/{budgets,chain-verifier,cost,ledger-copy,mempool,ordering,system-transactions}.test.ts',
  'test/unit/scripts/{build-steps,check-all-linux,check-installer-linux,electron-runtime,package-app,platforms,precompiled}.test.ts',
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
  'test/unit/core/{base,consensus,crypto,dataset,ledger,proofs}/**/*.test.ts',
  'test/unit/core/**/{rules,operations}/**/*.test.ts',
  'test/unit/core/platform/{chain,ledger,member,monitoring,network-file}/**/*.test.ts',
  'test/unit/core/platform/tables/{*,export/*,import/*}.test.ts',
  'test/unit/core/trade/{buyer,datasets,market,owner}/**/*.test.ts',
  'test/unit/core/network/health/*.test.ts',
  'test/unit/core/features/{alarms,feeds,periods,shares,subscriptions}/**/*.test.ts',
  'test/unit/core/features/{channels,fleets,listings,sources}/{*,buying/*,catalogue/*,journal/*,purchases/*,selling/*,status/*/*}.test.ts',
  'test/unit/core/program/{handlers,history,member,operator,recovery,watched-folder}/**/*.test.ts',
]).filter((file) => !/\bvi\.|\bprocess\.|globalThis|shifted-clock|'mcl-wasm'|^import \* as (?!fc )/m.test(readSource(file)));

/** These tests replace a module or its exports, which only Vite's loader allows. */
export const replacingModules = testFiles.filter((file) => /\bvi\.mock\(|^import \* as (?!fc )/m.test(readSource(file)));

/** Node's `globSync` misses files if several patterns overlap, and its `matchesGlob` compiles the pattern again for each file. */
function findFiles(patterns: string[]): string[] {
  const expressions: Record<string, string> = { '**/': '(?:.*/)?', '*': '[^/]*', '{': '(?:', ',': '|', '}': ')', '.': '\\.' };
  return patterns.flatMap((pattern) => {
    const source = pattern.replaceAll(/\*\*\/|[*{,}.]/g, (sign) => expressions[sign] ?? sign);
    const expression = new RegExp(`^${source}$`);
    return testFiles.filter((file) => expression.test(file));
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
