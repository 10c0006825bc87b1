/**
 * Reads a command's passphrase, and gives the command access to the encrypted home. Only one process can have a home open.
 * So if `vouchsafe run` is running on that home, the command works through that process. Otherwise the command opens the home itself.
 */

import { english, type Sentence } from '../../base/sentence.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { type PassphraseRequest, readNewPassphrase, readPassphrase } from '../../platform/home/passphrase-input.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import type { FolderKeys } from '../../platform/tables/home-folders.ts';
import type { RunningHome } from '../../program/member/run/client.ts';
import type { Warning } from '../../program/member/run/messages.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { passphraseFileVariable } from '../input/shared-options.ts';
import { invocation } from '../invocation.ts';
import { printError, warn } from '../output/output.ts';
import { showMigration, withTransferLines } from '../output/progress.ts';
import { withStaleWarning } from '../output/stale-index.ts';
import { printWait } from '../output/wait-notices.ts';
import { withStoppableExports } from './stoppable-exports.ts';

export interface PassphraseOptions {
  readonly passphraseFd?: string;
  readonly passphraseFile?: string;
}

export interface HomeOptions extends PassphraseOptions {
  readonly home: string;
}

interface CommandOptions extends HomeOptions {
  /** Whether the command is expected to send a transaction. */
  readonly willSign?: boolean;
}

/** Returns the passphrase of an existing home as a `DocumentLock`. The passphrase is read only once per command. */
export async function lockOf(options: PassphraseOptions): Promise<{ readonly passphrase: string }> {
  const current = invocation();
  current.passphrase ??= readPassphrase(passphraseSource(options, 'Passphrase: '));
  return { passphrase: await current.passphrase };
}

export async function newLockOf(options: PassphraseOptions, prompt: string): Promise<DocumentLock> {
  const current = invocation();
  current.passphrase ??= readNewPassphrase(passphraseSource(options, prompt));
  return { passphrase: await current.passphrase };
}

function passphraseSource({ passphraseFd, passphraseFile }: PassphraseOptions, prompt: string): PassphraseRequest {
  // We read this environment variable ourselves.
  // If the option parser (Commander) read it, the parser would report a conflict with `--passphrase-fd`.
  const variable = process.env[passphraseFileVariable];
  return secretFrom(passphraseFd, '--passphrase-fd', prompt, passphraseFile ?? variable);
}

/** Selects the source of a secret: a file descriptor, a file or a prompt. One descriptor can supply several secrets, one per line. */
export function secretFrom(fd: string | undefined, option: string, prompt: string, file?: string): PassphraseRequest {
  if (fd === undefined) return file === undefined ? { prompt } : { file };
  if (!/^\d{1,4}$/.test(fd)) throw argumentInvalid(`${option} takes the number of a file descriptor`);
  return { fd: Number(fd) };
}

/**
 * If a `vouchsafe run` process has the home open, calls `served` with a connection to that process.
 * Otherwise calls `alone`, which must open the home itself.
 */
export async function servedOrAlone<Result>(
  options: HomeOptions,
  served: (running: RunningHome) => Promise<Result>,
  alone: (lock: DocumentLock) => Promise<Result>,
): Promise<Result> {
  const lock = await lockOf(options);
  const { reachRunning } = await import('../../program/member/run/client.ts');
  const onWarning = (warning: Warning) => (typeof warning === 'string' ? warn(warning) : printError(warning));
  const running = await reachRunning(options.home, lock, onWarning, printWait);
  return running === null ? alone(lock) : served(running).finally(running.close);
}

/** Runs `work` on a home's documents, without loading the chain and proof modules. */
export function withDocuments<Result>(
  options: HomeOptions,
  work: (documents: Documents, keys: FolderKeys) => Promise<Result>,
): Promise<Result> {
  return servedOrAlone(
    options,
    ({ documents, folderKey }) => work(documents, folderKey),
    async (lock) => {
      const { HomeStore } = await import('../../platform/home/home-store.ts');
      const { datasetIdsIn, readAnyHome } = await import('../../platform/member/home/person-home.ts');
      const { cleanUpFolders } = await import('../../platform/tables/home-folders.ts');
      const { ensureCurrentFormat } = await import('../../program/home/current-format.ts');
      await using store = await HomeStore.open(options.home, lock);
      await ensureCurrentFormat(store, { onMigrating: showMigration, onUnreadable: printError });
      const { documents } = await readAnyHome(store);
      await cleanUpFolders(options.home, await datasetIdsIn(documents));
      return await work(documents, store.folderKey);
    },
  );
}

/** Runs `work` with a function that calls the member's operations, such as `offer.list`, on the home in `options`. */
export function withMember<Result>(options: CommandOptions, work: (call: Call, running?: RunningHome) => Promise<Result>): Promise<Result> {
  return servedOrAlone(
    options,
    async (running) => {
      await running.prepare();
      return work(withStaleWarning(withTransferLines(running.call)), running);
    },
    (lock) => withOwnProgram(options, lock, work),
  );
}

/** Opens the home's program for one command, and always closes it. */
async function withOwnProgram<Result>(options: CommandOptions, lock: DocumentLock, work: (call: Call) => Promise<Result>): Promise<Result> {
  const { home, willSign = false } = options;
  const { withCommandProgram } = await import('../../program/member/command-program.ts');
  const onFaultyAuthority = (_: string, warning: Sentence) => warn(english(warning));
  const config = { home, lock, willSign, onUnreadable: printError, onFaultyAuthority, onMigrating: showMigration };
  return withCommandProgram(config, { warn, onError: printError }, (call) =>
    work(withStaleWarning(withTransferLines(withStoppableExports(call)))),
  );
}
