/** A maker learns how a machine is doing now, but only as far as its customer agrees. The tests build on each other. */
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { release } from '../../../core/base/release.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 2000 };
let fleet: ChannelFleet;

const status = async () => (await fleet.maker.cli('fleet', 'show', 'presses')).machines[0]?.status;
const supplied = (...args: string[]) => fleet.customer.cli('fleet', 'supplied', ...args);
const sendAgo = (seconds: number, heat: number) => sendLines(fleet.source, `press1 t=${heat} ${Math.floor(Date.now() / 1000) - seconds}`);

beforeAll(async () => {
  fleet = await startChannelFleet();
});
afterAll(() => fleet.scene.end());

test('a new customer reports its version and its latest values', async () => {
  await sendAgo(60, 70.5);
  await fleet.supply();
  await expect.poll(status, patiently).toMatchObject({ state: 'running', hasProblem: false, values: [{ latest: { value: 70.5 } }] });
  expect(await fleet.maker.cli('fleet', 'customers', 'presses')).toMatchObject([{ versions: [release] }]);
});

test('a value outside its range is reported early, even if it is back in range', async () => {
  await sendAgo(21, 151.25);
  await sendAgo(20, 71);
  await expect.poll(status, patiently).toMatchObject({ hasProblem: true, values: [{ highest: { value: 151.25 } }] });
  expect((await fleet.maker.run('fleet', 'show', 'presses')).output).toMatch(/out of range.*"heat".*151.25 °C/s);
});

test('a source that cannot listen is reported as broken', async () => {
  await fleet.customer.stop();
  await using _rival = createServer().listen(fleet.source.port, '127.0.0.1');
  await fleet.customer.start();
  await expect.poll(status, patiently).toMatchObject({ state: 'source-broken' });
});

test('neither a pause nor its skipped hour shows a value', async () => {
  await supplied('pause', 'presses', 'press1');
  await expect.poll(status, patiently).toMatchObject({ state: 'paused', hasProblem: false, values: [] });
  const hour = new Date().getUTCHours();
  await supplied('resume', 'presses', 'press1', '--skip-paused');
  await expect.poll(status, patiently).not.toMatchObject({ state: 'paused' });
  expect(await status()).toSatisfy(
    ({ state, values }) => (state === 'waiting' && values.length === 0) || new Date().getUTCHours() !== hour,
  );
});

test('the customer turns the messages off and on', async () => {
  expect(await supplied('status', 'presses', '--off')).toMatchObject({ sendsStatus: false, asksForStatus: false });
  await expect.poll(status, patiently).toBeNull();
  await expect(supplied('status', 'presses')).rejects.toThrow(/--on or --off/);
  await supplied('status', 'presses', '--on');
  await expect.poll(status, patiently).toMatchObject({ version: release });
});

test('a restored customer is asked again, and reports nothing until it answers', async () => {
  await fleet.customer.stop();
  // A backup lacks this file, by which a home notices that it was restored.
  rmSync(join(fleet.customer.home, 'share-epoch'));
  await fleet.customer.start();
  expect(await supplied('confirm', 'presses')).toMatchObject({ sendsStatus: null, asksForStatus: true });
  await expect.poll(status, patiently).toBeNull();
});
