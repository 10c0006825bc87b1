/**
 * Vouchsafe can watch a folder into which machines write data files. This file chooses the names of the resulting series, each of which
 * holds one sensor's readings. Each machine and sensor must get its own series, whose name never changes (docs/spec/sources.md).
 * A label is a column that may identify a machine or sensor, such as `machine_id`, and a key is a label that is known to do so.
 * The first data that uses a name *claims* it: the claim records the column and the labels of that data.
 * It is saved as the series' `origin`, both with the stored readings and in the feeds that sell them.
 */

import { isValueName } from '../../../../dataset/import/columns/series.ts';
import { optionName } from '../../../../dataset/import/decisions.ts';
import type { Plan } from '../../../../dataset/import/plan.ts';
import type { SeriesRegister } from '../../journal/series-register.ts';
import type { Column } from './columns.ts';
import type { FileLabels } from './labels.ts';

/** The name of a pseudo-label that holds the file's subject, which is its name without ending and dates. No column has this name. */
const FILE = '';

interface Claim {
  /** The file's column with the values. */
  readonly column: string;
  /**
   * The names of the labels that distinguish this series from others.
   * The other labels are kept too, because they may later prove to be keys.
   */
  readonly keys: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

interface SeriesClaim extends Claim {
  readonly name: string;
  readonly origin: string;
}

export class Claims {
  readonly #register: SeriesRegister;
  readonly #byName = new Map<string, SeriesClaim>();
  readonly #byIdentity = new Map<string, SeriesClaim[]>();
  readonly #keyLists = new Map<string, readonly string[]>();

  constructor(register: SeriesRegister) {
    this.#register = register;
    for (const [name, origin] of register.origins()) {
      if (origin === '') continue;
      const held: SeriesClaim = { ...JSON.parse(origin), name, origin };
      this.#byName.set(name, held);
      this.#keyLists.set(JSON.stringify(held.keys), held.keys);
      const identity = identityOf(held, held.keys);
      if (!register.isContinued(name)) this.#byIdentity.getOrInsert(identity, []).push(held);
    }
  }

  /** Whether a label has told machines apart in an earlier file with one of these columns. */
  isKey(label: string, columns: readonly string[]): boolean {
    const claims = [...this.#byName.values()].filter(({ column }) => columns.includes(column));
    return claims.some(({ keys }) => keys.includes(label)) && new Set(claims.map(({ labels }) => labels[label])).size > 1;
  }

  /** Returns the value that a label had in a series' first row. */
  labelOf(series: string, label: string): string | undefined {
    return this.#byName.get(series)?.labels[label];
  }

  /**
   * Returns the series whose names do not say which machine they belong to, although the names of similar series do.
   * `owner` is the missing name of the machine.
   */
  unnamed(): { readonly series: string; readonly owner: string }[] {
    return [...Map.groupBy(this.#byName.values(), ({ column }) => column).values()].flatMap((claims) => {
      const keys = [...new Set(claims.flatMap((claim) => claim.keys))];
      const keysInNames = keys.filter((key) => claims.some(({ name, labels }) => labels[key] && name.includes(labels[key])));
      return claims.flatMap(({ name, labels }) => {
        const owner = keysInNames.flatMap((key) => (name.includes(labels[key] ?? '') ? [] : labels[key])).join(' ');
        return owner === '' ? [] : { series: name, owner };
      });
    });
  }

  /**
   * Gives each column of a file the name of the series whose claim it matches, or a free name.
   * With `isByFile`, the file's subject counts as a key too.
   */
  named(plan: Plan, columns: readonly Column[], { keys, cells }: FileLabels, subject: string, isByFile: boolean): Column[] {
    const taken = new Set<string>();
    return columns.flatMap((each) => {
      const column = optionName(plan.layout, each.position);
      const claim = { column, keys: isByFile ? [FILE, ...keys] : keys, labels: { ...cells.get(each.sensor), [FILE]: subject } };
      const name = this.#heldBy(claim, taken)?.name ?? this.#freeName(claim, each.series.name, taken);
      // Skip the column that identifies the machine if its value has become part of the series' name.
      if (keys.includes(column) && name !== each.series.name) return [];
      taken.add(name);
      return { ...each, series: { ...each.series, name, origin: this.#byName.get(name)?.origin ?? JSON.stringify(claim) } };
    });
  }

  #heldBy(claim: Claim, taken: ReadonlySet<string>): SeriesClaim | undefined {
    // If file names identify the sensors, such as `TI101`, a generic name like `Value` says nothing.
    // It stays in use only if a feed sells that series.
    const isOutdated = ({ name }: SeriesClaim) => claim.keys.includes(FILE) && isValueName(name) && !this.#register.isSold(name);
    return [...this.#keyLists.values()]
      .sort((left, right) => right.length - left.length)
      .flatMap((keys) => this.#byIdentity.get(identityOf(claim, keys)) ?? [])
      .find((held) => claim.keys.every((key) => held.labels[key] === claim.labels[key]) && !taken.has(held.name) && !isOutdated(held));
  }

  #freeName(claim: Claim, plain: string, taken: ReadonlySet<string>): string {
    const isFree = (name: string) => !taken.has(name) && !contradicts(claim, this.#byName.get(name));
    if (!claim.keys.includes(FILE) && isFree(plain)) return plain;
    const labelValues = claim.keys.map((key) =>
      /^\d+$/.test(claim.labels[key] ?? '') ? `${key} ${claim.labels[key]}` : claim.labels[key],
    );
    const full = [...labelValues, isValueName(claim.column) ? '' : claim.column].join(' ').replace(/\s+/g, ' ').trim() || plain;
    let name = full;
    for (let count = 2; !isFree(name); count++) name = `${full} (${count})`;
    return name;
  }
}

function identityOf({ column, labels }: Claim, keys: readonly string[]): string {
  return JSON.stringify([column, keys.map((key) => [key, labels[key]])]);
}

/**
 * Whether a new claim conflicts with the one that holds a name.
 * A file of another layout may continue a series, unless a key label or the measured quantity differs.
 */
function contradicts(claim: Claim, held: SeriesClaim | undefined): boolean {
  if (held === undefined) return false;
  const isQuantity = ({ column, keys }: Claim) => keys.length > 0 && !isValueName(column);
  if (isQuantity(claim) && isQuantity(held) && claim.column !== held.column) return true;
  return [...claim.keys, ...held.keys].some((key) => key in claim.labels && key in held.labels && claim.labels[key] !== held.labels[key]);
}
