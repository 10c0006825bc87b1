/** Tells samples or phases that follow each other from probes or phases that are measured side by side (docs/spec/messages.md). */

import { isTime, type Time, type When } from './times.ts';

const HISTORY_LENGTH = 16;

/** Watches the values of one label in one series. */
export class Succession {
  /** Once the values have named sensors, they always do. */
  namesSensors = false;
  readonly #history: string[] = [];
  #time: Time | null = null;

  /** Whether readings with different values have shared the series. */
  get isMixed(): boolean {
    return new Set(this.#history).size > 1;
  }

  /** Sensors share a time, or return after a single message. */
  note(value: string, when: When): void {
    if (!isTime(when)) return;
    const history = this.#history;
    const step = this.#time === null ? 1 : when.ms - this.#time.ms || when.ns - this.#time.ns;
    const isOther = value !== history.at(-1);
    // A message that is late or repeated shows no order.
    if (step < 0 || (step === 0 && !isOther)) return;
    this.namesSensors = isOther && (step === 0 || this.#hadOneMessage(value));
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
