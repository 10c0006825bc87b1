/** Runs commands and services with the bundled command line. Also starts anvil (Foundry's local node) as an external chain. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Terminal } from '../../../core/cli/invocation.ts';
import { findBundle } from '../runner/bundle.ts';
import { foundryProgram } from '../runner/platform.ts';
import { requireDeclaredFields } from './json-fields.ts';

const project = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * The default timeout of a command. It is shorter than the timeout of the integration tests.
 * So a hung command is stopped before its test times out, and the test can show the command's output.
 */
const commandMsMax = 840_000;

/** The commands that are still running. This process stops them when it exits, because a test cannot stop them after it has timed out. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGTERM');
});

/** The output and exit status of a command. */
interface Ended {
  readonly code: number | null;
  readonly output: string;
  /** Standard error, without the notices of slow services. */
  readonly errors: string;
}

/** Removes the notices that a busy computer can add to any step, although all services are healthy. */
export function withoutSlowNotices(text: string): string {
  return text
    .replace(/^(?:Waiting for .*|You can stop with Ctrl\+C\..*)$\n?/gm, '')
    .replace(/^The .* (?:has not answered for \d+ seconds|did not answer in time\. Trying another validator)\.$\n?/gm, '')
    .replace(/^(?: {2}(?:Up|Down)loaded [\d.]+ of .*|.* did not answer in time, and lacks your new pseudonyms\..*)$\n?/gm, '');
}

/** Removes the note of `dataset import` about a similar dataset, which a test gets whenever it reuses a file or its columns. */
export function withoutSimilarNote(errors: string): string {
  return errors.replace(
    /^(?:This file is there already|The dataset ".*" has the same ).*\n(?:.*\n){0,2}?To remove the new dataset.*\n/m,
    '',
  );
}

export interface Run {
  /** Written to file descriptor 3, for `--passphrase-fd 3`. */
  readonly passphrase?: string;
  /** Written to file descriptor 4, for `--phrase-fd 4`. */
  readonly phrase?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** Runs the command from source, instead of the bundle. */
  readonly fromSource?: boolean;
  /** The folder of another bundle, which runs the command. */
  readonly bundle?: string;
  /** Overrides the default timeout. */
  readonly msMax?: number;
}

function secretOptions({ passphrase, phrase }: Run): string[] {
  return [...(passphrase === undefined ? [] : ['--passphrase-fd', '3']), ...(phrase === undefined ? [] : ['--phrase-fd', '4'])];
}

function start(args: readonly string[], run: Run): ChildProcess {
  const { passphrase, phrase, environment, fromSource, bundle = join(project, 'build/cli') } = run;
  const program = fromSource ? join(project, 'core/cli/main.ts') : join(bundle, 'main.js');
  const child = spawn(process.execPath, [program, ...args, ...secretOptions(run)], {
    env: { ...process.env, ...environment, ELECTRON_RUN_AS_NODE: '1' },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe'],
  });
  running.add(child);
  child.once('exit', () => running.delete(child));
  for (const [fd, secret] of [
    [3, passphrase],
    [4, phrase],
  ] as const) {
    const pipe = child.stdio[fd] as NodeJS.WritableStream;
    // The pipe breaks if the command exits without reading from it. Ignore that error, because the exit status reports the failure.
    pipe.on('error', () => undefined);
    pipe.end(secret === undefined ? '' : `${secret}\n`);
  }
  return child;
}

/** Runs a command in this process. It gets a process of its own if it runs from source, or needs another environment or timeout. */
export async function vouchsafe(args: readonly string[], run: Run = {}): Promise<Ended> {
  if (run.environment !== undefined || run.fromSource || run.msMax !== undefined) return vouchsafeProcess(args, run);
  const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
  const descriptors = new Map([
    ['3', openSecret(join(folder, 'passphrase'), run.passphrase)],
    ['4', openSecret(join(folder, 'phrase'), run.phrase)],
  ]);
  const commandArgs = [...args, ...secretOptions(run)].map((word, index, all) =>
    all[index - 1]?.endsWith('-fd') ? String(descriptors.get(word) ?? word) : word,
  );
  let output = '';
  let errors = '';
  const terminal: Terminal = { stdout: { write: (text) => (output += text) }, stderr: { write: (text) => (errors += text) }, exitCode: 0 };
  try {
    await bundledCommandLine(run.bundle).runEmbedded(commandArgs, terminal);
  } finally {
    for (const descriptor of descriptors.values()) closeSync(descriptor);
    rmSync(folder, { recursive: true });
  }
  requireDeclaredFields(args, output);
  return { code: Number(terminal.exitCode), output, errors: withoutSlowNotices(errors) };
}

function openSecret(file: string, secret: string | undefined): number {
  writeFileSync(file, secret === undefined ? '' : `${secret}\n`);
  return openSync(file, 'r');
}

/** The bundle has its own copy of each module, so commands share no state with the services and members of a test. */
function bundledCommandLine(bundle = findBundle()): typeof import('../../../core/cli/command-line.ts') {
  return createRequire(import.meta.url)(join(bundle, 'command-line.js'));
}

/** Runs a command as a child process, and waits for it to exit. */
export async function vouchsafeProcess(args: readonly string[], run: Run = {}): Promise<Ended> {
  const child = start(args, run);
  const hanging = setTimeout(() => child.kill('SIGTERM'), run.msMax ?? commandMsMax);
  let output = '';
  let errors = '';
  child.stdout?.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  child.stderr?.on('data', (chunk: Buffer) => {
    errors += chunk.toString();
  });
  const [code] = (await once(child, 'close')) as [number | null];
  clearTimeout(hanging);
  if (!run.fromSource && code !== null) requireDeclaredFields(args, output);
  return { code, output, errors: withoutSlowNotices(errors) };
}

/** Starts a command in the background. */
export function begin(args: readonly string[], run: Run = {}) {
  const child = start(args, run);
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
  return {
    pid: child.pid as number,
    /** Returns the output so far. */
    transcript: () => text,
    /** Returns the exit status. Returns null if the command is still running, or if a signal ended it. */
    exitCode: () => child.exitCode,
    /** Waits until the output contains `what` at least `times` times. */
    says: (what: string, times = 1) =>
      new Promise<void>((resolve, reject) => {
        const poll = () => {
          if (text.split(what).length > times) resolve();
        };
        for (const stream of [child.stdout, child.stderr]) stream?.on('data', poll);
        child.once('exit', (code) => reject(new Error(`${args.join(' ')} ended with ${code}: ${text}`)));
        poll();
      }),
    /** Sends the signal if the command is still running, and waits for it to exit. */
    async end(signal: NodeJS.Signals): Promise<void> {
      if (child.exitCode !== null || child.signalCode !== null) return;
      const exit = once(child, 'exit');
      child.kill(signal);
      await exit;
    },
  };
}

/** A command that runs services until it is stopped. */
export interface Service {
  stop(): Promise<void>;
}

/** Starts a command and waits until `count` services report that they are ready. */
export async function serve(args: readonly string[], count: number, run: Run = {}): Promise<Service> {
  const service = begin(args, run);
  await service.says('ready: ', count);
  return { stop: () => service.end('SIGTERM') };
}

/** Starts anvil on a free port, as an external chain. */
export async function startAnvil(): Promise<Service & { readonly url: string }> {
  const binary = foundryProgram('anvil');
  const child = spawn(binary, ['--port', '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  let text = '';
  const url = await new Promise<string>((resolve, reject) => {
    child.stdout?.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      const port = /Listening on 127\.0\.0\.1:(\d+)/.exec(text)?.[1];
      if (port === undefined) return;
      // Anvil logs every call. Keeping that would make each call dearer than the one before.
      child.stdout?.removeAllListeners('data');
      resolve(`http://127.0.0.1:${port}`);
    });
    child.once('exit', (code) => reject(new Error(`anvil ended with ${code}: ${text}`)));
  });
  return {
    url,
    async stop() {
      if (child.killed) return;
      const exit = once(child, 'exit');
      child.kill('SIGTERM');
      await exit;
    },
  };
}
