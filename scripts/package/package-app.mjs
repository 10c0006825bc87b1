/**
 * `npm run package` runs electron-builder, verifies the fuses and app.asar, and prints sizes and hashes (docs/releasing.md).
 * The command stops if the installed Electron is an unofficial copy or is out of support.
 * With `--trial` or `--check`, the command accepts such an Electron, but then adds `-trial` to the package's version.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { installElectron, installedVersion, namedVersion } from '../setup/electron-runtime.mjs';
import { SetUpError } from '../setup/failure.mjs';
import { projectRoot } from '../setup/places.mjs';
import { prepare } from '../setup/prepare.mjs';
import { runNode } from '../setup/processes.mjs';
import { whileAlone } from '../setup/set-up-lock.mjs';
import { buildApp, ended, failed, localEnvironment, localTargets, outputFolder, packFolder } from './build-app.mjs';
import { describeMissingLibraries, findMissingImports } from './library-check.mjs';
import { whyNoRelease } from './release-runtime.mjs';
import { prepareSigning } from './signing.mjs';

/** The extensions of the files that a release publishes: the packages that users download, their lists, and the metadata for updates. */
const published = /\.(?:AppImage|deb|rpm|exe|dmg|zip|tar\.gz|cdx\.json|blockmap|yml)$/;

/** electron-builder gives the installers these names. */
const systemNames = { linux: 'linux', darwin: 'mac', win32: 'win' };

export async function packageApp(args) {
  const check = args.includes('--check');
  const allowsTrial = check || args.includes('--trial');
  const asked = args.includes('--targets') ? args[args.indexOf('--targets') + 1]?.split(',') : undefined;
  const targets = asked ?? localTargets;
  const signing = prepareSigning(process.env, process.platform);
  // If the installed Electron is not the version in package.json, retry the official download. GitHub may be reachable now.
  if (!allowsTrial && installedVersion() !== namedVersion()) await whileAlone(installElectron);
  const today = new Date().toISOString().slice(0, 10);
  const refusal = whyNoRelease({ named: namedVersion(), installed: installedVersion(), today });
  if (refusal !== undefined && !allowsTrial) throw noRelease(refusal);
  const version = `${projectVersion()}${refusal === undefined ? '' : '-trial'}`;
  await prepare({ steps: ['contracts', 'circuits', 'quality'] });

  const { VOUCHSAFE_HOMEPAGE: homepage, VOUCHSAFE_MAINTAINER: maintainer } = process.env;
  // A release uses full compression. A local build uses fast compression and downloads nothing.
  const environment = asked === undefined ? localEnvironment : {};
  const unpacked = await buildApp({ targets, version, homepage, maintainer, builderArgs: signing.args, environment });
  const app = packagedApp(path.join(outputFolder, unpacked));
  await requireFuses(app.executable);
  await requireArchive(app);
  checkLibraries(path.join(outputFolder, unpacked), check || asked !== undefined);
  if (signing.updateSigning !== undefined)
    await ended('signing the update', () => runNode(['scripts/package/sign-update.ts', outputFolder], { env: signing.updateSigning }));
  const name = `vouchsafe-${version}-${systemNames[process.platform]}-${process.arch}`;
  if (process.platform === 'linux' && asked === undefined) await packFolder(unpacked, version, `${name}.tar.gz`, ['-I', 'gzip -1']);
  const { writePackageList } = await import('./package-list.mjs');
  writePackageList(path.join(outputFolder, `${name}.cdx.json`), { archive: path.join(app.resources, 'app.asar'), version });
  await printTable();
  if (signing.isUnsigned) console.log('\nUNSIGNED: the system warns before this package starts, and it does not update itself.');
  if (refusal !== undefined) console.log(`\nTRIAL: do not distribute this package. ${refusal}`);
  if (check) {
    const { checkInstalledApp } = await import('./installed-app.mjs');
    await checkInstalledApp(outputFolder);
  }
  return 0;
}

/** Returns the paths inside an unpacked app. */
function packagedApp(folder) {
  if (process.platform === 'darwin') {
    const bundle = path.join(folder, 'Vouchsafe.app');
    return { executable: bundle, resources: path.join(bundle, 'Contents', 'Resources') };
  }
  const name = process.platform === 'win32' ? 'Vouchsafe.exe' : 'vouchsafe';
  return { executable: path.join(folder, name), resources: path.join(folder, 'resources') };
}

async function requireFuses(executable) {
  const { readFuses } = await import('./fuses.mjs');
  const fuses = await readFuses(executable);
  console.log('\nfuses in the packaged app:');
  for (const { name, state } of fuses) console.log(`  ${name.padEnd(40)} ${state}`);
  const wrong = fuses.filter(({ right }) => !right);
  if (wrong.length > 0) throw failed(`these fuses have the wrong state: ${wrong.map(({ name }) => name).join(', ')}`);
}

/**
 * Checks that app.asar contains the program but no development files.
 * Also checks that each artifact (contract, circuit or key) matches its hash in the manifest, build/artifacts.json.
 */
async function requireArchive({ resources }) {
  if (existsSync(path.join(resources, 'default_app.asar'))) throw failed('the package still contains default_app.asar');
  const { extractFile, listPackage } = await import('@electron/asar');
  const archive = path.join(resources, 'app.asar');
  const names = listPackage(archive, {}).map((name) => name.replaceAll('\\', '/').slice(1));
  const foreign = names.filter((name) =>
    /^(?:test|scripts|renderer|contracts|docs|\.)|^node_modules\/(?:circom2|vite|vitest|typescript)\//.test(name),
  );
  if (foreign.length > 0) throw failed(`the archive holds development files, such as ${foreign[0]}`);
  const programs = ['build/main/main.js', 'build/main/cli/source-process.js', 'build/services/vault.js', 'core/cli/main.ts'];
  for (const needed of [...programs, 'build/app/renderer/index.html', 'build/app/preload/main.cjs'])
    if (!names.includes(needed)) throw failed(`the archive has no ${needed}`);
  const manifest = JSON.parse(extractFile(archive, path.join('build', 'artifacts.json')).toString('utf8'));
  for (const [name, { sha256 }] of Object.entries(manifest.files)) {
    const found = await sha256Of(path.join(resources, 'artifacts', name));
    if (`0x${found}` !== sha256) throw failed(`the artifact ${name} does not match the manifest`);
  }
  console.log(`the archive has ${names.length} files, and all ${Object.keys(manifest.files).length} artifacts match the manifest`);
}

/** A package for this machine only gets a warning, because the set-up has found its libraries here. */
function checkLibraries(folder, isStrict) {
  const problem = process.platform === 'linux' ? describeMissingLibraries(folder) : describeMissingImports(folder);
  if (problem === undefined) console.log('every binary finds the libraries that it needs');
  else if (isStrict) throw failed(problem);
  else console.warn(`warning: ${problem}`);
}

function describeMissingImports(folder) {
  const imports = findMissingImports(folder, process.platform).map(({ file, library }) => `${library} (for ${file})`);
  if (imports.length === 0) return undefined;
  return `a new computer may lack ${imports.join(', ')}. If the system includes a library, list it in scripts/package/library-check.mjs`;
}

async function printTable() {
  const files = readdirSync(outputFolder).filter((name) => published.test(name) && !name.startsWith('builder-'));
  const rows = [];
  for (const name of files.sort()) {
    const file = path.join(outputFolder, name);
    rows.push({ name, bytes: statSync(file).size, sha256: await sha256Of(file) });
  }
  writeFileSync(path.join(outputFolder, 'SHA256SUMS'), rows.map(({ name, sha256 }) => `${sha256}  ${name}\n`).join(''));
  const width = Math.max(0, ...rows.map(({ name }) => name.length));
  console.log('');
  for (const { name, bytes, sha256 } of rows)
    console.log(`${name.padEnd(width)}  ${(bytes / 2 ** 20).toFixed(1).padStart(7)} MiB  ${sha256}`);
  console.log(`in ${path.relative(projectRoot, outputFolder)}`);
}

async function sha256Of(file) {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}

function projectVersion() {
  return JSON.parse(readFileSync(path.join(projectRoot, 'package.json'), 'utf8')).version;
}

function noRelease(refusal) {
  return new SetUpError(
    refusal,
    'Nothing was packaged.',
    'Use a machine that can reach github.com, and set a supported Electron version in package.json (docs/releasing.md).\n' +
      'To try a package here, marked as a trial: npm run package -- --trial',
  );
}
