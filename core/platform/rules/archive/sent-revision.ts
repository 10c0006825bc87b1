/** What the home's archive stores about the periods that a buyer has received without a sale (archive-messages.ts). */
import type { Hex } from '../../../base/bytes.ts';
import type { ValueRun } from './period-map.ts';

/** The newest revision of a period. */
export interface SentRevision {
  readonly subscriptionId: Hex;
  /** The version of the listing that the buyer had accepted when the message arrived. */
  readonly version: number;
  readonly revision: number;
  /** `empty` if a correction has left no rows, and `adopted` if the home knows the revision only from the buyer's table. */
  readonly kind: 'rows' | 'empty' | 'adopted';
}
export type SentRun = ValueRun<SentRevision>;
