/** Asks whether a feed or a machine that resumes also sends the periods of its pause. Neither answer can be undone, so there is no default. */
import { answerNeeded, askYesOrNo } from '../input/questions.ts';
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

function askToSend(): Promise<boolean> {
  return askYesOrNo(
    'Also send the periods of the pause, including the current one? If not, they are never sent.',
    answerNeeded(
      'You have not said whether the periods of the pause are sent.',
      'To answer without a question, add --with-paused or --skip-paused.',
      'The pause goes on.',
    ),
  );
}
