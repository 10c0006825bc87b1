/** Keeps and explains the data messages that a maker has refused. The customer learns them from the acknowledgement. */
import { type Sentence, say } from '../../../base/sentence.ts';
import { PeriodMap, partOf } from '../../../platform/rules/archive/period-map.ts';
import type { RefusedRun } from '../../subscriptions/record.ts';
import type { MessageRefusal } from '../rules/acknowledgement.ts';
import type { ReceivingTerms } from '../rules/receiver-rules.ts';

const RUNS_MAX = 500;

type Refusal = RefusedRun['value'];

const explanations: Record<MessageRefusal, Sentence> = {
  invalid: say`The data is damaged, or differs from what the customer has signed.`,
  'too-large': say`The data is larger than the fleet's template allows.`,
  columns: say`The delivery has other times or columns than this period of the feed has.`,
  'outside-subscription': say`The period is outside the subscription.`,
  conflict: say`The customer has sent another version that may lack readings of yours, for example after restoring a backup. Your version stays.`,
  'no-revisions': say`The customer has sent a newer version, but your table does not replace rows. Your version stays.`,
  'too-old': say`The customer has sent a newer version more than 90 days after the period. Your version stays.`,
};

/** The newest refused revision of each period. */
export class Refusals extends PeriodMap<Refusal> {
  refuse(period: number, value: Refusal): void {
    if (value.revision >= (this.get(period)?.revision ?? 0)) this.set({ first: period, count: 1, value });
    for (const { first, count } of this.runs.slice(0, -RUNS_MAX)) this.delete(first, count);
  }

  accept(period: number, revision: number): void {
    if (revision >= (this.get(period)?.revision ?? Infinity)) this.delete(period);
  }

  /** Forgets the refusals whose cause may have ended, so the customer sends those periods again. */
  review(terms: ReceivingTerms, version: number): void {
    const lapsed = this.runs.flatMap((run): RefusedRun[] => {
      const { cause } = run.value;
      if (cause === 'outside-subscription') return partOf(run, terms.first, terms.last + 1);
      if (cause === 'no-revisions') return terms.takesRevisions ? [run] : [];
      return (cause === 'columns' || cause === 'too-large') && run.value.version !== version ? [run] : [];
    });
    for (const { first, count } of lapsed) this.delete(first, count);
  }

  reasonOf(period: number): Sentence | null {
    const refusal = this.get(period);
    return refusal === undefined ? null : explanations[refusal.cause];
  }

  /** Returns one warning for each cause. Its key has no count, so further refusals cause no further notices. */
  warnings(): [key: string, warning: Sentence][] {
    return [...Map.groupBy(this.runs, ({ value }) => value.cause)].map(([cause, runs]) => {
      const periods = runs.reduce((sum, { count }) => sum + count, 0);
      return [`refused ${cause}`, say`Refused deliveries: ${periods}. ${explanations[cause]}`];
    });
  }
}
