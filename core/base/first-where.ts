/** Binary search. */

/** Finds the first integer from `least` on that passes the test, or `most`. All greater integers must pass too. */
export function firstWhere(least: number, most: number, test: (value: number) => boolean): number {
  let low = least;
  let high = most;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (test(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
