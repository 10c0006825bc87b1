/**
 * Builds the last commit as a publisher does, and checks the result as a customer does (docs/releasing.md#repeating-a-build).
 * The two builds differ in folder, time, time zone, language, umask and NODE_ENV. The test needs access to the npm registry.
 */
import { execFile } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cacheFolder } from '../../circuits/build.ts';
import { projectRoot } from '../tidy/project.ts';

const slowMs = 3_600_000;
const folder = mkdtempSync(join(tmpdir(), 'rebuild-'));
const publisher = join(folder, 'the publisher', 'vouchsafe');
const output = join(publisher, 'build', 'package');
const customerCache = join(folder, 'cache', 'vouchsafe');
const { ELECTRON_RUN_AS_NODE: _asNode, NODE_ENV: _mode, NODE_COMPILE_CACHE: _cache, ...inherited } = process.env;
let status: number;
let reports: string[];

async function shell(cwd: string, line: string, args: string[], variables = {}): Promise<string> {
  const env = { ...inherited, ...variables };
  return (await promisify(execFile)('sh', ['-c', line, 'sh', ...args], { cwd, env, maxBuffer: 2 ** 26 })).stdout;
}

function built(extension: string): string {
  return join(output, readdirSync(output).find((name) => name.endsWith(extension)) ?? `missing${extension}`);
}

/** Changes one byte of the code in app.asar, and leaves the archive's index with its hashes as it is. */
async function tamper(app: string): Promise<void> {
  // Electron's `fs` treats app.asar as a folder, so the bytes are changed under another name.
  await shell(app, 'mv resources/app.asar archive', []);
  const archive = readFileSync(join(app, 'archive'));
  archive.write('g', archive.indexOf('GNU GENERAL PUBLIC LICENSE'));
  writeFileSync(join(app, 'archive'), archive);
  await shell(app, 'mv archive resources/app.asar', []);
  appendFileSync(join(app, 'bin', 'vouchsafe'), '# changed\n');
  writeFileSync(join(app, 'libextra.so'), '');
  rmSync(join(app, 'locales', 'de.pak'));
}

beforeAll(async () => {
  await shell(folder, 'umask 077 && git clone --quiet --shared "$1" "$2"', [projectRoot, publisher]);
  const variables = { TZ: 'Asia/Tokyo', LANG: 'de_DE.UTF-8', NODE_ENV: 'development', VOUCHSAFE_HOMEPAGE: 'https://maker.invalid/app' };
  await shell(publisher, 'umask 077 && npm run package -- --trial && npm pack --pack-destination build/package', [], variables);
  await tamper(join(output, 'linux-unpacked'));
  const files = [built('.deb'), built('.tar.gz'), built('.tgz'), built('linux-unpacked')];
  // The customer's cache has none of the publisher's keys. It shares only the downloads of Electron.
  mkdirSync(customerCache, { recursive: true });
  symlinkSync(join(cacheFolder(), 'electron'), join(customerCache, 'electron'));
  const commit = (await shell(publisher, 'git rev-parse HEAD', [])).trim();
  const line = 'npm run check:installer -- "$@"; echo "status $?"';
  const printed = await shell(projectRoot, line, ['--commit', commit, ...files], { XDG_CACHE_HOME: join(folder, 'cache') });
  status = Number(/status (\d+)\n$/.exec(printed)?.[1]);
  reports = printed.split(/^(?=MATCHES|DIFFERS)/m).slice(1);
}, slowMs);

afterAll(() => shell(tmpdir(), 'rm -rf "$1"', [folder]));

test('the deb and the tar.gz have the files of a rebuild in another clone, and their keys are listed as unchecked', () => {
  for (const report of [reports[0], reports[1]]) expect(report).toMatch(/^MATCHES.*Not checked:.*[\da-f]{64} {2}readings\.zkey/s);
});

test('the check makes no keys, and removes its clone', () => {
  expect(readdirSync(customerCache)).toEqual(['electron']);
});

test('the npm package is the same, byte for byte', () => {
  expect(reports[2]).toMatch(/^MATCHES.*byte for byte/s);
});

test('the check names exactly the files that were changed, added and removed, and fails', () => {
  expect(reports[3]?.match(/(?<=^ {2})\w+: ".*"/gm)).toEqual([
    'changed: "bin/vouchsafe"',
    'added: "libextra.so"',
    'removed: "locales/de.pak"',
    'changed: "resources/app.asar"',
    expect.stringMatching(/^changed: "resources\/app\.asar\/.+"$/),
  ]);
  expect(status).toBe(1);
});

test('the list of packages has a checksum, and names Electron and the libraries of the app, but no build tool', async () => {
  expect(await shell(output, 'sha256sum --check SHA256SUMS', [], { LC_ALL: 'C' })).toContain('.cdx.json: OK');
  const { components } = JSON.parse(readFileSync(built('.cdx.json'), 'utf8')) as { components: { name: string }[] };
  const names = components.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['electron', 'ethers', 'react', 'react-aria-components', 'uplot']));
  expect(names.filter((name) => ['vite', 'typescript', 'electron-builder'].includes(name))).toEqual([]);
});
