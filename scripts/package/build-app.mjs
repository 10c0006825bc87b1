/**
 * Builds the app's files. A release and its rebuild both use these steps, so they get the same result.
 * Invariant: the files depend only on the commit, the platform, the Electron and the options, not on the folder, the time or the user.
 */
import { readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { SetUpError } from '../setup/failure.mjs';
import { buildFolder, projectRoot } from '../setup/places.mjs';
import { run, runNode } from '../setup/processes.mjs';
import { step } from '../setup/progress.mjs';
import { makeLinuxFiles } from './linux-files.mjs';

export const outputFolder = path.join(buildFolder, 'package');

/** With these targets and this environment, electron-builder downloads nothing. */
export const localTargets = process.platform === 'linux' ? ['dir', 'deb'] : ['dir'];
export const localEnvironment = {
  ELECTRON_BUILDER_COMPRESSION_LEVEL: '1',
  CUSTOM_FPM_PATH: path.join(projectRoot, 'scripts', 'package', 'debian-package.mjs'),
};

/**
 * @typedef {object} BuildOptions
 * @property {string[]} targets
 * @property {string} version
 * @property {string} [homepage]
 * @property {string} [maintainer]
 * @property {string} [keys] a folder with finished development keys. The default is the keys of this user's cache.
 * @property {string[]} builderArgs further arguments for electron-builder
 * @property {Record<string, string>} environment further variables for electron-builder
 */

/**
 * Empties the output folder and builds the targets there. Returns the name of the subfolder with the unpacked app.
 * @param {BuildOptions} options
 */
export async function buildApp(options) {
  await rm(outputFolder, { recursive: true, force: true });
  await ended('building the desktop app', () => runNode(['electron/build.ts', '--package']));
  await ended("bundling the app's services", () => runNode(['electron/build-services.ts', '--package']));
  const keys = options.keys === undefined ? [] : [options.keys];
  await ended('collecting circuits, keys and contracts', () => runNode(['scripts/package/collect-artifacts.ts', ...keys]));
  if (process.platform === 'linux') makeLinuxFiles();
  await ended(`packaging for ${process.platform}: ${options.targets.join(', ')}`, async () => {
    const args = ['node_modules/electron-builder/cli.js', ...builderArgs(options)];
    return (await run(process.execPath, args, { env: { ...process.env, ...options.environment } })).code;
  });
  const unpacked = readdirSync(outputFolder).find((name) => name.endsWith('-unpacked') || name.startsWith('mac'));
  if (unpacked === undefined) throw failed('electron-builder produced no unpacked app');
  return unpacked;
}

/** @param {BuildOptions} options */
function builderArgs({ targets, version, homepage, maintainer, builderArgs: further }) {
  return [
    { linux: '--linux', darwin: '--mac', win32: '--win' }[process.platform],
    ...targets,
    `--${process.arch}`,
    '--publish=never',
    `-c.extraMetadata.version=${version}`,
    `-c.extraMetadata.homepage=${homepage || 'https://vouchsafe.invalid'}`,
    `-c.linux.maintainer=${maintainer || 'The Vouchsafe authors <vouchsafe@vouchsafe.invalid>'}`,
    ...further,
  ];
}

/** Packs the unpacked Linux app and its start script into the archive `name`, in the output folder. */
export function packFolder(unpacked, version, name, tarArgs = []) {
  return ended('packing the unpacked app', async () => {
    const top = `vouchsafe-${version}`;
    const names = {
      [`${unpacked}/vouchsafe$`]: `${top}/vouchsafe-app`,
      [unpacked]: top,
      'scripts/.*/start-unpacked': `${top}/vouchsafe`,
      scripts: top,
    };
    const renames = Object.entries(names).map(([from, to]) => `--transform=s,^${from},${to},`);
    const owners = ['--owner=0', '--group=0', '--mode=u+rwX,go+rX,go-w'];
    const files = ['scripts/package/linux/start-unpacked', 'scripts/check-sandbox.sh', '-C', outputFolder, unpacked];
    return (await run('tar', [...renames, ...owners, '-cf', path.join(outputFolder, name), ...tarArgs, ...files])).code;
  });
}

export async function ended(text, work) {
  const code = await step(text, work, { silent: false });
  if (code !== 0) throw failed(`${text} ended with code ${code}`);
}

export function failed(what) {
  return new SetUpError(
    `${what[0].toUpperCase()}${what.slice(1)}.`,
    'No usable package was built.',
    'Fix the cause, then run the same command again.',
  );
}
