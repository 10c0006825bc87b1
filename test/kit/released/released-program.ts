/** Checks a released program out of the git history, and sets it up with the packages of its own lock file. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { buildCircuits, circuitFolder, readDescription } from '../../../circuits/build.ts';
import { projectRoot } from '../../tidy/project.ts';
import { withLock } from '../runner/file-lock.ts';
import { cachePassphraseHashes } from '../runner/passphrase-cache.ts';
import { electronProgram } from '../runner/runtime.ts';

const commits = {
  ffa6960: 'ffa6960a8ee1a3e893cf198cc777b97ed07c1049',
  c9ea441: 'c9ea441749f5fa5c4b6a7359ba12058747f26c5b',
  '61c4464': '61c446465672951271bedaa31deb5f8d703bed81',
  '91ee2ac': '91ee2ac1ea82195653210219ef65f8b34451283e',
  '502106e': '502106e86849b87017046ed183832664fdda5043',
  f609027: 'f609027f9cb35086ecacf050fe21fda4e54841c9',
  b475e34: 'b475e346b2dc1b7f50287709451c31a3a5a798ad',
};
export type Release = keyof typeof commits;

/** These releases have no precompiled circuits. They skip the compiler if a circuit's description has this hash of their sources. */
const circuitSources: Partial<Record<Release, Record<string, string>>> = {
  ffa6960: {
    requirement: '93b1f5a7921e686a503b2cef290b0a3881ad1ea6454f6a8dbf1d04b13689ae5e',
    readings: 'e7506d7ebb6e1a617f1e13b3ebe9e544bdc0acdecf00d7a5c712d66d2b0633f4',
  },
  c9ea441: {
    requirement: '89567788adeab424c9f4d61f51d9cb6f7c01827a346e8ee39fcb2d384f88bbe5',
    readings: '460b1948d8a2e0f3214a7d0d5055b04a9a5438415682df5ab85e23bee5ce9160',
  },
};

const run = promisify(execFile);

/** Returns the folder of the released checkout, which is kept in build/. The first call needs the npm registry. */
export function releasedCheckout(release: Release): Promise<string> {
  return withLock(join(projectRoot, 'build', `released-${release}.lock`), () => checkOut(release));
}

async function checkOut(release: Release): Promise<string> {
  const commit = commits[release];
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
    await copyCircuits(release, partial);
    renameSync(partial, folder);
  }
  // Both programs run on the same Electron, so the set-up downloads none.
  const env = { ...process.env, ELECTRON_OVERRIDE_DIST_PATH: dirname(electronProgram) };
  const bundling = existsSync(join(folder, 'core/cli/build.ts')) ? ['commands'] : [];
  await run('node', ['scripts/run.mjs', 'setup', 'contracts', 'circuits', ...bundling], { cwd: folder, env });
  cachePassphraseHashes(join(folder, 'package.json'));
  return folder;
}

/** Gives a release our compiled circuits. They are frozen, and test/contracts/released-code.test.ts compares them with the released ones. */
async function copyCircuits(release: Release, checkout: string): Promise<void> {
  for (const [circuit, sources] of Object.entries(circuitSources[release] ?? {})) {
    await buildCircuits([circuit]);
    const copy = join(checkout, 'build', 'circuits', circuit);
    cpSync(circuitFolder(circuit), copy, { recursive: true });
    writeFileSync(join(copy, 'circuit.json'), JSON.stringify({ ...readDescription(circuit), sources }));
  }
}
