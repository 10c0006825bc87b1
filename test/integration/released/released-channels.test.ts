/**
 * Opens what the release f609027 made on a network of one company. Acme's press has sent three hours through a channel, and has replaced
 * the first. The maker has an alarm, the evidence of a sealed share, and an installed service. Bea's app has queued a share while offline.
 * The network has the proving keys of test/kit/runner/quick-proofs.ts. The tests build on each other.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, assert, beforeAll, expect, onTestFinished, test } from 'vitest';
import { release } from '../../../core/base/release.ts';
import { DeltaLog } from '../../../core/features/feeds/tables/delta-log.ts';
import { folderStore } from '../../../core/features/feeds/tables/folder-store.ts';
import { requireAgreedPlan } from '../../../core/features/shares/queue/agreement.ts';
import { ServiceFolder } from '../../../core/program/system-service/service-folder.ts';
import { jsonCli } from '../../kit/commands/cli-member.ts';
import { begin } from '../../kit/commands/command-line.ts';
import { type ReleasedHomes, type ShownCommand, startNodeNamed, startReleasedHomes } from '../../kit/released/released-homes.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

interface Contents {
  /** The start of the press's hour 0. The hours 0 to 2 are delivered. */
  readonly firstSeconds: number;
  /** The trade of the sealed share. */
  readonly offerId: string;
  /** The port that `service install --metrics` was given. */
  readonly metricsPort: number;
  readonly commands: readonly ShownCommand[];
}

const patiently = { timeout: 300_000, interval: 500 };
let homes: ReleasedHomes<Contents>;
let makerService: ReturnType<typeof begin> | undefined;

const readText = (name: string) => readFileSync(homes.at(name), 'utf8');
const timeAt = (hour: number, minute = 0) => new Date((homes.contents.firstSeconds + hour * 3600 + minute * 60) * 1000);
const readLog = () => DeltaLog.read(folderStore(homes.at('table')));

async function expectSameExport(home: string): Promise<void> {
  await homes.run(home, 'fleet', 'export', 'presses', homes.at(`${home}.csv`), '--until', timeAt(3).toISOString());
  expect(readText(`${home}.csv`)).toBe(readText('export.csv'));
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-f609027.tar.zst', startNodeNamed('Maker'));
  // The homes and the service remember where their folders were made.
  await homes.run('maker', 'fleet', 'change', 'presses', '--into', homes.at('table'));
  await homes.run('maker', 'fleet', 'change', 'Ovens', '--into', homes.at('ovens'));
  await homes.run('acme', 'source', 'change', 'hall', '--address', homes.at('hall'));
  const settings = JSON.parse(readText('service/settings.json'));
  writeFileSync(homes.at('service/settings.json'), JSON.stringify({ ...settings, home: homes.at('maker') }));
});
afterAll(async () => {
  await makerService?.end('SIGTERM');
  await homes.end();
});

test('the commands show the same data as in 0.5.0', () => homes.expectSameResults(homes.contents.commands));

test('both evidence files verify, and one of them holds the shared data', async () => {
  const verify = (...args: string[]) => jsonCli({})('evidence', 'verify', ...args, '--network', homes.at('server/network.json'));
  const verified = { verdict: 'verified', offerId: homes.contents.offerId, outcome: 'paid' };
  expect(await verify(homes.at('trade.zip'))).toMatchObject(verified);
  expect(await verify(homes.at('trade-with-data.zip'), '--save-data', homes.at('verified.csv'))).toMatchObject(verified);
  expect(readText('verified.csv')).toBe(readText('evidence.csv'));
});

test("the backups restore the customer's machine, and the maker's readings, alarm and limit", async () => {
  const [acme = '', maker = ''] = await Promise.all(['acme', 'maker'].map(homes.restore));
  const machines = [{ name: 'press1', state: 'restored' }];
  expect(await homes.json(acme, 'fleet', 'supplied', 'list')).toMatchObject([{ fleet: 'presses', machines }]);
  await expectSameExport(maker);
  expect(await homes.json(maker, 'fleet', 'alarms', '--all')).toMatchObject([{ displayName: 'Press, hall 2', worst: { value: 130 } }]);
  const limits = await homes.json(maker, 'fleet', 'limits', 'presses', '--machine', 'Acme/press1');
  expect(limits).toContainEqual(expect.objectContaining({ column: 'temperature', high: 120 }));
});

test("the maker's service starts with its stored passphrase and options, and continues its log", async () => {
  const folder = new ServiceFolder(homes.at('service'));
  const archivedLog = readText('service/service.log');
  expect(await folder.readState()).toMatchObject({ release: '0.5.0' });
  makerService = begin(['service', 'run', folder.path]);
  await makerService.says('"event":"ready"');
  await expect.poll(() => folder.readState(), patiently).toMatchObject({ release, processId: makerService.pid, isReady: true });
  expect(readText('service/service.log')).toContain(`${archivedLog}{`);
  const readMetrics = async () => (await fetch(`http://127.0.0.1:${homes.contents.metricsPort}/metrics`)).text();
  await expect.poll(readMetrics, patiently).toMatch(/^vouchsafe_member_machine_limit\{.*Acme\/press1.*\} 120$/m);
});

test('the channel delivers the next hour into the same table, and the export of the old hours stays the same', async () => {
  const archivedLog = await readLog();
  const archivedRows = await rowsInTable(homes.at('table'));
  expect(archivedRows).toHaveLength(180);
  const times = Array.from({ length: 60 }, (_, minute) => timeAt(3, minute));
  writeFileSync(homes.at('hall', 'b2.csv'), `time,oil [°F]\n${times.map((time) => `${time.toISOString()},176\n`).join('')}`);
  await homes.keepRunning('acme');

  const newRows = times.map((time) => expect.objectContaining({ time, machine: 'Acme/press1', temperature: 80 }));
  await expect.poll(() => rowsInTable(homes.at('table')), patiently).toEqual([...archivedRows, ...newRows]);
  expect((await readLog()).metaData).toEqual(archivedLog.metaData);
  await expectSameExport('maker');
  const sent = await homes.json('acme', 'fleet', 'supplied', 'sent', 'presses');
  expect(sent.at(-1)).toMatchObject({ start: timeAt(3).toISOString(), isRecorded: false });
});

test("the share that Bea's app has queued still has the plan to which she agreed, and is made", async () => {
  const { call, close } = await homes.openApp('profile');
  onTestFinished(close);
  const queue = await call('queue.list', {});
  expect(queue).toMatchObject([{ kind: 'share', title: 'Boiler', partner: 'Insurer', state: 'queued' }]);

  // The app's main process takes these steps (electron/main/calls/queue-sender.ts).
  const taken = await call('queue.take', { id: queue[0]?.id ?? '' });
  assert(taken?.decision.kind === 'share');
  const { plan, admits: _, with: partner, ...choice } = taken.decision.request;
  requireAgreedPlan(plan, await call('share.plan', choice));
  await call('share.make', { ...choice, with: partner });
  expect(await call('share.list', {})).toMatchObject([{ with: 'Insurer', state: 'invited', sealed: true }]);
});
