/**
 * Opens what the release 91ee2ac made. A plant shares a dataset and sells two feeds, which a maker collects in the fleet "presses".
 * The maker's six deliveries are in its `archive.sqlite`. Alder and Birch have a second network, whose member is Dora.
 * Only the first network has proving keys, those of test/kit/runner/quick-proofs.ts. The tests build on each other.
 */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { DeltaLog } from '../../../core/features/feeds/tables/delta-log.ts';
import { folderStore } from '../../../core/features/feeds/tables/folder-store.ts';
import { verifyEvidence } from '../../../core/program/evidence/verify.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { type Service, vouchsafe } from '../../kit/commands/command-line.ts';
import { startTestNode } from '../../kit/nodes/nodes.ts';
import {
  addCircuitPrograms,
  passphrase,
  type ReleasedHomes,
  type ShownCommand,
  startOperator,
  startReleasedHomes,
} from '../../kit/released/released-homes.ts';
import { pay } from '../../kit/released/released-nodes.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

interface Contents {
  /** The start of the feeds' hour 0. The hours 0 to 2 are delivered. */
  readonly firstSeconds: number;
  readonly commands: readonly ShownCommand[];
}

const program = { passphrase };
const patiently = { timeout: 300_000, interval: 500 };
let homes: ReleasedHomes<Contents>;

const textOf = (name: string) => readFileSync(homes.at(name), 'utf8');
const timeAt = (hour: number) => new Date((homes.contents.firstSeconds + hour * 3600) * 1000);
const readLog = () => DeltaLog.read(folderStore(homes.at('table')));

function startWithCircuits(folder: string): Promise<Service> {
  addCircuitPrograms(join(folder, 'net', 'artifacts'));
  return startOperator(folder);
}

async function expectSameExport(home: string): Promise<void> {
  await homes.run(home, 'fleet', 'export', 'presses', homes.at(`${home}.csv`), '--until', timeAt(3).toISOString());
  expect(textOf(`${home}.csv`)).toBe(textOf('export.csv'));
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-91ee2ac.tar.zst', startWithCircuits);
  // The homes remember where their folders were made.
  await homes.run('maker', 'fleet', 'change', 'presses', '--into', homes.at('table'));
  for (const source of ['press-1', 'press-2']) await homes.run('plant', 'source', 'change', source, '--address', homes.at(source));
});
afterAll(() => homes.end());

/** The import of 0.3.0 has removed readings of this dataset. */
const oldImportId = '0x00772b19459fb35dc7489068a282839a77adfbb4bb7b2d1456ffb4db273a8787';
const oldImportNotice = [expect.stringContaining('imported by an old version')];

test('the commands show the same data as in 0.3.0, and warn about its import', () =>
  homes.expectSameResults(
    homes.contents.commands.map((shown) =>
      shown.command.join(' ') === `dataset show ${oldImportId}`
        ? { ...shown, result: { ...shown.result, warnings: oldImportNotice } }
        : shown,
    ),
  ));

test('an archived delivery shows its protection, passes its checks, has evidence, and says what 0.3.0 did not record', async () => {
  const purchases: { offerId: string }[] = await homes.json('maker', 'purchase', 'received');
  const archived = purchases.find(({ offerId }) => !existsSync(homes.at('maker', 'received', offerId)));
  const output = await homes.run('maker', 'purchase', 'protection', archived?.offerId ?? '', '--check');
  expect(output).toMatch(/Re-encryption \(unknown\).*\n.*did not record how the key arrived/);
  expect(output).toMatch(/Why it is final +\d of \d groups of validators signed it/);
  expect(output).toMatch(/proof +passed.*\n +data +passed/);

  await homes.run('maker', 'evidence', 'save', archived?.offerId ?? '', homes.at('evidence.zip'), '--with-data');
  const verified = await verifyEvidence({ path: homes.at('evidence.zip'), networkFile: textOf('net/network.json') });
  expect(verified).toMatchObject({ verdict: 'verified', offerId: archived?.offerId, rows: expect.any(Number) });
});

test('a dataset whose import removed readings has a notice, until its owner confirms it', async () => {
  const { removedReadings } = await homes.json('plant', 'dataset', 'show', oldImportId);
  expect(removedReadings).toEqual(oldImportNotice);
  await homes.run('plant', 'dataset', 'confirm-gaps', oldImportId);
  expect(await homes.json('plant', 'dataset', 'show', oldImportId)).toMatchObject({ warnings: [], removedReadings: [] });
});

test("the backups restore the shares, the fleet and the buyer's archive", async () => {
  const [plant = '', maker = ''] = await Promise.all(['plant', 'maker'].map(homes.restore));
  const shares: { with: string; state: string }[] = await homes.json(plant, 'share', 'list');
  const states = Object.fromEntries(shares.map((share) => [share.with, share.state]));
  expect(states).toEqual({ Bea: 'restored', Later: 'invited', Gone: 'ended', Lab: 'restored', Maker: 'restored' });
  expect(existsSync(homes.at(maker, 'archive.sqlite'))).toBe(true);
  await expectSameExport(maker);
});

test("the link and the running share deliver the next hour into the fleet's table, and the export stays the same", async () => {
  const [archivedLog, archivedRows] = [await readLog(), await rowsInTable(homes.at('table'))];
  expect(archivedRows).toHaveLength(342);
  for (const press of [1, 2]) {
    const rows = [`${timeAt(4 + press).toISOString()},${press}.5,Good`, `${timeAt(4.5 + press).toISOString()},99.5,BadSensorFailure`];
    writeFileSync(homes.at(`press-${press}`, 'a2.csv'), `time,temperature [°C],quality\n${rows.join('\n')}\n`);
  }
  await Promise.all(['plant', 'maker'].map(homes.keepRunning));
  const newRows = [1, 2].map((press) => ({ time: timeAt(4 + press), machine: `SN-${press}`, temperature: press + 0.5 }));
  await expect.poll(() => rowsInTable(homes.at('table')), patiently).toEqual([...archivedRows, ...newRows]);
  const log = await readLog();
  expect(log.metaData).toEqual(archivedLog.metaData);
  expect([...log.files.keys()]).toEqual([...archivedLog.files.keys(), expect.any(String), expect.any(String)]);
  await expect.poll(() => homes.json('maker', 'fleet', 'show', 'presses'), patiently).toMatchObject({ paid: 8, spent: '0.4' });
  await expectSameExport('maker');
});

test('the unopened invitation delivers the dataset, and the ended one nothing', async () => {
  await Promise.all(['plant', 'maker'].map(homes.keepRunning));
  const accept = (name: string) => ['share', 'accept', homes.at(`${name}.vouchsafe-share`), '--into', homes.at(`${name}.csv`)];
  await vouchsafe([...accept('gone'), '--home', homes.at('maker')], program);
  const { code } = await homes.json('maker', ...accept('later'));
  const unsealed = { state: 'active', sealed: false, readers: { level: 'operator' } };
  await expect.poll(() => homes.json('plant', 'share', 'confirm', 'Later', '--code', code), patiently).toMatchObject(unsealed);
  await expect.poll(() => textOf('later.csv'), patiently).toBe(textOf('lab.csv'));
  const ended = expect.objectContaining({ state: 'ended', delivered: 0 });
  await expect.poll(() => homes.json('maker', 'share', 'list'), patiently).toContainEqual(ended);
  expect(existsSync(homes.at('gone.csv'))).toBe(false);
});

test("the export of the fleet in Bea's app stays the same", async () => {
  const { call, close } = await homes.openApp('delegate');
  onTestFinished(close);
  await call('fleet.export', { name: 'Presses', format: 'csv', path: homes.at('app.csv') });
  expect(textOf('app.csv')).toBe(textOf('app-export.csv'));
});

test("Alder's shared ledger and the backup of Birch's open, and the two companies make a payment", async () => {
  const alder = { home: homes.at('alder'), program };
  const birch = { home: homes.at(await homes.restore('birch')), program };
  for (const [name, { home }] of Object.entries({ Alder: alder, Birch: birch })) {
    onTestFinished((await startTestNode(homes.at(), name, { home, lock: program })).stop);
    expect(globSync('validators/*/ledger*', { cwd: home })).toHaveLength(1);
  }
  const working = { state: 'working', validators: { running: 6 }, storage: { running: 2 } };
  await expect.poll(() => homes.json('alder', 'node', 'status'), patiently).toMatchObject({ companies: [working, working] });
  const dora = memberAt(homes.at('dora'), program);
  expect(await dora.cli('identity', 'show')).toMatchObject({ pseudonyms: [{ coins: '100' }] });
  await pay(dora, alder, birch, 3);
});
