/** Finds the commit of a version in this clone, and makes a fresh clone of it, so local edits and old build output have no effect. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { SetUpError } from '../setup/failure.mjs';
import { projectRoot } from '../setup/places.mjs';
import { run } from '../setup/processes.mjs';

const git = (args, cwd = projectRoot) => run('git', args, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });

/** Returns the hash of the commit `wanted`, or otherwise of the version's tag, or otherwise of HEAD. Throws if it has another version. */
export async function findCommit(installerVersion, wanted) {
  const version = installerVersion.replace('-trial', '');
  const commit = wanted === undefined ? ((await resolve(`refs/tags/v${version}`)) ?? (await resolve('HEAD'))) : await resolve(wanted);
  if (commit !== undefined && (await versionAt(commit)) === version) return commit;
  throw new SetUpError(
    `The installer has version ${version}, but ${wanted === undefined ? `this clone has no tag v${version} of` : `${wanted} is not a commit of`} that version.`,
    'Nothing was checked.',
    'Run this command in a git clone. Get the version with "git fetch --tags", or name its commit with --commit.',
  );
}

async function resolve(name) {
  const { code, output } = await git(['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`]);
  return code === 0 ? /^[\da-f]{40,}$/m.exec(output)?.[0] : undefined;
}

async function versionAt(commit) {
  const { code, output } = await git(['show', `${commit}:package.json`]);
  return code === 0 ? JSON.parse(output).version : undefined;
}

/** Returns the folder of the commit's clone below `work`. Installers of the same commit share it. */
export async function cloneCommit(commit, work) {
  const clone = path.join(work, commit.slice(0, 12));
  if (existsSync(clone)) return clone;
  for (const args of [
    ['clone', '--shared', '--no-checkout', projectRoot, clone],
    ['-C', clone, 'checkout', '--detach', commit],
  ]) {
    const { code, output } = await git(args);
    if (code !== 0) throw new SetUpError(`git failed: ${output.trim()}`, 'Nothing was checked.', 'Fix that cause, then try again.');
  }
  return clone;
}
