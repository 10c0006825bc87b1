/** Migrates the homes of the second preview, whose data needs the most steps, and lets each write of the migration fail in turn. */
import { hash } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { toHex } from '../../../core/base/bytes.ts';
import { writeBackup } from '../../../core/platform/home/backup-file.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { closing } from '../../../core/platform/hosting/open-home.ts';
import { HOME_FORMAT, readIdentityOutline } from '../../../core/platform/member/home/home-format.ts';
import { KeyedFile } from '../../../core/platform/system/keyed-file.ts';
import { fileIn } from '../../../core/platform/tables/keyed-folder.ts';
import { readTableDocument } from '../../../core/platform/tables/table-folder.ts';
import { rehearseBackup } from '../../../core/program/backup/backup.ts';
import { ensureCurrentFormat } from '../../../core/program/home/current-format.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { dataFolders } from '../../../core/program/migrations/data-folders.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { unpack } from '../../kit/released/archive.ts';
import { passphrase } from '../../kit/released/released-homes.ts';
import { cheapCost, makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

/** After `writesLeft` writes, the disk is full. In a crash, removing fails too, so nothing is cleaned up. */
const disk = vi.hoisted(() => ({
  writesLeft: Infinity,
  isCrash: false,
  hasFailed: false,
  write(): void {
    if (this.writesLeft-- > 0) return;
    this.hasFailed = true;
    throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC', syscall: 'write' });
  },
}));

vi.mock('node:fs/promises', async (importOriginal) => {
  const real = await importOriginal<typeof import('node:fs/promises')>();
  const open: typeof real.open = async (path, flags, mode) => {
    if (!String(flags).startsWith('w')) return real.open(path, flags, mode);
    disk.write();
    const handle = await real.open(path, flags, mode);
    // A delayed allocation reports a full disk only when the content is flushed.
    return Object.assign(handle, { sync: async () => disk.write() });
  };
  const rename: typeof real.rename = async (from, to) => {
    disk.write();
    return real.rename(from, to);
  };
  const rm: typeof real.rm = async (path, options) => {
    if (disk.isCrash) disk.write();
    return real.rm(path, options);
  };
  return { ...real, open, rename, rm };
});

const root = mkdtempSync(join(tmpdir(), 'home-migration-'));
beforeAll(async () => {
  await unpack('homes-ffa6960.tar.zst', root);
  for (const member of ['ada', 'carl']) await makeOpeningCheap(join(root, member), passphrase);
});
afterAll(() => rmSync(root, { recursive: true }));

function copyOf(home: string): string {
  const copy = mkdtempSync(join(root, 'home-'));
  cpSync(home, copy, { recursive: true });
  return copy;
}

async function withStore<Result>(home: string, work: (store: HomeStore) => Promise<Result>): Promise<Result> {
  return closing(await HomeStore.open(home, { passphrase }), work);
}

const folderIn = (store: HomeStore, name: string) => ({ path: join(store.folder, name), key: store.folderKey(name) });
const decrypt = (store: HomeStore, name: string, file: string) => buffer(KeyedFile.pieces(fileIn(folderIn(store, name), file)));

/** Migrates a home. Returns the names of its files, and the decrypted content of its documents and tables. */
function migratedContent(home: string) {
  return withStore(home, async (store) => {
    await ensureCurrentFormat(store);
    const content = new Map<string, unknown>([['files', readdirSync(home, { recursive: true }).sort()]]);
    for (const name of await store.list()) content.set(name, await store.read(name, z.unknown()));
    for (const name of dataFolders(home)) {
      content.set(name, await readTableDocument(folderIn(store, name)));
      for (const file of ['table', 'original']) content.set(`${name}/${file}`, (await decrypt(store, name, file)).toString('base64'));
    }
    return content;
  });
}

/** Returns Ada's home as a crash in an import leaves it, and with a list of jobs and a marker of later releases. */
async function busyOwner(): Promise<string> {
  const home = copyOf(join(root, 'ada'));
  const [imported = '', ...others] = dataFolders(home).map((name) => join(home, name));
  // The test's cost grows with the square of the number of writes, and these would only repeat the same ones.
  const transactions = readdirSync(home).flatMap((file) => (/^outbox-(offer|readings|enrol)/.test(file) ? join(home, file) : []));
  for (const path of [...others.slice(1), ...transactions]) rmSync(path, { recursive: true });
  renameSync(imported, `${imported}.import`);
  await withStore(home, async (store) => {
    const job = { kind: 'dataset', id: `0x${basename(imported)}`, paused: true, decided: { accept: false, confirm: false }, sinceMs: 1 };
    await store.write('agenda', { version: 1, entries: [job] });
    await store.write('identity', { ...(await store.read('identity', z.looseObject({}))), hasShares: true });
  });
  return home;
}

test.each([
  ['a crash', true, busyOwner],
  ['a full disk', false, async () => join(root, 'carl')],
])(
  'loses nothing after %s at any write, and the next start continues',
  async (_, isCrash, prepare) => {
    const released = await prepare();
    const expected = await migratedContent(copyOf(released));
    expect(expected.get('identity')).toMatchObject({ version: HOME_FORMAT });
    expect([...expected.keys()].filter((name) => /^(agenda|outbox-|seen-)/.test(name))).toEqual([]);

    let writes = 0;
    for (let hasFailed = true; hasFailed; writes++) {
      const home = copyOf(released);
      await withStore(home, async (store) => {
        Object.assign(disk, { writesLeft: writes, isCrash, hasFailed: false });
        const [outcome] = await Promise.allSettled([ensureCurrentFormat(store)]);
        ({ hasFailed } = disk);
        disk.writesLeft = Infinity;
        if (!hasFailed) return expect(outcome.status).toBe('fulfilled');
        expect(outcome).toMatchObject({ reason: { code: 'DISK_FULL', text: { remedy: expect.stringContaining('Free 11 MB') } } });
        expect(await readIdentityOutline(store)).toEqual({ version: 1 });
      });
      expect(await migratedContent(home), `after ${writes} writes`).toEqual(expected);
      rmSync(home, { recursive: true });
    }
    expect(writes).toBeGreaterThan(20);
  },
  300_000,
);

test.each(['ada', 'carl'])('encrypts the folders of %s, and leaves no plaintext or key', async (member) => {
  const home = copyOf(join(root, member));
  await withStore(home, async (store) => {
    const progress: number[] = [];
    await ensureCurrentFormat(store, { onMigrating: (done, total) => progress.push(done / total) });
    expect(progress.indexOf(1)).toBe(progress.length - 1);
    const originals = readdirSync(root).flatMap((file) => (file.endsWith('.csv') ? readFileSync(join(root, file), 'utf8') : []));
    for (const name of dataFolders(home)) {
      expect(originals).toContain(String(await decrypt(store, name, 'original')));
      for (const file of ['table', 'original', 'table.json']) {
        const before = readFileSync(join(root, member, name, file));
        expect(readFileSync(join(home, name, file)).includes(before.subarray(20, 52)), file).toBe(false);
      }
    }
  });
});

test('leaves a folder with a damaged description as it is, and encrypts the others', async () => {
  const home = copyOf(join(root, 'carl'));
  const [broken = '', sound = ''] = dataFolders(home);
  writeFileSync(join(home, broken, 'table.json'), '{');
  await withStore(home, async (store) => {
    await ensureCurrentFormat(store);
    expect(await readTableDocument(folderIn(store, sound))).toMatchObject({ rows: 500 });
  });
  expect(readFileSync(join(home, broken, 'original'))).toEqual(readFileSync(join(root, 'carl', broken, 'original')));
});

test('a migrated home refuses plaintext files, a file under another name, and the key of another folder', async () => {
  const home = copyOf(join(root, 'carl'));
  const [name = '', other = ''] = dataFolders(home);
  const refused = { code: 'STORED_DATA_DAMAGED' };
  await withStore(home, async (store) => {
    await ensureCurrentFormat(store);
    const folder = folderIn(store, name);
    await expect(readTableDocument({ ...folder, key: store.folderKey(other) })).rejects.toMatchObject(refused);
    renameSync(join(folder.path, 'table'), join(folder.path, 'original'));
    await expect(decrypt(store, name, 'original')).rejects.toMatchObject(refused);
    cpSync(join(root, 'carl', name), folder.path, { recursive: true });
    await expect(decrypt(store, name, 'original')).rejects.toMatchObject(refused);
    await expect(readTableDocument(folder)).rejects.toMatchObject(refused);
  });
});

test('a command that only reads documents migrates the home', async () => {
  const home = copyOf(join(root, 'ada'));
  expect(await vouchsafe(['dataset', 'list', '--home', home], { passphrase })).toMatchObject({ code: 0, errors: '' });
  expect(await withStore(home, readIdentityOutline)).toEqual({ version: HOME_FORMAT });
});

test('a home of a newer format is refused, and so is its backup', async () => {
  const home = copyOf(join(root, 'ada'));
  const backup = join(root, 'newer.backup');
  await withStore(home, async (store) => {
    await store.write('identity', { version: HOME_FORMAT + 1 });
    const identity = readFileSync(join(home, 'identity.sealed'));
    const input = {
      path: 'documents/identity',
      size: identity.length,
      sha256: `0x${hash('sha256', identity)}` as const,
      bytes: () => [identity],
    };
    const owner = { kind: 'person', homeKey: toHex(store.accessForChild().key), createdAtMs: 0 } as const;
    await writeBackup(backup, passphrase, owner, [input], { cost: cheapCost });
    await expect(ensureCurrentFormat(store)).rejects.toMatchObject({ code: 'HOME_FORMAT_NEWER' });
  });
  await expect(unlockMemberHome({ home, lock: { passphrase } })).rejects.toMatchObject({ code: 'HOME_FORMAT_NEWER' });
  await expect(rehearseBackup(backup, passphrase)).rejects.toMatchObject({ code: 'HOME_FORMAT_NEWER' });
});
