/**
 * Runs the circom compiler. Paths in the arguments must be relative.
 * The package's own command fails on Windows, because it passes backslashes to the compiler, which knows only forward slashes.
 */
import fs from 'node:fs';
import path from 'node:path';
import { bindings, CircomRunner } from 'circom2';

// The compiler can reach a path only through a folder that is listed here.
const preopens = { '.': '.' };
const depth = process.cwd().split(path.sep).length;
for (let level = 1; level < depth; level++) {
  const parent = Array(level).fill('..').join('/');
  preopens[parent] = parent;
}

const args = process.argv.slice(2).map((word) => word.replaceAll(path.sep, '/'));
const runner = new CircomRunner({ args, env: process.env, preopens, bindings: { ...bindings, fs, path, exit: process.exit } });
await runner.execute(fs.readFileSync(new URL(import.meta.resolve('circom2/circom.wasm'))));
