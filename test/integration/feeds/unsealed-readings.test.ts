/** An owner is warned if the same readings are both sealed and unsealed, whichever comes first. */
import { copyFileSync, mkdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 1000 };
const firstHour = Math.floor(Date.now() / 3_600_000) - 20;
const timeOf = (hour: number) => new Date((firstHour + hour) * 3_600_000).toISOString();
const [early, late] = [
  ['--until', '2026-01-01T00:10Z'],
  ['--from', '2026-01-01T00:10Z'],
] as const;

let scene: ShareScene;
let plant: Person;
let files = 0;

const sharing = (data: string, ...options: string[]) => ['share', 'add', data, '--with', 'Maker', '--out', scene.at('file'), ...options];
const warningsOf = async (...args: string[]) => (await plant.run(...args, '--dry-run')).errors;
const stateOf = async (datasetId: string) => (await plant.cli('dataset', 'show', datasetId)).state;

async function importNew(name: string, ...options: string[]): Promise<string> {
  return (await plant.cli('dataset', 'import', writeReadings(scene.at(name), 20, ++files), ...options)).datasetId;
}

async function expectRefusal(sealed: string, args: string[]): Promise<void> {
  const { error } = await plant.tries(...args);
  expect(error, args.join(' ')).toMatchObject({ code: 'READINGS_SEALED', what: expect.stringContaining(`sealed share: "${sealed}".`) });
}

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  await plant.start();
});
afterAll(() => scene.end());

test('the plan of a sealed share names an overlapping upload, also after its deletion', async () => {
  const datasetId = await importNew('pump.csv');
  expect(await warningsOf(...sharing(datasetId))).toBe('');
  const part = await plant.cli('dataset', 'cut', datasetId, '--to', early[1], '--name', 'Morning');
  await plant.cli('dataset', 'publish', part.datasetId, '--no-proofs');
  await plant.cli('dataset', 'delete', part.datasetId);
  expect(await warningsOf(...sharing(datasetId))).toContain('uploaded without a seal too: "Morning".');
  expect(await warningsOf(...sharing(datasetId, ...late))).toBe('');
});

test('no step uploads the readings of an ended sealed share before the owner agrees', async () => {
  const datasetId = await importNew('press.csv');
  const { shareId, readers } = await plant.cli(...sharing(datasetId, ...early));
  expect(readers.text).not.toContain('without a seal');
  await plant.cli('share', 'end', shareId);
  const asked = ['--column', 'temperature', '--between', '0', '40', '--price', '1', '--check-on-delivery'];
  const { requestId } = await (await scene.member('buyer')).cli('request', 'publish', ...asked);
  const again = (await plant.cli('dataset', 'import', scene.at('press.csv'), '--name', 'Again')).datasetId;

  for (const words of [
    ['dataset', 'publish', datasetId],
    ['dataset', 'publish', again],
    ['listing', 'add', datasetId, '--price', '1'],
    ['offer', 'make', requestId, datasetId, '--only-asked'],
    sharing(datasetId, '--unsealed'),
    sharing(datasetId, '--price', '1'),
  ])
    await expectRefusal('press.csv', words);
  expect([await stateOf(datasetId), await plant.cli('offer', 'list')]).toEqual(['imported', []]);

  await plant.cli(...sharing(datasetId, '--unsealed', ...late));
  await plant.cli('offer', 'make', requestId, datasetId, '--only-asked', '--accept-unsealed');
  await plant.cli('listing', 'add', datasetId, '--price', '1', '--check-on-delivery', '--accept-unsealed');
  expect((await plant.share(shareId)).readers.text).toMatch(/also upload without a seal: .*"press.csv"/);

  // A new price sends no readings, but a preview does.
  const change = ['listing', 'add', datasetId, '--price', '2', '--check-on-delivery'];
  await plant.cli(...change);
  await expectRefusal('press.csv', [...change, '--preview', 'rows']);
});

test("a watched folder waits for the owner's consent before it uploads readings of a sealed share", async () => {
  const datasetId = await importNew('oven.csv', '--save-preset', 'Oven');
  await plant.cli(...sharing(datasetId));
  await plant.cli('dataset', 'delete', (await plant.cli('dataset', 'show', datasetId)).offerParts[0]);
  await plant.cli('dataset', 'discard', datasetId);
  mkdirSync(scene.at('watched'));
  await plant.cli('dataset', 'watch', 'start', scene.at('watched'), '--wait', '1', '--upload');
  copyFileSync(scene.at('oven.csv'), scene.at('watched', 'oven.csv'));

  const imported = async () => (await plant.cli('dataset', 'watch', 'show')).files[0]?.datasetId;
  await expect.poll(imported, patiently).toMatch(/^0x/);
  const waiting = await imported();
  await expect
    .poll(() => plant.cli('dataset', 'show', waiting), patiently)
    .toMatchObject({ state: 'imported', obstacle: { code: 'READINGS_SEALED' } });
  await plant.cli('dataset', 'publish', waiting, '--no-proofs', '--accept-unsealed');
  expect(await stateOf(waiting)).toBe('ready');
});

test('reusing the series of a sealed share needs the same consent for a feed, a share and a dataset', async () => {
  const port = await freePortsInARow(1);
  const { token } = await plant.cli('source', 'add', 'kiln', `influx://127.0.0.1:${port}`);
  const lines = [0, 1, 2, 3].map((hour) => `kiln heat=${hour},gas=${hour} ${Date.parse(timeOf(hour)) / 1000}`);
  await sendLines({ port, token }, lines.join('\n'));
  const heat = (...options: string[]) => sharing('source:kiln', '--columns', 'kiln.heat', ...options);
  const feed = (series: string) => ['feed', 'add', 'Sold', '--source', 'kiln', '--columns', series, '--period', '1h', '--price', '1'];
  const stretch = async (from: number, to: number) =>
    (await plant.cli('source', 'import', 'kiln', '--from', timeOf(from), '--to', timeOf(to))).datasetId;
  const { shareId } = await plant.cli(...heat('--from', timeOf(2)));

  expect((await plant.cli(...feed('kiln.heat'), '--dry-run')).warnings[0]).toContain('sealed share: "kiln"');
  await expectRefusal('kiln', feed('kiln.heat'));
  await expectRefusal('kiln', heat('--unsealed'));
  const overlapping = await stretch(1, 3);
  // The titles leave out the private part of the series' names, and the dataset still knows its series.
  expect(JSON.stringify((await plant.cli('dataset', 'show', overlapping)).columns)).toMatch(/^(?!.*kiln).*"Heat"/);
  await expectRefusal('kiln', ['dataset', 'publish', overlapping]);
  await plant.cli('dataset', 'publish', await stretch(0, 2), '--no-proofs');
  expect(await warningsOf(...heat('--from', timeOf(1)))).toContain('uploaded without a seal too: "kiln (');

  await plant.cli(...feed('kiln.gas'));
  const extend = ['feed', 'change', 'Sold', '--add-columns', 'kiln.heat'];
  await expectRefusal('kiln', extend);
  expect((await plant.share(shareId)).readers.text).not.toContain('without a seal');
  await plant.cli(...extend, '--accept-unsealed');
  await plant.cli('feed', 'end', 'Sold');
  expect((await plant.share(shareId)).readers.text).toContain('also upload without a seal: "Sold".');
  expect(await warningsOf(...heat('--from', timeOf(2)))).toContain('uploaded without a seal too: "Sold".');
});
