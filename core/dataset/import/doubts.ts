/**
 * The one rule by which every import goes on or stops: Vouchsafe assumes only what cannot store a wrong number or time.
 * A *doubt* is a question about the file, or a loss such as rounding. Each says whether it needs an answer (`ask` and `assume` in plan.ts),
 * and has a *topic*, an identifier that stays the same from file to file.
 */
import { AppError } from '../../base/app-error.ts';
import { english, say, sentenceOf } from '../../base/sentence.ts';
import type { Loss, Question } from './plan.ts';
import type { Reading } from './recipe.ts';
import { isAccepted, keyOf, type Topic } from './topics.ts';

type Doubtful = Pick<Reading, 'questions' | 'losses'>;

/** What the owner has said about a file's doubts, apart from the options that remove them. */
export interface Consent {
  /** The keys of the topics for which the owner has chosen the suggestion, or agreed to the loss. */
  readonly accepted?: readonly string[] | undefined;
  /** Takes every suggestion and every loss, but no suggested zone. */
  readonly acceptsAssumed?: boolean | undefined;
  /** Stops at times without a zone. By default, they are stored as written, and the dataset's zone is unknown. */
  readonly needsZone?: boolean | undefined;
}

/** A doubt as plain data in English. The error `IMPORT_NEEDS_OWNER` has a list of them, as JSON in its field `doubts`. */
export type OpenDoubt = ReturnType<typeof inEnglish>;

const DOUBTS_LISTED = 10;

/** Whether a topic is about the zone, which only the owner can choose. */
export function isAboutZone([kind]: Topic): boolean {
  return kind === 'zone' || kind === 'stated-zone' || kind === 'chosen-zone';
}

function doubtsOf({ questions, losses }: Doubtful): Question[] {
  const asQuestion = ({ topic, needsAnswer, ...about }: Loss) => ({ topic, needsAnswer, about, choices: [], suggested: '', answers: [] });
  return [...questions, ...losses.map(asQuestion)];
}

/** Returns the topics that the owner accepts for later files too, by importing the file as it was read, and the `earlier` ones. */
export function topicsOf(reading: Doubtful, earlier: readonly string[] = []): string[] {
  const keys = new Set([...earlier, ...doubtsOf(reading).map(({ topic }) => keyOf(topic))]);
  // The next file that does not fit must stop again.
  return [...keys].filter((key) => key !== keyOf(['zone']) && !key.startsWith('["misfit",'));
}

export function openDoubts(reading: Doubtful, { accepted = [], acceptsAssumed = false, needsZone = false }: Consent): Question[] {
  return doubtsOf(reading).filter(({ topic, needsAnswer }) => {
    if (topic[0] === 'zone') return needsZone;
    return needsAnswer && !isAccepted(topic, accepted) && (!acceptsAssumed || isAboutZone(topic));
  });
}

/** @throws AppError `IMPORT_NEEDS_OWNER` if a doubt stops the import */
export function requireSettled(reading: Doubtful, consent: Consent): void {
  const open = openDoubts(reading, consent);
  if (open[0] === undefined) return;
  const sentences = {
    what: say`The file needs your answer: ${sentenceOf(open[0].about)}`,
    consequence: 'The file is not imported yet.',
    remedy: 'Import it by hand, and keep the settings. They then apply to later files too.',
  };
  throw new AppError('IMPORT_NEEDS_OWNER', sentences, { data: { doubts: JSON.stringify(open.slice(0, DOUBTS_LISTED).map(inEnglish)) } });
}

function inEnglish({ topic, about, choices, suggested, answers }: Question) {
  const texts = choices.map(english);
  return {
    topic,
    about: english(about),
    /** Empty for a loss, and for the question about the zone. */
    choices: answers.map((options, index) => ({ text: texts[index] ?? '', isSuggested: texts[index] === english(suggested), options })),
  };
}
