/** A maker that also hosts the network tries to get more than its customer has agreed to. The tests build on each other. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { mailboxOf } from '../../../core/features/fleets/fleet-letters.ts';
import { sendLetter } from '../../../core/features/fleets/mailboxes.ts';
import { readFleetInvitation } from '../../../core/features/fleets/rules/invitation.ts';
import { sealMakerLetter } from '../../../core/features/fleets/rules/letters.ts';
import { requireListing } from '../../../core/features/listings/selling/own-listings.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { withCommandProgram } from '../../../core/program/member/command-program.ts';
import { hideVersions, listingDatabases } from '../../kit/feeds/forging-operator.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const currentHour = () => Math.floor(Date.now() / 3_600_000);
const firstSeconds = 3600 * (currentHour() - 5);
const patiently = { timeout: 120_000, interval: 500 };
const means: Template = {
  name: 'presses',
  columns: [
    { title: 'heat', unit: '', kind: 'number' },
    { title: 'oil', unit: '', kind: 'number', optional: true },
  ],
  cadence: { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } },
  promise: { between: [], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

let scene: ShareScene;
let maker: Person;
let acme: Person;
let source: InfluxSource;

const fileOf = (fleet: string) => scene.at(fleet, 'Acme.vouchsafe-invitation');
const invite = (fleet: string, ...options: string[]) => maker.cli('fleet', 'invite', fleet, 'Acme', '--out', scene.at(fleet), ...options);
const supply = (fleet: string, machine: string, ...options: string[]) =>
  acme.tries('fleet', 'supply', fileOf(fleet), '--source', 'hall', '--machine', machine, '--yes', ...options);
const send = (seconds: number) =>
  sendLines(source, ['press1', 'press2'].map((name) => `${name} t=20,p=2,rpm=7,fan=1 ${firstSeconds + seconds}`).join('\n'));

async function createFleet(template: Template): Promise<void> {
  writeFileSync(scene.at('template.json'), templateText(template));
  await maker.cli('fleet', 'create', template.name, '--template', scene.at('template.json'), '--into', scene.at(`${template.name}-table`));
}

beforeAll(async () => {
  scene = await startShareScene();
  maker = await scene.member('maker');
  acme = await scene.member('acme');
  await createFleet(means);
  const { code } = await invite('presses');
  await acme.start();
  const port = await freePortsInARow(1);
  source = { port, token: (await acme.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`)).token };
  await send(0);
  await supply('presses', 'press1', '--code', code, '--columns', 'press1.t=heat', 'press1.p=oil', '--past');
  await supply('presses', 'press2', '--without', 'oil');
});
afterAll(() => scene.end());

test('a column that is sent from now on stays empty in an earlier hour that is still open', async () => {
  await maker.cli('fleet', 'change', 'presses', '--add-column', 'speed');
  await maker.cli('fleet', 'customers', 'presses');
  const { machines } = await acme.cli('fleet', 'supplied', 'answer', 'presses', 'press1', '--columns', 'press1.rpm=speed', '--yes');
  await send(60);
  await acme.cli('feed', 'change', machines[0].feed, '--grace', '1s', '--wait', '0');
  await maker.start();
  await expect.poll(() => rowsInTable(scene.at('presses-table')), patiently).not.toEqual([]);
  await Promise.all([maker.stop(), acme.stop()]);
  for (const { heat, speed = null } of await rowsInTable(scene.at('presses-table'))) expect([heat, speed]).toEqual([20, null]);
});

test('a series that a machine has declined stays declined under a new invitation', async () => {
  await invite('presses', '--again');
  await acme.cli('fleet', 'supplied', 'list');
  const { machines } = await supply('presses', 'press2', '--without', 'speed');
  expect(machines).toMatchObject([{ columns: [{ series: 'press2.t' }, { series: null }, { series: null }] }]);
});

test('raw readings instead of means need a new answer, even if the maker renames its fleet', async () => {
  await createFleet({ ...means, name: 'raw', cadence: { ...means.cadence, every: null } });
  await invite('raw');
  const choice = ['--columns', 'press1.t=heat', '--without', 'oil'];
  expect(await supply('raw', 'press1', ...choice)).toMatchObject({
    error: { code: 'ANSWER_NEEDED', remedy: expect.stringContaining('--accept-changes') },
  });
  expect((await supply('raw', 'press1', ...choice, '--dry-run')).plan.changes).toEqual([expect.stringContaining('every reading')]);

  const columns = [
    { title: 'heat', series: 'press1.t' },
    { title: 'oil', series: null },
  ];
  const host = { warn: () => undefined, onError: (error: Error) => expect.fail(error.message) };
  const adding = withCommandProgram({ home: acme.home, lock }, host, (call) =>
    call('supply.add', { supply: 'raw', machine: 'press1', source: 'hall', columns }),
  );
  await expect(adding).rejects.toMatchObject({ code: 'SUPPLY_CHANGED' });
  expect(await supply('raw', 'press1', ...choice, '--accept-changes')).toMatchObject({ machines: [{ state: 'running' }] });
});

test('--yes alone does not fill a new column with a series that was chosen elsewhere', async () => {
  await supply('presses', 'press1', '--accept-changes');
  await maker.cli('fleet', 'change', 'presses', '--add-column', 'fan');
  await maker.cli('fleet', 'customers', 'presses');
  await acme.cli('fleet', 'supplied', 'answer', 'presses', 'press1', '--columns', 'press1.fan=fan', '--yes');
  expect(await acme.tries('fleet', 'supplied', 'answer', 'presses', '--yes')).toMatchObject({ error: { code: 'ANSWER_NEEDED' } });
});

test('the hours since a backup are skipped unless the customer agrees, although the host hides a pause', async () => {
  const [{ listingId }] = (await supply('raw', 'press1')).machines;
  const { shareId } = (await acme.cli('share', 'list')).find((share: { listingId: string }) => share.listingId === listingId);
  const { version } = await acme.cli('feed', 'show', listingId);
  const { summary } = await saveBackup(await openForBackup(acme.home, lock), scene.at('backup'), lock.passphrase, { cost: lock.cost });
  await acme.cli('fleet', 'supplied', 'pause', 'raw', '--all');
  const databases = await listingDatabases(() => acme.cli('fleet', 'supplied', 'resume', 'raw', '--all', '--skip-paused'));

  async function skippedAfter(...confirmation: string[]) {
    hideVersions(databases, listingId, version);
    rmSync(acme.home, { recursive: true });
    await restoreBackup(scene.at('backup'), lock.passphrase, acme.home, lock);
    await acme.cli(...confirmation);
    const openHome = await unlockMemberHome({ home: acme.home, lock });
    const { versions } = await requireListing(openHome, listingId).finally(() => openHome.close());
    return versions.flatMap(({ listing }) => listing.skipped ?? []);
  }

  const hour = currentHour();
  const sinceBackup = [[Math.floor(summary.createdAtMs / 3_600_000), expect.toBeOneOf([hour, hour + 1])]];
  expect(await skippedAfter('fleet', 'supplied', 'confirm', 'raw')).toEqual(sinceBackup);
  expect(await skippedAfter('share', 'confirm', shareId, '--again')).toEqual(sinceBackup);
  expect(await skippedAfter('fleet', 'supplied', 'confirm', 'raw', '--since-backup')).toEqual([]);
  expect(await acme.share(shareId)).toMatchObject({ state: 'active', backupAt: null });
});

test('a second backup and restore do not shorten the time for which the customer is asked', async () => {
  const backupTimes = async () => (await acme.cli('share', 'list')).flatMap(({ backupAt }: { backupAt: string | null }) => backupAt ?? []);
  const unconfirmed = await backupTimes();
  expect(unconfirmed).toHaveLength(2);
  await saveBackup(await openForBackup(acme.home, lock), scene.at('backup'), lock.passphrase, { cost: lock.cost });
  rmSync(acme.home, { recursive: true });
  await restoreBackup(scene.at('backup'), lock.passphrase, acme.home, lock);
  expect(await backupTimes()).toEqual(expect.arrayContaining(unconfirmed));
});

test('a new invitation settles neither a pause nor the hours since a backup', async () => {
  await acme.start();
  await send(0);
  await acme.cli('fleet', 'supplied', 'pause', 'presses', 'press2');
  await invite('presses', '--again');
  const { plan } = await supply('presses', 'press2', '--past', '--dry-run');
  expect(plan.changes.join()).toMatch(/press2.fan.*You paused this machine.*since your backup/);
});

test('a fleet that is named after the id of an invitation does not keep the customer from ending that one', async () => {
  const { supplyId } = await supply('raw', 'press1');
  await createFleet({ ...means, name: supplyId });
  await invite(supplyId);
  const named = await acme.cli('fleet', 'supply', fileOf(supplyId));
  expect(named.reference).toBe(named.supplyId);
  expect(await acme.cli('fleet', 'supplied', 'end', supplyId, '--all')).toMatchObject({ fleet: 'raw', machines: [{ state: 'ended' }] });
});

test('a machine ends if the maker claims that somebody else has taken its invitation', async () => {
  const { supplyId } = await supply('presses', 'press1', '--accept-changes');
  const { fleet, template } = readFleetInvitation(readFileSync(fileOf('presses'), 'utf8'));
  const openHome = await unlockMemberHome({ home: maker.home, lock });
  const letter = { version: 1 as const, bound: fleet.maker, secondUses: [], isWithdrawn: false, template, machinesMax: 20, decisions: [] };
  const box = await sealMakerLetter(openHome.random, fleet, letter);
  await sendLetter(openHome, 0, mailboxOf(fleet), box).finally(() => openHome.close());
  const view = (await acme.cli('fleet', 'supplied', 'list')).find((each: { supplyId: string }) => each.supplyId === supplyId);
  expect(view).toMatchObject({ state: 'taken', machines: [{ state: 'ended' }] });
});
