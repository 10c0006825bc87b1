/** Tests the sources, in their real processes, on a computer that boots without a clock battery after three days switched off. */
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DATE_WAIT_MS } from '../../../../../../core/base/clock-jump.ts';
import { DAY_MS } from '../../../../../../core/base/durations.ts';
import { DateWait, HELD_BYTES_MAX } from '../../../../../../core/features/sources/connectors/date-wait.ts';
import { bootWithoutDate } from '../../../../../kit/runner/shifted-clock.ts';
import { startBroker } from '../../../../../kit/sources/broker.ts';
import { startOpcuaServer } from '../../../../../kit/sources/opcua-server.ts';
import { sourceScene } from '../../../../../kit/sources/source-scene.ts';

const OFF_MS = 3 * DAY_MS;

async function boot() {
  const scene = await sourceScene();
  const computer = bootWithoutDate(join(scene.home, 'time'), OFF_MS);
  onTestFinished(() => scene.close().finally(computer.restore));
  const journals = join(scene.home, 'journals');
  return {
    scene,
    computer,
    view: () => scene.call('source.get', { name: 'press' }),
    spool: () => join(journals, readdirSync(journals)[0] as string, 'spool'),
    readings: (series: string) => expect.poll(() => scene.read('press', series)),
  };
}

test('a listener dates its own stamps by the uptime, also across a kill that tears the spool', async () => {
  const { scene, computer, view, spool, readings } = await boot();
  const { write } = await scene.listener('press');
  const firstMs = computer.trueMs();
  expect((await write(`stamped v=1\ntimed v=7 ${firstMs}`, {}, '/write?precision=ms')).status).toBe(204);
  expect(JSON.stringify(await view())).toContain('New readings wait');
  expect(readFileSync(spool()).includes('stamped')).toBe(false);
  appendFileSync(spool(), Buffer.from([3, 0, 0, 0, 1, 2, 3, 0, 0]));
  computer.pass(20_000);
  await scene.restart();
  await write('stamped v=2');
  expect(await scene.read('press', 'stamped.v')).toEqual([]);

  computer.pass(20_000);
  computer.setDate();
  await write('stamped v=3');
  await readings('stamped.v').toEqual([0, 1, 2].map((index) => [firstMs + index * 20_000, String(index + 1)]));
  await readings('timed.v').toEqual([[firstMs, '7']]);
  await expect.poll(view).toMatchObject({ problems: [], facts: [] });
  await expect.poll(() => existsSync(spool())).toBe(false);
});

test("without NTP, a source keeps collecting, and asks about a machine's time that is ahead", async () => {
  const { scene, computer, view, readings } = await boot();
  const { write } = await scene.listener('press');
  const firstMs = computer.trueMs();
  await write(`stamped v=1\ntimed v=7 ${firstMs}\ntimed v=8 ${firstMs + 60 * DAY_MS}`, {}, '/write?precision=ms');
  computer.pass(DATE_WAIT_MS);
  await readings('stamped.v').toEqual([[firstMs - OFF_MS, '1']]);
  await readings('timed.v').toEqual([[firstMs, '7']]);
  expect((await view()).problems).toMatchObject([{ code: 'future', series: 'timed.v', count: 2 }]);
  await expect.poll(async () => JSON.stringify(await view())).toContain('may get wrong times');
});

test('feeds and imports leave out what was stamped before a late step of the clock, unless the owner keeps it', async () => {
  const { scene, computer, view, readings } = await boot();
  const { write } = await scene.listener('press');
  const settled = async () => (await scene.sources().settledJournalOf('press')).read(['stamped.v', 'timed.v'], 0, computer.trueMs() + 1);
  await write(`stamped v=1\ntimed v=7 ${computer.trueMs()}`, {}, '/write?precision=ms');
  computer.pass(DATE_WAIT_MS);
  await write('stamped v=2');
  await readings('stamped.v').toHaveLength(2);
  await scene.restart();

  computer.setDate();
  await write('stamped v=3');
  const wrongDate = async () => (await view()).problems.find(({ code }) => code === 'wrong-date');
  await expect.poll(wrongDate).toMatchObject({ count: 2, isOpen: false, isLeftOut: true });
  expect(await settled()).toMatchObject([{ values: [3], leftOut: 2 }, { values: [7] }]);
  await scene.call('source.answer', { name: 'press', series: (await wrongDate())?.series ?? '', answer: 'keep' });
  expect(await settled()).toMatchObject([{ values: [1, 2, 3] }, { values: [7] }]);
});

test('an MQTT source acknowledges during the wait, and keeps the times of arrival across a kill', async () => {
  const broker = await startBroker();
  onTestFinished(() => broker.close());
  const { scene, computer, view, readings } = await boot();
  await scene.call('source.add', { name: 'press', url: `${broker.url}/plant/#` });
  await expect.poll(async () => JSON.stringify(await view())).toContain('The client id');
  const firstMs = computer.trueMs();
  for (const count of [1, 2]) {
    await broker.publish('plant/level', String(count));
    await expect.poll(() => broker.packets.filter((type) => type === 'puback')).toHaveLength(count);
    computer.pass(4000);
  }
  await scene.restart();
  computer.setDate();
  await readings('plant/level').toEqual([0, 1].map((index) => [firstMs + index * 4000, String(index + 1)]));
});

test("an OPC UA source keeps its session and the machine's times across the step", async () => {
  const server = await startOpcuaServer();
  onTestFinished(() => server.stop());
  const { scene, computer, view, readings } = await boot();
  const { id, set } = server.add('Press/Heat');
  const firstMs = computer.trueMs();
  set(1, firstMs);
  await scene.call('source.add', { name: 'press', url: server.address, access: { fingerprint: server.fingerprint }, picks: [id] });
  await expect.poll(async () => JSON.stringify(await view())).toContain('the server samples');
  computer.setDate();
  await readings('Press.Heat').toEqual([[firstMs, '1']]);
  set(2, firstMs + 1);
  await readings('Press.Heat').toHaveLength(2);
  expect(await view()).toMatchObject({ problems: [], gaps: [] });
});

test('a folder is read once the date is set', async () => {
  const { scene, computer, view, readings } = await boot();
  const url = join(scene.home, 'files');
  const times = [computer.trueMs() - 1000, computer.trueMs()];
  mkdirSync(url);
  writeFileSync(join(url, 'a.csv'), `time,heat\n${times.map((ms) => `${new Date(ms).toISOString()},70\n`).join('')}`);
  await scene.call('source.add', { name: 'press', url });
  computer.setDate();
  await readings('heat').toEqual(times.map((ms) => [ms, '70']));
  expect((await view()).problems).toEqual([]);
});

test('the wait ends when too much is held, and a later step corrects nothing', () => {
  let nowMs = DAY_MS;
  const wait = new DateWait({ nowMs: () => nowMs, uptimeMs: () => 0 }, true);
  wait.countHeld(HELD_BYTES_MAX - 1);
  expect(wait.isWaiting()).toBe(true);
  wait.countHeld(1);
  expect(wait.isWaiting()).toBe(false);
  nowMs += OFF_MS;
  expect(wait.correct(DAY_MS)).toBe(DAY_MS);
});
