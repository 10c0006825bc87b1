/**
 * Unpacks an installer, and reads the inputs for its rebuild.
 * Invariant: the installer is only data. Nothing in it is run, and a text from it is used only if it has the expected form.
 */
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { extractFile } from '@electron/asar';
import { SetUpError } from '../setup/failure.mjs';
import { run } from '../setup/processes.mjs';
import { hashOf, listFiles } from './file-list.mjs';
import { quote } from './report.mjs';

/**
 * @typedef {object} Installer
 * @property {string} file
 * @property {'deb' | 'tar' | 'npm' | 'folder'} kind
 * @property {string} root the folder with the unpacked files
 * @property {import('./file-list.mjs').FileList} files
 * @property {string} version
 * @property {string[]} keyFiles the names of the development keys in `files`
 * @property {string} [platform] such as `linux-x64`
 * @property {string} [electron]
 * @property {string} [homepage]
 * @property {string} [updateKey]
 */

const extensions = { '.deb': 'deb', '.tar.gz': 'tar', '.tgz': 'npm' };
const archiveNames = {
  deb: /^opt\/Vouchsafe\/resources\/app\.asar$/,
  tar: /^[^/]+\/resources\/app\.asar$/,
  folder: /^(?:resources|Contents\/Resources)\/app\.asar$/,
};

/** Each builder fills these fields of a deb's control file differently, and they do not change what is installed. */
const descriptiveFields = /^(?:Description|Homepage|Installed-Size|License|Maintainer|Priority|Section|Vendor):/;

/**
 * Unpacks `file` into the new folder `target`, unless it is a folder already.
 * @returns {Promise<Installer>}
 */
export async function openInstaller(file, target) {
  const kind = kindOf(file);
  const root = await unpack(file, kind, target);
  try {
    const files = await listUnpacked(root, kind);
    const inputs = kind === 'npm' ? readNpmInputs(root, files) : readAppInputs(root, files, kind);
    return { file, kind, root, files, ...inputs };
  } catch (cause) {
    throw unreadable(file, cause.message);
  }
}

function kindOf(file) {
  if (!existsSync(file)) throw new SetUpError(`${file} does not exist.`, 'Nothing was checked.', 'Correct the name.');
  if (statSync(file).isDirectory()) return 'folder';
  const extension = Object.keys(extensions).find((each) => file.endsWith(each));
  if (extension !== undefined) return extensions[extension];
  throw new SetUpError(
    `This command cannot unpack ${file}. It opens .deb, .tar.gz and .tgz files.`,
    'Nothing was checked.',
    "Unpack the installer without starting it, and give the app's folder (docs/manual/install.md#check-an-installer).",
  );
}

/** Returns the folder with the files. Both tools refuse to write outside `target`. */
export async function unpack(file, kind, target) {
  if (statSync(file).isDirectory()) return file;
  mkdirSync(target);
  // A relative name keeps GNU tar from taking the drive letter on Windows for a host.
  const [program, ...args] =
    kind === 'deb' ? ['dpkg-deb', '--raw-extract', file, '.'] : ['tar', '--no-same-owner', '-xpf', path.relative(target, file)];
  const { code, output } = await run(program, args, { cwd: target, stdio: ['ignore', 'pipe', 'pipe'] });
  if (code === 127) throw new SetUpError(`Unpacking ${file} needs ${program}.`, 'Nothing was checked.', `Install ${program}.`);
  if (code !== 0) throw unreadable(file, output.trim());
  return target;
}

/** Lists the files. Of a deb's control file, only the fields that affect the installation are hashed, in a fixed order. */
export async function listUnpacked(root, kind) {
  const files = await listFiles(root);
  if (kind !== 'deb') return files;
  const fields = readFile(root, files, 'DEBIAN/control')
    .trimEnd()
    .split(/\n(?![ \t])/);
  const effective = fields.filter((field) => !descriptiveFields.test(field)).sort();
  return files.set('DEBIAN/control', { ...files.get('DEBIAN/control'), sha256: hashOf(effective.join('\n')) });
}

function readNpmInputs(root, files) {
  return { version: versionOf(JSON.parse(readFile(root, files, 'package/package.json'))), keyFiles: [] };
}

function readAppInputs(root, files, kind) {
  const names = [...files.keys()].filter((name) => isFile(files, name)).sort();
  const archive = names.find((name) => archiveNames[kind].test(name));
  if (archive === undefined || !isFile(files, `${archive}/package.json`)) throw new Error('it has no app.asar with a package.json');
  const manifest = JSON.parse(extractFile(path.join(root, archive), 'package.json').toString());
  const resources = path.posix.dirname(archive);
  const versionFile = path.posix.join(resources, '..', 'version');
  return {
    version: versionOf(manifest),
    keyFiles: names.filter((name) => path.posix.dirname(name) === `${resources}/artifacts/keys` && /\/[\w-]+\.(?:zkey|json)$/.test(name)),
    // This is the only package that npm installs for one platform.
    platform: names.map((name) => /\/@node-rs\/argon2-(\w+-\w+)/.exec(name)?.[1]).find(Boolean),
    electron: isFile(files, versionFile) ? /^v?(\d+\.\d+\.\d+)\s*$/.exec(readFile(root, files, versionFile))?.[1] : undefined,
    // A value of another form is not passed to the build, so the comparison reports package.json as changed.
    homepage: matching(manifest.homepage, /^https?:\/\/[\w.~:/%-]+$/),
    updateKey: matching(manifest.updateKey, /^[A-Za-z\d+/]+=*$/),
  };
}

function versionOf(manifest) {
  const version = matching(manifest.version, /^\d+\.\d+\.\d+(?:-trial)?$/);
  if (manifest.name !== 'vouchsafe' || version === undefined) throw new Error('its package.json names no version of Vouchsafe');
  return version;
}

function matching(value, pattern) {
  return typeof value === 'string' && pattern.test(value) ? value : undefined;
}

/** A link does not count, because it could lead to any file of this computer. */
function isFile(files, name) {
  return files.get(name)?.sha256 !== undefined;
}

function readFile(root, files, name) {
  if (!isFile(files, name)) throw new Error(`it has no file ${name}`);
  return readFileSync(path.join(root, name), 'utf8');
}

function unreadable(file, reason) {
  return new SetUpError(
    `${file} is damaged, or is not a package of Vouchsafe: ${quote(reason)}`,
    'Nothing was checked.',
    'Do not install it. Check that you gave the right file or folder, or ask the sender for a new copy.',
  );
}
