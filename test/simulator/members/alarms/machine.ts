/** A machine that sends its readings as they happen, and what is true of it. */
import { DAY_MS } from '../time.ts';

export const TOO_HOT = 150;
/** What many sensors report instead of a fault. */
export const ABSURD = 3.4e38;
export const READING_MS = 20_000;

export interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
}

export const isWithin = (interval: Interval | undefined, ms: number): boolean =>
  interval !== undefined && ms >= interval.fromMs && ms < interval.toMs;

/** All times are true ones, and not those of the machine's clock. */
export interface Behaviour {
  readonly clockErrorMs?: number;
  /** The time between two readings of the pressure. By default, it is read with the temperature. */
  readonly pressureMs?: number;
  /** If set, the mode is sent only at these times, at which it changes. */
  readonly modeChangesMs?: readonly number[];
  readonly overheats?: Interval;
  /** The temperature is missing or absurd, while the other columns go on. */
  readonly losesSensor?: Interval & { readonly value: typeof ABSURD | null };
  /** The machine sends nothing, although its working hours expect readings. */
  readonly stops?: Interval;
  /** The machine sends nothing, and its customer has entered that as a time outside the working hours. */
  readonly rests?: Interval;
  readonly pauses?: Interval;
}

export class Machine {
  readonly name: string;
  readonly behaviour: Behaviour;
  #nextMs: number;
  #sentMode: number | undefined;

  constructor(name: string, behaviour: Behaviour, startMs: number) {
    this.name = name;
    this.behaviour = behaviour;
    this.#nextMs = startMs;
  }

  /** Returns one earlier reading of each series, from which the customer chooses the columns. */
  example(startMs: number): string {
    return `${this.name} temperature=70,pressure=180,strokes=0,mode=0 ${(startMs - DAY_MS) / 1000}\n`;
  }

  /** Returns the readings since the last call, in the line protocol. */
  lines(nowMs: number): string {
    const { clockErrorMs = 0, stops, rests } = this.behaviour;
    let lines = '';
    for (; this.#nextMs <= nowMs; this.#nextMs += READING_MS) {
      const ms = this.#nextMs;
      if (!isWithin(stops, ms) && !isWithin(rests, ms)) lines += `${this.name} ${this.#fields(ms)} ${(ms + clockErrorMs) / 1000}\n`;
    }
    return lines;
  }

  #fields(ms: number): string {
    const { pressureMs = READING_MS, modeChangesMs, overheats, losesSensor } = this.behaviour;
    const wobble = (ms / READING_MS) % 7;
    const fields = [`strokes=${(ms / READING_MS) % 1e6}`];
    const measured = isWithin(overheats, ms) ? TOO_HOT : 70 + wobble;
    const temperature = isWithin(losesSensor, ms) ? losesSensor?.value : measured;
    if (temperature !== null) fields.push(`temperature=${temperature}`);
    if (ms % pressureMs === 0 || this.#sentMode === undefined) fields.push(`pressure=${180 + wobble}`);
    const mode = (modeChangesMs ?? []).filter((changeMs) => changeMs <= ms).length % 2;
    if (modeChangesMs === undefined || mode !== this.#sentMode) fields.push(`mode=${mode}`);
    this.#sentMode = mode;
    return fields.join();
  }
}
