/** Collects the figures of all sizes, and compares the largest size with the network without generated sales. */

/** `s` and `ms` are processor time. */
export type Unit = 's' | 'ms' | 's by the clock' | 'MB' | 'MB of memory' | 'MB fetched' | 'files' | 'calls';
/** The most that a figure may be: a multiple of the new network's, or an increase for each sale. */
export type Goal = { readonly times: number } | { readonly perSale: number };

interface Series {
  readonly goal: Goal | undefined;
  readonly values: Map<number, number>;
}

const MISSED = 'MISSES';
const smallUnits: Partial<Record<Unit, string>> = { s: 'ms', MB: 'kB' };
const shown = (value: number) => String(value >= 100 ? Math.round(value) : Number(value.toPrecision(3)));

export class Results {
  readonly #sizes: readonly number[];
  readonly #figures = new Map<string, Map<Unit, Series>>();

  /** `sizes` ascend from 0. */
  constructor(sizes: readonly number[]) {
    this.#sizes = sizes;
  }

  note(size: number, what: string, value: number, unit: Unit, goal?: Goal): void {
    const units = this.#figures.get(what) ?? new Map<Unit, Series>();
    const series = units.get(unit) ?? { goal, values: new Map() };
    series.values.set(size, value);
    this.#figures.set(what, units.set(unit, series));
  }

  get names(): string[] {
    return [...this.#figures.keys()];
  }

  /** Unlike a time, a number of calls does not depend on the machine. */
  get missesCalls(): boolean {
    const all = [...this.#figures.values()].flatMap((units) => units.get('calls') ?? []);
    return all.some((series) => this.#verdict('calls', series).includes(MISSED));
  }

  describe(what: string): string {
    const parts = [...(this.#figures.get(what) ?? [])].map(([unit, series]) => {
      const values = this.#sizes.map((size) => series.values.get(size)).map((value) => (value === undefined ? 'failed' : shown(value)));
      return `${values.join(' / ')} ${unit}${this.#verdict(unit, series)}`;
    });
    return parts.join('; ') || 'failed';
  }

  #verdict(unit: Unit, { goal, values }: Series): string {
    const sales = Math.max(...this.#sizes);
    const first = values.get(0);
    const last = values.get(sales);
    if (goal === undefined || first === undefined || last === undefined) return '';
    const verdict = (isMet: boolean) => (isMet ? 'meets' : MISSED);
    if ('times' in goal) return ` (${verdict(last <= goal.times * first)} the goal of ${goal.times} times)`;
    const each = (last - first) / sales;
    const scale = unit in smallUnits ? 1000 : 1;
    const cost = `${shown(scale * each)} ${smallUnits[unit] ?? unit} a sale`;
    return ` (${cost} ${verdict(each <= goal.perSale)} the goal of ${shown(scale * goal.perSale)})`;
  }
}
