/** Checks a released program out of the git history, and sets it up with the packages of its own lock file. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../../tidy/project.ts';
import { withLock } from '../runner/file-lock.ts';
import { electronProgram } from '../runner/runtime.ts';

const commits = {
  ffa6960: 'ffa6960a8ee1a3e893cf198cc777b97ed07c1049',
  c9ea441: 'c9ea441749f5fa5c4b6a7359ba12058747f26c5b',
  '61c4464': '61c446465672951271bedaa31deb5f8d703bed81',
  '91ee2ac': '91ee2ac1ea82195653210219ef65f8b34451283e',
};
export type Release = keyof typeof commits;

const run = promisify(execFile);

/** Returns the folder of the released checkout, which is kept in build/. The first call needs the npm registry. */
export function releasedCheckout(release: Release, moreSteps: readonly string[] = []): Promise<string> {
  return withLock(join(projectRoot, 'build', `released-${release}.lock`), () => checkOut(commits[release], moreSteps));
}

async function checkOut(commit: string, moreSteps: readonly string[]): Promise<string> {
  const folder = join(projectRoot, 'build', 'released', commit);
  if (!existsSync(folder)) {
    const partial = `${folder}.partial`;
    const archive = `${folder}.tar`;
    rmSync(partial, { recursive: true, force: true });
    mkdirSync(partial, { recursive: true });
    await run('git', ['archive', '--output', archive, commit], { cwd: projectRoot }).catch((cause: unknown) => {
      throw new Error(`The commit ${commit} cannot be read. In a shallow clone, run: git fetch --unshallow`, { cause });
    });
    await run('tar', ['-xf', archive, '-C', partial]);
    rmSync(archive);
    renameSync(partial, folder);
  }
  // Both programs run on the same Electron, so the set-up downloads none.
  const env = { ...process.env, ELECTRON_OVERRIDE_DIST_PATH: dirname(electronProgram) };
  await run('node', ['scripts/run.mjs', 'setup', 'contracts', 'circuits', ...moreSteps], { cwd: folder, env });
  return folder;
}
