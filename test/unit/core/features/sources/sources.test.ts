/** Tests InfluxDB's write API and a folder, through a member's operations and the sources' real processes. */
import { appendFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { saveSources, storedSources } from '../../../../../core/features/sources/stored-sources.ts';
import { type SourceScene, sourceScene } from '../../../../kit/sources/source-scene.ts';

const S = Date.UTC(2024, 0, 20) / 1000;
const gzip = { 'content-encoding': 'gzip' };
let scene: SourceScene;
let press: Awaited<ReturnType<SourceScene['listener']>>;
beforeAll(async () => {
  scene = await sourceScene();
  press = await scene.listener('press');
}, 60_000);
afterAll(() => scene.close());

test('accepts plain and compressed writes in both InfluxDB API versions, and shows the readings', async () => {
  const arrived = new Promise((resolve) => scene.sources().onArrival(resolve));
  const basic = { authorization: `Basic ${Buffer.from(`any:${press.token}`).toString('base64')}` };
  const responses = [
    await press.write(`m,line=a t=21.5 ${S}\nm,line=a t=1 ${S + 1}`),
    await press.write(gzipSync(`m,line=a t=22.5 ${S + 1}000`), { ...gzip, ...basic }, '/write?db=x&precision=ms'),
    await fetch(`${press.url}/ping`),
  ];
  expect([responses.map(({ status }) => status), await arrived]).toEqual([[204, 204, 204], 'press']);
  expect(await scene.call('source.get', { name: 'press' })).toMatchObject({
    state: 'receiving',
    series: 1,
    readings: 3,
    firstMs: S * 1000,
  });
  expect((await scene.call('source.series', { name: 'press', search: 'M.T' })).items).toMatchObject([{ name: 'm.t a', last: '22.5' }]);
});

test('refuses bad requests with the status that Telegraf needs, and stores nothing of them', async () => {
  const line = `refused v=1 ${S}\n`;
  const huge = Buffer.alloc(17 * 2 ** 20, line);
  const responses = [
    await press.write(line, { authorization: 'Token wrong' }),
    await press.write(line, { authorization: '' }),
    await press.write(huge),
    await press.write(gzipSync(huge), gzip),
    await press.write(gzipSync(line).subarray(0, 25), gzip),
    await press.write(line, { 'content-encoding': 'br' }),
    await press.write(line, {}, '/write?precision=weeks'),
    await press.write(line, {}, '/query'),
    await press.write(Buffer.from(`refused v="\xff" ${S}`, 'latin1')),
  ];
  expect(responses.map(({ status }) => status)).toEqual([401, 401, 413, 413, 400, 415, 400, 403, 400]);
  expect(await scene.read('press', 'refused.v')).toEqual([]);
});

test('stores the valid readings of a write, and reports the invalid ones', async () => {
  const response = await press.write(
    `p,a=x v=1 ${S}\nnonsense\np,a=x v="on" ${S + 1}\np,b=x v=3 ${S + 2}\np,a=x v=4 9${S}\np,a=x v=NaN ${S}`,
  );
  expect([response.status, await response.text()]).toEqual([400, expect.stringMatching(/partial write: 1 readings stored.*clock.*line 2/)]);
  expect(await scene.read('press', 'p.v x')).toEqual([[S * 1000, '1']]);
  const { setAside } = await scene.call('source.get', { name: 'press' });
  expect(setAside.map(({ reason }) => english(reason)).join()).toMatch(/cannot be read.*another type.*other tags.*clock.*finite/);
});

test.each([
  ['opcua heat=70,Quality="OK (0x0)"', 'opcua heat=0,Quality="StatusBadSensorFailure (0x808C0000)"', 'opcua.heat'],
  ['classic value=70,quality=192i', 'classic value=0,quality=24i', 'classic.value'],
  ['flag heat=70,valid=t', 'flag heat=0,valid=false', 'flag.heat'],
  ['tagged,quality=Good heat=70', 'tagged,quality=Bad heat=0', 'tagged.heat'],
  ['own heat=70,heat_quality="Good"', 'own heat=0,heat_quality="Bad",fan=1', 'own.heat'],
])('stores %s, but not %s', async (good, bad, search) => {
  expect((await press.write(`${good} ${S}\n${bad} ${S + 1}`)).status).toBe(204);
  const { items } = await scene.call('source.series', { name: 'press', search });
  expect(items.filter(({ kind }) => kind === 'number')).toMatchObject([{ last: '70', readings: 1 }]);
  const { problems } = await scene.call('source.get', { name: 'press' });
  expect(problems.filter(({ series }) => series?.startsWith(search.split('.')[0] as string))).toMatchObject([
    { code: 'bad-quality', count: 1 },
  ]);
});

test("stores a machine's state, asks about an unknown quality, and follows the owner's rule", async () => {
  expect((await press.write(`saw rpm=0,status="error" ${S}\nhttp,code=404 value=5 ${S}`)).status).toBe(204);
  expect([await scene.read('press', 'saw.rpm'), await scene.read('press', 'http.value 404')].flat()).toHaveLength(2);
  const write = () => press.write(`tank value=41,quality="K7" ${S}\ntank value=0,quality="K8" ${S + 1}`);
  expect([(await write()).status, (await scene.read('press', 'tank.value')).length]).toEqual([204, 2]);
  const { problems } = await scene.call('source.get', { name: 'press' });
  expect(problems.filter(({ code }) => code === 'unclear-quality')).toMatchObject([
    { series: 'tank.value', isOpen: true, isStored: true, action: 'rule' },
  ]);
  await expect(scene.call('source.change', { name: 'press', rules: [{ match: '#', time: 't' }] })).rejects.toThrow('only the quality');
  await scene.call('source.change', { name: 'press', rules: [{ match: 'tank.value', good: ['K7'] }] });
  await press.write(`tank value=42,quality="K7" ${S + 2}\ntank value=43,quality="K8" ${S + 3}`);
  expect((await scene.read('press', 'tank.value')).slice(2)).toEqual([[(S + 2) * 1000, '42']]);
}, 60_000);

test('a source stores a reading of unknown quality with a warning that names the feed', async () => {
  await press.write(`well value=1 ${S}`);
  await scene.sources().use('press', 'hourly', 0, [{ series: 'well.value', title: 'level', kind: 'number', unit: '' }], 'Well');
  expect((await press.write(`well value=2,quality="K9" ${S + 1}`)).status).toBe(204);
  expect(await scene.read('press', 'well.value')).toHaveLength(2);
  const { problems } = await scene.call('source.get', { name: 'press' });
  expect(problems.filter(({ series }) => series === 'well.value')).toMatchObject([
    { code: 'unclear-quality', isOpen: true, isStored: true, feeds: ['Well'] },
  ]);
});

test('accepts only 10,000 of 100,000 series, and keeps accepting readings for known series', async () => {
  expect((await press.write(Array.from({ length: 100_000 }, (_, id) => `many,id=${id} v=1 ${S}`).join('\n'))).status).toBe(400);
  expect((await press.write(`m,line=a t=23 ${S + 2}`)).status).toBe(204);
  expect((await scene.call('source.get', { name: 'press' })).series).toBe(10_000);
}, 60_000);

test('a new token invalidates the old token at once', async () => {
  const { token } = await scene.call('source.renewToken', { name: 'press' });
  expect([(await press.write('')).status, (await press.write('', { authorization: `Token ${token}` })).status]).toEqual([401, 204]);
});

test.each([
  [{ name: 'press' }, 'SOURCE_EXISTS', /already/],
  [{ url: 'influx://0.0.0.0:0' }, 'SOURCE_ADDRESS_INVALID', /needs TLS/],
  [{ url: 'influx://me:secret@127.0.0.1:0' }, 'SOURCE_ADDRESS_INVALID', /^The address must consist of a host and a port/],
  [{ url: 'gopher://127.0.0.1' }, 'SOURCE_ADDRESS_INVALID', /not known/],
  [{ url: join(import.meta.dirname, 'missing') }, 'SOURCE_ADDRESS_INVALID', /ENOENT/],
  [{ preset: 'none' }, 'PRESET_UNKNOWN', /no preset/],
])('refuses to add %j', async (choice, code, message) => {
  const adding = scene.call('source.add', { name: 'other', url: 'influx://127.0.0.1:0', ...choice });
  await expect(adding).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
});

test('removes a source with its journal and its port, but not while a feed uses it', async () => {
  await scene.sources().use('press', 'hourly', 0);
  await expect(scene.call('source.remove', { name: 'press' })).rejects.toMatchObject({ code: 'SOURCE_IN_USE' });
  await scene.sources().release('press', 'hourly');
  await scene.call('source.remove', { name: 'press' });
  expect([await scene.call('source.list', {}), readdirSync(join(scene.home, 'journals'))]).toEqual([[], []]);
  await expect(press.write('')).rejects.toThrow();
});

test('follows a growing file, and never reads an incomplete line or the same row twice', async () => {
  const folder = join(scene.home, 'logger');
  const file = join(folder, 'day.csv');
  mkdirSync(folder);
  writeFileSync(file, 'time,temperature [°C],state\n2024-01-20T00:00:00Z,21.5,on\n2024-01-20T00:00:01Z,,off\n2024-01-20T00:00:02Z,2');
  const readings = async () => (await scene.call('source.get', { name: 'logger' })).readings;
  await scene.call('source.add', { name: 'logger', url: folder });
  await scene.until(
    async () =>
      (await readings()) > 0 &&
      readdirSync(join(scene.home, 'journals')).some((id) => existsSync(join(scene.home, 'journals', id, 'files'))),
  );
  expect(await scene.read('logger', 'temperature [°C]')).toEqual([[S * 1000, '21.5']]);
  appendFileSync(file, '3.25,on\n');
  await scene.restart();
  await scene.until(async () => (await readings()) > 3);
  expect((await scene.call('source.series', { name: 'logger' })).items).toMatchObject([
    { name: 'state', kind: 'text', readings: 3 },
    { name: 'temperature [°C]', kind: 'number', unit: '°C', readings: 2, last: '23.25' },
  ]);
}, 60_000);

test('has no age limit until the owner sets one, and reports a lifted limit once', async () => {
  const name = 'logger';
  expect(await scene.call('source.get', { name })).toMatchObject({ keepDays: null, keepBytes: 1e10 });
  expect(await scene.call('source.change', { name, keepDays: 7 })).toMatchObject({ keepDays: 7, keepBytes: 1e10 });
  expect(await scene.call('source.change', { name, keepDays: null, keepBytes: 1e9 })).toMatchObject({ keepDays: null, keepBytes: 1e9 });

  const stored = () => storedSources(scene.documents);
  await saveSources(
    scene.documents,
    (await stored()).map((source) => ({ ...source, isAgeLimitLifted: true })),
  );
  await scene.restart();
  await scene.until(async () => (await stored()).every(({ isAgeLimitLifted }) => !isAgeLimitLifted));
  expect(scene.notices.filter(({ title }) => english(title).includes('more than 30 days'))).toHaveLength(1);
}, 60_000);

test('notifies once before the size limit deletes readings', async () => {
  const { write } = await scene.listener('small', { keepBytes: 50_000 });
  const notices = () => scene.notices.filter(({ title }) => english(title).includes('nearly full'));
  await write(Array.from({ length: 1900 }, (_, at) => `m v=${at} ${S + at}`).join('\n'));
  await scene.until(async () => (await storedSources(scene.documents)).some(({ isNearlyFull }) => isNearlyFull));
  expect([notices().length, (await scene.call('source.get', { name: 'small' })).readings]).toEqual([1, 1900]);
}, 60_000);
