/** Tests scheduled backups on real files: when they are made, and which files they may remove. */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { noteLastBackup, noteShare } from '../../../../../core/network/company/backup-notes.ts';
import { endSchedule, scheduleView } from '../../../../../core/network/company/backup-schedule.ts';
import { backupState } from '../../../../../core/network/company/backup-state.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { signNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';
import * as backups from '../../../../../core/program/backup/backup.ts';
import { backUpIfDue, setSchedule } from '../../../../../core/program/backup/scheduled-backups.ts';
import { operatorKey, paperNetwork } from '../../../../kit/networks/network-file.ts';
import { foundedState, paperCompany, withContent } from '../../../../kit/nodes/plan-scene.ts';
import { cheapCost } from '../../../../kit/runner/cheap-passphrase.ts';

const passphrase = 'correct horse battery';
const hourMs = 3_600_000;
let root: string;
let folder: string;
let home: HomeStore;
let nowMs: number;

const schedule = (keep: number, place = folder) => setSchedule(home, { folder: place, everyHours: 24, keep, passphrase }, nowMs);
const view = () => scheduleView(home.folder, nowMs);
const files = () => readdirSync(folder).filter((name) => !name.startsWith('.vouchsafe-schedule-'));

function after(hours: number): Promise<void> {
  nowMs += hours * hourMs;
  const clock = { ...systemClock, nowMs: () => nowMs };
  return backUpIfDue({
    home: home.folder,
    open: async () => home,
    log: () => undefined,
    signal: new AbortController().signal,
    clock,
    cost: cheapCost,
  });
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'schedule-'));
  folder = join(root, 'backups');
  mkdirSync(folder);
  nowMs = Date.UTC(2030, 0, 1);
  home = await HomeStore.create(join(root, 'home'), { key: new Uint8Array(32).fill(1) });
  writeFileSync(join(home.folder, 'network.json'), signNetworkFile(paperNetwork, operatorKey));
  await home.write('operator', {});
  await schedule(2);
  await after(0);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await home.close();
  rmSync(root, { recursive: true, force: true });
});

test('makes a backup when one is due, keeps the newest, and stores no plain passphrase', async () => {
  await after(23);
  expect(files()).toHaveLength(1);
  await after(1);
  await after(24);
  expect(files().map((name) => name.slice(0, 15))).toEqual(['home-2030-01-02', 'home-2030-01-03']);
  expect(await backups.rehearseBackup(join(folder, files()[1] as string), passphrase)).toMatchObject({ kind: 'operator' });
  expect(await view()).toMatchObject({ kept: 2, lastAtMs: nowMs, isOverdue: false, failure: null });
  expect(readFileSync(join(home.folder, 'backup-schedule.json'), 'utf8')).not.toContain(passphrase);
});

test('makes one backup at once after a new key share, and calls the last one outdated until then', async () => {
  const state = async () => (await backupState(home.folder, nowMs)).state;
  expect(await backupState(root, nowMs)).toEqual({ state: 'missing', lastAtMs: null });
  await noteShare(home.folder, 2);
  expect(await state()).toBe('outdated');
  await after(0.5);
  await after(1);
  expect(await backupState(home.folder, nowMs)).toEqual({ state: 'current', lastAtMs: nowMs - hourMs });
  nowMs += 25 * hourMs;
  expect(await state()).toBe('overdue');
});

test('makes one backup at once after the network is closed, and calls the last one outdated until then', async () => {
  const { file } = withContent(foundedState([paperCompany('Alder'), paperCompany('Birch')]), { closed: true });
  writeFileSync(join(home.folder, 'network.json'), file);
  expect(await backupState(home.folder, nowMs)).toMatchObject({ state: 'outdated' });
  await after(0.5);
  await after(1);
  expect(await backupState(home.folder, nowMs)).toEqual({ state: 'current', lastAtMs: nowMs - hourMs });
});

test('calls a backup old after 30 days, if there is no schedule', async () => {
  await endSchedule(home.folder);
  await noteLastBackup(home.folder, 'manual', { savedAtMs: nowMs, share: 1, isClosed: false });
  expect(await backupState(home.folder, nowMs + 30 * 24 * hourMs)).toMatchObject({ state: 'current' });
  expect(await backupState(home.folder, nowMs + 31 * 24 * hourMs)).toMatchObject({ state: 'old' });
});

test('removes nothing if the new backup fails its verification, warns, and tries again', async () => {
  await schedule(1);
  const before = files();
  const { rehearseBackup } = backups;
  vi.spyOn(backups, 'rehearseBackup').mockImplementationOnce((file, ...rest) => {
    writeFileSync(file, readFileSync(file).subarray(0, -1));
    return rehearseBackup(file, ...rest);
  });
  await expect(after(26)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' });
  await after(0.1);
  expect(files()).toEqual(before);
  expect(await view()).toMatchObject({ isOverdue: true, failure: { code: 'BACKUP_DAMAGED' } });
  await after(0.25);
  expect(files()).toEqual([expect.stringContaining('2030-01-02')]);
  expect(await view()).toMatchObject({ isOverdue: false, failure: null });
});

test('never removes a copy, a file that replaced its backup, or the backups of an earlier schedule', async () => {
  await endSchedule(home.folder);
  await schedule(1);
  await after(1);
  const [earlier, own] = files() as [string, string];
  copyFileSync(join(folder, own), join(folder, 'home-2029-01-01T000000Z-00000000.vouchsafe-backup'));
  await backups.saveBackup(home, join(folder, own), passphrase, { cost: cheapCost });
  const others = files();
  await after(24);
  await after(24);
  expect(others).toContain(earlier);
  expect(files()).toEqual([...others, expect.stringContaining('2030-01-03')]);
});

test('does not take the empty mount point of a drive for its folder', async () => {
  renameSync(folder, join(root, 'drive'));
  mkdirSync(folder);
  await expect(after(24)).rejects.toMatchObject({ code: 'BACKUP_FOLDER_MISSING' });
  expect(readdirSync(folder)).toEqual([]);
});

test('keeps the backup that was made last when the clock is set back', async () => {
  await schedule(1);
  await after(1);
  await after(-48);
  expect(files()).toEqual([expect.stringContaining('2029-12-30')]);
});

test('refuses a missing folder, and one inside the home', async () => {
  await expect(schedule(1, join(root, 'none'))).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE' });
  await expect(schedule(1, home.folder)).rejects.toMatchObject({ code: 'BACKUP_FOLDER_UNFIT' });
  expect(await view()).toMatchObject({ folder, keep: 2 });
});

test('a restored home continues the schedule, and removes no backup of its original', async () => {
  const [original] = files() as [string];
  const lock = { key: new Uint8Array(32).fill(2) };
  await backups.restoreBackup(join(folder, original), passphrase, join(root, 'restored'), lock);
  await home.close();
  home = await HomeStore.open(join(root, 'restored'), lock);
  for (const hours of [1, 24, 24]) await after(hours);
  expect(await view()).toMatchObject({ everyHours: 24, keep: 2, kept: 2, lastAtMs: nowMs, failure: null });
  expect(files()).toHaveLength(3);
  expect(files()).toContain(original);
});

test("a manual backup does not reveal the schedule's passphrase", async () => {
  await backups.saveBackup(home, join(root, 'manual'), passphrase, { cost: cheapCost });
  const manifest = await backups.readBackupManifest(join(root, 'manual'), passphrase);
  expect(manifest.files.map(({ path }) => path)).toEqual(['documents/operator', 'network.json']);
});
