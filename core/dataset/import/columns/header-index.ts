/** Finds columns by their name. A search of the header for each column would take minutes in a very wide table. */

type Names = readonly (string | null)[];

const indexes = new WeakMap<Names, ReadonlyMap<unknown, readonly number[]>>();

/** Returns the columns that have this name, from left to right. `names` must not change afterwards. */
export function columnsNamed(names: Names, name: string): readonly number[] {
  let index = indexes.get(names);
  if (index === undefined) {
    index = Map.groupBy(names.keys(), (column) => names[column]);
    indexes.set(names, index);
  }
  return index.get(name) ?? [];
}
