/** Reads passphrases and unlocks homes for commands. */

import { type PassphraseRequest, readNewPassphrase, readPassphrase } from '../adapters/home/passphrase-input.ts';
import { isAppError } from '../base/app-error.ts';
import { english, type Sentence } from '../base/sentence.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';
import type { Participant, ParticipantConfig } from '../services/member/home/participant.ts';
import type { Call, MemberHost } from '../services/member/member.ts';
import type { Documents } from '../sharing/documents.ts';
import { argumentInvalid } from './arguments.ts';
import { printError, warn } from './output.ts';

export interface HomeOptions {
  readonly home: string;
  readonly passphraseFd?: string;
}

let read: Promise<string> | undefined;

/** Returns the passphrase of an existing home as a `DocumentLock`. The passphrase is read only once per command. */
export async function lockOf(options: Pick<HomeOptions, 'passphraseFd'>): Promise<DocumentLock> {
  read ??= readPassphrase(secretFrom(options.passphraseFd, '--passphrase-fd', 'Passphrase: '));
  return { passphrase: await read };
}

/** Reads the passphrase for a new home, and returns it as a `DocumentLock`. */
export async function newLockOf(options: Pick<HomeOptions, 'passphraseFd'>, prompt: string): Promise<DocumentLock> {
  read ??= readNewPassphrase(secretFrom(options.passphraseFd, '--passphrase-fd', prompt));
  return { passphrase: await read };
}

/** Selects the source of a secret: a file descriptor or a prompt. One descriptor can supply several secrets, one per line. */
export function secretFrom(fd: string | undefined, option: string, prompt: string): PassphraseRequest {
  if (fd === undefined) return { prompt };
  if (!/^\d{1,4}$/.test(fd)) throw argumentInvalid(`${option} takes the number of a file descriptor`);
  return { fd: Number(fd) };
}

/** Runs `work` on a home's documents, without loading the chain and proof modules. */
export async function withDocuments<Result>(options: HomeOptions, work: (documents: Documents) => Promise<Result>): Promise<Result> {
  const [{ HomeStore }, { readHome }] = await Promise.all([
    import('../adapters/home/home-store.ts'),
    import('../services/member/home/person-home.ts'),
  ]);
  const store = await HomeStore.open(options.home, await lockOf(options));
  try {
    return await work((await readHome(store)).documents);
  } finally {
    await store.close();
  }
}

/** Lets `work` call the operations of the home's program. */
export function withMember<Result>(options: HomeOptions, work: (call: Call) => Promise<Result>): Promise<Result> {
  return withParticipant(options, (_, call) => work(call));
}

/** Opens the home, runs `work`, and always closes the home. */
export async function withParticipant<Result>(
  options: HomeOptions,
  work: (participant: Participant, call: Call) => Promise<Result>,
): Promise<Result> {
  const { openParticipant } = await import('../services/member/home/participant-home.ts');
  const onFaultyAuthority = (_: string, warning: Sentence) => warn(english(warning));
  const config = { home: options.home, lock: await lockOf(options), onUnreadable: printError, onFaultyAuthority };
  const participant = await withCurrentNetwork(await openParticipant(config), config);
  const host: MemberHost = { tell: () => undefined, log: warn, translate: english };
  const program = await (await import('../services/member/program.ts')).openProgram(participant, host);
  try {
    const { isDroppedFromKeys } = await import('../services/ceremony/member.ts');
    if (await isDroppedFromKeys(participant))
      warn("Your contribution is missing from the network's proving keys. Run `vouchsafe ceremony check` and tell the operators.");
    await participant.membership.reportPseudonyms();
    return await work(participant, (name, request, caller) => program.call(name, request, { ...caller, isCommand: true }));
  } finally {
    await program.close();
  }
}

/**
 * Returns a participant that uses the latest network file.
 * If a newer network file exists, the function closes `participant` and opens the home again.
 */
export async function withCurrentNetwork(participant: Participant, config: ParticipantConfig): Promise<Participant> {
  const isRenewed = await participant.renewNetwork().catch((error: unknown) => {
    if (!isAppError(error)) throw error;
    // If the new network file is unusable, continue with the old file.
    // The user may have money in the markets that the old file lists, and must still be able to withdraw it.
    printError(error);
    return false;
  });
  if (!isRenewed) return participant;
  await participant.close();
  return (await import('../services/member/home/participant-home.ts')).openParticipant(config);
}
