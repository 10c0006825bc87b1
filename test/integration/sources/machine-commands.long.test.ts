/** Connects a broker and an OPC UA server by commands, and notes which processes load their libraries. */
import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { begin, type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork } from '../../kit/networks/trade-network.ts';
import { startBroker } from '../../kit/sources/broker.ts';
import { startOpcuaServer } from '../../kit/sources/opcua-server.ts';

const password = 'planted password 71c4';
let network: Awaited<ReturnType<typeof startTradeNetwork>>;
let home: string;
let run: Run;
let output = '';
const beside = (name: string) => join(home, '..', name);

beforeAll(async () => {
  network = await startTradeNetwork();
  home = network.owner.home;
  await network.owner.close();
  writeFileSync(
    beside('note-loads.cjs'),
    `const noted = new Set();
    require('node:module').registerHooks({ load(url, context, next) {
      const name = /node_modules\\/(mqtt|node-opcua|@bufbuild)[/-]/.exec(url)?.[1];
      if (name && !noted.has(name)) require('node:fs').appendFileSync(__dirname + '/loads', process.argv[1] + ' ' + name + '\\n');
      noted.add(name);
      return next(url, context);
    } });`,
  );
  run = { ...network.lock, environment: { NODE_OPTIONS: `--require ${JSON.stringify(beside('note-loads.cjs'))}` } };
});
afterAll(() => network.end());

/** The password follows the passphrase on the same file descriptor. */
async function source(args: readonly string[], typed?: string) {
  const secret = typed === undefined ? [] : ['--user', 'anna', '--password-fd', '3'];
  const ended = await vouchsafe(['source', ...args, ...secret, '--home', home], {
    ...run,
    passphrase: `${run.passphrase}\n${typed ?? ''}`,
  });
  output += ended.output + ended.errors;
  return ended;
}

async function json(args: readonly string[], typed?: string) {
  const { output, errors, code } = await source([...args, '--json'], typed);
  const result = JSON.parse(output);
  expect(code, errors).toBe('error' in result ? 1 : 0);
  return result;
}

async function shown(name: string, holds: (view: { state: string; readings: number }) => boolean) {
  for (; ; await delay(500)) {
    const view = await json(['show', name]);
    if (holds(view)) return view;
  }
}

test('a broker is browsed, watched and added without `run`', async () => {
  const broker = await startBroker({ login: { user: 'anna', password } });
  const sending = setInterval(() => void broker.publish('plant/oven', '{"heat":21.5}'), 200);
  onTestFinished(() => {
    clearInterval(sending);
    return broker.close();
  });
  const url = `${broker.url}/plant/#`;
  expect(await json(['add', 'oven', url], 'wrong')).toMatchObject({ error: { code: 'MACHINE_LOGIN_REFUSED' } });
  expect((await source(['add', 'oven', url.replace('//', `//anna:${password}@`)])).code).toBe(1);
  const found = (await json(['browse', url, '--wait', '2'], password)).find(({ series }: { series: unknown }) => series !== null);
  expect(found).toMatchObject({ value: '21.5' });
  expect(await json(['add', 'oven', url, '--pick', found.id], password)).toMatchObject({
    state: 'stopped',
    machine: { picks: [found.id] },
  });
  const lines = (await source(['watch', 'oven', '--seconds', '3', '--json'])).output.trim().split('\n');
  expect(JSON.parse(lines.at(-1) as string)).toMatchObject({ event: 'value', data: { id: found.id, value: '21.5' } });
  expect(await json(['change', 'oven', '--all', '--no-test'])).toMatchObject({ machine: { picks: [], hasPassword: true } });
  await json(['remove', 'oven']);
});

test('an OPC UA source keeps its readings when its password and certificate change', async () => {
  let server = await startOpcuaServer({ users: { anna: password } });
  const { id } = server.add('Press/Temperature', { value: 21.5, unit: '°C' });
  const program = begin(['run', '--home', home], run);
  onTestFinished(async () => {
    await program.end('SIGTERM');
    await server.stop();
  });
  await program.says('ready: ');
  const unconfirmed = await source(['browse', server.address], password);
  const printed = /SHA-256 {2}(\S+)/.exec(unconfirmed.errors)?.[1] as string;
  expect([unconfirmed.code, printed]).toEqual([1, new X509Certificate(server.certificate.certificate).fingerprint256]);
  const own = await json(['certificate', '--out', beside('own.der')]);
  expect(readFileSync(beside('own.der'))).toEqual(new X509Certificate(own.pem).raw);
  expect((await source(['browse', server.address, '--fingerprint', printed], password)).output).toContain(
    `Temperature  21.5 °C  --pick '${id}'`,
  );
  await json(['add', 'press', server.address, '--fingerprint', printed, '--pick', id], password);
  expect((await json(['browse', 'press'])).filter(({ series }: { series: unknown }) => series !== null)).toMatchObject([{ id }]);
  const { readings } = await shown('press', ({ readings }) => readings > 0);
  const watching = begin(['source', 'watch', 'press', '--home', home], run);
  await watching.says('21.5');
  await watching.end('SIGINT');
  expect(watching.exitCode()).toBe(0);

  await server.stop();
  server = await startOpcuaServer({ port: server.port, users: { anna: `${password} 2` } });
  server.add('Press/Temperature', { value: 22.5, unit: '°C' });
  await shown('press', ({ state }) => state === 'failed');
  expect(await json(['change', 'press'])).toMatchObject({ error: { code: 'MACHINE_CERTIFICATE_REFUSED' } });
  await json(['change', 'press', '--fingerprint', server.fingerprint], `${password} 2`);
  expect(await shown('press', (view) => view.readings > readings)).toMatchObject({ state: 'receiving', series: [{ last: '22.5' }] });
  expect((await json(['certificate'])).fingerprint).toBe(own.fingerprint);
  output += program.transcript();
});

test("a source's question suggests the command that resolves it, and the series continues under another topic", async () => {
  const broker = await startBroker();
  const sending = setInterval(() => {
    for (const topic of ['-yard/tank', '-yard/well']) void broker.publish(topic, '{"value":41.5,"quality":"K7"}');
    void broker.publish('hall/basin', '43.5');
  }, 500);
  const program = begin(['run', '--home', home], run);
  onTestFinished(async () => {
    clearInterval(sending);
    await program.end('SIGTERM');
    await broker.close();
  });
  await program.says('ready: ');
  const tank = () => json(['show', 'yard', 'tank.value']);
  const eventually = () => expect.poll(tank, { timeout: 90_000, interval: 1000 });
  await json(['add', 'yard', `${broker.url}/-yard/#`]);
  await eventually().toMatchObject({ problems: Array(2).fill({ isOpen: true, isStored: true }) });
  const suggested = async (word: string, label: string) =>
    new RegExp(`${label}: vouchsafe source (.*) --home`).exec((await source(['show', 'yard', word])).output)?.[1]?.split(' ') ?? [];
  await json(await suggested('well.value', 'Keep it as it is'));
  const rule = await suggested('tank', 'See the messages and choose');
  expect((await source(rule)).output).toMatch(/stored, but possibly wrong.*Fields: .*quality/s);
  const tried = await json([...rule, '--good', 'K7', '--dry-run']);
  expect([tried.saved, tried.messages[0].readings[0], tried.messages[0].inDoubt]).toMatchObject([false, { value: '41.5' }, []]);
  expect(await json(['rule', 'yard', '--for', 'typo', '--good', '1', '--wait', '1'])).toMatchObject({ error: { code: 'NO_MESSAGE_YET' } });
  await source([...rule, '--good', 'K7']);
  await eventually().toMatchObject({ obstacle: null, series: [{ last: '41.5' }], machine: { rules: [{ match: '-yard/tank' }] } });
  const series = '--series=-yard/tank.value';
  await json(['change', 'yard', '--address', `${broker.url}/hall/#`, '--client-id', 'reader', '--rebirth']);
  await expect.poll(() => json(['show', 'yard', 'basin']), { timeout: 90_000 }).toMatchObject({ series: [{ last: '43.5' }] });
  await json(['continue', 'yard', series, '--from', 'hall/basin']);
  await json(['rule', 'yard', '--for=-yard/tank', '--remove']);
  await eventually().toMatchObject({ series: [{ last: '43.5' }], machine: { rules: [], clientId: 'reader', rebirth: true } });
  expect((await source(['show', 'yard'])).output).toContain('is continued from hall/basin');
  expect((await source(['reset', 'yard', series])).code).not.toBe(0);
  expect((await source(['reset', 'yard', series, '--discard-readings'])).code).toBe(0);
});

test("only a source's process has loaded the libraries, and no output or file holds a secret", () => {
  const loads = readFileSync(beside('loads'), 'utf8').trim().split('\n');
  expect(loads.filter((line) => !basename(line).startsWith('source-process.js '))).toEqual([]);
  expect(loads.map((line) => line.split(' ').at(-1))).toEqual(expect.arrayContaining(['mqtt', 'node-opcua']));
  const files = readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const texts = [output, ...files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))];
  expect(texts.filter((text) => text.includes(password) || text.includes('PRIVATE KEY'))).toEqual([]);
});
