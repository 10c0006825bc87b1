/** The questions and losses of an import, as a window gets them. It answers with import options, and with the topics that it accepts. */
import { z } from 'zod';
import { english } from '../../base/sentence.ts';
import { importOptionsSchema } from '../../dataset/import/options.ts';
import type { Reading } from '../../dataset/import/recipe.ts';
import { localizedText } from '../../platform/operations/shapes.ts';

const doubt = z.strictObject({ topic: z.tuple([z.string()], z.string()).readonly(), needsAnswer: z.boolean(), about: localizedText });

export const doubtsView = z.strictObject({
  /** The file was read with the choice that has the index `suggested`. */
  questions: z.array(
    doubt.extend({ suggested: z.int(), choices: z.array(z.strictObject({ words: localizedText, answer: importOptionsSchema })) }),
  ),
  losses: z.array(doubt.extend({ column: z.string() })),
  /** Whether the times need a zone. That question has no choices, so the form has a field for it. */
  lacksZone: z.boolean(),
});
export type DoubtsView = z.infer<typeof doubtsView>;

export function describeDoubts({ questions, losses }: Pick<Reading, 'questions' | 'losses'>): DoubtsView {
  return {
    questions: questions
      .filter(({ topic }) => topic[0] !== 'zone')
      .map(({ topic, needsAnswer, about, suggested, choices, answers }) => ({
        topic,
        needsAnswer,
        about,
        suggested: choices.map(english).indexOf(english(suggested)),
        // A question without answers can only be confirmed. Another zone is chosen in the form's field.
        choices: (answers.length > 0 ? answers : [{}]).map((answer, index) => ({ words: choices[index] ?? '', answer })),
      })),
    losses: losses.map(({ topic, needsAnswer, ...about }) => ({ topic, needsAnswer, about, column: String(about.values[0]) })),
    lacksZone: questions.some(({ topic }) => topic[0] === 'zone'),
  };
}
