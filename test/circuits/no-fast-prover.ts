/** A process that loads this file first cannot compile the fast prover, like a runtime without its instructions. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, '../../circuits/groth16');
const modules = globSync('*.wasm', { cwd: folder }).map((name) => readFileSync(join(folder, name)));

const Module = new Proxy(WebAssembly.Module, {
  construct(target, [bytes]) {
    if (modules.some((module) => module.equals(new Uint8Array(bytes)))) throw new WebAssembly.CompileError('unknown instruction');
    return new target(bytes);
  },
});
Object.assign(WebAssembly, { Module });
