/** Collects the figures of all sizes, and compares the largest size with the network without generated sales. */

/** `s` and `ms` are processor time. */
export type Unit = 's' | 'ms' | 's by the clock' | 'MB' | 'MB of memory' | 'MB fetched' | 'files' | 'calls';
/** The most that a figure may be at the largest size. */
type Goal =
  | { readonly most: number }
  /** A multiple of the new network's figure. */
  | { readonly times: number }
  | { readonly perSale: number }
  /** The growth since the smallest generated size. */
  | { readonly order: 'constant' | 'linear' };
export type Note = (what: string, value: number, unit: Unit, goal?: Goal) => void;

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

  /** Unlike a time, calls and their bytes do not depend on the machine. */
  get missesCalls(): boolean {
    const all = [...this.#figures.values()].flatMap((units) => [...units]);
    return all.some(([unit, series]) => ['calls', 'MB fetched'].includes(unit) && this.#verdict(unit, series).includes(MISSED));
  }

  describe(what: string): string {
    const parts = [...(this.#figures.get(what) ?? [])].map(([unit, series]) => this.#listed(unit, series) + this.#verdict(unit, series));
    return parts.join('; ');
  }

  #listed(unit: Unit, { values }: Series): string {
    const texts = this.#sizes.map((size) => values.get(size)).map((value) => (value === undefined ? '–' : shown(value)));
    return `${texts.join(' / ')} ${unit}`;
  }

  #verdict(unit: Unit, { goal, values }: Series): string {
    const sales = Math.max(...this.#sizes);
    const last = values.get(sales);
    if (goal === undefined || last === undefined) return '';
    const verdict = (isMet: boolean) => (isMet ? 'meets' : MISSED);
    const ratio = (size: number, most: number) => {
      const base = values.get(size);
      if (base === undefined || size === sales) return '';
      return ` (${shown(last / base)} times ${verdict(last <= most * base)} the goal of ${shown(most)})`;
    };
    const smallest = this.#sizes[1] as number;
    if ('most' in goal) return ` (${verdict(last <= goal.most)} the goal of ${goal.most})`;
    if ('times' in goal) return ratio(0, goal.times);
    if ('order' in goal) return ratio(smallest, goal.order === 'constant' ? 1.5 : (1.2 * sales) / smallest);
    const each = (last - (values.get(0) ?? 0)) / sales;
    const scale = unit in smallUnits ? 1000 : 1;
    const cost = `${shown(scale * each)} ${smallUnits[unit] ?? unit} a sale`;
    return ` (${cost} ${verdict(each <= goal.perSale)} the goal of ${shown(scale * goal.perSale)})`;
  }
}
