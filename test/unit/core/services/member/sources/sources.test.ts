/** Tests InfluxDB's write API and a folder, through a member's operations and the sources' real processes. */
import { appendFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { type SourceScene, sourceScene } from '../../../../../kit/source-scene.ts';

const S = Date.UTC(2024, 0, 20) / 1000;
const gzip = { 'content-encoding': 'gzip' };
let scene: SourceScene;
let press: Awaited<ReturnType<SourceScene['listener']>>;
beforeAll(async () => {
  scene = await sourceScene();
  press = await scene.listener('press');
}, 60_000);
afterAll(() => scene.close());

test('takes plain and compressed writes of both versions, and shows them', async () => {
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

test('keeps the good readings of a write, and names the others', async () => {
  const response = await press.write(
    `p,a=x v=1 ${S}\nnonsense\np,a=x v="on" ${S + 1}\np,b=x v=3 ${S + 2}\np,a=x v=4 9${S}\np,a=x v=NaN ${S}`,
  );
  expect([response.status, await response.text()]).toEqual([400, expect.stringMatching(/partial write: 1 readings stored.*clock.*line 2/)]);
  expect(await scene.read('press', 'p.v x')).toEqual([[S * 1000, '1']]);
  const { setAside } = await scene.call('source.get', { name: 'press' });
  expect(setAside.map(({ reason }) => english(reason)).join()).toMatch(/cannot be read.*another type.*other tags.*clock.*finite/);
});

test('takes 10,000 of 100,000 series, and goes on with those it knows', async () => {
  expect((await press.write(Array.from({ length: 100_000 }, (_, id) => `many,id=${id} v=1 ${S}`).join('\n'))).status).toBe(400);
  expect((await press.write(`m,line=a t=23 ${S + 2}`)).status).toBe(204);
  expect((await scene.call('source.get', { name: 'press' })).series).toBe(10_000);
}, 60_000);

test('a new token ends the old one at once', async () => {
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

test('follows a growing file, never takes half a line, and takes no row twice', async () => {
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
