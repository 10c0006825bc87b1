/**
 * Runs child processes for the set-up and the commands. This code forwards signals to the children, so they stop when the command stops.
 */
import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import path from 'node:path';
import { buildFolder, cacheFolder, electronExecutable, projectRoot } from './places.mjs';

const forwarded = ['SIGINT', 'SIGTERM', 'SIGHUP'];
/** On Windows, `kill` ends a child without its clean-up. The child gets Ctrl+C from the console, and this long to act on it. */
const cleanUpMs = 10_000;

const parentCheckMs = 300;

/**
 * Under npm, the parent of this process is a shell. When that shell receives a signal, it exits without forwarding the signal.
 * This function therefore watches the shell, and sends SIGTERM to this process when the shell has exited.
 */
export function endWithNpm() {
  if (process.env.npm_lifecycle_event === undefined) return;
  const parent = process.ppid;
  const check = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(check);
    process.kill(process.pid, 'SIGTERM');
  }, parentCheckMs).unref();
}

/**
 * Runs a program until it exits. By default, the program inherits the terminal. The option `stdio` changes that.
 * `code` is the exit code. It is 128 + n if signal number n killed the program, and 127 if the program could not be started.
 * `output` is the text that the program wrote to stdout and stderr, if `stdio` sets those streams to 'pipe'.
 * @returns {Promise<{code: number, output: string}>}
 */
export function run(
  program,
  args,
  { env = process.env, cwd = projectRoot, stdio = 'inherit', onStart = () => {}, shell = false, detached = false } = {},
) {
  return new Promise((resolve) => {
    const child = spawn(program, args, { cwd, env, stdio, shell, detached });
    let output = '';
    const forward = (signal) => {
      if (process.platform === 'win32') setTimeout(() => child.kill(), cleanUpMs).unref();
      else child.kill(signal);
    };
    // Signals are not forwarded to a detached child. The caller must stop such a child.
    if (!detached) for (const signal of forwarded) process.on(signal, forward);
    const settle = (code) => {
      for (const signal of forwarded) process.off(signal, forward);
      resolve({ code, output });
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', (text) => (output += text));
    child.on('spawn', () => onStart(child.pid, child));
    child.on('error', (error) => {
      output += error.message;
      settle(127);
    });
    child.on('close', (code, signal) => settle(code ?? 128 + signalNumber(signal)));
  });
}

/** Runs a JavaScript or TypeScript file on the Node that runs this process. Resolves to its exit code. */
export async function runNode(args, options = {}) {
  const { code } = await run(process.execPath, args, { ...options, env: withCompileCache(options.env) });
  return code;
}

/**
 * Runs a file on Electron's Node, and resolves to its exit code. Only tests may use this, because the set-up may have installed a third
 * party's Electron (electron-runtime.mjs).
 */
export async function runElectronNode(args, options = {}) {
  const { code } = await run(electronExecutable(), args, { ...options, env: electronNodeEnvironment(options.env) });
  return code;
}

/** Returns the environment variables that make Electron and its child processes behave as Node. */
export function electronNodeEnvironment(env) {
  return { ...withCompileCache(env), ELECTRON_RUN_AS_NODE: '1' };
}

/** Adds the variable that turns on Node's compile cache, which halves the start time of a process. */
export function withCompileCache(env = process.env) {
  return { NODE_COMPILE_CACHE: compileCache(), ...env };
}

/** Node keeps a compile cache for each user, and uses it only if it can create it. */
export function compileCache() {
  try {
    accessSync(buildFolder, constants.W_OK);
    return path.join(buildFolder, 'compiled');
  } catch {
    return path.join(cacheFolder(), 'compiled'); // the checkout is read-only
  }
}

function signalNumber(signal) {
  return { SIGHUP: 1, SIGINT: 2, SIGKILL: 9, SIGTERM: 15 }[signal] ?? 1;
}
