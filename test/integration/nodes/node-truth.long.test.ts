/** Four real nodes get a wrong clock, a full storage node, restores and a jump. Their status must say what they can do. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { endpointHome } from '../../../core/network/company/node-folder.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { ValidatorClient } from '../../../core/platform/chain/validators/validator-client.ts';
import { confirmClock } from '../../../core/platform/hosting/clock-jumps.ts';
import { readServiceDescription } from '../../../core/platform/hosting/service-description.ts';
import { systemClock, systemTimers } from '../../../core/platform/system/system-clock.ts';
import { startService } from '../../../core/program/launch/service-home.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { nodePassphrase, startTestNode } from '../../kit/nodes/nodes.ts';

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;
/** The first yes needs three copies of the proving keys, and all nodes share this process. */
const patience = { timeout: 240_000, interval: 2000 };
const folder = mkdtempSync(join(tmpdir(), 'node-truth-'));

type Company = Awaited<ReturnType<typeof start>>;
let alder: Company;
let birch: Company;
let cedar: Company;
let dogwood: Company;
const all = () => [alder, birch, cedar, dogwood];

async function start(name: string, home = join(folder, name)) {
  const time = { aheadMs: 0 };
  const clock = { ...systemClock, nowMs: () => Date.now() + time.aheadMs };
  const node = await startTestNode(folder, name, { home }, { clock, timers: systemTimers }, { host: '127.0.0.1', port: 0 });
  const url = `http://127.0.0.1:${(await readServiceDescription(join(home, endpointHome))).listen.port}`;
  return { ...node, time, clock, url, validator: new ValidatorClient(url, 30_000) };
}

async function run({ home }: { home: string }, ...args: string[]) {
  const { code, output, errors } = await vouchsafe([...args, '--home', home, '--json'], { passphrase: nodePassphrase });
  expect(code, output + errors).toBe(0);
  return JSON.parse(output);
}

const status = () => expect.poll(() => run(alder, 'node', 'status'), patience);
const voting = ({ validator }: Company) => expect.poll(() => validator.status(), patience);
const finding = (code: string, company?: string) =>
  expect.arrayContaining([expect.objectContaining({ code, ...(company && { company }) })]);
const metrics = () => expect.poll(readMetrics, patience);

/** Returns the highest value of each gauge on the four pages of Alder's last start. A finding is named by its code and company. */
async function readMetrics(): Promise<Record<string, number>> {
  const values: Record<string, number> = {};
  for (const { data } of alder.events.filter(({ event }) => event === 'metrics').slice(-4)) {
    const page = await (await fetch(String(data?.url))).text();
    for (const [, gauge = '', labels = '', value] of page.matchAll(/^vouchsafe_(\w+)\{(.*)\} (\S+)$/gm)) {
      const name = gauge === 'finding' ? labels.replace(/.*code="(.*?)".*company="(.*?)".*/, '$1 $2') : gauge;
      values[name] = Math.max(values[name] ?? Number.NEGATIVE_INFINITY, Number(value));
    }
  }
  return values;
}

async function untilWell(): Promise<void> {
  await status().toMatchObject({ trading: 'possible', switchOff: { answer: 'for-now' } });
  await metrics().toMatchObject({ trading_possible: 1, tolerates_company_failure: 1, spare_validators: 3, spare_storage_nodes: 1 });
}

/** Sends a transaction to Alder. Returns a function that waits for its block. */
async function transact(): Promise<() => Promise<void>> {
  const { chainId } = await alder.validator.genesis();
  const send = (method: string, value: unknown) => {
    const provider = new ChainProvider([alder.url], chainId);
    return provider.send(method, [value]).finally(() => provider.destroy());
  };
  const wallet = Wallet.createRandom();
  const signed = await wallet.signTransaction({ chainId, to: wallet.address, gasLimit: 21_000, type: 2 });
  const hash = await send('eth_sendRawTransaction', signed);
  return async () => await expect.poll(() => send('eth_getTransactionReceipt', hash), patience).not.toBeNull();
}
const makeBlock = async () => (await transact())();

beforeAll(async () => {
  alder = await start('Alder');
  birch = await start('Birch');
  cedar = await start('Cedar');
  dogwood = await start('Dogwood');
  const found = ['node', 'found', birch.address, cedar.address, dogwood.address];
  const { id } = await run(alder, ...found, '--no-wait');
  for (const node of [birch, cedar, dogwood]) await vi.waitFor(() => run(node, 'authorities', 'approve', id), patience);
  await run(alder, ...found);
});
afterAll(async () => {
  await Promise.all(all().map((node) => node.stop()));
  rmSync(folder, { recursive: true });
});

test('a storage node that refuses every file does not count as working', async () => {
  await untilWell();
  const setQuota = (total: string) => vouchsafe(['storage-node', 'quota', '--total', total, '--home', join(cedar.home, 'proxy-1')]);
  expect(await setQuota('1MB')).toMatchObject({ code: 0 });
  await status().toMatchObject({ switchOff: { answer: 'no' }, findings: finding('storage-full', 'Cedar') });
  await metrics().toMatchObject({ trading_possible: 1, tolerates_company_failure: 0, spare_storage_nodes: 0, 'storage-full Cedar': 1 });
  await setQuota('100GB');
  await untilWell();
});

test('a company whose clock is an hour fast does not count as working', async () => {
  cedar.time.aheadMs = HOUR_MS;
  await status().toMatchObject({ trading: 'possible', switchOff: { answer: 'no' }, findings: finding('clock', 'Cedar') });
  await metrics().toMatchObject({ trading_possible: 1, tolerates_company_failure: 0, spare_validators: 1, 'clock Cedar': 1 });
  const { view } = await alder.validator.status();
  await birch.stop();
  const untilFinal = await transact();
  await status().toMatchObject({ trading: 'stopped', findings: finding('no-blocks') });
  await metrics().toMatchObject({ trading_possible: 0, spare_validators: -1 });
  expect((await readMetrics()).transaction_wait_seconds).toBeGreaterThan(0);
  // The next test needs validators that hold each other's VIEW-CHANGEs.
  await voting(alder).toSatisfy((now) => now.view > view && now.waitingMs > 0);
  cedar.time.aheadMs = 0;
  await untilFinal();
  await birch.start();
  await untilWell();
});

test('two restored companies wait until the others have restarted', async () => {
  const secret = join(folder, 'backup-passphrase');
  writeFileSync(secret, 'the passphrase of a backup', { mode: 0o600 });
  const restored = ({ home }: Company) => `${home}-restored`;
  for (const node of [cedar, dogwood]) {
    const backup = [`${node.home}.backup`, '--backup-passphrase-file', secret];
    await run(node, 'backup', 'save', ...backup, '--no-ciphertexts');
    await run({ home: restored(node) }, 'backup', 'restore', ...backup, '--same-validators');
  }
  const twin = startService(join(restored(cedar), endpointHome), cedar.lock, () => undefined);
  await expect(twin).rejects.toMatchObject({ code: 'VALIDATOR_RUNS_TWICE' });
  await makeBlock();
  await Promise.all([cedar, dogwood].map((node) => node.stop()));

  cedar = await start('Cedar', restored(cedar));
  dogwood = await start('Dogwood', restored(dogwood));
  for (const { name, events } of [cedar, dogwood]) {
    await expect.poll(() => events.map(({ event }) => event), patience).toContain('restore-waiting');
    await status().toMatchObject({ trading: 'stopped', switchOff: { answer: 'no' }, findings: finding('cannot-vote', name) });
    await metrics().toMatchObject({ trading_possible: 0, spare_validators: -1, [`cannot-vote ${name}`]: 1 });
  }
  expect(JSON.stringify(await run(alder, 'node', 'status'))).toContain('every other company restarts its node');
  const untilFinal = await transact();
  for (const node of [alder, birch]) {
    await node.stop();
    await node.start();
  }
  await untilFinal();
  await untilWell();
  expect(all().flatMap(({ events }) => events.filter(({ event }) => event === 'misbehaviour'))).toEqual([]);
});

test('a restored company names the company that is gone, and makes blocks without it once its operator decides so', async () => {
  const backup = [join(folder, 'newer.backup'), '--backup-passphrase-file', join(folder, 'backup-passphrase')];
  await run(cedar, 'backup', 'save', ...backup, '--no-ciphertexts');
  const stopWaiting = (...flags: string[]) => vouchsafe(['node', 'stop-waiting', '--home', cedar.home, ...flags]);
  expect(await stopWaiting('--yes')).toMatchObject({ code: 0, output: expect.stringContaining('Nothing was changed.') });
  await Promise.all(all().map((node) => node.stop()));
  await Promise.all([alder, birch].map((node) => node.start()));
  const home = join(folder, 'Cedar-again');
  await run({ home }, 'backup', 'restore', ...backup, '--same-validators');
  cedar = await start('Cedar', home);
  const waiting = { company: 'Cedar', what: expect.stringMatching(/is recovering .* waits for Dogwood\.$/) };
  const findings = expect.arrayContaining([expect.objectContaining(waiting)]);
  await status().toMatchObject({ trading: 'stopped', switchOff: { answer: 'no' }, findings });

  const untilFinal = await transact();
  const { height } = await alder.validator.status();
  const refusal = async () => (await stopWaiting()).errors;
  await expect.poll(refusal, patience).toMatch(/wait for Dogwood\..*are lost.*different chain.*ANSWER_NEEDED/s);
  expect(await cedar.validator.status()).toMatchObject({ cannotVote: 'recovering', height });
  expect(JSON.parse((await stopWaiting('--yes', '--json')).output)).toEqual({ validators: 3 });
  await untilFinal();
  await status().toMatchObject({ trading: 'possible' });

  await dogwood.start();
  await untilWell();
  expect(all().flatMap(({ events }) => events.filter(({ event }) => event === 'misbehaviour'))).toEqual([]);
});

test("after a boot without the date, the others' clocks confirm it for a node's validators and storage nodes", async () => {
  Object.assign(cedar.clock, { bootId: () => 'without a battery', bootDate: () => 'unset' });
  await voting(cedar).toMatchObject({ isDateUnset: false });
  const savedClocks = () => globSync('**/clock.json', { cwd: cedar.home }).map((file) => readFileSync(join(cedar.home, file), 'utf8'));
  const isConfirmed = (text: string) => /"without a battery".*"isDateUnset":false/.test(text);
  await expect.poll(() => new Set(savedClocks().map(isConfirmed)), patience).toEqual(new Set([true]));
});

test('after a clock jump, validators wait until their operator confirms it or a majority of the clocks agree', async () => {
  for (const node of [cedar, dogwood]) node.time.aheadMs = 2 * YEAR_MS;
  await voting(cedar).toMatchObject({ cannotVote: 'clock-jumped' });
  await status().toMatchObject({ trading: 'stopped', switchOff: { answer: 'no' } });
  await confirmClock(cedar.home, cedar.clock);
  await voting(cedar).toMatchObject({ cannotVote: null });
  await voting(dogwood).toMatchObject({ cannotVote: 'clock-jumped' });
  for (const node of all()) node.time.aheadMs = 2 * YEAR_MS;
  for (const node of all()) await voting(node).toMatchObject({ cannotVote: null });
  await makeBlock();
});

test('a member enrols on the chain that is two years ahead', async () => {
  for (const node of all()) node.time.aheadMs = 0;
  const ada = { home: join(folder, 'ada') };
  const { applicationId } = await run(ada, 'join', '--network', join(alder.home, 'network.json'), '--name', 'Ada');
  for (const { home } of [alder, birch, cedar]) {
    const { code, errors } = await vouchsafe(['member', 'approve', applicationId, '--network-home', home], { passphrase: nodePassphrase });
    expect(code, errors).toBe(0);
  }
  expect((await run(ada, 'identity', 'enrol', '--count', '1')).pseudonyms).toHaveLength(1);
  expect(JSON.stringify(alder.events)).toContain("the chain's time stands still until");
});
