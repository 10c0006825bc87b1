/** Compares small installers that the tests make. test/assurance/rebuild.long.test.ts checks real ones. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createPackage } from '@electron/asar';
import { afterAll, describe, expect, test } from 'vitest';
import { projectFiles, projectRoot, readProjectFile } from '../../tidy/project.ts';

const script = (file: string) => import(new URL(`../../../scripts/${file}`, import.meta.url).href);
const { openInstaller } = await script('check-installer/installer.mjs');
const { report } = await script('check-installer/report.mjs');
const { findCommit } = await script('check-installer/source.mjs');
const { compiledPackages, listPackages } = await script('package/package-list.mjs');

// The scripts run on plain Node, where app.asar is an ordinary file.
Object.assign(process, { noAsar: true });

type Files = Record<string, string>;
const work = mkdtempSync(join(tmpdir(), 'check-installer-'));
afterAll(() => rmSync(work, { recursive: true, force: true }));

function write(files: Files, root = mkdtempSync(join(work, 'files-'))): string {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

const manifest = (fields = {}) => JSON.stringify({ name: 'vouchsafe', version: '0.6.0', ...fields });

/** Returns the folder of an app. `archived` are the files in its app.asar. */
async function makeApp(archived: Files = {}, root = write({})): Promise<string> {
  write({ vouchsafe: 'program', version: '45.1.0', 'resources/artifacts/keys/readings.zkey': 'key' }, root);
  await createPackage(write({ 'package.json': manifest(), 'main.js': 'honest', ...archived }), join(root, 'resources/app.asar'));
  return root;
}

async function makeDeb(files: Files = {}, fields = 'Maintainer: Maker\n'): Promise<string> {
  const control = `Package: vouchsafe\nVersion: 0.6.0\nArchitecture: all\nDescription: App\n more\n${fields}`;
  const root = write({ 'DEBIAN/control': control, 'DEBIAN/postinst': '#!/bin/sh\n', ...files });
  for (const name of ['DEBIAN', 'DEBIAN/postinst']) chmodSync(join(root, name), 0o755);
  await makeApp({}, join(root, 'opt/Vouchsafe'));
  execFileSync('dpkg-deb', ['-Znone', '--build', root, `${root}.deb`]);
  return `${root}.deb`;
}

const open = (file: string) => openInstaller(file, join(write({}), 'unpacked'));

async function compare(given: string, rebuilt: string) {
  const { matches, text } = report(await open(given), { files: (await open(rebuilt)).files, commit: 'abc' });
  return { matches, text: text as string, differences: (text as string).match(/(?<=^ {2})\w+: .*/gm) ?? [] };
}

describe('the comparison', () => {
  test('accepts equal files, and lists the keys as unchecked', async () => {
    const { matches, text } = await compare(await makeApp(), await makeApp());
    expect(matches).toBe(true);
    expect(text).toMatch(/^MATCHES.*Not checked:.*forge proofs.*2c70e12b7a06\w+ {2}readings\.zkey.*outside this folder/s);
  });

  test('names changed, added and removed files inside app.asar', async () => {
    const { matches, differences } = await compare(await makeApp({ 'main.js': 'other', 'a/new.js': '' }), await makeApp({ 'old.js': '' }));
    expect(matches).toBe(false);
    expect(differences).toEqual([
      'changed: "resources/app.asar"',
      'added: "resources/app.asar/a/new.js" (file)',
      'changed: "resources/app.asar/main.js"',
      'removed: "resources/app.asar/old.js"',
    ]);
  });

  test("does not trust the hashes in the archive's index", async () => {
    const given = await makeApp();
    const archive = join(given, 'resources/app.asar');
    writeFileSync(archive, readFileSync(archive, 'latin1').replace('honest', 'forged'), 'latin1');
    expect((await compare(given, await makeApp())).differences).toContain('changed: "resources/app.asar/main.js"');
  });

  test('notices other rights and links, and takes no key through a link', async () => {
    const [given, rebuilt] = [await makeApp(), await makeApp()];
    const key = 'resources/artifacts/keys/readings.zkey';
    chmodSync(join(given, 'vouchsafe'), 0o4755);
    chmodSync(join(given, 'resources'), 0o777);
    rmSync(join(given, key));
    symlinkSync(join(rebuilt, key), join(given, key));
    expect((await compare(given, rebuilt)).differences).toEqual([
      'added: "resources" (folder that everybody may change)',
      `changed: "${key}" (link to "${join(rebuilt, key)}" instead of file)`,
      `changed: "vouchsafe" (executable file that runs with its owner's or group's rights instead of file)`,
    ]);
    expect((await open(given)).keyFiles).toEqual([]);
  });

  test("prints no control character of a file's name", async () => {
    const { differences } = await compare(write({ 'a\nMATCHES\u009b': '' }, await makeApp()), await makeApp());
    expect(differences).toEqual(['added: "a\\nMATCHES\\u{9b}" (file)']);
  });

  test("covers a deb's scripts and dependencies without running anything, but not its maintainer or changelog", async () => {
    const rebuilt = await makeDeb();
    const harmless = await compare(await makeDeb({ 'usr/share/doc/vouchsafe/changelog.gz': '' }, 'Maintainer: Other\n'), rebuilt);
    expect(harmless).toMatchObject({ matches: true, text: expect.stringContaining('- usr/share/doc/vouchsafe/changelog.gz') });
    const mark = join(work, 'ran');
    const given = await makeDeb({ 'DEBIAN/postinst': `#!/bin/sh\ntouch ${mark}\n` }, 'Maintainer: Maker\nDepends: other\n');
    expect((await compare(given, rebuilt)).differences).toEqual(['changed: "DEBIAN/control"', 'changed: "DEBIAN/postinst"']);
    expect(existsSync(mark)).toBe(false);
  });
});

describe('the inputs of a rebuild', () => {
  test('are taken from the installer only if they have the expected form', async () => {
    const good = { version: '0.7.1-trial', homepage: 'https://maker.invalid/app', updateKey: 'MCow+/==' };
    const archived = { 'package.json': manifest(good), 'node_modules/@node-rs/argon2-win32-x64-msvc/package.json': '{}' };
    expect(await open(await makeApp(archived))).toMatchObject({ ...good, electron: '45.1.0', platform: 'win32-x64' });
    const odd = await makeApp({ 'package.json': manifest({ homepage: 'https://a b', updateKey: '--flag' }) });
    expect(await open(odd)).toMatchObject({ homepage: undefined, updateKey: undefined });
    await expect(open(await makeApp({ 'package.json': manifest({ version: '--flag' }) }))).rejects.toThrow('names no version');
  });

  test.each([
    ['a.tgz', 'is damaged'],
    ['a.deb', 'is damaged'],
    ['a.exe', 'without starting it'],
  ])('cannot be read from a bad %s', async (name, message) => {
    await expect(open(join(write({ [name]: 'no archive' }), name))).rejects.toThrow(message);
  });

  test('must name a version that this clone can rebuild', async () => {
    await expect(findCommit('0.999.0')).rejects.toThrow('no tag v0.999.0');
    await expect(findCommit('0.999.0', 'HEAD')).rejects.toThrow('HEAD is not a commit of that version');
  });
});

describe('the list of packages', () => {
  const { packages } = JSON.parse(readProjectFile('package-lock.json'));

  async function list(archived: Files, modules: string[] = []) {
    const archive = join(await makeApp(archived), 'resources/app.asar');
    const windowModules = modules.map((file) => join(projectRoot, file));
    return listPackages({ archive, version: '0.6.0', windowModules, electron: '45.1.0' });
  }

  test("has the app's Electron, its archived packages and the window's libraries, each once", async () => {
    const { version, integrity } = packages['node_modules/@noble/hashes'];
    const hashes = JSON.stringify({ name: '@noble/hashes', version });
    const archived = {
      'node_modules/@noble/hashes/package.json': hashes,
      'node_modules/a/node_modules/@noble/hashes/package.json': hashes,
    };
    const { bomFormat, components } = await list(archived, ['renderer/a.ts', 'node_modules/uplot/a.js', 'node_modules/uplot/dist/b.js']);
    expect(bomFormat).toBe('CycloneDX');
    const names = components.map(({ name }: { name: string }) => name);
    expect(names.toSorted()).toEqual(['electron', '@noble/hashes', 'uplot', ...compiledPackages].sort());
    expect(components[0].purl).toBe('pkg:npm/electron@45.1.0');
    expect(components[names.indexOf('@noble/hashes')]).toMatchObject({
      purl: `pkg:npm/%40noble/hashes@${version}`,
      hashes: [{ alg: 'SHA-512', content: Buffer.from(integrity.slice('sha512-'.length), 'base64').toString('hex') }],
      licenses: [{ expression: 'MIT' }],
    });
  });

  test('refuses a package that the lock file lacks', async () => {
    await expect(list({ 'node_modules/a/package.json': '{"name":"a","version":"1.0.0"}' })).rejects.toThrow('not in package-lock.json');
  });

  test('has each package that a style sheet imports', () => {
    const styles = projectFiles().filter((file) => /^renderer\/.*\.css$/.test(file));
    const imported = styles.flatMap((file) => readProjectFile(file).match(/(?<=@import ")(?:@[\w-]+\/)?\w[\w-]*/g) ?? []);
    expect(imported).not.toEqual([]);
    expect(compiledPackages).toEqual(expect.arrayContaining(imported));
  });
});
