/** Limits a batch by count and by total size. */

/**
 * Returns the longest prefix of `values` that stays within both bounds.
 * The first value is included even if it exceeds `bounds.bytes`, so the caller must limit the size of single values.
 */
export function firstFitting<Value>(
  values: readonly Value[],
  bounds: { readonly count: number; readonly bytes: number },
  bytesOf: (value: Value) => number,
): Value[] {
  let bytes = 0;
  const end = values.findIndex((value, index) => {
    bytes += bytesOf(value);
    return index > 0 && (index >= bounds.count || bytes > bounds.bytes);
  });
  return values.slice(0, end === -1 ? values.length : end);
}
