/** Keyboard navigation for tables. */

/**
 * Returns the index of the row to move to when the user presses `key`. Returns undefined if `key` is not a navigation key.
 * The index can lie outside the table, so the caller must clamp it.
 */
export function rowOfKey(key: string, current: number, page: number, last: number): number | undefined {
  const rows: Readonly<Record<string, number>> = {
    ArrowDown: current + 1,
    ArrowUp: current - 1,
    PageDown: current + page,
    PageUp: current - page,
    Home: 0,
    End: last,
  };
  return rows[key];
}
