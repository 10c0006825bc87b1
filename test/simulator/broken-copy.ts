/** Creates patched copies of the sources for the canaries (deliberately broken consensus variants, see canaries.ts). */
import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Edit } from './canaries.ts';

const projectRoot = path.resolve(import.meta.dirname, '../..');

/** Copies the sources to a temporary folder and applies the edits. Each edit's `find` text must occur exactly once in its file. */
export function makeBrokenCopy(edits: readonly Edit[]): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-canary-'));
  writeFileSync(path.join(folder, 'package.json'), '{ "type": "module" }\n');
  for (const part of ['core/base', 'core/consensus', 'test/simulator'])
    cpSync(path.join(projectRoot, part), path.join(folder, part), { recursive: true });
  symlinkSync(path.join(projectRoot, 'node_modules'), path.join(folder, 'node_modules'), 'junction');
  for (const { file, find, replace } of edits) {
    const source = readFileSync(path.join(folder, file), 'utf8');
    const pieces = source.split(find);
    if (pieces.length !== 2) throw new Error(`${file} must match the pattern once, but has ${pieces.length - 1} matches: ${find}`);
    writeFileSync(path.join(folder, file), pieces.join(replace));
  }
  return folder;
}
