/**
 * Asks the user questions at the terminal.
 * If standard input is not a terminal, as in a script, nothing is asked, and a confirmation counts as refused.
 */
import { stdin } from 'node:process';
import { createInterface } from 'node:readline';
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
