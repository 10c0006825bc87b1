/** A customer sends only what it has agreed to, repairs losses, and can see what it has sent. The tests build on each other. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { deleteSlot, listSlots } from '../../../core/features/channels/slots.ts';
import { PeriodDocuments } from '../../../core/features/feeds/selling/period-documents.ts';
import { periodDocument } from '../../../core/features/feeds/selling/records.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { lock } from '../../kit/feeds/share-scene.ts';

const patiently = { timeout: 90_000, interval: 500 };
let fleet: ChannelFleet;

const supplied = (verb: string, ...args: string[]) => fleet.customer.cli('fleet', 'supplied', verb, 'presses', ...args);
const timeOf = (hour: number) => new Date((fleet.firstHour + hour) * 3_600_000).toISOString();
const states = async () => (await supplied('sent')).map(({ state }: { state: string }) => state);

/** Counts the data messages at the storage nodes. The maker's program must be stopped. */
async function countWaiting({ deletes = false } = {}): Promise<number> {
  const openHome = await unlockMemberHome({ home: fleet.maker.home, lock });
  try {
    const slots = (await listSlots(openHome, 0)).filter(({ kind }) => kind === 'data');
    if (deletes) for (const slot of slots) await deleteSlot(openHome, 0, slot);
    return slots.length;
  } finally {
    await openHome.close();
  }
}

/** Runs a home whose periods have all expired, until it keeps exactly these hours and has shown these warnings. */
async function expectAfterRetention(home: string, expected: { hours: number[]; warnings: number }): Promise<void> {
  using _ = vi.spyOn(PeriodDocuments.prototype, 'expired').mockImplementation(async function (this: PeriodDocuments) {
    return [...this.numbers];
  });
  const notify = vi.fn();
  const openHome = await unlockMemberHome({ home, lock });
  const program = await openProgram(openHome, { notify, log: vi.fn(), logHealth: vi.fn(), translate: english });
  const read = async () => ({
    hours: (await openHome.records(periodDocument)).map(({ period }) => period - fleet.firstHour).sort(),
    warnings: notify.mock.calls.filter(([event, notice]) => event === 'notice' && english(notice.title).startsWith('Check how long'))
      .length,
  });
  try {
    await program.begin();
    await expect.poll(read, patiently).toEqual(expected);
  } finally {
    await program.close();
  }
}

beforeAll(async () => {
  fleet = await startChannelFleet({}, '--record-periods');
});
afterAll(() => fleet.scene.end());

test('a first request for recorded hours gets no offer before the customer agrees', async () => {
  await fleet.supply();
  await expect.poll(fleet.machine, patiently).toMatchObject({ asksForRecords: true, unconfirmed: 1 });
  expect(await fleet.customer.cli('offer', 'list')).toEqual([]);
  expect(await fleet.rows()).toEqual([]);
});

test('lists an hour that was sold beside one that was sent, and counts each once', async () => {
  await supplied('allow-records', '--yes');
  await expect.poll(fleet.rows, patiently).toEqual([[0, 20]]);
  await fleet.maker.cli('fleet', 'change', 'presses', '--no-record-periods');
  await expect.poll(() => fleet.maker.cli('purchase', 'list'), patiently).toMatchObject([{ outcome: 'paid' }, { outcome: 'paid' }]);
  await fleet.send(1, 21);
  await expect.poll(fleet.machine, patiently).toMatchObject({ delivered: 2, unconfirmed: 0, delivery: { state: 'working' } });
  const common = { machine: 'press1', revision: 0, rows: 1, state: 'delivered', sentAt: expect.any(String), isKept: true };
  expect(await supplied('sent')).toMatchObject([
    { ...common, isRecorded: true },
    { ...common, isRecorded: false },
  ]);
  expect(await fleet.customer.cli('feed', 'show', (await fleet.machine()).feed)).toMatchObject({ subscribers: [{ paid: 2 }] });
});

test('lists and exports replaced revisions with the values that were sent', async () => {
  await supplied('correct', 'press1', '--unit', 'heat=°F', '--from', timeOf(1), '--yes');
  await expect.poll(states, patiently).toEqual(['delivered', 'replaced', 'delivered']);
  const file = fleet.scene.at('sent.csv');
  expect(await supplied('export', file)).toMatchObject({ periods: 2, rows: 3 });
  const lines = readFileSync(file, 'utf8').trim().split(/\r?\n/).slice(1);
  expect(lines.map((line) => line.split(',')).map((cells) => [...cells.slice(1, 4), Math.round(Number(cells[4]))])).toEqual([
    ['press1', '0', 'delivered', 20],
    ['press1', '0', 'replaced', 21],
    ['press1', '1', 'delivered', -6],
  ]);
  expect(await supplied('sent', 'press1', '--from', timeOf(1))).toMatchObject([{ revision: 0 }, { revision: 1 }]);
  expect(await fleet.customer.tries('fleet', 'supplied', 'sent', 'presses', 'oven')).toMatchObject({ error: { code: 'MACHINE_UNKNOWN' } });
});

test('sends nothing until a restored customer confirms', async () => {
  await fleet.maker.stop();
  // No backup holds this file.
  rmSync(join(fleet.customer.home, 'share-epoch'));
  await fleet.send(2, 50);
  await expect.poll(fleet.machine, patiently).toMatchObject({ state: 'restored', unconfirmed: 1 });
  expect(await countWaiting()).toBe(0);
  expect(await supplied('sent', '--from', timeOf(2))).toEqual([]);
  await supplied('confirm', '--since-backup');
  await expect.poll(() => countWaiting(), patiently).toBe(1);
});

test('sends a message again that was lost while the program was stopped', async () => {
  await fleet.customer.stop();
  await countWaiting({ deletes: true });
  await Promise.all([fleet.customer.start(), fleet.maker.start()]);
  await expect.poll(fleet.machine, patiently).toMatchObject({ delivered: 3, unconfirmed: 0 });
  expect(await supplied('sent', '--from', timeOf(2))).toMatchObject([{ state: 'delivered' }]);
});

test('a restored backup warns before its retention deletes anything', async () => {
  await fleet.maker.stop();
  await fleet.send(3, 50);
  await expect.poll(() => countWaiting(), patiently).toBe(1);
  await fleet.customer.stop();
  const backup = fleet.scene.at('backup');
  await saveBackup(await openForBackup(fleet.customer.home, lock), backup, lock.passphrase, { cost: lock.cost, readings: false });
  await restoreBackup(backup, lock.passphrase, fleet.scene.at('restored'), lock);
  await expectAfterRetention(fleet.scene.at('restored'), { hours: [0, 1, 2, 3], warnings: 1 });
});

test('the retention keeps an hour that the maker has not confirmed', async () => {
  await expectAfterRetention(fleet.customer.home, { hours: [3], warnings: 0 });
});

test('an end warns of unconfirmed hours, and deletes their messages even if no program runs', async () => {
  const { errors } = await fleet.customer.run('fleet', 'supplied', 'end', 'presses', 'press1');
  expect(errors).toContain('Periods that the maker has not confirmed: 1.');
  expect(await countWaiting()).toBe(0);
});

test('still lists what a machine has sent after it was added again', async () => {
  const before = await supplied('sent');
  expect(before.at(-1)).toMatchObject({ state: 'unconfirmed' });
  await fleet.customer.cli('fleet', 'supply', 'presses', '--source', 'hall', '--machine', 'press1', '--yes');
  expect(await supplied('sent', 'press1')).toEqual(before);
});
