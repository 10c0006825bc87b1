/**
 * A maker hears of an overheating machine on the command line, through its webhook, and in a real Prometheus.
 * The tests build on each other. On Debian: apt-get install prometheus.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { fencedText, sectionText } from '../../kit/commands/manual-commands.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startWebhookServer } from '../../kit/services/webhook-server.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 150_000, interval: 2000 };
const machine = 'Acme/press1';
const displayName = 'Hall "2" \\ @all';
let fleet: ChannelFleet;

const command = (name: string, ...args: string[]) => fleet.maker.cli('fleet', name, 'presses', ...args);
const alarms = () => command('alarms', '--all');

async function restart(...options: string[]): Promise<void> {
  await fleet.maker.stop();
  await fleet.maker.start(...options);
}

beforeAll(async () => {
  fleet = await startChannelFleet();
});
afterAll(() => fleet.scene.end());

test('an alarm is posted once, despite a failing webhook and a restart, and with values only on request', async () => {
  const { maker, scene } = fleet;
  const hook = await startWebhookServer();
  const posted = () => hook.changes().filter(({ kind }) => kind === 'machine');
  writeFileSync(scene.at('url'), hook.url);
  await maker.cli('webhook', 'set', '--url-file', scene.at('url'));
  hook.status = 503;
  await fleet.send(1, 111.25);
  await fleet.send(1, 70, 60);
  await fleet.supply();
  await expect.poll(alarms, patiently).toMatchObject([{ machine, kind: 'high', limit: 110, worst: { value: 111.25 } }]);
  await expect.poll(() => hook.requests, patiently).toBeGreaterThan(1);
  const [{ alarmId }] = (await maker.cli('status')).alarms;
  expect(await command('acknowledge', alarmId)).toMatchObject({ acknowledged: 1 });
  await command('describe', machine, '--display-name', displayName, '--model', 'HP-400');
  await maker.stop();
  hook.status = 200;
  await maker.start();
  await expect.poll(posted, patiently).toMatchObject([{ state: 'alarm', alarms: [{ alarmId, column: 'heat' }] }]);
  expect(JSON.stringify(hook.posts)).not.toContain('111.25');
  expect(await command('alarms')).toEqual([]);

  await maker.cli('webhook', 'values', '--on');
  expect(await command('limits', '--machine', machine, '--set', 'heat=50..110')).toMatchObject([{ low: 50, origin: 'machine' }]);
  await sendLines(fleet.source, `press1 t=30.5 ${Math.floor(Date.now() / 1000) - 20}`);
  await expect.poll(posted, patiently).toMatchObject([{}, { alarms: [{ displayName, kind: 'low', value: 30.5, end: null }] }]);
  expect(hook.posts.map(({ text }) => text).join()).toContain('(at)all');
  expect(await command('show')).toMatchObject({ openAlarms: 1, template: { promise: { between: [{ low: '0' }] } } });
  expect((await maker.run('status')).output).toMatch(/open since.*"heat" was 30.5 °C/);

  writeFileSync(scene.at('url'), `${hook.url}-other`);
  expect(await maker.cli('webhook', 'set', '--url-file', scene.at('url'))).not.toHaveProperty('withValues');
  await maker.cli('webhook', 'remove');
});

test('a revised hour with a worse value clears the acknowledgement', async () => {
  await fleet.send(1, 300, 30);
  await expect.poll(alarms, patiently).toMatchObject([{ kind: 'low' }, { worst: { value: 300 }, isAcknowledged: false }]);
});

test('wrong limits and ids are refused', async () => {
  await expect(command('limits', '--set', 'heat=9..1')).rejects.toThrow(/above its upper limit/);
  await expect(command('limits', '--set', 'heat=1..9', 'oil=..5')).rejects.toThrow(/no measurement/);
  await expect(command('limits', '--set', 'heat=hot')).rejects.toThrow(/--set takes/);
  await expect(command('acknowledge', 'abc')).rejects.toThrow(/no alarm/);
  expect(await command('limits')).toMatchObject([{ low: 0, high: 110, origin: 'template' }]);
});

test("Prometheus raises the example alert, and answers the manual's query if values are on", async () => {
  const port = await freePortsInARow(2);
  const scrape = async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  await restart('--metrics', `${port}`);
  expect(await scrape()).toMatch(/machine_alarms_open\{.*kind="low"\} 1/);
  expect(await scrape()).not.toMatch(/^vouchsafe_member_machine_(value|limit)/m);
  await restart('--metrics', `${port}`, '--metrics-values');
  expect(spawnSync('promtool', ['check', 'metrics'], { input: await scrape(), encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });

  const section = sectionText('docs/manual/fleets.md', 'Show a fleet in Prometheus and Grafana');
  const example = (language: string) => fencedText(section, language);
  const settings = fleet.scene.at('prometheus.yml');
  const rules = `rule_files: ["${resolve('resources/prometheus/alerts.yml')}"]`;
  writeFileSync(
    settings,
    ['global: { scrape_interval: 3s, evaluation_interval: 3s }', rules, example('yaml').replace('9470', `${port}`)].join('\n'),
  );
  const address = `127.0.0.1:${port + 1}`;
  const options = [`--config.file=${settings}`, `--storage.tsdb.path=${fleet.scene.at('tsdb')}`, `--web.listen-address=${address}`];
  const prometheus = spawn('prometheus', [...options, '--log.level=error'], { stdio: ['ignore', 'ignore', 'inherit'] });
  await once(prometheus, 'spawn');
  const closed = once(prometheus, 'close');
  onTestFinished(async () => {
    prometheus.kill();
    await closed;
  });

  const ask = (query: string) => async () => (await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`)).json();
  const answer = (value: string) => ({
    data: { result: [{ metric: { machine, name: displayName }, value: [expect.any(Number), value] }] },
  });
  await expect.poll(ask(example('promql').replace('temperature', 'heat')), patiently).toMatchObject(answer('30.5'));
  await expect.poll(ask('ALERTS{alertname="VouchsafeMachineAlarm",alertstate="firing"}'), patiently).toMatchObject(answer('1'));
});

test('status messages still end an alarm after the template has grown', async () => {
  await command('change', '--add-column', 'oil', '--unit', 'bar');
  await sendLines(fleet.source, `press1 t=72 ${Math.floor(Date.now() / 1000) - 20}`);
  await expect
    .poll(() => command('show'), patiently)
    .toMatchObject({ openAlarms: 0, machines: [{ latest: [{ title: 'heat', value: 72 }] }] });
});
