/**
 * `npm run check:installer -- FILE...` rebuilds an installer's version in a fresh clone, and compares the files
 * (docs/manual/install.md#check-an-installer). The exit status is 0 only if every installer matches.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { SetUpError } from '../setup/failure.mjs';
import { runNpm } from '../setup/packages.mjs';
import { cacheFolder } from '../setup/places.mjs';
import { run } from '../setup/processes.mjs';
import { hashFile } from './file-list.mjs';
import { listUnpacked, openInstaller, unpack } from './installer.mjs';
import { report } from './report.mjs';
import { cloneCommit, findCommit } from './source.mjs';

export async function checkInstallers(args) {
  const { values, positionals } = parseArgs({ args, options: { commit: { type: 'string' } }, allowPositionals: true, strict: false });
  const { commit: wanted, ...unknown } = values;
  if (positionals.length === 0 || wanted === true || Object.keys(unknown).length > 0) {
    console.error('usage: npm run check:installer -- [--commit COMMIT] FILE...');
    return 2;
  }
  // With a looser umask, the rebuilt files would differ in their rights.
  process.umask(0o022);
  // The system's folder for temporary files may be in memory, and the rebuild needs several GB.
  mkdirSync(cacheFolder(), { recursive: true });
  const work = mkdtempSync(path.join(cacheFolder(), 'rebuild-'));
  try {
    const results = [];
    for (const name of positionals) {
      const file = path.resolve(process.env.INIT_CWD ?? '', name);
      results.push(await checkInstaller(file, wanted, work));
    }
    for (const { text } of results) console.log(`\n${text}`);
    return results.every(({ matches }) => matches) ? 0 : 1;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

async function checkInstaller(file, wantedCommit, work) {
  const folder = mkdtempSync(path.join(work, 'installer-'));
  const installer = await openInstaller(file, path.join(folder, 'given'));
  requirePlatform(installer);
  const commit = await findCommit(installer.version, wantedCommit);
  const clone = await cloneCommit(commit, work);
  const { kind } = installer;
  const result = kind === 'npm' ? await rebuildNpmPackage(clone, folder) : await rebuildApp(installer, clone, folder);
  const files = await listUnpacked(await unpack(result, kind, path.join(folder, 'rebuilt')), kind);
  const isSameArchive = kind === 'npm' && (await hashFile(file)) === (await hashFile(result));
  await rm(folder, { recursive: true });
  return report(installer, { files, commit, isSameArchive });
}

function requirePlatform({ file, platform }) {
  const own = `${process.platform}-${process.arch}`;
  if (platform === undefined || platform === own) return;
  throw new SetUpError(
    `${file} is for ${platform}, but this computer is ${own}.`,
    'Nothing was checked.',
    "Run the command on a computer with the installer's system and kind of processor.",
  );
}

/** Returns the path of the result. */
async function rebuildNpmPackage(clone, folder) {
  requireSuccess(await runNpm(['pack', '--silent'], { cwd: clone }));
  const name = readdirSync(clone).find((each) => each.endsWith('.tgz'));
  renameSync(path.join(clone, name), path.join(folder, name));
  return path.join(folder, name);
}

/** Gives the commit's own scripts a request (scripts/package/rebuild-app.mjs). Returns the path of the result. */
async function rebuildApp({ kind, root, version, keyFiles, electron, homepage, updateKey }, clone, folder) {
  const keys = path.join(folder, 'keys');
  mkdirSync(keys);
  // New files do not inherit the installer's modes, so the comparison also covers those.
  for (const name of keyFiles) writeFileSync(path.join(keys, path.basename(name)), readFileSync(path.join(root, name)), { mode: 0o644 });
  const request = path.join(folder, 'request.json');
  writeFileSync(request, JSON.stringify({ kind, version, keys, electron, homepage, updateKey }));
  requireSuccess(await run(process.execPath, ['scripts/run.mjs', 'rebuild', request], { cwd: clone }));
  return path.join(clone, 'build', 'package', 'rebuilt');
}

function requireSuccess({ code }) {
  if (code === 0) return;
  throw new SetUpError(
    `The rebuild ended with code ${code}.`,
    'The installer was not checked.',
    'Fix the cause shown above, then run the same command again. If the cause is a missing or malformed key, do not use the installer.',
  );
}
