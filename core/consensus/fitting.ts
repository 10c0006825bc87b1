/** Limits a batch by count and by total size. */

/**
 * Returns the longest prefix of `values` that has at most `bounds.count` values and at most `bounds.bytes` bytes in total.
 * The first value is included even if it is larger than `bounds.bytes`. The caller must therefore limit the size of each value.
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
