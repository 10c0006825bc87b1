/**
 * One member and four strangers take what they can from a node that runs in its own processes, with TLS and a closed chain.
 * The strangers stall downloads and request bodies throughout, while the member sends useless transactions from fresh keys.
 * After each further step, another customer's next hour must reach the maker's table. The tests build on each other.
 *
 * The storage nodes' total quota stands in for a small disk. The fleet records each period, so every delivery needs the chain too.
 */

import { globSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { ClosedPeriods } from '../../../core/features/feeds/selling/closed-periods.ts';
import { readNode } from '../../../core/network/company/node-folder.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { usageOf } from '../../bench/feeds/usage.ts';
import { type CliMember, jsonCli, memberAt } from '../../kit/commands/cli-member.ts';
import { begin, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { agreeToRecords } from '../../kit/feeds/recorded-periods.ts';
import { GreedyMember, GreedyStranger } from '../../kit/nodes/greedy-clients.ts';
import { foundTestNode, nodePassphrase as passphrase } from '../../kit/nodes/nodes.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const QUOTA_MB = 40;
/** The bound for all processes of the node together. The operating system's socket buffers are not included. */
const MEMORY_MB_MAX = 1500;
/** The bound for the growth of the node's folder: the quotas of its two storage nodes, and room for ledgers and logs. */
const DISK_GROWTH_MB_MAX = 2 * QUOTA_MB + 120;
const HOUR_MS = 3_600_000;
const firstHour = Math.floor(Date.now() / HOUR_MS) - 10;
const patiently = { timeout: 300_000, interval: 1000 };
const template: Template = {
  name: 'presses',
  columns: [{ title: 'heat', unit: '', kind: 'number' }],
  cadence: { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } },
  promise: { between: [{ title: 'heat', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

const folder = mkdtempSync(join(tmpdir(), 'greedy-member-'));
const at = (...names: string[]) => join(folder, ...names);
const run = { passphrase };
const maker = memberAt(at('maker'), run);
const asOperator = ['--network-home', at('host')];
const strangers = [1, 2, 3, 4].map((number) => new GreedyStranger(`127.0.1.${number}`));
const programs: Service[] = [];
const loops: Promise<unknown>[] = [];
const peak = { memoryMb: 0, diskMb: 0 };
const junkOutcomes: string[] = [];
let isOver = false;
let diskMbAtStart: number;
let node: ReturnType<typeof begin>;
let greedyHome: OpenHome;
let greedyProgram: MemberProgram;
let greedy: GreedyMember;
let expectNextDelivery: () => Promise<void>;

const sum = (values: number[]) => values.reduce((total, each) => total + each, 0);
const sizeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
const diskMb = () => sum(globSync(at('host', '**')).map(sizeOf)) / 1e6;
const sendHour = (source: InfluxSource, hour: number) => sendLines(source, `press heat=20 ${(firstHour + hour) * 3600}`);

/** Repeats `step` in the background. The last test reports its failure. */
function repeat(everyMs: number, step: (round: number) => unknown): void {
  const loop = async () => {
    for (let round = 0; !isOver; round++) await Promise.all([step(round), delay(everyMs)]);
  };
  loops.push(loop().catch((error: unknown) => error));
}

async function rowsOf(customer: string): Promise<number> {
  const read = async (path: string) => parquetReadObjects({ file: await asyncBufferFromFile(path), columns: ['machine'] });
  const files = await Promise.all(globSync(at('table', '*.parquet')).map(read));
  return files.flat().filter(({ machine }) => machine === `${customer}/press`).length;
}

async function greedyUsage(): Promise<number> {
  const members: { name: string; bytes: number }[] = await jsonCli(run)('member', 'usage', ...asOperator);
  return members.find(({ name }) => name === 'Greedy')?.bytes ?? 0;
}

async function joinAsCustomer(name: string): Promise<CliMember> {
  const { code, invitations } = await maker.cli('fleet', 'invite', 'presses', name, '--out', at('out'), ...asOperator);
  const customer = memberAt(at(name), run);
  await customer.cli('fleet', 'supply', invitations[0].file, '--code', code);
  await makeOpeningCheap(customer.home, passphrase);
  return customer;
}

/** Joins and supplies one machine. Returns a function that sends its next hour, and waits for that row in the maker's table. */
async function startHonestCustomer(name: string): Promise<() => Promise<void>> {
  const { home, cli } = await joinAsCustomer(name);
  // With an empty cache, the customer must download the proving keys.
  programs.push(await serve(['run', '--home', home], 1, { ...run, environment: { XDG_CACHE_HOME: at(`${name}-cache`) } }));
  const [port] = (await freePorts(1)) as [number];
  const source = { port, token: (await cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`)).token };
  await sendHour(source, 0);
  const machine = ['--machine', 'press', '--columns', 'press.heat=heat'];
  const { machines } = await cli('fleet', 'supply', 'presses', '--source', 'hall', ...machine, '--past', '--yes');
  await cli('feed', 'change', machines[0].feed, '--grace', '1s');
  await maker.cli('fleet', 'customers', 'presses');
  await expect.poll(() => cli('fleet', 'supplied', 'list'), patiently).toMatchObject([{ machines: [{ asksForRecords: true }] }]);
  await cli('fleet', 'supplied', 'allow-records', 'presses', '--yes');
  let hours = 0;
  return async () => {
    if (hours > 0) await sendHour(source, hours);
    hours++;
    await expect.poll(() => rowsOf(name), patiently).toBe(hours);
  };
}

afterEach(({ task }) => {
  if (task.result?.state === 'fail') process.stderr.write(`${node.transcript().slice(-3000)}\n`);
});

afterAll(async () => {
  isOver = true;
  await Promise.all(loops);
  for (const stranger of strangers) stranger.leave();
  await Promise.all([greedyProgram?.close(), ...programs.map((program) => program.stop())]);
  await node?.end('SIGTERM');
  rmSync(folder, { recursive: true });
});

test('a maker and two customers join, and the first hour arrives', async () => {
  await (await foundTestNode(folder, 'Host', '127.0.0.1')).stop();
  for (const home of globSync(at('host', 'proxy-*')))
    expect(await vouchsafe(['storage-node', 'quota', '--home', home, '--total', `${QUOTA_MB}MB`])).toMatchObject({ code: 0 });
  node = begin(['node', 'up', '--home', at('host')], run);
  await node.says('The node is running');
  const host = memberAt(at('host'), run);
  await expect.poll(() => host.cli('node', 'status'), patiently).toMatchObject({ trading: 'possible' });
  const { networkCode, invitations } = await host.cli('node', 'invite', '--for', 'Maker', '--out', at('maker.vouchsafe-invitation'));
  await maker.cli('join', '--network', invitations[0].file, '--network-code', networkCode);
  await makeOpeningCheap(maker.home, passphrase);
  writeFileSync(at('presses.json'), templateText(template));
  await maker.cli('fleet', 'create', 'presses', '--template', at('presses.json'), '--into', at('table'), '--record-periods');
  programs.push(await serve(['run', '--home', maker.home], 1, run));
  expectNextDelivery = await startHonestCustomer('Acme');
  greedyHome = await unlockMemberHome({ home: (await joinAsCustomer('Greedy')).home, lock: run });
  greedyProgram = await openProgram(greedyHome, { notify: vi.fn(), log: vi.fn(), logHealth: vi.fn(), translate: english });
  await expectNextDelivery();
  diskMbAtStart = diskMb();
  repeat(3000, () => {
    peak.memoryMb = Math.max(peak.memoryMb, sum(usageOf(node).megabytes));
    peak.diskMb = Math.max(peak.diskMb, diskMb());
  });
});

test('deliveries arrive while strangers stall every role, and a member sends junk from fresh keys', async () => {
  const { card } = await readNode(at('host'));
  greedy = new GreedyMember(greedyHome, card);
  await greedy.fetchToken();
  for (const stranger of strangers) expect(await stranger.stall(card, greedyHome.network)).toBeGreaterThanOrEqual(16);
  // Each stranger reconnects before the node closes its connections as idle.
  repeat(13_000, (round) => strangers[round % strangers.length]?.stall(card, greedyHome.network));
  repeat(500, async () => junkOutcomes.push(await greedy.sendJunk()));
  await expect.poll(() => junkOutcomes.at(-1), patiently).toContain('share of the chain');
  await expectNextDelivery();
});

test('the maker refuses an hour with 200,000 rows', async () => {
  const { addDataset } = ClosedPeriods.prototype;
  vi.spyOn(ClosedPeriods.prototype, 'addDataset').mockImplementation(function (this: ClosedPeriods, feed, period, table) {
    const times = BigInt64Array.from({ length: 200_000 }, (_, row) => BigInt(firstHour * HOUR_MS + 18 * row));
    const columns = table.columns.map((column) => ({ ...column, decimals: 3 }));
    return addDataset.call(this, feed, period, { columns, rows: times.length, cells: [times, times.map(() => 20_000n)] });
  });
  await greedyProgram.begin();
  const [port] = (await freePorts(1)) as [number];
  const { token } = await greedyProgram.call('source.add', { name: 'hall', url: `influx://127.0.0.1:${port}` });
  await sendHour({ port, token: token ?? '' }, 0);
  const columns = [{ series: 'press.heat', title: 'heat' }];
  const { machines } = await greedyProgram.call('supply.add', { supply: 'presses', machine: 'press', source: 'hall', columns, fromMs: 0 });
  await greedyProgram.call('feed.change', { name: machines[0]?.listingId ?? '', graceSeconds: 1 });
  await maker.cli('fleet', 'customers', 'presses');
  await agreeToRecords(greedyProgram, 'presses', 'press');
  const firstMachine = async () => (await maker.cli('fleet', 'show', 'presses')).machines[0];
  await expect.poll(firstMachine, patiently).toMatchObject({ name: 'Greedy/press', health: { cause: 'failed-check' } });
  await expectNextDelivery();
  expect(await rowsOf('Greedy')).toBe(0);
});

test('deliveries arrive after the member has filled the storage under all the pseudonyms that it can get', async () => {
  await greedyHome.membership.enrol(16 - greedyHome.pseudonyms.length);
  await expect(greedyHome.membership.enrol(1)).rejects.toMatchObject({ code: 'PKG_PSEUDONYMS_FULL' });
  await greedy.fillStorage(at('junk'), [4_000_000, 370_000]);
  expect(await greedyUsage()).toBeGreaterThan(0.8 * QUOTA_MB * 1e6);
  await expectNextDelivery();
});

test('a newcomer joins and delivers while the member also sends junk under its pseudonyms', async () => {
  const outcomes: string[] = [];
  repeat(1000, async (round) => outcomes.push(await greedy.sendJunk(2 + (round % 14))));
  const expectFirstDelivery = await startHonestCustomer('Newcomer');
  await Promise.all([expectFirstDelivery(), expectNextDelivery()]);
  expect(outcomes).toContain('accepted');
});

test('a revoked member can send only a little, and the operator frees its storage', async () => {
  const withdrawn = await maker.cli('fleet', 'withdraw', 'presses', 'Greedy', '--revoke', ...asOperator);
  expect(withdrawn).toMatchObject({ state: 'withdrawn', revoked: expect.any(String) });
  await greedy.fetchToken();
  let accepted = 0;
  const sendJunk = async () => {
    const outcome = await greedy.sendJunk(1);
    if (outcome === 'accepted') accepted++;
    return outcome;
  };
  await expect.poll(sendJunk, { ...patiently, interval: 100 }).toContain('has used up its share');
  // 33 of these transactions have 1 MB.
  expect(accepted).toBeGreaterThan(0);
  expect(accepted).toBeLessThan(33);
  await jsonCli(run)('member', 'free-storage', ...asOperator);
  await expect.poll(greedyUsage, patiently).toBeLessThan(2_000_000);
  await expectNextDelivery();
});

test("the node's memory and disk have stayed within their bounds, and no role has failed", async () => {
  isOver = true;
  expect(await Promise.all(loops)).toEqual(loops.map(() => undefined));
  const accepted = junkOutcomes.filter((outcome) => outcome === 'accepted').length;
  const growthMb = Math.round(peak.diskMb - diskMbAtStart);
  process.stdout.write(
    `Memory: ${peak.memoryMb} MB. Disk: ${growthMb} MB more. From fresh keys: ${accepted} of ${junkOutcomes.length} accepted.\n`,
  );
  expect(peak.memoryMb).toBeLessThan(MEMORY_MB_MAX);
  expect(growthMb).toBeLessThan(DISK_GROWTH_MB_MAX);
  expect(accepted).toBeLessThan(10);
  expect(node.transcript()).not.toMatch(/service-failed|request-failed/);
});
