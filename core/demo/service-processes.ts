/** Starts and stops the demo's services, such as validators and storage nodes, as child processes of the command line. */
import type { ChildProcess } from 'node:child_process';
import { AppError } from '../base/app-error.ts';
import { startOwnProcess } from '../platform/system/own-process.ts';

export function describeExit({ exitCode, signalCode }: ChildProcess): string {
  return signalCode === null ? `exit code ${exitCode}` : `signal ${signalCode}`;
}

export function stopService(service: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    if (service.exitCode !== null || service.signalCode !== null) return resolve();
    service.once('exit', () => resolve());
    service.kill('SIGTERM');
  });
}

/**
 * Starts a service as a child process, and passes the passphrase through file descriptor 3.
 * The service stops when the parent process exits.
 */
export function spawnService(kind: string, homes: readonly string[], passphrase: string): ChildProcess {
  const command = kind === 'proxy' ? 'storage-node' : kind;
  return spawnCommand([command, '--home', ...homes], passphrase);
}

/** Starts any `vouchsafe` command as a child process, and passes the passphrase through file descriptor 3. */
export function spawnCommand(args: readonly string[], passphrase: string): ChildProcess {
  const child = startOwnProcess('command-line', [...args, '--passphrase-fd', '3'], ['ignore', 'pipe', 'pipe', 'pipe', 'ipc']);
  const pipe = child.stdio[3] as NodeJS.WritableStream;
  // The pipe breaks if the child dies before it reads the passphrase.
  // Ignore the pipe's error, because the function `ready` reports the child's exit.
  pipe.on('error', () => undefined);
  pipe.end(`${passphrase}\n`);
  return child;
}

/**
 * Waits until the child has printed enough lines that match `line`. The argument `times` says how many are needed.
 * If the child exits before that, the promise rejects with an error that includes the child's output.
 */
export function ready(child: ChildProcess, kind: string, times = 1, line = /^ready: /gm): Promise<void> {
  return new Promise((resolve, reject) => {
    let text = '';
    let readyLines = 0;
    const count = (output: string) => output.match(line)?.length ?? 0;
    const failed = () =>
      reject(
        new AppError('SERVICE_NOT_STARTED', {
          what: `The ${kind} did not start (${describeExit(child)}): ${text.trim().slice(-600)}`,
          consequence: 'The demo was not started.',
          remedy: 'Fix that problem and try again.',
        }),
      );
    const onOutput = (chunk: Buffer) => {
      // Keep a running count. `text` holds only the latest output, so earlier "ready:" lines may be missing from it.
      readyLines += count(text + chunk.toString()) - count(text);
      text = (text + chunk.toString()).slice(-4096);
      if (readyLines < times) return;
      child.off('exit', failed);
      child.stdout?.off('data', onOutput).resume();
      child.stderr?.off('data', onOutput).resume();
      resolve();
    };
    child.stdout?.on('data', onOutput);
    child.stderr?.on('data', onOutput);
    child.once('exit', failed);
  });
}
