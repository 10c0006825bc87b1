/**
 * Writes the CycloneDX list of the packages in an app (docs/releasing.md#what-is-in-a-package).
 * `npm sbom` does not fit, because Electron and the window's libraries are development packages, and app.asar leaves out some others.
 * The list has no time and no serial number, so equal apps have equal lists.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { extractFile, listPackage } from '@electron/asar';
import { installedVersion } from '../setup/electron-runtime.mjs';
import { projectRoot } from '../setup/places.mjs';

/** No bundler reports these packages: a style sheet imports the font, and the contracts and circuits are compiled from the other two. */
export const compiledPackages = ['@fontsource-variable/inter', '@openzeppelin/contracts', 'circomlib'];

/** Matches the folder of the innermost package in a path. */
const packageFolder = /node_modules\/.*?(?<=node_modules\/)(?:@[^/]+\/)?[^/]+(?=\/)(?!.*\/node_modules\/)/;

const readJson = (file) => JSON.parse(readFileSync(path.join(projectRoot, file), 'utf8'));
const withSlashes = (file) => file.replaceAll('\\', '/');

export function writePackageList(file, { archive, version }) {
  const list = listPackages({ archive, version, windowModules: readJson('build/window-modules.json'), electron: installedVersion() });
  writeFileSync(file, `${JSON.stringify(list, null, 2)}\n`);
}

/**
 * Returns the CycloneDX document. Throws if a package is not in the lock file.
 * @param {{archive: string, version: string, windowModules: string[], electron: string}} app `archive` is the path of app.asar
 */
export function listPackages({ archive, version, windowModules, electron }) {
  const lock = readJson('package-lock.json').packages;
  const locked = new Map(Object.entries(lock).map(([folder, entry]) => [idOf(lockedName(folder, entry), entry.version), entry]));
  const bundled = windowModules.flatMap((file) => packageFolder.exec(withSlashes(file).replace(withSlashes(projectRoot), '')) ?? []);
  const folders = new Set([...bundled, ...compiledPackages.map((name) => `node_modules/${name}`)]);
  const manifests = [...archivedManifests(archive), ...[...folders].map((folder) => readJson(`${folder}/package.json`))];
  const libraries = new Map(manifests.map((manifest) => [idOf(manifest.name, manifest.version), manifest]));
  const components = [...libraries.keys()].sort().map((id) => {
    if (!locked.has(id)) throw new Error(`the app contains ${id}, which is not in package-lock.json`);
    return { ...component('library', libraries.get(id)), ...lockedFacts(locked.get(id)) };
  });
  // The lock file's hash of `electron` covers only its downloader, so the list leaves that hash out.
  const runtime = { ...component('framework', { name: 'electron', version: electron }), licenses: [{ expression: 'MIT' }] };
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', name: 'vouchsafe', version, licenses: [{ expression: lock[''].license }] } },
    components: [runtime, ...components],
  };
}

function archivedManifests(archive) {
  return listPackage(archive, {})
    .filter((file) => /\/node_modules\/(?:@[^/]+\/)?[^/]+\/package\.json$/.test(withSlashes(file)))
    .map((file) => JSON.parse(extractFile(archive, file.slice(1)).toString()));
}

/** An entry has a name of its own only if it is installed under an alias. */
function lockedName(folder, entry) {
  return entry.name ?? folder.split('node_modules/').at(-1);
}

/** Returns the package URL. */
function idOf(name, version) {
  return `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`;
}

function component(type, { name, version }) {
  const purl = idOf(name, version);
  return { type, 'bom-ref': purl, name, version, purl };
}

function lockedFacts({ integrity, license }) {
  const content = Buffer.from(integrity.replace('sha512-', ''), 'base64').toString('hex');
  return { hashes: [{ alg: 'SHA-512', content }], licenses: typeof license === 'string' ? [{ expression: license }] : [] };
}
