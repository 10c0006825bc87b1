/**
 * Holds the state of one run of a command, such as its output streams, its results for `--json`, and its passphrase.
 * Several commands can run in one process, each inside `withTerminal`, so the state is kept in an `AsyncLocalStorage`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { CommandName } from './json/json-fields.ts';

export interface OutputStream {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** Receives a command's output and exit status. */
export interface Terminal extends Pick<NodeJS.Process, 'exitCode'> {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
}

/** A result object (`view`), and the command whose declared JSON fields say how `--json` prints it. */
export interface ReportedView {
  readonly command: CommandName;
  readonly view: object;
  /** Set if the view's times are those of a dataset whose zone is unknown, so they are printed as written. */
  readonly isZoneUnknown?: boolean;
}

interface Invocation {
  readonly terminal: Terminal;
  /** The parts of the result, in the order in which the command reported them. */
  readonly results: ReportedView[];
  /** The result of a list command. */
  entries?: ReportedView[];
  /** The JSON of the error that ended the command. */
  error?: object;
  isJson?: boolean;
  /** Set if the output is a series of events. */
  stream?: 'events' | 'log';
  passphrase?: Promise<string>;
  /** The long flag of each typed option. A flag leaves the set when it gets a warning. */
  typedFlags?: Set<string>;
  /** The notices of long waits that the command has printed. */
  readonly waitNotices: Set<string>;
  waitWatcher?: Disposable;
  migratedPercent?: number;
}

const invocations = new AsyncLocalStorage<Invocation>();
const ofProcess: Invocation = { terminal: process, results: [], waitNotices: new Set() };

export const invocation = (): Invocation => invocations.getStore() ?? ofProcess;

export const withTerminal = <Result>(terminal: Terminal, work: () => Result): Result =>
  invocations.run({ terminal, results: [], waitNotices: new Set() }, work);
