/** Chooses which conditions of a request are proved before payment, within a budget for the owner's time (docs/spec/quality.md). */
import { isProvable, TESTS_MAX } from '../quality/tests.ts';
import { askedPeriod } from './asked-period.ts';
import type { Checks } from './coverage.ts';
import { provedColumnCount, provingAsked, provingSeconds } from './proving-time.ts';
import { boundOf, type Requirement, SLOTS_MAX, testCheckOf, withProofMarks } from './requirement.ts';

export const PROVING_BUDGET_SECONDS = 600;
const EXPECTED_ROWS_MIN = 10_000;
/** For a period, we assume one row in this many seconds. */
const ROW_SECONDS = 60;

export interface PlanOptions {
  /** Whether the buyer wants no proofs of readings or tests at all. */
  readonly checkOnDelivery: boolean;
  /** False if the network has no key for proofs of tests. */
  readonly provesTests?: boolean;
  readonly exampleRows?: number | undefined;
  readonly budgetSeconds?: number;
}

export interface ProofPlan {
  /** The request in version 3, with its proved tests marked. Publishing converts it to version 2 if possible. */
  readonly requirement: Requirement;
  readonly checks: Checks;
  /** The expected rows, and the time that an owner needs for the planned proofs of so many rows. */
  readonly rows: number;
  readonly seconds: number;
  /** The time if every reading and every provable test were proved. */
  readonly fullSeconds: number;
}

/** If the proofs of the readings alone exceed the budget, everything is checked on delivery. Otherwise tests are marked while they fit. */
export function planProofs(asked: Requirement, options: PlanOptions): ProofPlan {
  const { provesTests = true, exampleRows = 0, budgetSeconds = PROVING_BUDGET_SECONDS } = options;
  const rows = Math.max(expectedRows(asked), exampleRows);
  const secondsWith = (tests: number) => provingSeconds(rows, { columns: provedColumnCount(asked), tests });
  const checkOnDelivery = options.checkOnDelivery || secondsWith(0) > budgetSeconds;

  let provable = 0;
  let proved = 0;
  const requirement = withProofMarks({ ...asked, version: 3 }, (test, slot) => {
    if (!provesTests || slot >= SLOTS_MAX || !isProvable(test) || provable === TESTS_MAX) return false;
    provable++;
    if (checkOnDelivery || secondsWith(provable) > budgetSeconds) return false;
    proved++;
    return true;
  });
  const checks = { checkOnDelivery, tests: testCheckOf(requirement, proved) };
  return { requirement, checks, rows, seconds: checkOnDelivery ? 0 : secondsWith(proved), fullSeconds: secondsWith(provable) };
}

export function expectedRows(requirement: Requirement): number {
  const claims = requirement.slots.flatMap((slot) => (slot.kind === 'time' ? slot.claims : []));
  const spans = claims.filter((claim) => claim.fact === 'span' && 'atLeast' in claim).map((claim) => Number(boundOf(claim)));
  const { fromMs, latestMs } = askedPeriod(requirement);
  if (fromMs !== undefined && latestMs !== undefined) spans.push((latestMs - fromMs) / 1000);
  const rowsOfSpans = spans.filter(Number.isFinite).map((seconds) => Math.ceil(seconds / ROW_SECONDS));
  return Math.max(EXPECTED_ROWS_MIN, provingAsked(requirement).rows, ...rowsOfSpans);
}
