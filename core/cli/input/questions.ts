/**
 * Asks the user questions at the terminal.
 * If standard input is not a terminal, as in a script, nothing is asked, and a confirmation counts as refused.
 */
import { stdin } from 'node:process';
import { createInterface } from 'node:readline';
import { AppError } from '../../base/app-error.ts';
import { warn } from '../output/output.ts';

export const canAsk = (): boolean => stdin.isTTY === true;

/** Returns the typed line. Returns null without a terminal, and at the end of the input. */
export async function ask(question: string): Promise<string | null> {
  if (!canAsk() || stdin.readableEnded) return null;
  warn(question);
  const lines = createInterface({ input: stdin, terminal: false });
  const answer = await new Promise<string | null>((settle) => {
    lines.once('close', () => settle(null));
    lines.once('line', settle);
  });
  lines.close();
  return answer?.trim() ?? null;
}

export async function confirms(question: string): Promise<boolean> {
  return /^y(es)?$/i.test((await ask(`${question} Type yes to confirm.`)) ?? '');
}

/** Says what a step will drop. At a terminal, the user can still stop it. A script continues. @throws AppError `ANSWER_NEEDED` */
export async function announce(effect: string, question: string): Promise<void> {
  warn(effect);
  if (/^(y|yes)?$/i.test((await ask(`${question} Press Enter for yes, or type no.`)) ?? '')) return;
  throw answerNeeded('You have not agreed to this step.', 'Repeat the command to decide again.');
}

export function answerNeeded(what: string, remedy: string, consequence = 'Nothing was changed.'): AppError {
  return new AppError('ANSWER_NEEDED', { what, consequence, remedy });
}

/** Asks a question that has no default. Throws `unanswered` unless the user types yes or no. */
export async function askYesOrNo(question: string, unanswered: AppError): Promise<boolean> {
  const answer = (await ask(`${question} Type yes or no.`)) ?? '';
  if (/^(y|yes|n|no)$/i.test(answer)) return /^y/i.test(answer);
  throw unanswered;
}
