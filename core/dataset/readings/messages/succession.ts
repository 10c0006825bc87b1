/**
 * In a machine's messages, a field such as `phase` or `probeNr` can have two meanings. It may number consecutive process phases or samples,
 * whose readings belong in one series. Or it may name sensors that measure in parallel, and need a series each. This module decides between
 * the two from the order in which the field's values arrive (docs/spec/messages.md).
 */

import type { Label } from './labels.ts';
import { isTime, type Time, type When } from './times.ts';

const HISTORY_LENGTH = 16;

/** Tracks the values of one such field for one series. */
export class Succession {
  /** Whether the field has turned out to name sensors. This decision is final. */
  namesSensors = false;
  readonly #history: string[] = [];
  #time: Time | null = null;

  /** Whether readings with different values have shared the series. */
  get isMixed(): boolean {
    return new Set(this.#history).size > 1;
  }

  /**
   * Records the field's value in a message.
   * The field names sensors if two values share a time, if a sample returns, or if a phase returns after it lasted only one message.
   */
  note({ value, maySucceed }: Label, when: When): void {
    if (!isTime(when)) return;
    const history = this.#history;
    const step = this.#time === null ? 1 : when.ms - this.#time.ms || when.ns - this.#time.ns;
    const isOther = value !== history.at(-1);
    // A message that is late or repeated shows no order.
    if (step < 0 || (step === 0 && !isOther)) return;
    this.namesSensors = isOther && (step === 0 || (maySucceed === 'sample' ? history.includes(value) : this.#hadOneMessage(value)));
    if (this.namesSensors) return;
    this.#time = when;
    if (history.push(value) > HISTORY_LENGTH) history.shift();
  }

  #hadOneMessage(value: string): boolean {
    const history = this.#history;
    const last = history.lastIndexOf(value);
    // The oldest value may have had more messages before the history began.
    return last === 0 ? history.every((each, at) => each !== history[at - 1]) : last > 0 && history[last - 1] !== value;
  }
}
