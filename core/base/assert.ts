/** Assertions check conditions that are always true unless the program has a bug. */

/** Thrown by {@link assert}. The program must never catch this error and continue. */
export class AssertionError extends Error {
  override name = 'AssertionError';
}

/** Throws an {@link AssertionError} if `condition` is false. `invariant` describes the rule that must be true. */
export function assert(condition: unknown, invariant: string): asserts condition {
  if (!condition) throw new AssertionError(`invariant broken: ${invariant}`);
}
