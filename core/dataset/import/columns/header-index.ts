/**
 * Looks up the columns of an imported file by name, with a cached index of the header.
 * Searching the header once for each column would take minutes in a very wide table.
 */

type Names = readonly (string | null)[];

const indexes = new WeakMap<Names, ReadonlyMap<unknown, readonly number[]>>();

/** Returns the columns that have this name, from left to right. `names` must not change afterwards. */
export function columnsNamed(names: Names, name: string): readonly number[] {
  return indexes.getOrInsertComputed(names, () => Map.groupBy(names.keys(), (column) => names[column])).get(name) ?? [];
}
