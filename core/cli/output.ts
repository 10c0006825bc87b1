/**
 * What the command line prints: plain lines on standard output, errors in three sentences on standard error. With `--json`, standard output
 * has one JSON value instead (docs/scripting.md). So a command gives its result twice: to `print`, and to `addResult` or `addEntries`.
 */
import { AppError } from '../base/app-error.ts';
import { errorView, isoTime } from './json-views.ts';

let isJson = false;
const result: Record<string, unknown> = {};
/** The result of a command that lists. */
let entries: readonly object[] | undefined;

/** Whether what is printed is a service's log: the service goes on if nobody can read it. */
let isLog = false;

/** Says that what is printed from now on is the log of services, which must not end with it. */
export function printLog(): void {
  isLog = true;
}

/** Decides what a command does when its output cannot be written: a full disk, a closed terminal, a reader that has ended. */
export function watchOutput(): void {
  let isTold = false;
  // Whoever reads errors may be gone, too: the exit status still tells.
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (isLog || isTold) return;
    isTold = true;
    // Whoever read the output has enough (`| head`): end as at a signal, so that what was begun is put away.
    if (error.code === 'EPIPE') return void process.kill(process.pid, 'SIGTERM');
    process.exitCode = 1;
    printError(
      new AppError(
        'OUTPUT_LOST',
        {
          what: `What this command prints cannot be written: ${error.message}.`,
          consequence: 'The command goes on to its end; only what it prints is lost, or a part of it.',
          remedy: 'Make room on the disk or print to another place. Then look at the result with the command that lists or shows it.',
        },
        { cause: error },
      ),
    );
  });
}

/** Says that the user asked for JSON. */
export function chooseJson(): void {
  isJson = true;
}

/** Prints one line of the result for a reader. `--json` leaves it out. */
export function print(line: string): void {
  if (!isJson) process.stdout.write(`${line}\n`);
}

/** Prints progress or a warning, never a secret. `--json` moves it to standard error. */
export function tell(line: string): void {
  (isJson ? process.stderr : process.stdout).write(`${line}\n`);
}

/** Adds fields to the object that `--json` prints. Add an id as soon as it is known: a script needs it after a failure too. */
export function addResult(fields: object): void {
  Object.assign(result, fields);
}

/** Adds entries to the list that `--json` prints. A command that lists calls it even when it has none. */
export function addEntries(more: readonly object[]): void {
  entries = [...(entries ?? []), ...more];
}

/** Prints an entry of a service's log at once, as one line. `text` replaces the usual line for a reader. */
export function printEvent(event: string, data: unknown, text?: string): void {
  const time = new Date().toISOString();
  if (isJson) printJson({ time, event, data });
  else print(text ?? `${time} ${event} ${JSON.stringify(data)}`);
}

/** Reports the error that ends the command. */
export function fail(error: unknown): void {
  printError(error);
  addResult({ error: errorView(error) });
  process.exitCode = 1;
}

/** Prints the JSON of a command that has ended. */
export function finishOutput(): void {
  if (!isJson) return;
  if ('error' in result) printJson(result);
  else if (!isLog) printJson(entries ?? result);
}

function printJson(value: object): void {
  const text = JSON.stringify(value, (_, field) => (typeof field === 'bigint' ? String(field) : field), isLog || 'error' in value ? 0 : 2);
  process.stdout.write(`${text}\n`);
}

/** Prints rows of named values, one a line, aligned. */
export function printFields(fields: Readonly<Record<string, string | number | bigint>>): void {
  const width = Math.max(...Object.keys(fields).map((name) => name.length));
  for (const [name, value] of Object.entries(fields)) print(`${name.padEnd(width)}  ${value}`);
}

/** Prints an error as a user reads it; an unexpected one with its stack, for a report. */
export function printError(error: unknown): void {
  if (error instanceof AppError) {
    const { what, consequence, remedy } = error.text;
    process.stderr.write(`\n${error.code}\n  ${what}\n  ${consequence}\n  ${remedy}\n`);
  } else process.stderr.write(`\nUNEXPECTED\n${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
}

/** A time of the chain, for a reader. */
export function formatSeconds(seconds: bigint): string {
  return `${isoTime(seconds).slice(0, 16).replace('T', ' ')} UTC`;
}
