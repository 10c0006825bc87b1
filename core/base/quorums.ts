/** How many of several parties must take part in a step. */

/** Returns the smallest number that is more than half of `count`. Any two majorities therefore have a member in common. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * Returns how many storage nodes must promise to deliver before an owner can make an offer. The market's contract has the same rule.
 * A delivery needs `threshold` nodes, so enough are left even if `threshold - 1` of them break their promise.
 */
export function storageQuorum(threshold: number): number {
  return 2 * threshold - 1;
}
