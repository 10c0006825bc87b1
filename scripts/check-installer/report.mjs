/** Words the result of comparing an installer with its rebuild. */
import path from 'node:path';
import { compareLists } from './file-list.mjs';

/** fpm adds these files to a released deb. Nothing runs them. */
const fpmFiles = ['DEBIAN/md5sums', 'usr/share/doc/vouchsafe/changelog.gz'];

/** Quotes a text from an installer. Its control characters could otherwise rewrite the report on a terminal. */
export function quote(text) {
  return JSON.stringify(text).replace(/\p{C}/gu, (character) => `\\u{${character.codePointAt(0).toString(16)}}`);
}

/**
 * @param {import('./installer.mjs').Installer} installer
 * @param {{files: import('./file-list.mjs').FileList, commit: string, isSameArchive?: boolean}} rebuilt
 * @returns {{matches: boolean, text: string}}
 */
export function report(installer, { files, commit, isSameArchive }) {
  const isFromFpm = ({ name, change, detail }) =>
    installer.kind === 'deb' && change === 'added' && detail === 'file' && fpmFiles.includes(name);
  const all = compareLists(installer.files, files);
  const differences = all.filter((difference) => !isFromFpm(difference));
  const matches = differences.length === 0;
  const source = `Vouchsafe ${installer.version}, rebuilt from commit ${commit}`;
  const lines = matches
    ? [`MATCHES: ${installer.file}`, `Its ${files.size} files are the same as those of ${source}.`]
    : [
        `DIFFERS: ${installer.file}`,
        `It is not the same as ${source}. These files differ in the installer:`,
        ...differences.map(({ name, change, detail }) => `  ${change}: ${quote(name)}${detail ? ` (${detail})` : ''}`),
        'Do not install it until the sender has explained each difference. If it was built from another commit, name that with --commit.',
      ];
  if (isSameArchive) lines.push('The archive itself is also the same, byte for byte.');
  if (installer.version.endsWith('-trial'))
    lines.push("This is a trial. Its Electron is out of support or is a third party's build, so do not use it for real data.");
  const limits = [...listLimits(installer), ...all.filter(isFromFpm).map(({ name }) => `${name}, which is only read as information.`)];
  return { matches, text: [...lines, '', 'Not checked:', ...limits.map((limit) => `- ${limit}`)].join('\n') };
}

function listLimits({ kind, files, keyFiles, homepage, updateKey }) {
  const limits = ['Whether the commit is the one that you meant, and whether its code and the downloaded packages are harmless.'];
  if (keyFiles.length > 0) {
    const hashes = keyFiles.map((name) => `\n    ${files.get(name).sha256}  ${path.posix.basename(name)}`);
    limits.push(
      'The development keys, which the rebuild took from the installer. Their maker could forge proofs in a network that is created ' +
        `with this app, until its ceremony. SECURITY.md says what else a hostile key can do. Their SHA-256 hashes are:${hashes.join('')}`,
    );
  }
  if (homepage !== undefined) limits.push(`The homepage, which the rebuild took from the installer: ${homepage}`);
  if (updateKey !== undefined) limits.push(`The key for updates, whose owner can replace this app later: ${updateKey}`);
  if (kind === 'folder')
    limits.push(
      'Everything outside this folder, such as the program or scripts that install it.',
      'Signatures for Windows and macOS. A signed program is reported as changed, because the rebuild is unsigned.',
    );
  if (kind === 'deb') limits.push("The package's descriptive fields, such as its maintainer.");
  limits.push("The files' owners and times, their read rights, and their group's write right.");
  return limits;
}
