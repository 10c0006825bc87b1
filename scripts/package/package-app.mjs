/**
 * `npm run package` runs electron-builder, verifies the fuses and app.asar, and prints sizes and hashes (docs/releasing.md).
 * The command stops if the installed Electron is an unofficial copy or is out of support.
 * With `--check`, the command accepts such an Electron, but then adds `-trial` to the package's version.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { installElectron, installedVersion, namedVersion } from '../setup/electron-runtime.mjs';
import { SetUpError } from '../setup/failure.mjs';
import { buildFolder, projectRoot } from '../setup/places.mjs';
import { prepare } from '../setup/prepare.mjs';
import { run, runElectronNode } from '../setup/processes.mjs';
import { step } from '../setup/progress.mjs';
import { whileAlone } from '../setup/set-up-lock.mjs';
import { compareLibraries, findMissingImports } from './library-check.mjs';
import { makeLinuxFiles } from './linux-files.mjs';
import { whyNoRelease } from './release-runtime.mjs';
import { prepareSigning } from './signing.mjs';

const outputFolder = path.join(buildFolder, 'package');
/** The extensions of the files that a release publishes: the packages that users download, and the metadata for updates. */
const published = /\.(?:AppImage|deb|rpm|exe|dmg|zip|tar\.gz|blockmap|yml)$/;

/** Targets that can be built without downloading anything. */
const localTargets = { linux: ['dir', 'deb'], darwin: ['dir'], win32: ['dir'] };

export async function packageApp(args) {
  const check = args.includes('--check');
  const asked = args.includes('--targets') ? args[args.indexOf('--targets') + 1]?.split(',') : undefined;
  const targets = asked ?? localTargets[process.platform] ?? ['dir'];
  const signing = prepareSigning(process.env, process.platform);
  // If the installed Electron is not the version in package.json, retry the official download. GitHub may be reachable now.
  if (!check && installedVersion() !== namedVersion()) await whileAlone(installElectron);
  const today = new Date().toISOString().slice(0, 10);
  const refusal = whyNoRelease({ named: namedVersion(), installed: installedVersion(), today });
  if (refusal !== undefined && !check) throw noRelease(refusal);
  const version = `${projectVersion()}${refusal === undefined ? '' : '-trial'}`;
  await prepare({ steps: ['contracts', 'circuits', 'quality'] });
  await rm(outputFolder, { recursive: true, force: true });

  await ended('building the desktop app', () => runElectronNode(['electron/build.ts', '--package']));
  await ended("bundling the app's services", () => runElectronNode(['electron/build-services.ts', '--package']));
  await ended('collecting circuits, keys and contracts', () => runElectronNode(['scripts/package/collect-artifacts.ts']));
  if (process.platform === 'linux') makeLinuxFiles();
  await ended(`packaging for ${process.platform}: ${targets.join(', ')}`, async () => {
    const { code } = await run(
      process.execPath,
      ['node_modules/electron-builder/cli.js', ...builderWords(targets, version), ...signing.args],
      {
        env: builderEnvironment(asked !== undefined),
      },
    );
    return code;
  });
  const unpacked = readdirSync(outputFolder).find((name) => name.endsWith('-unpacked') || name.startsWith('mac'));
  if (unpacked === undefined) throw failed('electron-builder produced no unpacked app');
  const app = packagedApp(path.join(outputFolder, unpacked));
  await requireFuses(app.executable);
  await requireArchive(app);
  checkLibraries(path.join(outputFolder, unpacked), check || asked !== undefined);
  if (signing.updateSigning !== undefined)
    await ended('signing the update', () =>
      runElectronNode(['scripts/package/sign-update.ts', outputFolder], { env: signing.updateSigning }),
    );
  if (process.platform === 'linux' && asked === undefined) {
    const archive = path.join(outputFolder, `vouchsafe-${version}-linux-${process.arch}.tar.gz`);
    await ended('packing the unpacked app', async () => {
      const top = `vouchsafe-${version}`;
      const names = {
        [`${unpacked}/vouchsafe$`]: `${top}/vouchsafe-app`,
        [unpacked]: top,
        'scripts/.*/start-unpacked': `${top}/vouchsafe`,
        scripts: top,
      };
      const renames = Object.entries(names).map(([from, to]) => `--transform=s,^${from},${to},`);
      const files = ['scripts/package/linux/start-unpacked', 'scripts/check-sandbox.sh', '-C', outputFolder, unpacked];
      return (await run('tar', [...renames, '--owner=0', '--group=0', '-cf', archive, '-I', 'gzip -1', ...files])).code;
    });
  }
  await printTable();
  if (signing.isUnsigned) console.log('\nUNSIGNED: the system warns before this package starts, and it does not update itself.');
  if (refusal !== undefined) console.log(`\nTRIAL: do not distribute this package. ${refusal}`);
  if (check) {
    const { checkInstalledApp } = await import('./installed-app.mjs');
    await checkInstalledApp(outputFolder);
  }
  return 0;
}

function builderWords(targets, version) {
  const platform = { linux: '--linux', darwin: '--mac', win32: '--win' }[process.platform];
  const { VOUCHSAFE_HOMEPAGE: homepage, VOUCHSAFE_MAINTAINER: maintainer } = process.env;
  return [
    platform,
    ...targets,
    `--${process.arch}`,
    '--publish=never',
    `-c.extraMetadata.version=${version}`,
    `-c.extraMetadata.homepage=${homepage || 'https://vouchsafe.invalid'}`,
    `-c.linux.maintainer=${maintainer || 'The Vouchsafe authors <vouchsafe@vouchsafe.invalid>'}`,
  ];
}

/** Returns electron-builder's environment. A release uses full compression. A local build uses fast compression and downloads nothing. */
function builderEnvironment(isRelease) {
  if (isRelease) return process.env;
  return {
    ...process.env,
    ELECTRON_BUILDER_COMPRESSION_LEVEL: '1',
    CUSTOM_FPM_PATH: path.join(projectRoot, 'scripts', 'package', 'debian-package.mjs'),
  };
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
  const problem = process.platform === 'linux' ? describeWrongDependencies(folder) : describeMissingImports(folder);
  if (problem === undefined) console.log('every binary finds the libraries that it needs');
  else if (isStrict) throw failed(problem);
  else console.warn(`warning: ${problem}`);
}

function describeWrongDependencies(folder) {
  const { missing, unused } = compareLibraries(folder);
  const changes = [...missing.map((name) => `add ${name}`), ...unused.map((name) => `remove ${name}`)];
  if (changes.length === 0) return undefined;
  return `the table in scripts/setup/linux-libraries.mjs does not match the binaries: ${changes.join(', ')}`;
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

async function ended(text, work) {
  const code = await step(text, work, { silent: false });
  if (code !== 0) throw failed(`${text} ended with code ${code}`);
}

function noRelease(refusal) {
  return new SetUpError(
    refusal,
    'Nothing was packaged.',
    'Use a machine that can reach github.com, and set a supported Electron version in package.json (docs/releasing.md).\n' +
      'To try a package here, marked as a trial: npm run package -- --check',
  );
}

function failed(what) {
  return new SetUpError(
    `${what[0].toUpperCase()}${what.slice(1)}.`,
    'No usable package was built.',
    'Fix the cause, then run the same command again.',
  );
}
