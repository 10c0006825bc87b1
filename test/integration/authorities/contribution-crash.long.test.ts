/**
 * Kills the command `ceremony contribute` and the ceremony's host at each step of a contribution, then repeats the command.
 * The ceremony is a rehearsal (a practice ceremony), on a tiny circuit. The tests run in order.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { findCeremony } from '../../../core/platform/ceremony/hosts.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { enableTinyCeremonies } from '../../kit/crypto/tiny-ceremony.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

const patiently = { timeout: 300_000, interval: 500 };
/** The command prints these texts as it works. During the last step, the host checks the upload. */
const steps = ['Downloading', 'Contributing', 'Uploading', 'Waiting for the host'];
const accepted: string[] = [];
let net: TradeNetwork;
let host: ReturnType<typeof begin>;
let member: string;

const contribute = () => ['ceremony', 'contribute', '--home', join(net.folder, member), '--name', member];
const ceremony = (home: string, ...args: string[]) => memberAt(join(net.folder, home), net.lock).cli('ceremony', ...args);
const contributors = async () => (await idleCeremony()).contributors.map(({ name }) => name);

function idleCeremony() {
  return vi.waitUntil(async () => {
    const found = await findCeremony(net.network);
    return found?.isWorking === false && found.open;
  }, patiently);
}

async function startHost(): Promise<void> {
  host = begin(['pkg', '--home', net.services.pkg], net.lock);
  await host.says('ready: ');
}

async function nextMember(): Promise<void> {
  member = `member-${accepted.length}`;
  await (await net.person(member, entityRoles.owner)).close();
}

/** Repeats the command and lets it finish. The member must then appear exactly once in the list of contributors. */
async function complete(): Promise<void> {
  const { code, output, errors } = await vouchsafe(contribute(), net.lock);
  expect(code, errors).toBe(0);
  accepted.push(member);
  expect(await contributors()).toEqual(accepted);
  expect(output).toContain(`Its code is ${(await idleCeremony()).contributors.at(-1)?.code}.`);
  expect(readdirSync(join(net.folder, member, 'ceremony'))).toEqual([]);
  await nextMember();
}

async function kill(victim: 'member' | 'host' | 'both', step: string): Promise<void> {
  const command = begin(contribute(), net.lock);
  await command.says(step);
  await Promise.all({ member: [command], host: [host], both: [command, host] }[victim].map((running) => running.end('SIGKILL')));
  if (victim === 'host') await vi.waitUntil(() => command.exitCode() !== null, patiently);
  if (victim !== 'member') await startHost();
  expect(command.transcript()).not.toContain('UNEXPECTED');
  // The host may have accepted the upload even if the member never received the response.
  if (command.exitCode() === 0 || (await contributors()).includes(member)) await complete();
  expect(await contributors()).toEqual(accepted);
}

beforeAll(async () => {
  net = await startTradeNetwork();
  await enableTinyCeremonies(net.folder);
  expect(await ceremony('network', 'begin', '--rehearsal')).toEqual({ phase: 1, rehearsal: true, contributors: [] });
  await nextMember();
  await net.stop(net.services.pkg);
  await startHost();
});
afterAll(async () => {
  await host.end('SIGTERM');
  await net.end();
});

test.each(steps)('phase 1 continues after the member’s command and the host are killed at "%s"', (step) => kill('both', step));

test('repeating the killed command completes the contribution to phase 1', () => complete());

test('the host prepares phase 2 although the operator’s command is killed', async () => {
  const command = begin(['ceremony', 'finish', '--home', join(net.folder, 'network')], net.lock);
  await command.says('Preparing phase 2');
  await command.end('SIGKILL');
  const state = () => net.withOperator((operator) => operator.ceremony.state());
  await expect.poll(state, { timeout: 600_000, interval: 1000 }).toMatchObject({ phase: 2 });
});

test('repeating a command that was killed while it computed the first keys completes the contribution to phase 2', async () => {
  await kill('member', 'Computing the first keys');
  await complete();
});

test.each(steps)('phase 2 continues after the host is killed at "%s"', (step) => kill('host', step));

// A failed attempt keeps its downloads, so the next tests need a new member.
test('repeating the failed command completes the contribution to phase 2', () => complete());

test.each(steps)('phase 2 continues after the member’s command is killed at "%s"', (step) => kill('member', step));

test('accepted contributions remain after the host is killed, and the keys are valid', async () => {
  await host.end('SIGKILL');
  await startHost();
  expect(await contributors()).toEqual(accepted);
  const open = { contributors: (await idleCeremony()).contributors };
  expect(await ceremony(accepted.at(-1) as string, 'check')).toMatchObject({ open });
});

test('a rehearsal replaces no proving keys', async () => {
  expect(await ceremony('network', 'finish')).toEqual({ outcome: 'rehearsed' });
  expect(await ceremony(accepted.at(-1) as string, 'check')).toMatchObject({ keys: { kind: 'development' }, open: null, dropped: false });
});
