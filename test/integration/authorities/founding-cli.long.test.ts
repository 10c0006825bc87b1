/**
 * Follows the steps of docs/operate/other-set-ups.md#single-services, with three companies.
 * The companies run their own chain, and their services use HTTPS.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { begin, type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'founding-'));
const at = (name: string) => join(folder, name);
const run = { passphrase: 'the passphrase of every home' };
const services = new Map<string, Service>();
let messages = '';

async function json(line: string, home: string, status = 0) {
  const args = [...line.split(' '), line.startsWith('pkg ') ? '--network-home' : '--home', at(home), '--json'];
  const { code, output, errors } = await vouchsafe(args, /^authorities (list|node)/.test(line) ? {} : run);
  expect(code, `${line}: ${errors}`).toBe(status);
  messages = errors;
  return status === 0 ? JSON.parse(output) : undefined;
}

async function start(home: string, count = 1, command = ['network', 'start']): Promise<void> {
  await services.get(home)?.stop();
  services.set(home, await serve([...command, '--home', at(home)], count, run));
}

async function approve(home: string): Promise<void> {
  const proposals: { id: string; state: string }[] = await json('authorities approve', home);
  await json(`authorities approve ${proposals.find(({ state }) => state === 'waiting')?.id}`, home);
}

afterAll(async () => {
  await Promise.all([...services.values()].map((service) => service.stop()));
  rmSync(folder, { recursive: true, force: true });
});

test('founds a network although the command is killed twice', async () => {
  const addresses = [];
  for (const name of ['Birch', 'Cedar']) {
    addresses.push((await json(`authorities init --name ${name} --host localhost --port 0`, name)).address);
    await start(name);
  }
  const line = `network create --company Alder --host localhost --open --first-port 0 --founders ${addresses.join()}`;
  const killAt = async (text: string) => {
    const command = begin([...line.split(' '), '--home', at('Alder')], run);
    await command.says(text);
    await command.end('SIGKILL');
  };
  await killAt('Waiting for the approval of Birch, Cedar');
  await approve('Birch');
  await approve('Cedar');
  await killAt('made: dataRecords');
  await json(line, 'Alder');
  await start('Alder', 17);
  await expect.poll(() => json('authorities list', 'Birch'), { timeout: 120_000 }).toMatchObject({ threshold: 2, mayFail: 1 });
  expect(messages).toContain('vouchsafe authorities node');
});

test("enrols a member who uses an invited company's network file and is approved only by the two invited companies", async () => {
  const { applicationId } = await json(`join --network ${at('Cedar/network.json')} --name Ada`, 'Ada');
  for (const company of ['Birch', 'Cedar']) await json(`member approve ${applicationId}`, company);
  expect((await json('identity enrol --count 1', 'Ada')).pseudonyms).toHaveLength(1);
});

test("an authority can be set to use its own company's validator as its only source of chain data", async () => {
  const [port, rpcPort] = await freePorts(2);
  const { file } = await json(
    `validator init --network ${at('Birch/network.json')} --host localhost --port ${port} --rpc-port ${rpcPort}`,
    'node',
  );
  await start('node', 1, ['validator']);
  const { key } = (await json('network validators list', 'Birch')).at(-1);
  await json(`network validators replace ${key} ${file}`, 'Birch', 1);
  await approve('Cedar');
  // The new validator must first copy the chain.
  await vi.waitFor(() => json(`authorities node http://127.0.0.1:${rpcPort}`, 'Birch'), { timeout: 300_000, interval: 5000 });
  await start('Birch');
  expect(await json('authorities list', 'Birch')).toMatchObject({ mayFail: 1 });
  expect(messages).not.toContain('vouchsafe authorities node');
  await services.get('node')?.stop();
  expect((await json('authorities list', 'Cedar')).members).toMatchObject([{ answers: true }, { answers: false }, { answers: true }]);
});
