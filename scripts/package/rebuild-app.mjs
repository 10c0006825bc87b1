/**
 * `node scripts/run.mjs rebuild REQUEST.json` builds this commit's app again, with the inputs of an installer.
 * `npm run check:installer` of every later version calls this command, so the request and the result must keep their form.
 * The result is build/package/rebuilt: a folder, or an uncompressed archive if the request's kind is `tar`.
 * A rebuild makes no installer, so it accepts an Electron that is out of support.
 */
import { readFileSync, renameSync } from 'node:fs';
import path from 'node:path';
import { installElectron, installedVersion, namedVersion, obtainPinnedCopy } from '../setup/electron-runtime.mjs';
import { SetUpError } from '../setup/failure.mjs';
import { whileAlone } from '../setup/set-up-lock.mjs';
import { buildApp, localEnvironment, localTargets, outputFolder, packFolder } from './build-app.mjs';

/**
 * @typedef {object} RebuildRequest
 * @property {'deb' | 'tar' | 'folder'} kind
 * @property {string} version
 * @property {string} keys a folder with the installer's development keys
 * @property {string} [electron] the version of the installer's Electron
 * @property {string} [homepage]
 * @property {string} [updateKey]
 */

export async function rebuildApp([requestFile]) {
  /** @type {RebuildRequest} */
  const { kind, version, keys, electron, homepage, updateKey } = JSON.parse(readFileSync(requestFile, 'utf8'));
  const builderArgs = await chooseElectron(version, electron);
  if (updateKey !== undefined) builderArgs.push(`-c.extraMetadata.updateKey=${updateKey}`);
  const deb = path.join(outputFolder, 'deb');
  const environment = { ...localEnvironment, VOUCHSAFE_UNPACKED_DEB: deb, CSC_IDENTITY_AUTO_DISCOVERY: 'false' };
  const unpacked = await buildApp({ targets: localTargets, version, homepage, keys, builderArgs, environment });
  const folder = path.join(outputFolder, unpacked, process.platform === 'darwin' ? 'Vouchsafe.app' : '');
  if (kind === 'tar') await packFolder(unpacked, version, 'rebuilt');
  else renameSync(kind === 'deb' ? deb : folder, path.join(outputFolder, 'rebuilt'));
  return 0;
}

/** Returns electron-builder's arguments for the Electron to package. Only a trial may contain the third party's build. */
async function chooseElectron(version, electron = namedVersion()) {
  if (version.endsWith('-trial') && electron !== namedVersion()) {
    const copy = await obtainPinnedCopy(electron);
    if (copy !== undefined) return [`-c.electronDist=${copy}`];
    throw new SetUpError(
      `This trial contains Electron ${electron} instead of the official ${namedVersion()}, and that build is unknown, forbidden or unavailable.`,
      'Nothing was rebuilt.',
      'Ask for an installer that is not a trial.',
    );
  }
  if (installedVersion() !== namedVersion()) await whileAlone(installElectron);
  if (installedVersion() === namedVersion()) return [];
  throw new SetUpError(
    `The rebuild needs the official Electron ${namedVersion()}, which could not be downloaded.`,
    'Nothing was rebuilt.',
    'Check that github.com can be reached (or set HTTPS_PROXY or ELECTRON_MIRROR), then run the same command again.',
  );
}
