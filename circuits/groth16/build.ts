/**
 * Compiles NAME.cpp to NAME.wasm for each argument NAME. Without arguments, it compiles all .cpp files. The .wasm files are kept in Git.
 * With `--check`, this script writes nothing. It fails if an existing .wasm file differs from the compiler's output.
 * Use clang 19, because other versions produce other bytes. docs/recipes.md says how to install clang and run this script.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const folder = path.dirname(fileURLToPath(import.meta.url));
const compiler = process.env['CLANG'] ?? 'clang++-19';
const options = [
  ...['--target=wasm32', '-std=c++20', '-O2', '-nostdlib', '-ffreestanding', '-fno-exceptions', '-Wall', '-Werror'],
  ...['-matomics', '-mbulk-memory'],
  '-Wl,--no-entry,--import-memory,--shared-memory,--max-memory=4294967296',
  // The stack pointer is exported so that each thread can use its own stack. Each stack has the size given by `stack-size`.
  '-Wl,--export=__stack_pointer,--export=__heap_base,-z,stack-size=262144',
];
/** A program whose name ends in `-plain` is for processors without vector instructions. */
const vectorOptions = (name: string): string[] => (name.endsWith('-plain') ? [] : ['-msimd128', '-mrelaxed-simd']);

/** The name of the WebAssembly custom section in which a module stores the hash of its source files. */
export const sourcesSection = 'sources';

export function programNames(): string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.cpp'))
    .map((name) => path.parse(name).name);
}

/** Returns one SHA-256 hash over a program's .cpp file and all project headers that the program includes. */
export function hashOfSources(name: string): Uint8Array {
  const hash = createHash('sha256');
  const known = new Set<string>();
  const add = (file: string): void => {
    if (known.has(file)) return;
    known.add(file);
    const text = readFileSync(path.join(folder, file), 'utf8');
    hash.update(`${file}\0${text}\0`);
    for (const [, included] of text.matchAll(/^#include "(.+)"$/gm)) add(included as string);
  };
  add(`${name}.cpp`);
  return hash.digest();
}

/** Runs the compiler with this folder as its working directory, so that the module contains no local paths. */
function runCompiler(args: readonly string[]): string {
  const { error, status, stdout, stderr } = spawnSync(compiler, args, { cwd: folder, encoding: 'utf8' });
  if (error) throw new Error(`${compiler} does not start (${error.message}). Install the packages listed in docs/recipes.md.`);
  if (status !== 0) throw new Error(`${compiler} exited with code ${status}:\n${stderr}`);
  return stdout.trim();
}

function compile(name: string): Uint8Array {
  const work = mkdtempSync(path.join(tmpdir(), 'vouchsafe-groth16-'));
  try {
    const made = path.join(work, 'module.wasm');
    const runtime = path.join(runCompiler(['-print-resource-dir']), 'lib', 'wasi', 'libclang_rt.builtins-wasm32.a');
    runCompiler([...options, ...vectorOptions(name), `${name}.cpp`, runtime, '-o', made]);
    // Append a WebAssembly custom section. Its layout is: section id 0, section length, name length, name, content.
    const content = Buffer.concat([Buffer.from([sourcesSection.length]), Buffer.from(sourcesSection), hashOfSources(name)]);
    return Buffer.concat([readFileSync(made), Buffer.from([0, content.length]), content]);
  } finally {
    rmSync(work, { recursive: true });
  }
}

if (import.meta.main) {
  const args = process.argv.slice(2);
  const check = args.includes('--check');
  const named = args.filter((arg) => arg !== '--check');
  for (const name of named.length > 0 ? named : programNames()) {
    const made = compile(name);
    const target = path.join(folder, `${name}.wasm`);
    if (!check) writeFileSync(target, made);
    else if (!readFileSync(target).equals(made)) {
      process.stderr.write(`${name}.wasm does not match its sources. Build it again: node circuits/groth16/build.ts ${name}\n`);
      process.exitCode = 1;
    }
  }
}
