/**
 * Collects messages for the user while an Excel sheet is imported: `decisions` say how cells were interpreted, and `questions` need the
 * user's choice. The lists grow while the sheet is read, because any row can add to them.
 */
import { type LocalizedText, type Sentence, say } from '../../../../base/sentence.ts';
import { ask, type Question } from '../../../../dataset/import/plan.ts';
import type { Topic } from '../../../../dataset/import/topics.ts';

export class SheetNotes {
  readonly decisions: LocalizedText[] = [];
  readonly questions: Question[] = [];
  readonly #topics = new Set<string>();

  /** Adds a message, unless one with the same topic was added before. */
  once(topic: string, decision: () => Sentence): void {
    if (this.#isNew(topic)) this.decisions.push(decision());
  }

  /** Asks about a format that shows thousands or millions without a unit. The column's title may refer to either number. */
  askScale(topic: Topic, example: () => Sentence): void {
    if (!this.#isNew('scale')) return;
    const about = say`${example()} How should such numbers be read?`;
    this.questions.push(ask(topic, about, [say`as shown`, say`as stored`], [{ cellValues: 'shown' }, { cellValues: 'stored' }]));
  }

  #isNew(topic: string): boolean {
    return this.#topics.size < this.#topics.add(topic).size;
  }
}
