/**
 * Opens a member's program for a single command of the command line, and closes it afterwards.
 * If the network was restored from a backup, the chain has lost its newest blocks, and the home must be reconciled with it.
 * A command has no background tasks, so this file runs the reconciliation before and between the command's calls.
 */

import { type AppError, isAppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { commandOptions } from '../../platform/hosting/link.ts';
import type { HomeConfig } from '../../platform/member/home/home-opening.ts';
import type { Call, MemberHost } from '../../platform/member/work/member-context.ts';
import { unlockMemberHome, withLatestNetwork } from '../home/home-opening.ts';
import { operations } from '../operations/table.ts';
import { storedReport } from '../recovery/reconciliation/report.ts';
import { type MemberProgram, openProgram, prepareForCommand } from './program.ts';

/**
 * The program may have to be reopened twice: once for a newer network file, and once to reset the home's documents to the restored chain.
 */
const ROUNDS_MAX = 3;

interface CommandOutput {
  readonly warn: (line: string) => void;
  /** Gets the errors that need not stop the command. */
  readonly onError: (error: AppError) => void;
}

/**
 * Opens the home, runs `work` with the program's `call`, and always closes the home.
 * With `willSign`, the reads for a first transaction run beside the search for a newer network file, which saves seconds on a slow link.
 */
export async function withCommandProgram<Result>(
  config: HomeConfig & { readonly willSign?: boolean },
  { warn, onError }: CommandOutput,
  work: (call: Call) => Promise<Result>,
): Promise<Result> {
  let isReplaced = false;
  const host: MemberHost = {
    notify(event) {
      isReplaced ||= event === 'renewed';
    },
    log: warn,
    translate: english,
  };
  const open = async () => {
    const openHome = await unlockMemberHome(config);
    if (config.willSign && !openHome.isStandalone) openHome.prepareToSign();
    return openProgram(await withLatestNetwork(openHome, config, onError), host);
  };
  let program: MemberProgram = await open();
  const hasLoss = () => !program.member.openHome.isStandalone && program.member.openHome.memory.loss !== null;

  /** Reconciles the home if the network was restored from a backup, and reopens the program whenever it asks for that. */
  async function reconcile(): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX && (round === 0 || isReplaced); round++) {
      if (isReplaced) {
        isReplaced = false;
        await program.close();
        program = await open();
      }
      await program.member.openHome.prepareFolders();
      if (!hasLoss() && !(await storedReport(program.member.openHome))?.stepsLeft.length) return;
      await program.call('reconciliation.run', {}, commandOptions).catch((error: unknown) => {
        if (!isAppError(error)) throw error;
        onError(error);
      });
    }
  }

  /** Every call starts through this queue, so no call can start while a reconciliation occupies it. */
  const gate = createQueue();
  const calls = createQueue(Number.POSITIVE_INFINITY);
  const call: Call = async (name, request, caller) => {
    const send = () => calls(() => program.call(name, request, { ...caller, ...commandOptions }));
    const { hadLoss, response } = await gate(async () => ({ hadLoss: hasLoss(), response: send() }));
    await Promise.allSettled([response]);
    const isQuery = operations[name].kind === 'query';
    if (hasLoss() === hadLoss && (isQuery || !isReplaced)) return response;
    await gate(() => calls.idle().then(reconcile));
    // A query is repeated on the reconciled home. An action may already have done part of its work, so only the user may repeat it.
    return isQuery ? call(name, request, caller) : response;
  };

  try {
    await reconcile();
    await prepareForCommand(program.member);
    return await work(call);
  } finally {
    await program.close();
  }
}
