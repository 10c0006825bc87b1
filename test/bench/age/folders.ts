/** Copies and weighs folders with very many files. */
import { copyFileSync, existsSync, linkSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The programs replace or delete these files, but never change them. */
const immutable = /\.(ldb|sealed|zkey)$|\/(ciphertexts|datasets|received)\//;

/** Replaces `target`. Immutable files become hard links, so twelve ledgers take the room of one. */
export function copyFolder(source: string, target: string): void {
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true, mode: 0o700 });
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const from = join(source, entry.name);
    const to = join(target, entry.name);
    if (entry.isDirectory()) copyFolder(from, to);
    else if (entry.isFile()) (immutable.test(from) ? linkSync : copyFileSync)(from, to);
  }
}

/** Counts the files whose path in `folder` matches. */
export function weigh(folder: string, pattern = /./): { files: number; bytes: number } {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => pattern.test(path));
  const files = paths.map((path) => statSync(join(folder, path))).filter((file) => file.isFile());
  return { files: files.length, bytes: files.reduce((sum, { size }) => sum + size, 0) };
}

/** Makes `folder` unless it exists. An interrupted run leaves no such folder. */
export async function keep(folder: string, fill: (partial: string) => Promise<void>): Promise<void> {
  if (existsSync(folder)) return;
  const partial = `${folder}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(partial, { recursive: true });
  await fill(partial);
  renameSync(partial, folder);
}
