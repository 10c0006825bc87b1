/**
 * The rules that a judge applies in addition to those of the plain trade. core/program/policies/judge.ts supplies them.
 * There is no default policy, because all judges of a network must reach the same verdict.
 */

export interface JudgePolicy {
  /** Returns the further claims in an offer's description, as JSON data. The judge passes them to the thread. */
  claimsIn(offerDescription: string): unknown;
  /** The script of the worker thread. It gets a `JudgedSale`, runs `checkSale` (sale-check.ts), and posts the result. */
  readonly thread: URL;
}
