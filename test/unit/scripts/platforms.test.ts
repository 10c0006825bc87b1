/** Checks that each supported platform gets its native code and libraries, and that the others get advice. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import { projectRoot, readProjectFile } from '../../tidy/project.ts';

const urlOf = (file: string) => pathToFileURL(join(projectRoot, file)).href;
const { describeMissingLibraries, findMissingImports } = (await import(urlOf('scripts/package/library-check.mjs'))) as {
  describeMissingLibraries(folder: string): string | undefined;
  findMissingImports(folder: string, platform: string): { file: string; library: string }[];
};
const { NODE_MAJOR_MIN } = (await import(urlOf('scripts/setup/node-versions.mjs'))) as { NODE_MAJOR_MIN: number };
const { packages } = JSON.parse(readProjectFile('package-lock.json')) as {
  packages: Record<string, { os?: string[]; cpu?: string[]; optionalDependencies?: Record<string, string> }>;
};
const levelBinaries = join(projectRoot, 'node_modules/classic-level/prebuilds');

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'platforms-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Runs code in a new process, and returns its standard error. */
function errorsOf(code: string, variables: Record<string, string> = {}): string {
  const env = { ...process.env, ...variables };
  return spawnSync(process.execPath, ['--input-type=module', '-e', code], { cwd: temporaryFolder(), env, encoding: 'utf8' }).stderr;
}

/** Makes a checkout that has only the set-up. `importPrepare` is a line of code that imports its function `prepare`. */
function newCheckout() {
  const checkout = temporaryFolder();
  cpSync(join(projectRoot, 'scripts/setup'), join(checkout, 'scripts/setup'), { recursive: true });
  const url = pathToFileURL(join(checkout, 'scripts/setup/prepare.mjs')).href;
  return { checkout, importPrepare: `const { prepare } = await import(${JSON.stringify(url)});` };
}

test.each([
  ['linux', 'x64'],
  ['linux', 'arm64'],
  ['darwin', 'x64'],
  ['darwin', 'arm64'],
  ['win32', 'x64'],
])('the native packages have binaries for %s on %s', (os, cpu) => {
  expect(readdirSync(levelBinaries)).toContainEqual(expect.stringMatching(`^${os}-.*${cpu}`));
  const lacking = Object.entries(packages).filter(([, { optionalDependencies = {} }]) => {
    const builds = Object.keys(optionalDependencies)
      .map((name) => packages[`node_modules/${name}`])
      .filter((build) => build?.cpu !== undefined);
    return builds.length > 1 && !builds.some((build) => build?.os?.includes(os) && build.cpu?.includes(cpu));
  });
  expect(lacking.map(([name]) => name)).toEqual([]);
});

test('on Windows on ARM, the set-up asks for the x64 build of Node', () => {
  const errors = errorsOf(`${newCheckout().importPrepare}
    Object.defineProperties(process, { platform: { value: 'win32' }, arch: { value: 'arm64' } });
    await prepare({ steps: [] });`);
  expect(errors).toContain('Install Node for x64');
});

test.each([
  ['linux on 32-bit ARM', 'linux', 'arm'],
  ['linux on riscv64', 'linux', 'riscv64'],
  ['freebsd on x64', 'freebsd', 'x64'],
  ['a Linux without glibc', 'linux', 'x64'],
])('the set-up says that Electron has no build for %s, and downloads nothing', (name, platform, arch) => {
  const { checkout, importPrepare } = newCheckout();
  const code = `${importPrepare}
    Object.defineProperties(process, { platform: { value: '${platform}' }, arch: { value: '${arch}' } });
    process.report.getReport = () => ({ header: {} });
    await prepare({ steps: ['electron'] }).catch((error) => console.error(error.message));`;
  const errors = errorsOf(code, { ELECTRON_OVERRIDE_DIST_PATH: '' });
  expect(errors).toContain(`Electron, which has no build for ${name}`);
  expect(errors).not.toMatch(/github|network|connection/i);
  expect(readdirSync(checkout)).toEqual(['scripts']);
});

test('the set-up refuses macOS 12', () => {
  const code = `${newCheckout().importPrepare}
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    process.getBuiltinModule('os').release = () => '21.6.0';
    await prepare({ steps: ['electron'] });`;
  expect(errorsOf(code, { ELECTRON_OVERRIDE_DIST_PATH: '' })).toContain('needs macOS 13');
});

test('on Windows, the set-up asks for the Visual C++ runtime until it is installed', () => {
  const { checkout, importPrepare } = newCheckout();
  const code = `${importPrepare}
    Object.defineProperties(process, { platform: { value: 'win32' }, arch: { value: 'x64' } });
    Object.assign(process.env, { SystemRoot: ${JSON.stringify(checkout)}, PATH: '' });
    await prepare({ steps: [] }).catch((error) => console.error(error.message));`;
  expect(errorsOf(code)).toContain('Install the Microsoft Visual C++ Redistributable');
  expect(readdirSync(checkout)).toEqual(['scripts']);
  mkdirSync(join(checkout, 'System32'));
  writeFileSync(join(checkout, 'System32/vcruntime140.dll'), '');
  // The set-up now reaches its first step, for which this checkout has no lock file.
  expect(errorsOf(code)).toContain('package-lock.json');
});

test('the set-up, package.json and .nvmrc name the same Node', () => {
  expect(JSON.parse(readProjectFile('package.json')).engines.node).toBe(`>=${NODE_MAJOR_MIN}`);
  expect(readProjectFile('.nvmrc')).toBe(`${NODE_MAJOR_MIN}\n`);
});

test('a passphrase gives the same key without native code', () => {
  const code = `const { systemSealing } = await import(${JSON.stringify(urlOf('core/platform/home/argon2id.ts'))});
    for (const passphrase of ['', 'a pässphrase'])
      for (const cost of [{ memoryKibibytes: 8, passes: 1, lanes: 1 }, { memoryKibibytes: 1001, passes: 3, lanes: 4 }]) {
        const key = await systemSealing.passphraseHash.argon2id(new TextEncoder().encode(passphrase), new Uint8Array(32).fill(7), cost);
        console.error(Buffer.from(key).toString('hex'));
      }`;
  const native = errorsOf(code);
  expect(native).toMatch(/^(?:[\da-f]{64}\n){4}$/);
  const fallback = errorsOf(code, { NODE_OPTIONS: '--no-addons' });
  expect(fallback.match(/^[\da-f]{64}\n/gm)?.join('')).toBe(native);
  expect(fallback.match(/the native code for Argon2 did not load: \S/g)).toHaveLength(1);
});

test('a validator says what to do if its database has no binary', () => {
  const code = `const { openLevel } = await import(${JSON.stringify(urlOf('core/platform/ledger/level-ledger-store.ts'))});
    await openLevel('ledger').catch((error) => console.error(error.code, error.message));`;
  const errors = errorsOf(code, { npm_config_platform: 'win32', npm_config_arch: 'arm64' });
  expect(errors).toMatch(/LEDGER_PLATFORM_UNSUPPORTED.*use Node for x64/s);
  expect(errors).not.toContain('No native build');
});

test('packaging refuses a library that the dependencies lack, and only warns about one that nothing uses', () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  expect(describeMissingLibraries(join(levelBinaries, 'linux-x64'))).toBeUndefined();
  expect(warn).toHaveBeenLastCalledWith(expect.stringContaining('libnotify.so.4'));
  expect(warn).toHaveBeenLastCalledWith(expect.not.stringContaining('libstdc++.so.6'));

  const folder = temporaryFolder();
  const binary = readFileSync(join(levelBinaries, 'linux-x64/classic-level.node'), 'latin1');
  writeFileSync(join(folder, 'module.node'), binary.replaceAll('libstdc++.so.6', 'libstdc++.so.7'), 'latin1');
  expect(describeMissingLibraries(folder)).toContain('may lack libstdc++.so.7.');
  expect(warn).toHaveBeenLastCalledWith(expect.stringContaining('libstdc++.so.6'));
  writeFileSync(join(folder, 'libstdc++.so.7'), 'a library that the package brings');
  expect(describeMissingLibraries(folder)).toBeUndefined();
});

test.each(['win32', 'darwin'])('the database and the signatures need only libraries that come with %s', (platform) => {
  for (const name of ['classic-level', 'secp256k1'])
    expect(findMissingImports(join(projectRoot, 'node_modules', name, 'prebuilds'), platform)).toEqual([]);
});

test('packaging finds a file that needs the Visual C++ runtime, unless the file has a fallback', () => {
  const folder = temporaryFolder();
  for (const file of ['module.node', 'argon2.win32-x64-msvc.node'])
    cpSync(join(projectRoot, 'node_modules/@electron-internal/extract-zip/index.win32-x64-msvc.node'), join(folder, file));
  expect(findMissingImports(folder, 'win32')).toEqual([{ file: 'module.node', library: 'vcruntime140.dll' }]);
  writeFileSync(join(folder, 'VCRUNTIME140.dll'), 'a library that the package brings');
  expect(findMissingImports(folder, 'win32')).toEqual([]);
});

test.each([
  ['win32', 'classic-level/prebuilds/win32-ia32/classic-level.node', 'KERNEL32.dll', 'msvcp140.dll'],
  ['darwin', 'classic-level/prebuilds/darwin-x64+arm64/classic-level.node', '/usr/lib/libc++.1.dylib', '/opt/lib/libc++.1.dylib'],
  ['darwin', 'secp256k1/prebuilds/darwin-arm64/secp256k1.node', '/usr/lib/libc++.1.dylib', '/opt/lib/libc++.1.dylib'],
])('packaging finds an import that %s lacks in %s', (platform, file, original, library) => {
  const folder = temporaryFolder();
  const binary = readFileSync(join(projectRoot, 'node_modules', file), 'latin1');
  writeFileSync(join(folder, 'module.node'), binary.replaceAll(original, library), 'latin1');
  expect(findMissingImports(folder, platform)).toEqual([{ file: 'module.node', library }]);
});
