/** A buyer collects several feeds in one table, from the command line (docs/operate/other-set-ups.md#fleets-from-templates). */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asyncBufferFromFile, parquetReadObjects } from 'hyparquet';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type CliMember, memberAt } from '../../kit/commands/cli-member.ts';
import { type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const HOUR_MS = 3_600_000;
const firstHour = Math.floor(Date.now() / HOUR_MS) - 10;
const startOf = (hour: number) => new Date((firstHour + hour) * HOUR_MS);
const from = ['--from', startOf(0).toISOString()];
const patiently = { timeout: 300_000, interval: 500 };

let net: TradeNetwork;
let owner: CliMember;
let buyer: CliMember;
let selling: Service;
let buying: Service;
let source: InfluxSource;
let first: string;

const at = (name: string) => join(net.folder, name);
const run = ({ home }: CliMember) => serve(['run', '--home', home], 1, net.lock);
const send = (press: string, hour: number, heat: number) => sendLines(source, `${press} heat=${heat} ${startOf(hour).getTime() / 1000}`);

beforeAll(async () => {
  net = await startTradeNetwork();
  await Promise.all([net.owner.close(), net.buyer.close()]);
  owner = memberAt(net.owner.home, net.lock);
  buyer = memberAt(net.buyer.home, net.lock);
  [selling, buying] = await Promise.all([run(owner), run(buyer)]);
  const port = await freePortsInARow(1);
  source = { port, token: (await owner.cli('source', 'add', 'plant', `influx://127.0.0.1:${port}`)).token };
});
afterAll(async () => {
  await Promise.all([selling.stop(), buying.stop()]);
  await net.end();
});

async function addFeed(press: string, ...options: string[]): Promise<string> {
  const common = ['--source', 'plant', '--columns', `${press}.heat=heat`, '--grace', '1s', '--price', '0.5', ...from];
  return (await owner.cli('feed', 'add', press, ...common, ...options)).link;
}
const byHand = (unit: string, range: string) => [
  '--unit',
  `heat=${unit}`,
  '--between',
  `heat=${range}`,
  '--period',
  '1h',
  '--check-on-delivery',
];
const byTemplate = () => ['--template', at('presses.json'), '--unit', 'heat=°C', '--yes'];

async function refusal(...args: string[]) {
  const { code, output } = await vouchsafe([...args, '--json', '--home', buyer.home], net.lock);
  expect(code).toBe(1);
  return JSON.parse(output).error;
}

async function rowsIn(...files: string[]): Promise<string[]> {
  const rows = await Promise.all(files.map(async (file) => parquetReadObjects({ file: await asyncBufferFromFile(file) })));
  return rows
    .flat()
    .map((row) => Object.values(row))
    .map(([time, machine, heat]) => `${machine} ${time / HOUR_MS - firstHour} ${heat}`)
    .sort();
}

/** These tables are too small for a compaction, so all their files count. */
function rowsOf(table: string): Promise<string[]> {
  const names = readdirSync(at(table)).filter((name) => /^[^.].*\.parquet$/.test(name));
  return rowsIn(...names.map((name) => join(at(table), name)));
}

async function machine(name: string) {
  const { machines } = await buyer.cli('fleet', 'show', 'presses');
  return machines.find((each: { name: string }) => each.name === name);
}

test('a fleet takes over a subscription with its past deliveries', async () => {
  await send('a', 0, 20.5);
  first = await addFeed('a', ...byHand('°C', '0..100'));
  const limits = ['--budget', '1', ...from, '--until', startOf(100).toISOString()];
  const { subscriptionId } = await buyer.cli('subscription', 'add', first, ...limits, '--into', at('single'));
  await expect.poll(() => rowsOf('single'), patiently).toHaveLength(1);

  const create = ['fleet', 'create', 'presses', '--like', first, '--into', at('presses'), '--out', at('presses.json')];
  const created = await buyer.cli(...create);
  expect(created).toMatchObject({ compact: true, machines: [], template: { columns: [{ title: 'heat', unit: 'Cel' }] } });
  expect(await buyer.cli(...create)).toEqual(created);
  expect(await buyer.cli('fleet', 'add', 'presses', first, '--as', 'SN-17')).toMatchObject({ subscriptionId, paid: 1 });
  await send('a', 1, 21);
  await expect.poll(() => rowsOf('presses'), patiently).toEqual(['SN-17 0 20.5', 'SN-17 1 21']);
  expect(await rowsOf('single')).toHaveLength(1);
  expect(await refusal('subscription', 'change', subscriptionId, '--into', at('other'))).toMatchObject({ code: 'SUBSCRIPTION_IN_FLEET' });
});

test('refuses a different unit, or a name, feed or table that is already in use, and buys nothing', async () => {
  await send('f', 0, 70);
  const add = (link: string, name: string) => refusal('fleet', 'add', 'presses', link, '--as', name, '--budget', '5');
  expect(await add(await addFeed('f', ...byHand('°F', '0..100')), 'SN-20')).toMatchObject({
    code: 'FEED_DOES_NOT_FIT',
    what: 'The column "heat" has numbers in °F, but the template has numbers in °C.',
  });
  expect(await add(first, 'SN-21')).toMatchObject({ code: 'MACHINE_EXISTS' });
  expect(await buyer.cli('subscription', 'list')).toHaveLength(1);

  const create = (name: string, table: string, ...more: string[]) =>
    refusal('fleet', 'create', name, '--like', first, '--into', at(table), ...more);
  expect(await create('Presses', 'other')).toMatchObject({ code: 'FLEET_EXISTS' });
  expect(await create('other', 'presses')).toMatchObject({ code: 'DESTINATION_INVALID' });
  expect(await create('other', 'other.csv')).toMatchObject({ code: 'DESTINATION_INVALID' });
  expect(await create('other', 'single')).toMatchObject({ code: 'FOLDER_HOLDS_OTHER_DATA' });
  writeFileSync(at('notes.json'), '{}');
  expect(await create('other', 'other', '--out', at('notes.json'))).toMatchObject({ code: 'ARGUMENT_INVALID' });
  expect(await buyer.cli('fleet', 'list')).toHaveLength(1);
});

const delivered = ['=SN/18 0 30', 'SN-17 0 20.5', 'SN-17 1 21', 'SN-19 0 40.25'];

test('machines join by link and by invitation, while another has used up its budget', async () => {
  await Promise.all([send('a', 2, 22), send('b', 0, 30), send('c', 0, 40.25)]);
  await buyer.cli('fleet', 'add', 'presses', await addFeed('b', ...byTemplate()), '--as', '=SN/18', '--budget', '5', ...from);
  await addFeed('c', ...byTemplate());
  const share = ['share', 'add', 'c', '--with', 'maker', '--price', '0', '--past', '--out', at('c.vouchsafe-share')];
  expect(await owner.cli(...share, '--public-conditions')).toMatchObject({ sealed: true });
  const { code } = await buyer.cli('fleet', 'add', 'presses', at('c.vouchsafe-share'), '--as', 'SN-19');
  await expect.poll(() => owner.cli('share', 'confirm', 'maker', '--code', code), patiently).toMatchObject({ state: 'active' });

  await expect.poll(() => rowsOf('presses'), patiently).toEqual(delivered);
  expect(await buyer.cli('fleet', 'show', 'presses')).toMatchObject({
    paid: 4,
    spent: '1.5',
    budget: '6',
    needAttention: 1,
    machines: [
      { name: 'SN-17', health: { cause: 'used-up' }, spent: '1', budgetLeft: '0', lastDelivery: startOf(2).toISOString() },
      // The hour can change while the test runs.
      { name: '=SN/18', health: { state: 'working' }, budgetLeft: '4.5', coverage: expect.toBeOneOf([11.1, 10]) },
      { name: 'SN-19', spent: '0', budgetLeft: null, code: null, sealedCode: code },
    ],
  });
});

test('exports chosen machines and times, and keeps names as text', async () => {
  expect(await buyer.cli('fleet', 'export', 'presses', at('all.parquet'))).toMatchObject({ periods: 4, warnings: [] });
  expect(await rowsIn(at('all.parquet'))).toEqual(delivered);
  await buyer.cli('fleet', 'export', 'presses', at('some.csv'), '--until', startOf(1).toISOString(), '--machines', 'sn-17', '=SN/18');
  const lines = readFileSync(at('some.csv'), 'utf8').trim().split('\n');
  expect(lines).toEqual([
    expect.stringContaining(',machine,heat'),
    expect.stringMatching(/,SN-17,20.5$/),
    expect.stringContaining(' =SN/18'),
  ]);
});

test('refuses a version with weaker conditions', async () => {
  const { version } = await owner.cli('feed', 'change', 'a', '--between', 'heat=0..900');
  const { subscriptionId } = await machine('SN-17');
  expect(await refusal('subscription', 'accept', subscriptionId, String(version))).toMatchObject({ code: 'FEED_DOES_NOT_FIT' });
});

test('a machine keeps its name when its feed is replaced, but not the periods bought under weaker conditions', async () => {
  await send('d', 3, 500);
  const link = await addFeed('d', ...byHand('°C', '0..900'));
  const { subscriptionId } = await buyer.cli('subscription', 'add', link, '--budget', '5', ...from, '--until', startOf(99).toISOString());
  await expect.poll(() => buyer.cli('subscription', 'show', subscriptionId), patiently).toMatchObject({ paid: 1 });
  const { version } = await owner.cli('feed', 'change', 'd', '--between', 'heat=0..100');
  await buyer.cli('subscription', 'accept', subscriptionId, String(version));

  const add = ['fleet', 'add', 'presses', link, '--as', 'sn-17'];
  expect(await refusal(...add, '--replace')).toMatchObject({ code: 'MACHINE_EXISTS' });
  await buyer.cli('fleet', 'remove', 'presses', 'SN-17');
  expect(await refusal(...add)).toMatchObject({ code: 'MACHINE_EXISTS' });
  await buyer.cli(...add, '--replace');
  await send('d', 4, 24);
  await expect.poll(() => rowsOf('presses'), patiently).toEqual([...delivered, 'SN-17 4 24'].sort());
  await expect
    .poll(() => machine('SN-17'), patiently)
    .toMatchObject({ paid: 4, notInTable: 1, needsAttention: true, warnings: [expect.stringContaining('stays between 0 and 100')] });

  // The table has the hours 0 and 1 of the earlier feed. The new one has skipped hour 2.
  expect(await buyer.cli('subscription', 'show', subscriptionId)).toMatchObject({ from: startOf(2).toISOString() });
  const { findings, lastArrival } = await machine('SN-17');
  expect(findings).toMatchObject([{ kind: 'skipped', start: startOf(2).toISOString(), count: 1, needsAttention: true }]);
  expect(new Date(lastArrival) > startOf(9)).toBe(true);
});

test("the view of a machine shows the table's periods from all feeds of that machine", async () => {
  const view = ['view', 'fleet', 'presses'];
  expect(await buyer.cli(...view, '--series', 'heat')).toMatchObject({
    until: startOf(5).toISOString(),
    series: [
      { machine: '=SN/18', count: 1, greatest: 30 },
      { machine: 'SN-17', count: 3, least: 20.5, greatest: 24 },
      { machine: 'SN-19', count: 1, greatest: 40.25 },
    ],
    warnings: [],
  });
  expect(await buyer.cli(...view, '--machines', 'sn-17', '--rows', '1')).toMatchObject({ totalRows: 3 });
  expect(await refusal(...view, '--machines', 'SN-99')).toMatchObject({ code: 'MACHINE_UNKNOWN' });
  expect(await refusal(...view, '--rows', '1')).toMatchObject({ code: 'ARGUMENT_INVALID' });
});

test('exports the periods of all accepted versions without the storage nodes, after a restart', async () => {
  await buying.stop();
  for (const proxy of net.services.proxies) await net.stop(proxy);
  const { warnings } = await buyer.cli('fleet', 'export', 'presses', at('offline.parquet'));
  expect(warnings).toEqual([expect.stringContaining('stays between 0 and 100')]);
  expect(await rowsIn(at('offline.parquet'))).toEqual(await rowsOf('presses'));
  for (const proxy of net.services.proxies) await net.start(proxy);
  buying = await run(buyer);
});

test('writes a lost table again after a restart, and fills a new one', async () => {
  const rows = await rowsOf('presses');
  await buying.stop();
  rmSync(at('presses'), { recursive: true });
  expect(await machine('SN-19')).toMatchObject({ notInTable: 1, health: { cause: 'not-running' } });
  buying = await run(buyer);
  await expect.poll(() => rowsOf('presses'), patiently).toEqual(rows);
  expect(await buyer.cli('fleet', 'change', 'presses', '--into', at('moved'))).toMatchObject({ compact: true });
  await expect.poll(() => rowsOf('moved'), patiently).toEqual(rows);
});

test('dissolving a fleet gives a subscription its own table back, and recreating the fleet continues the fleet table', async () => {
  const rows = await rowsOf('moved');
  const { listingId } = await machine('=SN/18');
  await buyer.cli('fleet', 'template', 'presses', '--out', at('again.json'));
  await buyer.cli('fleet', 'dissolve', 'presses');
  await expect.poll(() => rowsOf('single'), patiently).toHaveLength(2);

  await buyer.cli('fleet', 'create', 'presses', '--template', at('again.json'), '--into', at('moved'));
  expect(await refusal('fleet', 'add', 'presses', listingId, '--as', 'SN-18')).toMatchObject({ code: 'MACHINE_EXISTS' });
  await buyer.cli('fleet', 'add', 'presses', listingId, '--as', '=SN/18');
  await send('b', 5, 35);
  await expect.poll(() => rowsOf('moved'), patiently).toEqual([...rows, '=SN/18 5 35'].sort());
});

test('adds a column to the same table, which a fleet from the new template continues', async () => {
  const before = await rowsInTable(at('moved'));
  const change = ['fleet', 'change', 'presses', '--add-column', 'oil', '--unit', '°C'];
  const columns = [{ title: 'heat' }, { title: 'oil', unit: 'Cel', optional: true }];
  expect(await buyer.cli(...change)).toMatchObject({ template: { columns }, machines: [{ absentColumns: ['oil'] }] });
  expect(await buyer.cli(...change)).toMatchObject({ template: { columns } });
  expect(await refusal('fleet', 'change', 'presses', '--add-column', 'Heat')).toMatchObject({ code: 'FLEET_INVALID' });
  const create = (template: string) => buyer.cli('fleet', 'create', 'presses', '--template', at(template), '--into', at('moved'));
  expect(await create('again.json')).toMatchObject({ template: { columns } });

  const { listingId } = await machine('=SN/18');
  await buyer.cli('fleet', 'template', 'presses', '--out', at('wider.json'));
  await buyer.cli('fleet', 'dissolve', 'presses');
  await create('wider.json');
  await buyer.cli('fleet', 'add', 'presses', listingId, '--as', '=SN/18');
  await send('b', 6, 36);
  const added = { time: startOf(6), machine: '=SN/18', heat: 36, oil: null };
  await expect.poll(() => rowsInTable(at('moved')), patiently).toEqual([...before, added]);
});

test('the table, page, export and view mark a period as out of range, even if its feed promises no range', async () => {
  const template = JSON.parse(readFileSync(at('presses.json'), 'utf8'));
  const columns = [{ ...template.columns[0], optional: true }];
  writeFileSync(at('ovens.json'), JSON.stringify({ ...template, format: 'vouchsafe-template-2', columns }));
  await buyer.cli('fleet', 'create', 'ovens', '--template', at('ovens.json'), '--into', at('ovens'), '--check-columns');
  await Promise.all([send('e', 0, 99), send('e', 1, 131)]);
  await buyer.cli('fleet', 'add', 'ovens', await addFeed('e', ...byHand('°C', '0..900')), '--as', 'O-1', '--budget', '5', ...from);

  const why = expect.stringContaining('"heat" reached 131 °C');
  const rows = [
    { heat: 99, template_check: 'met', template_reason: null },
    { heat: 131, template_check: 'outside', template_reason: why },
  ];
  await expect.poll(() => rowsInTable(at('ovens')), patiently).toMatchObject(rows);
  await buying.stop();
  const findings = [{ kind: 'outside', start: startOf(1).toISOString(), why }];
  expect(await buyer.cli('fleet', 'show', 'ovens')).toMatchObject({ machines: [{ metTemplate: 1, needsAttention: true, findings }] });
  expect(await buyer.cli('view', 'fleet', 'ovens')).toMatchObject({ findings });
  await buyer.cli('fleet', 'export', 'ovens', at('ovens.csv'));
  expect(readFileSync(at('ovens.csv'), 'utf8')).toMatch(/,O-1,99,met,\s.*,O-1,131,outside,.*reached 131/s);

  rmSync(at('ovens'), { recursive: true });
  buying = await run(buyer);
  await expect.poll(() => rowsInTable(at('ovens')), patiently).toMatchObject(rows);
});

test('bought periods raise alarms, and a new limit applies to the latest one', async () => {
  const alarms = () => buyer.cli('fleet', 'alarms', 'ovens');
  expect(await alarms()).toMatchObject([{ machine: 'O-1', kind: 'high', worst: { value: 131 }, end: null }]);
  await buyer.cli('fleet', 'limits', 'ovens', '--set', 'heat=200..');
  const after = [
    { kind: 'low', limit: 200, end: null },
    { kind: 'high', end: expect.any(String) },
  ];
  await expect.poll(alarms, patiently).toMatchObject(after);
});
