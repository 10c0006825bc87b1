/** Collects the readings of one message. They reach the sink only after the whole message has been read. */

import type { ReadingSink, ReadingValue, SeriesName, SetAside } from '../readings.ts';
import type { Time, When } from './times.ts';
import { Refusal, VALUES_MAX } from './values.ts';

interface Reading extends Time {
  readonly series: SeriesName;
  readonly value: ReadingValue;
}

/** The journal takes no longer name. Stopping early keeps a long key from being copied into thousands of names. */
const NAME_LENGTH_MAX = 300;

export class Found {
  #readings: Reading[] = [];
  readonly #reasons: SetAside[] = [];
  #count = 0;

  /** @throws Refusal */
  add(series: SeriesName, when: When, value: ReadingValue | null): void {
    if (++this.#count > VALUES_MAX) throw new Refusal('large-message');
    if (when === 'retained') return;
    if (typeof when === 'string') this.#reasons.push(when);
    else if (series.name.length > NAME_LENGTH_MAX) this.#reasons.push('name');
    else if (value === null || (typeof value === 'number' && !Number.isFinite(value))) this.#reasons.push('no-value');
    else this.#readings.push({ series, ms: when.ms, ns: when.ns, value });
  }

  /** @throws Refusal */
  setAside(reason: SetAside): void {
    if (++this.#count > VALUES_MAX) throw new Refusal('large-message');
    this.#reasons.push(reason);
  }

  /** Sets aside values that disagree about one series and time. They may belong to different sensors, so none of them wins. */
  dropContradictions(): void {
    const groups = Map.groupBy(this.#readings, ({ series, ms, ns }) => `${ms} ${ns} ${series.origin}`);
    if (groups.size === this.#readings.length) return;
    this.#readings = [...groups.values()].flatMap((group) => {
      if (group.every(({ value }) => value === group[0]?.value)) return group.slice(0, 1);
      for (const _ of group) this.#reasons.push('same-time');
      return [];
    });
  }

  giveTo(sink: ReadingSink): void {
    for (const { series, ms, ns, value } of this.#readings) sink.add(series, ms, ns, value);
    for (const reason of this.#reasons) sink.setAside(reason);
  }
}
