/** Runs child processes for the set-up and the commands. Signals are forwarded, so a stopped command leaves no child running. */
import { spawn } from 'node:child_process';
import { fstatSync } from 'node:fs';
import path from 'node:path';
import { buildFolder, electronExecutable, projectRoot } from './places.mjs';

const forwarded = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Under npm, this process's parent is a shell. On a signal, that shell exits without forwarding the signal. So `run` watches the shell,
 * and sends SIGTERM to its own child process when the shell exits.
 */
const parent = process.ppid;
const parentCheckMs = 300;

/**
 * Runs a program until it exits. The program inherits the terminal unless `stdio` says otherwise.
 * @returns {Promise<{code: number, output: string}>} exit code (128 + n after a
 *   signal n, 127 if the program could not be started) and the piped stdout and stderr.
 */
export function run(
  program,
  args,
  { env = process.env, cwd = projectRoot, stdio = 'inherit', onStart = () => {}, shell = false, detached = false } = {},
) {
  return new Promise((resolve) => {
    const child = spawn(program, args, { cwd, env, stdio, shell, detached });
    let output = '';
    const forward = (signal) => child.kill(signal);
    // The caller must stop a detached child.
    if (!detached) for (const signal of forwarded) process.on(signal, forward);
    const isUnderNpm = process.env.npm_lifecycle_event !== undefined;
    const parentCheck = setInterval(() => {
      if (detached || !isUnderNpm || process.ppid === parent) return;
      clearInterval(parentCheck);
      forward('SIGTERM');
    }, parentCheckMs);
    const settle = (code) => {
      clearInterval(parentCheck);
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

/** Runs a JavaScript or TypeScript file on Electron's Node. Resolves to its exit code. */
export async function runElectronNode(args, options = {}) {
  const { code } = await run(electronExecutable(), args, { ...options, env: electronNodeEnvironment(options.env) });
  return code;
}

/** Returns the environment in which Electron and its children behave as Node. The compile cache halves the time that they take to start. */
export function electronNodeEnvironment(env = process.env) {
  return { NODE_COMPILE_CACHE: path.join(buildFolder, 'compiled'), ...env, ELECTRON_RUN_AS_NODE: '1' };
}

/**
 * Returns a `stdio` that passes on the file descriptors that the arguments mention, as in `--passphrase-fd 3` or `/dev/fd/11`.
 * By default, a child process does not inherit these descriptors.
 */
export function descriptorsFor(words) {
  const named = [...words.join(' ').matchAll(/(?:-fd[ =]|\/fd\/)(\d{1,4})\b/g)].map(([, number]) => Number(number));
  const passed = [0, 1, 2, ...named.filter(isOpen)];
  return Array.from({ length: Math.max(...passed) + 1 }, (_, descriptor) => (passed.includes(descriptor) ? descriptor : 'ignore'));
}

function isOpen(descriptor) {
  try {
    fstatSync(descriptor);
    return true;
  } catch {
    return false; // the command itself reports the closed descriptor
  }
}

function signalNumber(signal) {
  return { SIGHUP: 1, SIGINT: 2, SIGKILL: 9, SIGTERM: 15 }[signal] ?? 1;
}
