/** A firewall drops a member's packets: all of them, later, or those for some ports. Nothing is good without a recent answer. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { explainParts, troubledParts } from '../../../core/platform/operations/connection.ts';
import { signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { memberMetrics } from '../../../core/program/member/run/metrics.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import type { Firewall } from '../../kit/networks/firewall.ts';
import { type FirewalledNetwork, startFirewalledNetwork } from '../../kit/networks/firewalled-network.ts';
import { operatorKey, repeated } from '../../kit/networks/network-file.ts';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';

const folder = mkdtempSync(join(tmpdir(), 'firewall-'));
const run = { passphrase: 'a passphrase of a test' };
const lock = { ...run, cost: cheapCost };
const home = join(folder, 'member');
const patience = { timeout: 90_000, interval: 250 };
const log: string[] = [];

let net: FirewalledNetwork;
let program: MemberProgram | undefined;
let skippedMs = 0;

beforeAll(async () => {
  net = await startFirewalledNetwork(join(folder, 'network'), lock);
  const { openHome } = await createMemberHome({ home, lock, networkFile: net.networkFile });
  await openHome.close();
});
afterEach(async () => {
  await stop();
  skippedMs = 0;
  net.allowAll();
});
afterAll(async () => {
  await net.end();
  rmSync(folder, { recursive: true });
});

async function start(): Promise<MemberProgram> {
  const clock = { ...systemClock, nowMs: () => Date.now() + skippedMs };
  const host = { notify: vi.fn(), log: (line: string) => void log.push(line), translate: english };
  program = await openProgram(await unlockMemberHome({ home, lock, world: { clock } }), host);
  return program;
}

async function stop(): Promise<void> {
  await program?.close();
  program = undefined;
}

test('a new member behind a firewall sees nothing as working, is told the ports, and applies once they are open', async () => {
  net.dropAll();
  const { call, begin, member } = await start();
  await begin();
  expect(member.openHome.connection.view().state).toBe('unknown');
  expect(await call('network.freshness', {})).toMatchObject({ state: 'unknown' });
  expect(await call('network.verification', {})).toMatchObject({ state: 'verified', isIdle: true });
  const typed = { realName: 'Ada', contact: 'ada@example.org' };
  const [status] = await Promise.all([
    call('network.status', {}),
    expect(call('identity.apply', { ...typed, roles: ['owner'] })).rejects.toThrow(/does not answer.*application is saved/),
  ]);
  expect(status).toMatchObject({ online: false, pkg: 'unreachable' });
  await expect.poll(() => call('network.connection', {}), patience).toMatchObject({ state: 'offline', storage: { state: 'down' } });
  expect(await call('network.freshness', {})).toMatchObject({ state: 'offline' });
  const explanation = explainParts(troubledParts(await call('network.connection', {}))).map(english);
  expect(explanation).toEqual([
    expect.stringMatching(/^The chain does not answer at \[::1\]:\d+/),
    `The operator's service does not answer at ${net.authority.place}.`,
    expect.stringMatching(/^No storage node answers at \[::1\]:\d+/),
    expect.stringContaining('allow outgoing TCP connections'),
  ]);
  const metrics = await memberMetrics(home, call);
  expect(metrics).toContain('vouchsafe_member_connection{home="member",part="chain",state="down"} 1');
  expect(metrics).not.toMatch(/state="working"} 1|last_answer_timestamp_seconds\{/);
  await expect.poll(() => log.join('\n'), patience).toContain(net.authority.place);

  await stop();
  const restarted = await start();
  await restarted.begin();
  expect(await restarted.call('identity.get', {})).toMatchObject({ state: 'sending', unsent: typed });
  net.allowAll();
  await expect.poll(() => restarted.call('identity.get', {}), patience).toMatchObject({ state: 'pending', problem: null });
  await expect.poll(() => restarted.call('network.status', {}), patience).toMatchObject({ online: true, connection: { state: 'working' } });
  expect(await restarted.call('network.verification', {})).not.toHaveProperty('isIdle');
});

test("a service's last response stops counting as proof of a connection when it is old, and after a restart", async () => {
  const { call, member } = await start();
  await expect.poll(() => call('network.connection', {}), patience).toMatchObject({ state: 'working' });
  net.dropAll();
  skippedMs = 150_000;
  expect(member.openHome.connection.view().state).toBe('unknown');
  expect(await call('network.freshness', {})).toMatchObject({ state: 'unknown', checkedAtMs: expect.any(Number) });
  expect(await call('network.verification', {})).toHaveProperty('isIdle');
  await stop();
  skippedMs = 0;
  const restarted = await start();
  expect(await restarted.call('network.freshness', {})).toMatchObject({ state: 'unknown', checkedAtMs: expect.any(Number) });
  expect(restarted.member.openHome.connection.view()).toMatchObject({ state: 'unknown', chain: { answeredAtMs: null } });
});

test('`status` reports the one port that the firewall blocks', async () => {
  const [wall] = net.storage as [Firewall];
  expect(await memberAt(home, run).cli('status')).toMatchObject({
    chain: 'current',
    connection: { state: 'working' },
    connectionTest: { passed: true },
  });
  wall.drop();
  expect((await memberAt(home, run).cli('status')).connection).toMatchObject({
    state: 'impaired',
    chain: { state: 'working' },
    storage: { state: 'limited', failing: [wall.place] },
  });
  const { code, output } = await vouchsafe(['status', '--home', home], run);
  expect([code, output]).toEqual([0, expect.stringContaining(`No storage node answers at ${wall.place}.`)]);
});

test('`status` and `join` print the same advice for the IT department, and `join` still creates a home', async () => {
  const file = join(folder, 'valley.json');
  writeFileSync(file, net.networkFile);
  net.authority.drop();
  const [status, joined] = await Promise.all([
    vouchsafe(['status', '--home', home], run),
    vouchsafe(['join', '--network', file, '--name', 'Bea', '--home', join(folder, 'newcomer')], run),
  ]);
  const sentence = `"Please allow outgoing TCP connections from my computer to ${net.authority.place}, or tell me which web proxy to use."`;
  expect(status.output).toMatch(/connection test +failed \(blocked-port\)/);
  expect(status.output).toContain(sentence);
  expect(joined.errors).toContain(sentence);
  expect(joined.errors).toContain('application is saved');
  expect(joined.output).toContain('Write these 24 words down');
});

test('a member takes a new network file while the old addresses are silent, and refuses a forged, older or foreign one', async () => {
  const moved = JSON.parse(readFileSync(join(folder, 'network', 'network.json'), 'utf8')).network;
  const old = JSON.parse(net.networkFile).network;
  const path = join(folder, 'given.json');
  const give = (change: object, key = operatorKey) => {
    writeFileSync(path, signNetworkFile({ ...moved, serial: old.serial + 1, ...change }, key));
    return path;
  };
  net.dropAll();
  const { call } = await start();
  const refusals = [
    ['NETWORK_FILE_NOT_APPROVED', {}, new Uint8Array(32).fill(8)],
    ['NETWORK_FILE_NOT_APPROVED', { serial: old.serial }],
    ['NETWORK_FILE_FOREIGN', { pkg: { ...moved.pkg, parametersHash: repeated('ab', 32) } }],
  ] as const;
  for (const [code, change, key] of refusals)
    await expect(call('network.useFile', { path: give(change, key) })).rejects.toMatchObject({ code });
  expect(readFileSync(join(home, 'network.json'), 'utf8')).toBe(net.networkFile);
  await stop();

  const member = memberAt(home, run);
  expect(await member.cli('network', 'use', give({}))).toMatchObject({ name: 'Valley', serial: old.serial + 1 });
  expect(await member.cli('network', 'use', path)).toMatchObject({ serial: old.serial + 1 });
  const { code, errors } = await vouchsafe(['network', 'use', give({ serial: old.serial }), '--home', home], run);
  expect([code, errors]).toEqual([1, expect.stringContaining('older than yours')]);
  expect(await member.cli('status')).toMatchObject({ chain: 'current', connection: { state: 'working' } });
});
