/**
 * Opens what the release 502106e made on a network of one company. A maker has invited Acme and Birch to the fleet "presses".
 * Acme supplies one press that measures in °F, and has shared a sealed dataset. Birch has not used its invitation.
 * The network has the proving keys of test/kit/runner/quick-proofs.ts. The tests build on each other.
 */
import { subscribe } from 'node:diagnostics_channel';
import { readFileSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { DeltaLog } from '../../../core/features/feeds/tables/delta-log.ts';
import { folderStore } from '../../../core/features/feeds/tables/folder-store.ts';
import { verifyEvidence } from '../../../core/program/evidence/verify.ts';
import type { Service } from '../../kit/commands/command-line.ts';
import { startTestNode } from '../../kit/nodes/nodes.ts';
import {
  addCircuitPrograms,
  passphrase,
  type ReleasedHomes,
  type ShownCommand,
  startReleasedHomes,
} from '../../kit/released/released-homes.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

interface Contents {
  /** The start of the press's hour 0. The hours 0 to 2 are delivered. */
  readonly firstSeconds: number;
  /** The code that the maker tells its customers. */
  readonly code: string;
  readonly commands: readonly ShownCommand[];
}

const patiently = { timeout: 300_000, interval: 500 };
let homes: ReleasedHomes<Contents>;

const readText = (name: string) => readFileSync(homes.at(name), 'utf8');
const timeAt = (hour: number, minute = 0) => new Date((homes.contents.firstSeconds + hour * 3600 + minute * 60) * 1000);
const readLog = () => DeltaLog.read(folderStore(homes.at('table')));

function startServer(folder: string): Promise<Service> {
  // A newcomer compares its clock with the header `Date`. Node would take that header from the real clock instead of the test's.
  subscribe('http.server.request.start', (message) => {
    (message as { response: ServerResponse }).response.setHeader('date', new Date().toUTCString());
  });
  const home = join(folder, 'server');
  addCircuitPrograms(join(home, 'artifacts'));
  return startTestNode(folder, 'Maker', { home, lock: { passphrase } });
}

async function expectSameExport(home: string): Promise<void> {
  await homes.run(home, 'fleet', 'export', 'presses', homes.at(`${home}.csv`), '--until', timeAt(3).toISOString());
  expect(readText(`${home}.csv`)).toBe(readText('export.csv'));
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-502106e.tar.zst', startServer);
  // The homes remember where their folders were made.
  await homes.run('maker', 'fleet', 'change', 'presses', '--into', homes.at('table'));
  await homes.run('acme', 'source', 'change', 'hall', '--address', homes.at('hall'));
});
afterAll(() => homes.end());

test('the commands show the same data as in 0.4.0', async () => {
  // The press has delivered all its three hours. Version 0.4.0 wrongly counted the hours before its first reading as missing.
  const correct = (field: string, value: unknown) => (['deliveredPercent', 'coverage'].includes(field) && value === 10.3 ? 100 : value);
  await homes.expectSameResults(JSON.parse(JSON.stringify(homes.contents.commands), correct));
});

test('the evidence of a sealed delivery says how little its proof shows, and that the host could forge it', async () => {
  const [{ offerId }] = await homes.json('maker', 'purchase', 'received');
  const { reveals } = await homes.json('maker', 'evidence', 'save', offerId, homes.at('evidence.zip'), '--with-data');
  expect(reveals.at(-1)).toContain('The seal does not protect this file.');
  const { notProved } = await verifyEvidence({ path: homes.at('evidence.zip'), networkFile: readText('acme/network.json') });
  expect(notProved.map(english).join()).toMatch(/One company hosts.*shows only that the data has a time/);
});

test("the backups restore the customer's machine, the maker's fleet and the sealed dataset", async () => {
  const [acme = '', maker = ''] = await Promise.all(['acme', 'maker'].map(homes.restore));
  const machines = [{ name: 'press1', state: 'restored', unanswered: ['vibration'] }];
  expect(await homes.json(acme, 'fleet', 'supplied', 'list')).toMatchObject([{ fleet: 'presses', machines }]);
  expect(await homes.json(acme, 'share', 'list')).toContainEqual(expect.objectContaining({ with: 'Lab', sealed: true, state: 'restored' }));
  await expectSameExport(maker);

  const shares: { kind: string; offerId: string }[] = await homes.json(maker, 'share', 'list');
  const offerId = shares.find(({ kind }) => kind === 'dataset')?.offerId ?? '';
  await homes.run(maker, 'purchase', 'save', offerId, homes.at('restored-lab.csv'));
  // Unlike `share accept --into`, which wrote lab.csv, this command adds the unit's code to the title.
  expect(readText('restored-lab.csv')).toBe(readText('lab.csv').replace('oil [°F]', 'oil [°F] ([degF])'));
});

test('the press delivers the next hour in °C into the same table, and the export of the old hours stays the same', async () => {
  const archivedLog = await readLog();
  const archivedRows = await rowsInTable(homes.at('table'));
  expect(archivedRows).toHaveLength(180);
  const times = Array.from({ length: 60 }, (_, minute) => timeAt(3, minute));
  writeFileSync(homes.at('hall', 'a2.csv'), `time,oil [°F]\n${times.map((time) => `${time.toISOString()},176\n`).join('')}`);
  await Promise.all(['acme', 'maker'].map(homes.keepRunning));

  const newRows = times.map((time) => expect.objectContaining({ time, machine: 'Acme/press1', temperature: 80 }));
  await expect.poll(() => rowsInTable(homes.at('table')), patiently).toEqual([...archivedRows, ...newRows]);
  const log = await readLog();
  expect(log.metaData).toEqual(archivedLog.metaData);
  expect([...log.files.keys()]).toEqual([...archivedLog.files.keys(), expect.any(String)]);
  await expectSameExport('maker');
});

test('the fleet trades a key without any command', async () => {
  const idsOf = async (list: string): Promise<string[]> =>
    (await homes.json('maker', 'purchase', list)).map(({ offerId }: { offerId: string }) => offerId);
  async function purchaseWithoutReadings() {
    const withReadings = await idsOf('received');
    const offerId = (await idsOf('list')).find((each) => !withReadings.includes(each));
    return offerId && homes.json('maker', 'purchase', 'protection', offerId);
  }
  await expect.poll(purchaseWithoutReadings, patiently).toMatchObject({ isKeyTrade: true });
});

test('the unused invitation admits its customer with the same code', async () => {
  const { code } = homes.contents;
  await homes.run('birch', 'fleet', 'supply', homes.at('invitations', 'Birch.vouchsafe-invitation'), '--code', code);
  expect(await homes.json('server', 'node', 'invitations')).toContainEqual(expect.objectContaining({ invitee: 'Birch', state: 'used' }));
  const bound = ['Acme', 'Birch'].map((customer) => ({ customer, state: 'bound', code }));
  await expect.poll(() => homes.json('maker', 'fleet', 'customers', 'presses'), patiently).toMatchObject(bound);
});
