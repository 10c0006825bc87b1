/**
 * Tests `npm install --global` with two sources: a file made by `npm pack`, and the last git commit.
 * Each installation uses Node from conda-forge, and starts with an empty $HOME. The tests need access to the npm registry.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { newestNodeFolder } from '../../kit/runner/runtime.ts';
import { projectRoot } from '../../tidy/project.ts';

/**
 * Returns a function that runs shell commands in an empty folder. The commands inherit only PATH and the settings for downloads.
 */
function newUser() {
  const folder = mkdtempSync(join(tmpdir(), 'global install-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const cwd = join(folder, 'work');
  const home = join(folder, 'home');
  const prefix = join(folder, 'prefix');
  for (const empty of [cwd, home]) mkdirSync(empty);
  const reach = Object.entries(process.env).filter(([name]) =>
    /_proxy$|_CERTS?(?:_FILE)?$|^npm_config_(?:registry|globalconfig)$/i.test(name),
  );
  const programs = (process.env.PATH ?? '').split(delimiter).filter((place) => !place.includes('node_modules'));
  const env = {
    ...Object.fromEntries(reach),
    HOME: home,
    PATH: [join(prefix, 'bin'), join(newestNodeFolder(), 'bin'), ...programs].join(delimiter),
    npm_config_prefix: prefix,
    npm_config_userconfig: process.env.npm_config_userconfig ?? join(homedir(), '.npmrc'),
  };
  const shell = async (line: string, ...args: string[]) =>
    (await promisify(execFile)('sh', ['-c', line, 'sh', ...args], { cwd, env })).stdout;
  return { cwd, shell };
}

const packed = '(cd "$1" && npm pack --silent --pack-destination "$HOME/..") && npm install --global ../vouchsafe-*.tgz';

test('an empty project type-checks and runs the example of vouchsafe/scheme', async () => {
  const { shell } = newUser();
  await shell('(cd "$1" && npm pack --silent --pack-destination "$HOME/..")', projectRoot);
  await shell('npm init --yes && npm pkg set type=module && npm install ../vouchsafe-*.tgz "$1/node_modules/@types/node"', projectRoot);
  await shell('cp node_modules/vouchsafe/examples/scheme.ts .');
  await shell('node "$1/node_modules/typescript/bin/tsc" --noEmit --strict --module nodenext --types node scheme.ts', projectRoot);
  expect(await shell('node scheme.ts')).toContain('which matches the record');
});

test('the packed file takes at most 200 MB, and trades without a download', async () => {
  const { cwd, shell } = newUser();
  await shell(packed, projectRoot);
  expect(Number.parseInt(await shell('du -sB1 ../prefix'), 10)).toBeLessThan(200e6);
  for (const options of ['--rows 100', '--feed']) {
    const offline = `ip link set lo up && vouchsafe demo ${options} --json`;
    expect(JSON.parse(await shell('unshare --map-root-user --net sh -c "$1"', offline))).toMatchObject({ holds: true });
  }
  expect(readdirSync(join(cwd, '../home/.cache/vouchsafe'))).toEqual(['artifacts', 'circuits', 'compiled', 'keys']);
  // The demos load only some packages. These modules load the others, and so show a file that was wrongly left out.
  const modules = [
    'platform/blobs/bucket-blob-store',
    'features/sources/connectors/mqtt/source',
    'features/sources/connectors/opcua/source',
    'platform/tables/import/parquet-file',
    'platform/tables/import/workbook-file',
    'platform/tables/export/parquet',
  ].join(' ');
  await shell('for name in $1; do node "../prefix/lib/node_modules/vouchsafe/server/core/$name.js" || exit; done', modules);
});

test('after an installation from git, the command runs the demo in an empty folder, without Electron', async () => {
  const { cwd, shell } = newUser();
  await shell('npm install --global --allow-git=root "$1"', `git+${pathToFileURL(projectRoot).href}`);
  // The first `vouchsafe` command triggers the set-up. The set-up must not read standard input or write to standard output.
  expect(JSON.parse(await shell('printf "level\\n1\\n2\\n" | vouchsafe dataset inspect - --json'))).toMatchObject({ rows: 2 });
  const { holds, kept } = JSON.parse(await shell('vouchsafe demo --rows 100 --keep story --json'));
  expect(holds).toBe(true);
  expect(readdirSync(cwd)).toEqual(['story']);
  const listed = await shell(
    'echo "$1" > secret; vouchsafe dataset list --home story/owner --json --passphrase-fd 5 5< secret',
    kept.passphrase,
  );
  // The demo imports a file and sells a part of it.
  expect(JSON.parse(listed)).toMatchObject([{ state: 'imported' }, { state: 'ready', partOf: expect.any(String) }]);
  expect(await shell('find ../home ../prefix -name electron -o -name "electron-gt-*"')).toBe('');
  await expect(shell('vouchsafe mistyped')).rejects.toMatchObject({ code: 1 });
});
