/** A maker drafts a template from an example, and a newcomer supplies it at a terminal. The tests build on each other. */
import { existsSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { atTerminal } from '../../kit/commands/terminal-dialogue.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const firstSeconds = 3600 * (Math.floor(Date.now() / 3_600_000) - 10);
const patiently = { timeout: 120_000, interval: 500 };
const withoutExtremes = ['--without', 'Oil max', 'Oil min'];

let scene: ShareScene;
let maker: Person;
let acme: Person;
let code: string;

const fileOf = (name: string) => scene.at('out', `${name}.vouchsafe-invitation`);
const adding = (machine: string) => ['fleet', 'supply', 'presses', '--source', 'hall', '--machine', machine, '--yes'];
const rows = async () => (existsSync(scene.at('table')) ? rowsInTable(scene.at('table')) : []);

/** Adds a source with one minute of readings in °F. For five seconds, the oil has 200 °C, and the fault code is 404. */
async function addSource({ cli }: Pick<Person, 'cli'>): Promise<void> {
  const port = await freePortsInARow(1);
  const { token } = await cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`);
  const lines = ['press1', 'press2'].flatMap((name) =>
    Array.from({ length: 60 }, (_, second) => `${name} ${second < 5 ? 'oil=392,fault=404' : 'oil=158,fault=0'} ${firstSeconds + second}`),
  );
  await sendLines({ port, token }, lines.join('\n'));
}

beforeAll(async () => {
  scene = await startShareScene();
  maker = await scene.member('maker');
  acme = scene.personAt('acme');
  await maker.start();
});
afterAll(() => scene.end());

test('the maker sees the template from an example before it becomes permanent', async () => {
  writeFileSync(scene.at('press.csv'), 'time,Oil (°C),Fault\n2026-01-01T00:00:00Z,70.5,0\n2026-01-01T00:00:01Z,71.5,0\n');
  const create = ['fleet', 'create', 'presses', '--example', scene.at('press.csv'), '--between', 'Oil=0..110', '--into', scene.at('table')];
  expect((await maker.run(...create)).errors).toMatch(/Fault +state or code \(guessed\).*Oil max.*0 to 110.*--yes/s);
  expect((await maker.cli(...create, '--dry-run')).template.columns).toHaveLength(4);
  expect(await maker.cli('fleet', 'list')).toEqual([]);
  await maker.cli(...create, '--yes');
  ({ code } = await maker.cli(
    'fleet',
    'invite',
    'presses',
    'Acme',
    'Bolt',
    '--network-home',
    scene.at('network'),
    '--out',
    scene.at('out'),
  ));
});

test('joining says that it worked, and the used invitation points to restoring on a new computer', async () => {
  const first = await atTerminal(acme, ['fleet', 'supply', fileOf('Acme')], [code]);
  expect(first.screen).toMatch(/Oil max.*highest value.*You have joined the fleet "presses".*source add/s);
  const laptop = scene.personAt('laptop');
  const second = await atTerminal(laptop, ['fleet', 'supply', fileOf('Acme')], [code, '']);
  expect(second.screen).toMatch(/used already.*backup restore.*join --restore/s);
  expect(existsSync(laptop.home)).toBe(false);
});

test('the customer names the series and its unit once, and a short peak and a short code arrive', async () => {
  await makeOpeningCheap(acme.home, lock.passphrase);
  await acme.start();
  await addSource(acme);
  const { screen } = await atTerminal(acme, ['fleet', 'supply', 'presses', '--source', 'hall'], ['press1', 'yes', '', '', '', '°F', 'yes']);
  expect(screen).toMatch(/press1.oil \(last value: 158\).*Which machines.*measures in °F.*mean.*highest.*lowest.*Start sending.*joined/s);
  expect(screen).not.toContain('Is that right');
  await acme.cli('feed', 'change', 'press1 (presses)', '--grace', '1s');
  await maker.cli('fleet', 'customers', 'presses');
  await expect.poll(rows, patiently).toHaveLength(1);
  expect(await rows()).toMatchObject([{ Oil: expect.closeTo(80.8, 1), Oil_max: 200, Oil_min: 70, Fault: 404, template_check: 'outside' }]);
});

test('declined extremes stay declined until the customer names them', async () => {
  await acme.cli(...adding('press2'), ...withoutExtremes);
  await acme.cli('fleet', 'supplied', 'end', 'presses', 'press2');
  const wider = await acme.tries(...adding('press2'), '--columns', 'press2.oil=Oil max');
  expect(wider.error).toMatchObject({
    what: expect.stringContaining('highest value'),
    remedy: expect.stringContaining('--accept-changes'),
  });
  await acme.cli(...adding('press2'));
  const { machines } = await acme.cli('fleet', 'supplied', 'answer', 'presses', 'press2', '--columns', 'press2.oil=Oil max', '--yes');
  expect(machines[1].columns.slice(2)).toMatchObject([{ series: 'press2.oil', unit: '[degF]' }, { series: null }]);
});

test('a corrected unit covers the mean and both extremes', async () => {
  const correct = ['fleet', 'supplied', 'correct', 'presses', 'press1', '--past', '--yes', '--unit'];
  expect((await acme.tries(...correct, 'Oil max=°C')).error.what).toContain('one unit for "Oil"');
  await acme.cli(...correct, 'Oil=°C');
  await expect.poll(rows, patiently).toMatchObject([{ Oil: 177.5, Oil_max: 392, Oil_min: 158 }]);
});

test('a pause and a continued series say beforehand what they drop', async () => {
  const pause = await atTerminal(acme, ['fleet', 'supplied', 'pause', 'presses', 'press1'], ['no']);
  expect(pause.screen).toMatch(/drops all readings from .*:00.*Nothing was changed/s);
  const moved = await atTerminal(acme, ['source', 'continue', 'hall', '--series', 'press1.oil', '--from', 'press3.oil'], ['no']);
  expect(moved.screen).toMatch(/stays empty from .*Nothing was changed/s);
});
