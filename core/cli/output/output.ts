/**
 * Prints a command's results to standard output, and its errors to standard error. With `--json`, standard output is one JSON value
 * (json-fields.ts). A command must therefore report its result twice: as text with `print`, and as data with `addResult` or `addEntries`.
 * All output goes through this file, which prints each argument as exactly one line of plain text, so that another member's text cannot
 * forge a line.
 */

import { AppError, firstError } from '../../base/app-error.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { isDiskFull } from '../../base/file-failure.ts';
import { visibleJson, visibleLine } from '../../base/visible-text.ts';
import { invocation, type OutputStream, type ReportedView, type Terminal } from '../invocation.ts';
import { convertFields } from '../json/json-conversion.ts';
import type { CommandName, JsonInput } from '../json/json-fields.ts';
import { stopProcess } from '../stop-signals.ts';
import { iso } from './formats.ts';

/**
 * Marks all further output as a stream of events.
 * Unlike with `printLog`, the command ends when the program that reads its output closes the pipe.
 */
export function printStream(): void {
  invocation().stream ??= 'events';
}

/** Marks all further output as a service log. Errors in writing the output are then ignored, so that the service keeps running. */
export function printLog(): void {
  invocation().stream = 'log';
}

/** Handles write errors on the output, such as a full disk, a closed terminal or a broken pipe. */
export function watchOutput(): void {
  let isReported = false;
  // Ignore write errors on standard error, because there is nowhere left to report them.
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (invocation().stream === 'log' || isReported) return;
    isReported = true;
    // The program that reads our output has closed the pipe, as in `| head`. Exit through a signal, so that cleanup handlers run.
    if (error.code === 'EPIPE') return stopProcess();
    setExitCode(1);
    printError(
      new AppError(
        'OUTPUT_LOST',
        {
          what: `The output of this command cannot be written: ${error.message}.`,
          consequence: 'The command still finishes, but some or all of its output is lost.',
          remedy: `${isDiskFull(error) ? 'Free disk space or redirect' : 'Redirect'} the output. Then check the result with the matching list or show command.`,
        },
        { cause: error },
      ),
    );
  });
}

/** Returns a terminal for an embedded command. It prints like the current terminal, and also passes each text to `copy`. */
export function copyOutput(copy: (text: string) => void): Terminal {
  const { stdout, stderr } = invocation().terminal;
  const copying = (stream: OutputStream): OutputStream => ({
    write(text) {
      copy(text);
      stream.write(text);
    },
  });
  return { stdout: copying(stdout), stderr: copying(stderr), exitCode: 0 };
}

export function chooseJson(): void {
  invocation().isJson = true;
}

function write(stream: OutputStream, lines: readonly string[]): void {
  stream.write(lines.map((line) => `${visibleLine(line)}\n`).join(''));
}

/** Prints lines of the human-readable result. Prints nothing with `--json`. */
export function print(...lines: readonly string[]): void {
  if (!invocation().isJson) printMessage(...lines);
}

/** Prints progress or a hint. With `--json`, the lines go to standard error. Never pass a secret. */
export function printMessage(...lines: readonly string[]): void {
  const { isJson, terminal } = invocation();
  write(isJson ? terminal.stderr : terminal.stdout, lines);
}

/** Prints a warning. The lines go to standard error, where they do not disturb scripts. */
export function warn(...lines: readonly string[]): void {
  write(invocation().terminal.stderr, lines);
}

/** Prints a warning, unless `--json` is given, whose fields say the same. */
export function warnUnlessJson(...lines: readonly string[]): void {
  if (!invocation().isJson) warn(...lines);
}

/** Prints a line to standard error only if that is a terminal, so scripts never see it. */
export function printToTerminal(line: string): void {
  if (invocation().terminal.stderr.isTTY) warn(line);
}

/** Warns that an option has no effect, if the user gave it a value. */
export function warnIgnored(flag: string, value: unknown, reason: string): void {
  if (value !== undefined) warn(`${flag} has no effect: ${reason}.`);
}

type Some<Fields> = { readonly [Key in keyof Fields]?: Fields[Key] | undefined };

/**
 * Adds the declared fields of `view` to the object that `--json` prints. `command` is this command, or another that prints these fields.
 * Add an id as soon as it is known, because a script needs the id even if the command fails later.
 */
export function addResult<Name extends CommandName>(command: Name, view: Some<JsonInput<NoInfer<Name>>>, isZoneUnknown = false): void {
  invocation().results.push({ command, view, isZoneUnknown });
}

/** An entry with an error has only the fields that are known without the service that failed. */
type Entry<Name extends CommandName> = JsonInput<Name> | (Some<JsonInput<Name>> & { readonly error: AppError });

/**
 * Adds entries to the list that `--json` prints. A list command must call this function even if it has no entries.
 * Otherwise the output would be `{}` instead of `[]`.
 */
export function addEntries<Name extends CommandName>(command: Name, views: readonly Entry<NoInfer<Name>>[]): void {
  const current = invocation();
  current.entries ??= [];
  for (const view of views) current.entries.push({ command, view: view as object });
}

/** Adds `error` to the object that `--json` prints. */
export function addError(error: unknown): void {
  invocation().error = errorFields(error);
}

export function errorFields(error: unknown) {
  if (error instanceof AppError) return { code: error.code, ...error.text };
  return {
    code: 'UNEXPECTED' satisfies ErrorCode,
    what: error instanceof Error ? error.message : String(error),
    consequence: 'The command did not finish.',
    remedy: 'This is a bug in the program. Please report it and include the error output.',
  };
}

/** Prints a log entry at once, as one line. If `text` is given, it replaces the default line, except with `--json`. */
export function printEvent(event: string, data: unknown, text?: string): void {
  const time = new Date().toISOString();
  if (invocation().isJson) printJson({ time, event, data });
  else print(text ?? `${time} ${event} ${visibleJson(JSON.stringify(data))}`);
}

export function setExitCode(code: number): void {
  invocation().terminal.exitCode = code;
}

/** Reports the error that ends the command. */
export function fail(error: unknown): void {
  printError(firstError(error));
  addError(firstError(error));
  setExitCode(1);
}

/** With `--json`, prints the command's result. Call this function after the command has ended. */
export async function finishOutput(): Promise<void> {
  const { isJson, results, entries, error, stream } = invocation();
  if (!isJson || (stream !== undefined && error === undefined)) return;

  const { jsonPlans } = await import('../json/json-fields.ts');
  const toJson = ({ command, view, isZoneUnknown }: ReportedView) => {
    const plan = jsonPlans[command];
    const fields = plan === undefined ? view : convertFields(view, plan, isZoneUnknown);
    return 'error' in view && view.error instanceof AppError ? { ...fields, error: errorFields(view.error) } : fields;
  };

  if (entries !== undefined && error === undefined) printJson(entries.map(toJson));
  else printJson(Object.assign({}, ...results.map(toJson), error && { error }));
}

function printJson(value: object): void {
  const { stream, terminal } = invocation();
  const indent = stream !== undefined || 'error' in value ? 0 : 2;
  const text = JSON.stringify(value, (_, field) => (typeof field === 'bigint' ? String(field) : field), indent);
  terminal.stdout.write(`${visibleJson(text)}\n`);
}

/** Prints named values, one per line, aligned. */
export function printFields(fields: Readonly<Record<string, string | number | bigint>>): void {
  const width = Math.max(...Object.keys(fields).map((name) => name.length));
  for (const [name, value] of Object.entries(fields)) print(`${name.padEnd(width)}  ${value}`);
}

export function alignedRows(table: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of table) for (const [position, cell] of row.entries()) widths[position] = Math.max(widths[position] ?? 0, cell.length);
  const padded = (cell: string, position: number) => cell.padEnd(widths[position] ?? 0);
  return table.map((row) => row.map(padded).join('  ').trimEnd());
}

/** Prints an error for the user. An unexpected error includes its stack, for a bug report. */
export function printError(error: unknown): void {
  if (error instanceof AppError) {
    const { what, consequence, remedy } = error.text;
    warn('', error.code, `  ${what}`, `  ${consequence}`, `  ${remedy}`);
  } else if (error instanceof Error && error.stack !== undefined)
    warn('', 'UNEXPECTED', ...error.stack.replace(error.message, visibleLine).split('\n'));
  else warn('', 'UNEXPECTED', String(error));
}

/** Formats a time from the chain, given in Unix seconds, for display. */
export const formatSeconds = (seconds: bigint | number) => formatMs(Number(seconds) * 1000);

export const formatMs = (ms: number) => `${iso(ms).slice(0, 16).replace('T', ' ')} UTC`;

export function formatSize(bytes: number): string {
  return bytes < 1e9 ? `${Math.ceil(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}
