#!/usr/bin/env node
/**
 * Builds a .deb file with dpkg-deb. By default, electron-builder would download the packaging tool fpm for this job.
 * The variable CUSTOM_FPM_PATH makes electron-builder run this script instead. The script therefore accepts fpm's options.
 * If VOUCHSAFE_UNPACKED_DEB names a folder, the script writes the package's files there instead, which needs no dpkg-deb.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';

/** The fpm options that take a value. */
const valued = new Set([
  ...['-s', '-t', '-d', '--deb-recommends', '--architecture', '--after-install', '--after-remove', '--description', '--version'],
  ...['--package', '--name', '--maintainer', '--vendor', '--url', '--category', '--deb-priority', '--license', '--iteration'],
  ...['--deb-compression', '--log'],
]);
const alone = new Set(['--force', '--debug']);

/** @returns {{options: Map<string, string[]>, files: {from: string, to: string}[]}} */
function readWords(args) {
  const options = new Map();
  const files = [];
  for (let index = 0; index < args.length; index++) {
    const word = args[index];
    if (alone.has(word)) continue;
    if (valued.has(word)) {
      options.set(word, [...(options.get(word) ?? []), args[++index]]);
    } else if (!word.startsWith('-') && word.includes('=')) {
      const split = word.lastIndexOf('=');
      files.push({ from: word.slice(0, split), to: word.slice(split + 1) });
    } else throw new Error(`this script does not support fpm's option ${word}`);
  }
  return { options, files };
}

/** Formats a description for a control file. Lines after the first are indented, and an empty line becomes a dot. */
function controlDescription(text) {
  const [synopsis, ...rest] = text.split('\n').map((line) => line.trim());
  return [synopsis, ...rest.map((line) => ` ${line || '.'}`)].join('\n');
}

async function build({ options, files }) {
  const one = (name) => options.get(name)?.at(-1);
  if (one('-t') !== 'deb') throw new Error(`this script builds only deb packages; remove the target ${one('-t')}`);
  const work = mkdtempSync(path.join(os.tmpdir(), 'debian-package-'));
  try {
    const unpacked = process.env.VOUCHSAFE_UNPACKED_DEB;
    const root = unpacked ?? path.join(work, 'root');
    let kibibytes = 0;
    for (const { from, to } of files) {
      const target = path.join(root, to);
      mkdirSync(path.dirname(target), { recursive: true });
      if (from.endsWith('/')) await cp(from, target, { recursive: true, verbatimSymlinks: true });
      else {
        copyFileSync(from, target);
        chmodSync(target, 0o644);
      }
    }
    kibibytes = Number(execFileSync('du', ['-sk', root], { encoding: 'utf8' }).split('\t')[0]);
    const control = {
      Package: one('--name'),
      Version: one('--version'),
      Architecture: one('--architecture'),
      Maintainer: one('--maintainer'),
      'Installed-Size': String(kibibytes),
      Depends: options.get('-d')?.join(', '),
      Recommends: options.get('--deb-recommends')?.join(', '),
      Section: one('--category') ?? 'utils',
      Priority: one('--deb-priority') ?? 'optional',
      Homepage: one('--url'),
      Description: controlDescription(one('--description') ?? ''),
    };
    const folder = path.join(root, 'DEBIAN');
    mkdirSync(folder);
    const lines = Object.entries(control).filter(([, value]) => value !== undefined);
    writeFileSync(path.join(folder, 'control'), `${lines.map(([name, value]) => `${name}: ${value}`).join('\n')}\n`);
    for (const [option, script] of [
      ['--after-install', 'postinst'],
      ['--after-remove', 'postrm'],
    ]) {
      const source = one(option);
      if (source === undefined) continue;
      copyFileSync(source, path.join(folder, script));
      chmodSync(path.join(folder, script), 0o755);
    }
    // The current user's umask may have made the files unreadable for other users.
    execFileSync('chmod', ['-R', 'u+rwX,go+rX,go-w', root]);
    if (unpacked !== undefined) return;
    const output = one('--package');
    // Use the lowest compression level. Proving keys are the largest part of the package, and a higher level would not make them smaller.
    execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z1', '--build', root, output], { stdio: 'inherit' });
    if (statSync(output).size === 0) throw new Error(`${output} is empty`);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

await build(readWords(process.argv.slice(2)));
