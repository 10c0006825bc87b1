/** Lists the files of an unpacked installer, also those inside app.asar, and compares two lists. Follows no link and runs no file. */
import { createHash } from 'node:crypto';
import { createReadStream, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { getRawHeader } from '@electron/asar';

/**
 * @typedef {object} Entry
 * @property {string} kind such as `file`, `executable file` or `link to "x"`
 * @property {string} [sha256] the hash of a file's content
 * @typedef {Map<string, Entry>} FileList the keys are relative paths with forward slashes
 * @typedef {{name: string, change: 'added' | 'removed' | 'changed', detail?: string}} Difference
 */

export const hashOf = (content) => createHash('sha256').update(content).digest('hex');

export async function hashFile(file) {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk);
  return hash.digest('hex');
}

/**
 * Lists everything below `root` except ordinary folders.
 * @returns {Promise<FileList>}
 */
export async function listFiles(root, folder = '', list = new Map()) {
  for (const child of readdirSync(path.join(root, folder))) {
    const name = path.posix.join(folder, child);
    const file = path.join(root, name);
    const status = lstatSync(file);
    if (status.isSymbolicLink()) list.set(name, { kind: `link to ${JSON.stringify(readlinkSync(file))}` });
    else if (status.isDirectory()) {
      if (isOpenToAll(status)) list.set(name, { kind: 'folder that everybody may change' });
      await listFiles(root, name, list);
    } else if (status.isFile()) {
      list.set(name, { kind: describeFile(status), sha256: await hashFile(file) });
      if (/(?:^|\/)resources\/app\.asar$/i.test(name)) listArchive(file, name, list);
    } else list.set(name, { kind: 'device or pipe' });
  }
  return list;
}

/** Ignores the rights that depend on a usual umask. */
function describeFile(status) {
  const kind = status.mode & 0o111 ? 'executable file' : 'file';
  const rights = status.mode & 0o6000 ? " that runs with its owner's or group's rights" : '';
  return `${kind}${rights}${isOpenToAll(status) ? ' that everybody may change' : ''}`;
}

function isOpenToAll({ mode }) {
  return process.platform !== 'win32' && (mode & 0o002) !== 0;
}

/** Hashes the archive's content itself, because the hashes in its index could be false. */
function listArchive(file, archiveName, list) {
  const { header, headerSize } = getRawHeader(file);
  const content = readFileSync(file).subarray(8 + headerSize);
  const add = (name, { files, link, unpacked, offset, size }) => {
    if (link !== undefined) list.set(name, { kind: `link to ${JSON.stringify(link)}` });
    else if (files !== undefined) for (const [child, entry] of Object.entries(files)) add(`${name}/${child}`, entry);
    else if (unpacked) list.set(name, { kind: 'file in app.asar.unpacked' });
    else list.set(name, { kind: 'file', sha256: hashOf(content.subarray(Number(offset), Number(offset) + size)) });
  };
  add(archiveName, header);
}

/**
 * Returns how the installer's files differ from the rebuilt ones, sorted by name.
 * @param {FileList} installer
 * @param {FileList} rebuilt
 * @returns {Difference[]}
 */
export function compareLists(installer, rebuilt) {
  return [...new Set([...installer.keys(), ...rebuilt.keys()])].sort().flatMap((name) => {
    const found = installer.get(name);
    const expected = rebuilt.get(name);
    if (expected === undefined) return { name, change: 'added', detail: found.kind };
    if (found === undefined) return { name, change: 'removed' };
    if (found.kind !== expected.kind) return { name, change: 'changed', detail: `${found.kind} instead of ${expected.kind}` };
    return found.sha256 === expected.sha256 ? [] : { name, change: 'changed' };
  });
}
