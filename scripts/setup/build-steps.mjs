/**
 * Runs the build steps: the contracts, the circuits with their development keys, the command line, and the app's services and windows.
 * A step is skipped if its inputs and outputs have not changed since the last build.
 * Invariant: a step's inputs are package-lock.json and every file that the step's program reads or imports, directly or indirectly.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, unlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isForbidden, SetUpError } from './failure.mjs';
import { cacheFolder, projectRoot, setUpFolder } from './places.mjs';
import { runNode } from './processes.mjs';
import { step } from './progress.mjs';

/** @typedef {'contracts' | 'circuits' | 'quality' | 'commands' | 'services' | 'windows'} BuildStep */

/** core/cli/build.ts adds these programs to both the command line and the app's services. */
const childPrograms = [
  'core/platform/proving/prover-process.ts',
  'core/features/sources/connectors/source-process.ts',
  'core/network/authority/keeper/keeper-process.ts',
  'core/platform/tables/import/scan-thread.ts',
];

const keysFolder = path.relative(projectRoot, path.join(cacheFolder(), 'keys'));

/**
 * Each step has a program. The field `reads` holds the paths that the program reads without importing them.
 * The field `writes` holds the program's outputs. The steps are independent of each other.
 */
const buildSteps = {
  contracts: {
    text: 'building the contracts',
    program: 'contracts/build.ts',
    reads: ['contracts'],
    writes: ['build/contracts'],
  },
  circuits: {
    text: 'building the circuits and making the development proving keys',
    program: 'circuits/prepared-keys.ts',
    reads: ['circuits'],
    writes: ['build/circuits/requirement', 'build/circuits/readings', keysFolder],
  },
  // Only the app needs this key in advance. The demo and the headless tests make it when a network first needs it.
  quality: {
    text: 'making the development proving key for quality tests',
    program: 'circuits/prepared-keys.ts',
    args: ['quality'],
    reads: ['circuits'],
    writes: ['build/circuits/quality', keysFolder],
  },
  commands: {
    text: 'bundling the command line',
    program: 'core/cli/build.ts',
    reads: ['core/cli/main.ts', ...childPrograms],
    writes: ['build/cli/main.js'],
  },
  services: {
    text: "bundling the app's services",
    program: 'electron/build-services.ts',
    reads: ['electron/processes', ...childPrograms],
    // The folder appears whole, so one file stands for all.
    writes: ['build/services/vault.js'],
  },
  windows: {
    text: 'building the desktop app',
    program: 'electron/build.ts',
    reads: [
      'electron/main/main.ts',
      'electron/preload',
      'renderer',
      'resources/icons',
      'tsconfig.json',
      'docs',
      'CHANGELOG.md',
      'README.md',
      'SECURITY.md',
    ],
    // These files are not inputs of this step, because they are not bundled.
    // The main process loads them from source (`runFromSource` in electron/build.ts). Only packaging uses core/cli/build.ts.
    leavesOut: ['build.ts', 'command-line.ts', 'prover-process.ts', 'ceremony-process.ts', 'keeper-process.ts', 'source-process.ts'],
    writes: ['build/app', 'build/main', 'build/window-modules.json'],
  },
};

const recordOf = (name) => path.join(setUpFolder, `${name}.json`);

/** Whether the step's inputs are unchanged and its outputs are complete. */
export function isBuilt(name) {
  if (!existsSync(recordOf(name))) return false;
  const { inputs, outputs } = JSON.parse(readFileSync(recordOf(name), 'utf8'));
  return inputs === hashInputs(name) && Object.entries(outputs).every(([file, bytes]) => sizeOf(file) === bytes);
}

/** Returns the files that {@link isBuilt} depends on. */
export function filesOf(name) {
  const outputs = buildSteps[name].writes.flatMap(filesUnder).map(inProject);
  return [recordOf(name), ...inputsOf(name), ...outputs];
}

/** Runs a step's program, which rebuilds only outdated files. Passes `options` to `run` in processes.mjs. */
export async function build(name, options) {
  const { text, program, args = [], writes } = buildSteps[name];
  const inputs = hashInputs(name);
  forgetBuild(name);
  const runProgram = async () => {
    const code = await runNode([program, ...args], options);
    if (code === 0) return;
    throw new SetUpError(
      `${program} ended with code ${code}.`,
      'The build is incomplete and was not used.',
      'Fix the cause shown above, then run the same command again.',
    );
  };
  await step(text, runProgram, { silent: false });
  const written = writes.flatMap(filesUnder).filter((file) => !file.endsWith('.partial'));
  const outputs = Object.fromEntries(written.map((file) => [file, sizeOf(file)]));
  const partial = `${recordOf(name)}.${process.pid}.partial`;
  mkdirSync(setUpFolder, { recursive: true });
  writeFileSync(partial, JSON.stringify({ inputs, outputs }));
  renameSync(partial, recordOf(name));
}

/** Marks the step as outdated. */
export function forgetBuild(name) {
  if (existsSync(recordOf(name))) unlinkSync(recordOf(name));
}

/** Returns the files that a step's output depends on, relative to the project. */
export function inputsOf(name) {
  const { program, reads, leavesOut = [] } = buildSteps[name];
  const inputs = new Set(['package-lock.json', program, ...reads].flatMap(filesUnder));
  // The loop also visits the files that it adds to `inputs`, so it finds indirect imports too.
  for (const file of inputs)
    for (const imported of importsOf(file, { types: false })) if (!leavesOut.includes(path.basename(imported))) inputs.add(imported);
  return [...inputs].sort();
}

/** Returns the project files that `file` imports, statically or dynamically. Types never change a step's output. */
export function importsOf(file, { types = true } = {}) {
  if (!/\.tsx?$/.test(file)) return [];
  const source = readFileSync(inProject(file), 'utf8');
  const code = types ? source : source.replace(/^import type [^;]+;/gm, '');
  return [...code.matchAll(/(?:from|import)[\s(]*'(\.[^']+)'/g)]
    .map(([, imported]) => path.join(path.dirname(file), imported))
    .filter((imported) => existsSync(inProject(imported)));
}

function hashInputs(name) {
  const hash = createHash('sha256');
  for (const file of inputsOf(name)) {
    const content = readFileSync(inProject(file));
    hash.update(`${file}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex');
}

/**
 * Lists the files at or below `place`, and follows symbolic links. All paths are relative to the project.
 * Returns an empty list if `place` does not exist.
 */
export function filesUnder(folder) {
  const status = statSync(inProject(folder), { throwIfNoEntry: false });
  if (status === undefined) return [];
  return status.isDirectory() ? readdirSync(inProject(folder)).flatMap((name) => filesUnder(path.join(folder, name))) : [folder];
}

function sizeOf(file) {
  try {
    return statSync(inProject(file), { throwIfNoEntry: false })?.size;
  } catch (error) {
    // If another user has built the checkout, the proving keys are in that user's cache.
    if (isForbidden(error)) return undefined;
    throw error;
  }
}

function inProject(folder) {
  return path.join(projectRoot, folder);
}
