/**
 * Builds each circuit whose sources have changed. The option `--circuit NAME` builds that circuit instead of the default circuits.
 * A circuit is unpacked if it is precompiled from the same sources, and compiled otherwise.
 * The folder build/circuits/<name>/ receives `circuit.r1cs`, `circuit.wasm` (the witness calculator) and `circuit.json`.
 * Compiling also gives `circuit.sym`, the signals' names, which only tests read.
 * Invariant: each output folder is complete or absent.
 */

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import * as table from '../core/dataset/table/constants.ts';
import { type Compilation, type Files, Precompiled, sha256 } from '../scripts/setup/precompiled.ts';
import { type CircuitEntry, circuitNamed, defaultCircuits, mainSource } from './catalogue.ts';
import { deltaFilter } from './delta-filter.ts';

const projectRoot = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const templatesFolder = path.join('circuits', 'templates');
/** The user's cache, which all checkouts and installations share. */
export const cacheFolder = (): string => path.join(process.env.XDG_CACHE_HOME || path.join(os.homedir(), '.cache'), 'vouchsafe');
/** The npm package may be read-only, and most of its users never need the circuits. It therefore unpacks them into the cache. */
const isInstalled = projectRoot.split(path.sep).includes('node_modules');
const outputFolder = isInstalled ? path.join(cacheFolder(), 'circuits') : path.join(projectRoot, 'build', 'circuits');
const compiler = path.join('circuits', 'circom.mjs');

export const precompiledCircuits = new Precompiled(path.join(projectRoot, 'circuits'), deltaFilter);

/** The content of the file `circuit.json`, which describes a compiled circuit. */
export interface CircuitDescription {
  readonly name: string;
  readonly statement: string;
  readonly parameters: readonly number[];
  /** SHA-256 of all inputs of the compilation: source files, package versions and settings. */
  readonly sources: string;
  /** SHA-256 of circuit.r1cs. The circuit's proving keys are looked up by this hash. */
  readonly r1cs: string;
  /** SHA-256 of circuit.wasm. */
  readonly wasm: string;
}

/** Returns the folder of a compiled circuit. */
export function circuitFolder(name: string): string {
  return path.join(outputFolder, name);
}

/** Reads the description of a compiled circuit. Returns null if the circuit is not compiled. */
export function readDescription(name: string): CircuitDescription | null {
  const file = path.join(circuitFolder(name), 'circuit.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as CircuitDescription) : null;
}

/** Returns whether the compiled circuit matches the current sources. */
export function isCompiled(name: string): boolean {
  return readDescription(name)?.sources === sourcesHash(circuitNamed(name));
}

/** Builds each circuit in `names`, unless its files are up to date. */
export async function buildCircuits(names: readonly string[], report: (text: string) => void = () => undefined): Promise<void> {
  for (const name of names) {
    if (isCompiled(name)) continue;
    const circuit = circuitNamed(name);
    const sources = sourcesHash(circuit);
    if (precompiledCircuits.has(sources)) {
      await install(circuit, sources, await precompiledCircuits.unpack(sources));
    } else {
      report(`compiling ${name}`);
      const { files, symbols } = await compileCircuit(name);
      await install(circuit, sources, { ...files, 'circuit.sym': symbols });
    }
  }
}

/** Compiles a circuit from its sources, and leaves its folder unchanged. `symbols` is the content of `circuit.sym`. */
export function compileCircuit(name: string): Promise<Compilation & { readonly symbols: Buffer }> {
  const circuit = circuitNamed(name);
  const sources = sourcesHash(circuit);
  return inWorkFolder(name, async (folder) => {
    writeFileSync(path.join(folder, 'constants.circom'), constantsSource());
    writeFileSync(path.join(folder, 'circuit.circom'), mainSource(circuit));
    const work = path.relative(projectRoot, folder);
    const outputs = ['--r1cs', '--wasm', '--sym', '-o', work];
    const libraries = ['-l', work, '-l', templatesFolder, '-l', 'node_modules'];
    await runCompiler([path.join(work, 'circuit.circom'), `--${circuit.optimization ?? 'O2'}`, ...outputs, ...libraries]);
    const read = (file: string) => readFileSync(path.join(folder, file));
    const files = { 'circuit.r1cs': read('circuit.r1cs'), 'circuit.wasm': read('circuit_js/circuit.wasm') };
    return { sources, files, symbols: read('circuit.sym') };
  });
}

/** Replaces a circuit's folder. */
function install(circuit: CircuitEntry, sources: string, files: Files): Promise<void> {
  return inWorkFolder(circuit.name, async (folder) => {
    for (const [name, content] of Object.entries(files)) writeFileSync(path.join(folder, name), content);
    const description: CircuitDescription = {
      ...circuit,
      sources,
      r1cs: sha256(files['circuit.r1cs'] as Buffer),
      wasm: sha256(files['circuit.wasm'] as Buffer),
    };
    writeFileSync(path.join(folder, 'circuit.json'), `${JSON.stringify(description, null, 2)}\n`);
    // Another process may have built the circuit meanwhile, and may be reading it.
    if (isCompiled(circuit.name)) return;
    rmSync(circuitFolder(circuit.name), { recursive: true, force: true });
    renameSync(folder, circuitFolder(circuit.name));
  });
}

export async function inWorkFolder<Result>(name: string, work: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = circuitFolder(`.${name}.${process.pid}.partial`);
  removeLeftovers(path.dirname(folder));
  mkdirSync(folder, { recursive: true });
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Removes the temporary files of processes that were killed. The names of these files end in the process id and `.partial`. */
export function removeLeftovers(folder: string): void {
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    const maker = /\.(\d+)\.partial$/.exec(name)?.[1];
    if (maker !== undefined && !isRunning(Number(maker))) rmSync(path.join(folder, name), { recursive: true, force: true });
  }
}

function isRunning(processId: number): boolean {
  try {
    return process.kill(processId, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

/** Runs circom in a child process, because the compiler exits its process when it is done. */
export function runCompiler(compilerArguments: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [compiler, ...compilerArguments], {
      cwd: projectRoot,
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    const keep = (chunk: Buffer): void => {
      output = (output + chunk.toString()).slice(-8192);
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const end = (): unknown => child.kill();
    process.once('exit', end);
    child.on('error', reject);
    child.on('close', (code) => {
      process.off('exit', end);
      if (code === 0) resolve();
      else reject(new Error(`circom exited with code ${code}:\n${output}`));
    });
  });
}

/** Generates a circom file that gives the circuits the same constants as core/dataset/table/constants.ts. */
export function constantsSource(): string {
  const shared = {
    TAG_ROOT: table.TAG_ROOT,
    TAG_LEAF: table.TAG_LEAF,
    TAG_SUMMARY: table.TAG_SUMMARY,
    TAG_STATE: table.TAG_STATE,
    TAG_ASKED: table.TAG_REQUIREMENT,
  };
  const functions = Object.entries(shared).map(([name, value]) => `function ${name}() { return ${value}; }`);
  return ['// Generated by circuits/build.ts from core/dataset/table/constants.ts.', 'pragma circom 2.1.6;', ...functions, ''].join('\n');
}

/** Hashes all inputs of a circuit's compilation. */
export function sourcesHash(circuit: CircuitEntry): string {
  const hash = createHash('sha256');
  for (const file of templatesOf(`${circuit.statement}.circom`)) {
    hash.update(`${file}\0`).update(readFileSync(path.join(projectRoot, templatesFolder, file)));
  }
  for (const name of ['circom2', 'circomlib']) {
    const manifest = JSON.parse(readFileSync(path.join(projectRoot, 'node_modules', name, 'package.json'), 'utf8')) as { version: string };
    hash.update(`${name}@${manifest.version}\0`);
  }
  return hash
    .update(constantsSource())
    .update(mainSource(circuit))
    .update(circuit.optimization ?? 'O2')
    .digest('hex');
}

/**
 * Lists the given template file and all of the project's template files that it includes, directly or indirectly.
 * A change to any other template file does not cause this circuit to be compiled again.
 */
export function templatesOf(first: string): readonly string[] {
  const found = new Set([first]);
  for (const file of found) {
    const source = readFileSync(path.join(projectRoot, templatesFolder, file), 'utf8');
    for (const [, included = ''] of source.matchAll(/^include "([^"]+)";/gm))
      if (existsSync(path.join(projectRoot, templatesFolder, included))) found.add(included);
  }
  return [...found].sort();
}

if (import.meta.main) {
  const { values } = parseArgs({ options: { circuit: { type: 'string', multiple: true } } });
  await buildCircuits(values.circuit ?? defaultCircuits, (text) => process.stdout.write(`${text}\n`));
}
