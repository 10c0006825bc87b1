/** Options that every command about a home shares, and how it is unlocked. */
import { type PassphraseRequest, readNewPassphrase, readPassphrase } from '../adapters/home/passphrase-input.ts';
import { isAppError } from '../base/app-error.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';
import type { Participant } from '../services/participant.ts';
import type { Documents } from '../sharing/documents.ts';
import { argumentInvalid } from './arguments.ts';
import { printError } from './output.ts';

/** Options of a command about a home. */
export interface HomeOptions {
  readonly home: string;
  readonly passphraseFd?: string;
}

let read: Promise<string> | undefined;

/** The passphrase of the command, asked or read once. */
export async function lockOf(options: Pick<HomeOptions, 'passphraseFd'>): Promise<DocumentLock> {
  read ??= readPassphrase(secretFrom(options.passphraseFd, '--passphrase-fd', 'Passphrase: '));
  return { passphrase: await read };
}

/** The passphrase for a home that the command makes. */
export async function newLockOf(options: Pick<HomeOptions, 'passphraseFd'>, prompt: string): Promise<DocumentLock> {
  read ??= readNewPassphrase(secretFrom(options.passphraseFd, '--passphrase-fd', prompt));
  return { passphrase: await read };
}

/** Where a secret comes from: a file descriptor that an option names, or a prompt. One descriptor may give several, a line each. */
export function secretFrom(fd: string | undefined, option: string, prompt: string): PassphraseRequest {
  if (fd === undefined) return { prompt };
  if (!/^\d{1,4}$/.test(fd)) throw argumentInvalid(`${option} takes the number of a file descriptor`);
  return { fd: Number(fd) };
}

/** Does work that needs nothing but the documents of a home. It loads little. */
export async function withDocuments<Result>(options: HomeOptions, work: (documents: Documents) => Promise<Result>): Promise<Result> {
  const [{ HomeStore }, { readHome }] = await Promise.all([import('../adapters/home/home-store.ts'), import('../services/person-home.ts')]);
  const store = await HomeStore.open(options.home, await lockOf(options));
  try {
    return await work((await readHome(store)).documents);
  } finally {
    await store.close();
  }
}

/** Opens the home, does the work, and closes it whatever happens. */
export async function withParticipant<Result>(options: HomeOptions, work: (participant: Participant) => Promise<Result>): Promise<Result> {
  const { openParticipant } = await import('../services/participant-home.ts');
  const config = { home: options.home, lock: await lockOf(options), onUnreadable: printError };
  let participant = await openParticipant(config);
  const isRenewed = await participant.renewNetwork().catch((error: unknown) => {
    if (!isAppError(error)) throw error;
    // A file that cannot be used must not keep anybody from their money on the markets that they know.
    printError(error);
    return false;
  });
  if (isRenewed) {
    await participant.close();
    participant = await openParticipant(config);
  }
  try {
    return await work(participant);
  } finally {
    await participant.close();
  }
}
