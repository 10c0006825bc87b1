/** The questions and losses of an import, as a window gets them. It answers with import options, and with the topics that it accepts. */
import { z } from 'zod';
import { english } from '../../base/sentence.ts';
import { importOptionsSchema } from '../../dataset/import/options.ts';
import type { Reading } from '../../dataset/import/recipe.ts';
import { localizedText } from './shapes.ts';

const doubt = z.strictObject({
  topic: z.tuple([z.string()], z.string()).readonly(),
  needsAnswer: z.boolean(),
  about: localizedText,
  /** The ids of the columns, if it concerns only these. */
  columns: z.array(z.string()).readonly().optional(),
});

export const doubtsView = z.strictObject({
  /** The file was read with the choice that has the index `suggested`. */
  questions: z.array(
    doubt.extend({ suggested: z.int(), choices: z.array(z.strictObject({ words: localizedText, answer: importOptionsSchema })) }),
  ),
  losses: z.array(doubt),
  /** Whether the times need a zone. That question has no choices, so the form has a field for it. */
  lacksZone: z.boolean(),
});
export type DoubtsView = z.infer<typeof doubtsView>;

export function describeDoubts({ questions, losses }: Pick<Reading, 'questions' | 'losses'>): DoubtsView {
  return {
    questions: questions
      .filter(({ topic }) => topic[0] !== 'zone')
      .map(({ topic, needsAnswer, about, columns, suggested, choices, answers }) => ({
        topic,
        needsAnswer,
        about,
        columns,
        suggested: choices.map(english).indexOf(english(suggested)),
        // A question without answers can only be confirmed. Another zone is chosen in the form's field.
        choices: (answers.length > 0 ? answers : [{}]).map((answer, index) => ({ words: choices[index] ?? '', answer })),
      })),
    losses: losses.map(({ topic, needsAnswer, columns, ...about }) => ({ topic, needsAnswer, about, columns })),
    lacksZone: questions.some(({ topic }) => topic[0] === 'zone'),
  };
}
