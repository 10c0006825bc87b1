/** Marks a file that was saved while the chain was unreachable (docs/spec/verified-reads.md#offline). */
import { type Sentence, say } from '../../base/sentence.ts';

/** The remark in a file that was made from the stored index. */
export function madeOffline(asOfMs: number): Sentence {
  return say`This file was made offline. It lacks anything that was recorded after ${new Date(asOfMs)}.`;
}
