/**
 * Replaces a folder of the build without breaking a running app. A folder is replaced only when the new one is complete.
 * The chunks of earlier builds stay for a day, because a running app may still load them. `--package` removes them at once.
 */
import { existsSync, linkSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

const dayMs = 86_400_000;

/** Returns an empty staging folder for the next version of `folder`. */
export function begin(folder: string): string {
  rmSync(`${folder}.new`, { recursive: true, force: true });
  return `${folder}.new`;
}

/**
 * Replaces `folder` with its staging folder (see `begin`). Old files in the subfolder `parts` are kept for a day.
 * The file names in that subfolder must include a hash of the content, so that two different files never have the same name.
 */
export function settle(folder: string, parts?: string): void {
  const earlier = parts === undefined ? undefined : join(folder, parts);
  const kept = earlier !== undefined && existsSync(earlier) && !process.argv.includes('--package') ? readdirSync(earlier) : [];
  for (const name of kept) {
    const source = join(folder, parts as string, name);
    const target = join(`${folder}.new`, parts as string, name);
    const status = statSync(source);
    if (status.isFile() && !existsSync(target) && Date.now() - status.mtimeMs < dayMs) linkSync(source, target);
  }
  rmSync(`${folder}.old`, { recursive: true, force: true });
  if (existsSync(folder)) renameSync(folder, `${folder}.old`);
  renameSync(`${folder}.new`, folder);
  rmSync(`${folder}.old`, { recursive: true, force: true });
}
