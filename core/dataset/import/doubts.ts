/**
 * Decides whether a file may be imported unattended, for example from a watched folder. A *doubt* is an open question about the file, or a
 * loss such as rounding. Each doubt has a *topic*, an identifier that stays the same from file to file. The file may be imported only if
 * its preset (the saved import settings) lists all its topics as accepted by the owner.
 */
import { AppError } from '../../base/app-error.ts';
import { type LocalizedText, say, sentenceOf } from '../../base/sentence.ts';
import type { Preset } from './preset.ts';
import type { Reading } from './recipe.ts';
import { CHECKED, checkKinds, isAccepted, keyOf, type Topic } from './topics.ts';

type Doubtful = Pick<Reading, 'questions' | 'losses'>;

function doubtsOf({ questions, losses }: Doubtful): { readonly topic: Topic; readonly message: LocalizedText }[] {
  return [
    ...questions.map(({ topic, about }) => ({ topic, message: about })),
    ...losses.map(({ topic, ...message }) => ({ topic, message })),
  ];
}

/** Returns the topics that the owner accepts by importing the file as it was read. */
export function topicsOf(reading: Doubtful): string[] {
  return doubtsOf(reading).map(({ topic }) => keyOf(topic));
}

/**
 * Returns the topics that a preset accepts. A preset without such a list accepts only the time zone, because the form from which it was
 * saved showed UTC unless the owner chose another zone.
 */
export function acceptedBy({ accepted }: Pick<Preset, 'accepted'>): readonly string[] {
  return accepted ?? [keyOf(['zone'])];
}

/**
 * Returns a warning about the first doubt that only a preset of Vouchsafe 0.5.0 or earlier may ignore, or null if there is none.
 * @throws AppError `IMPORT_NEEDS_OWNER` with the first other doubt that is not accepted
 */
export function requireSettled(reading: Doubtful, accepted: readonly string[]): AppError | null {
  const open = doubtsOf(reading).filter(({ topic }) => !isAccepted(topic, accepted));
  const blocking = open.find(({ topic }) => accepted.includes(CHECKED) || !checkKinds.some((kind) => kind === topic[0]));
  const doubt = blocking ?? open[0];
  if (doubt === undefined) return null;
  const error = new AppError('IMPORT_NEEDS_OWNER', {
    what: say`The preset does not cover this: ${sentenceOf(doubt.message)}`,
    consequence: blocking ? say`The file is not imported yet.` : say`The file was read like the earlier files, which may be wrong.`,
    remedy: 'Import it by hand, and keep the settings. They then apply to later files too.',
  });
  if (blocking) throw error;
  return error;
}
