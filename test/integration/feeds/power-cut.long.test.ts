/** A gateway without a clock battery starts after a power cut, before the network and the date are there (docs/spec/background-work.md). */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DAY_MS } from '../../../core/base/durations.ts';
import { ClockWatch } from '../../../core/platform/system/clock-watch.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { draft, jsonCli } from '../../kit/commands/cli-member.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { foundTestNode, nodePassphrase } from '../../kit/nodes/nodes.ts';
import { admitAtNodes } from '../../kit/released/released-nodes.ts';
import { bootWithoutDate } from '../../kit/runner/shifted-clock.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const run = { passphrase: nodePassphrase };
const patiently = { timeout: 150_000, interval: 1000 };

test('a member collects without network and date, and finishes its work by itself when both are back', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'power-cut-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const node = await foundTestNode(folder, 'Maker', '127.0.0.1');
  onTestFinished(() => node.stop());
  const untilTrading = () =>
    expect.poll(() => jsonCli(run)('node', 'status', '--home', node.home), patiently).toMatchObject({ trading: 'possible' });
  await untilTrading();
  const acme = await admitAtNodes([{ home: node.home, program: run }], 'acme', run);
  const port = await freePortsInARow(1);
  const { token } = await acme.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`);
  const { datasetId } = await draft(acme);
  const hourMs = (Math.floor(Date.now() / HOUR_MS) - 10) * HOUR_MS;
  const periods = ['--period', '1h', '--from', new Date(hourMs).toISOString(), '--grace', '1s'];
  await acme.cli('feed', 'add', 'Press', '--source', 'press', '--columns', 'press.heat=heat', ...periods, '--price', '1');
  await node.stop();

  rmSync(join(acme.home, 'clock.json'), { force: true });
  const computer = bootWithoutDate(join(folder, 'time'), 3 * DAY_MS);
  const environment = { NODE_OPTIONS: process.env.NODE_OPTIONS as string, VOUCHSAFE_BOOT_DATE: 'unset' };
  computer.restore();
  const start = async (variables: Record<string, string> = environment) => {
    const service = begin(['run', '--home', acme.home], { ...run, environment: variables });
    await service.says('ready: ');
    return service;
  };
  const killed = await start();
  const stampMs = computer.trueMs();
  await sendLines({ port, token }, `press heat=19 ${hourMs / 1000}\npress heat=20`);
  // The kill leaves the lock files and the socket behind.
  await killed.end('SIGKILL');
  let service = await start();
  onTestFinished(async () => void (await service.end('SIGTERM')));

  await node.start();
  await untilTrading();
  const publishing = await vouchsafe(['dataset', 'publish', datasetId, '--home', acme.home], run);
  expect(publishing.errors).toContain('REQUEST_STALE');

  computer.setDate();
  await expect.poll(() => acme.cli('view', 'source', 'press'), patiently).toMatchObject({ series: [{ count: 2 }] });
  const ticking = setInterval(() => computer.pass(Date.now() - computer.trueMs()), 100);
  onTestFinished(() => clearInterval(ticking));
  const { rows } = await acme.cli('view', 'source', 'press', '--rows', '2');
  expect(rows.map(([time]: [string]) => Date.parse(time))).toEqual([hourMs, stampMs]);
  await expect.poll(() => acme.cli('view', 'feed', 'Press'), patiently).toMatchObject({ series: [{ least: 19 }] });
  await expect.poll(() => acme.cli('dataset', 'list'), patiently).toMatchObject([{ datasetId, state: 'ready' }]);
  expect(await jsonCli({ environment })('clock', 'show', '--home', acme.home)).toMatchObject({ jumpedDays: 0 });

  // At the next boot, the date is right before the program starts, so no step of the clock shows that.
  await service.end('SIGTERM');
  rmSync(join(acme.home, 'clock.json'));
  const asSource = new ClockWatch(acme.home, { ...systemClock, bootDate: () => 'unset' });
  expect(asSource.isDateUnset()).toBe(true);
  service = await start({ VOUCHSAFE_BOOT_DATE: 'unset' });
  await expect.poll(() => asSource.isDateUnset(), patiently).toBe(false);
});
