/** Asks whether a feed or a machine that resumes also sends the periods of its pause. Neither answer can be undone, so there is no default. */
import { AppError } from '../../base/app-error.ts';
import { ask } from '../input/questions.ts';
import { printMessage } from '../output/output.ts';

export type PausedOptions = Partial<Record<'withPaused' | 'skipPaused', boolean>>;

/** Returns the answer of the options or of the user. Without paused periods, it asks nothing. @throws AppError `ANSWER_NEEDED` */
export async function sendsPaused({ withPaused, skipPaused }: PausedOptions, hasPausedPeriods: boolean): Promise<boolean> {
  if (!hasPausedPeriods) return withPaused === true;
  const isSent = withPaused ?? (!skipPaused && (await askToSend()));
  printMessage(
    isSent
      ? 'The readings that were collected during the pause are sent too.'
      : 'The readings that were collected during the pause are never sent. This includes the current period.',
  );
  return isSent;
}

async function askToSend(): Promise<boolean> {
  const answer =
    (await ask('Also send the periods of the pause, including the current one? If not, they are never sent. Type yes or no.')) ?? '';
  if (/^(y|yes|n|no)$/i.test(answer)) return /^y/i.test(answer);
  throw new AppError('ANSWER_NEEDED', {
    what: 'You have not said whether the periods of the pause are sent.',
    consequence: 'The pause goes on.',
    remedy: 'To answer without a question, add --with-paused or --skip-paused.',
  });
}
