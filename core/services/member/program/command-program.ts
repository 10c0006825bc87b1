/** Holds a member's program for one command. It has no background work, so it reconciles between the command's calls. */

import { type AppError, isAppError } from '../../../base/app-error.ts';
import { english } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { operations } from '../../../operations/table.ts';
import { type HomeConfig, openParticipant, withLatestNetwork } from '../home/participant-home.ts';
import { storedReport } from '../recovery/reconciliation/report.ts';
import type { Call, MemberHost } from '../work/member.ts';
import { type MemberProgram, openProgram, prepareForCommand } from './program.ts';

/** A newer network file and the stepping back each need one reopening. */
const ROUNDS_MAX = 3;

interface CommandOutput {
  readonly warn: (line: string) => void;
  /** Gets the errors that need not stop the command. */
  readonly onError: (error: AppError) => void;
}

/** Opens the home, runs `work` with the program's `call`, and always closes the home. */
export async function withCommandProgram<Result>(
  config: HomeConfig,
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
  const open = async () => openProgram(await withLatestNetwork(await openParticipant(config), config, onError), host);
  let program: MemberProgram = await open();
  const hasLoss = () => program.member.participant.memory.loss !== null;

  /** Takes the home through a restore of the network, if there was one, and reopens the program when it asks for that. */
  async function reconcile(): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX && (round === 0 || isReplaced); round++) {
      if (isReplaced) {
        isReplaced = false;
        await program.close();
        program = await open();
      }
      await program.member.participant.prepareFolders();
      if (!hasLoss() && !(await storedReport(program.member.participant))?.stepsLeft.length) return;
      await program.call('reconciliation.run', {}, { isCommand: true }).catch((error: unknown) => {
        if (!isAppError(error)) throw error;
        onError(error);
      });
    }
  }

  /** A call passes this gate to get the program. A reconciliation holds it shut. */
  const gate = createQueue();
  const calls = createQueue(Number.POSITIVE_INFINITY);
  const call: Call = async (name, request, caller) => {
    const send = () => calls(() => program.call(name, request, { ...caller, isCommand: true }));
    const { hadLoss, response } = await gate(async () => ({ hadLoss: hasLoss(), response: send() }));
    await Promise.allSettled([response]);
    const isQuery = operations[name].kind === 'query';
    if (hasLoss() === hadLoss && (isQuery || !isReplaced)) return response;
    await gate(() => calls.idle().then(reconcile));
    // An action may have done a part of its work, so only the user repeats it.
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
