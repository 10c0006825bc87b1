/** Returns a function that calls `make` at its first use, and returns the same result from then on. */
export function once<Result extends object>(make: () => Result): () => Result {
  let result: Result | undefined;
  return () => {
    result ??= make();
    return result;
  };
}
