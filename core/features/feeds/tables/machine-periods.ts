/**
 * Sets of (machine, period) pairs, which say what data a subscriber's table or one of its files holds.
 * A period is a numbered time slice of a feed, such as an hour. A table with a single feed uses the empty string as its machine.
 */
import { PeriodSet } from '../../periods/rules/period-set.ts';

/** `machine` comes from `machineKey`. */
export type MachinePeriod = readonly [machine: string, period: number];
type MachineRun = readonly [machine: string, first: number, count: number];

export class MachinePeriods {
  readonly #sets = new Map<string, PeriodSet>();

  of(machine: string): PeriodSet {
    return this.#sets.getOrInsertComputed(machine, () => new PeriodSet());
  }

  has([machine, period]: MachinePeriod): boolean {
    return this.of(machine).has(period);
  }

  add(periods: Iterable<MachinePeriod>): this {
    for (const [machine, period] of periods) this.of(machine).add(period);
    return this;
  }

  packed(): FilePeriods {
    const machines = [...this.#sets.keys()].sort();
    return new FilePeriods(machines.flatMap((machine) => this.of(machine).runs.map((run) => `${machine}:${run.join(':')}`)).join(' '));
  }
}

/**
 * The periods of one file. They are packed into one string, because a set for each machine in each file would take ten times the memory.
 */
export class FilePeriods {
  /** Runs of the form `MACHINE:FIRST:COUNT`, in ascending order and with spaces between them. */
  readonly text: string;
  readonly size: number = 0;
  readonly first: number = Infinity;
  readonly last: number = -Infinity;

  constructor(text: string) {
    this.text = text;
    for (const [, first, count] of this.runs()) {
      this.size += count;
      this.first = Math.min(this.first, first);
      this.last = Math.max(this.last, first + count - 1);
    }
  }

  static of(periods: Iterable<MachinePeriod>): FilePeriods {
    return new MachinePeriods().add(periods).packed();
  }

  static isText(text: string): boolean {
    return text === '' || text.split(' ').every((run) => /^[\da-f]*:\d{1,10}:\d{1,7}$/.test(run));
  }

  has([machine, period]: MachinePeriod): boolean {
    return this.runs().some(([key, first, count]) => key === machine && period >= first && period < first + count);
  }

  filter(isKept: (period: MachinePeriod) => boolean): FilePeriods {
    return FilePeriods.of(this.values().filter(isKept));
  }

  *runs(): Generator<MachineRun> {
    for (const [, machine = '', first, count] of this.text.matchAll(/(\w*):(\d+):(\d+)/g)) yield [machine, Number(first), Number(count)];
  }

  *values(): Generator<MachinePeriod> {
    for (const [machine, first, count] of this.runs()) for (let period = first; period < first + count; period++) yield [machine, period];
  }
}
