/**
 * Works out the part of a dataset that a buyer's request asks for, so the owner need not sell more than that.
 * The part holds the requested columns, the time column, and the rows in the requested time range. Such a selection is called a cut.
 * This file also computes the part's statistics (facts) and quality tests, to check them against the request's conditions.
 */

import type { Hex } from '../../base/bytes.ts';
import type { CutChoice } from '../../dataset/table/cut-choice.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { askedPeriod } from '../../proofs/conditions/asked-period.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import { encodeSlots } from '../../proofs/conditions/encoding.ts';
import { type Match, matchOf, meetsConditions } from '../../proofs/conditions/matching.ts';
import { type Requirement, testsAsked } from '../../proofs/conditions/requirement.ts';
import { claimTest, type KnownColumn } from '../../proofs/conditions/trial.ts';
import { cellsRead } from '../../proofs/quality/table-tests.ts';
import type { PartChoice } from '../operations/parts.ts';

/** How many more cells the matching of one request may read. */
export interface CellBudget {
  cells: number;
}

interface MatchOptions extends TransferOptions {
  readonly budget: CellBudget;
}

/** Matching has stopped, because its next step would exceed the budget. */
export class BudgetExceeded extends Error {}

function spend(budget: CellBudget, cells: number): void {
  if (cells > budget.cells) throw new BudgetExceeded();
  budget.cells -= cells;
}

/**
 * Combines the owner's choice with the request's columns and time range into one cut.
 * `requestedPositions` lists the columns that answer the request.
 */
export function askedCut(
  requirement: Requirement,
  columns: readonly Column[],
  requestedPositions: readonly number[],
  part: PartChoice,
): CutChoice {
  const { original: _, whole, ...ownerChoice } = part;
  if (whole) return {};
  // A table without a time column cannot be cut by time. It simply fails such a request, and the dry run reports that.
  const period = columns.some(({ kind }) => kind === 'time') ? askedPeriod(requirement) : {};
  return {
    ...ownerChoice,
    columns: [...requestedPositions, ...(ownerChoice.columns ?? [])],
    ...(period.fromMs !== undefined && { fromMs: Math.max(period.fromMs, ownerChoice.fromMs ?? -Infinity) }),
    ...(period.latestMs !== undefined && { latestMs: Math.min(period.latestMs, ownerChoice.latestMs ?? Infinity) }),
  };
}

/** Returns the smallest cut that gives the columns at `positions` as the part would hold them. Returns null if there is no such column. */
export function triedCut(
  requirement: Requirement,
  columns: readonly Column[],
  positions: readonly (number | null)[],
  part: PartChoice,
): CutChoice | null {
  const requestedPositions = positions.filter((position): position is number => position !== null && position < columns.length);
  const isRequested = ({ column }: { readonly column: number }) => requestedPositions.includes(column);
  // Ignore the owner's extra columns, unless the part is reduced to one row per interval.
  // In that case, they decide which intervals have a row.
  const narrowed = part.every
    ? part
    : { ...part, columns: [], round: part.round?.filter(isRequested), rename: part.rename?.filter(isRequested) };
  return requestedPositions.length === 0 ? null : askedCut(requirement, columns, requestedPositions, narrowed);
}

/**
 * Returns all columns of a dataset. Those in `cut` are described as the part would hold them, and come with their statistics.
 * @throws AppError `PART_INVALID`, `PART_EMPTY`
 */
export async function askedFacts(
  openHome: LocalHome,
  datasetId: Hex,
  cut: CutChoice | null,
  options: TransferOptions,
): Promise<KnownColumn[]> {
  const tables = await openHome.tables;
  const { columns } = await tables.document(datasetId);
  const inPart = cut === null ? [] : await tables.cutFacts(datasetId, cut, options);
  return columns.map((column, position) => inPart.find(({ source }) => source === position) ?? { ...column, facts: [] });
}

/** Matches the rows within the requested time range, reading only the columns that could fit. Throws like {@link askedFacts}, or BudgetExceeded. */
export async function matchOfPart(
  openHome: LocalHome,
  datasetId: Hex,
  columns: readonly Column[],
  requirement: Requirement,
  { budget, ...options }: MatchOptions,
): Promise<Match> {
  const tables = await openHome.tables;
  const { rows } = await tables.document(datasetId);
  spend(budget, rows * requirement.slots.length);
  const period = askedPeriod(requirement);
  const named = columnsAsked(requirement, columns);
  const unnamed = encodeSlots(requirement).filter((_, slot) => named[slot] === null);
  const filled = (await tables.cutPlan(datasetId, period, options)).columns;
  const others = filled.filter(({ column }) => unnamed.some((slot) => claimTest(slot, column) !== null)).map(({ source }) => source);
  const cut = { ...period, columns: [...named.filter((position) => position !== null), ...others] };
  return matchWithTests(openHome, datasetId, await tables.cutFacts(datasetId, cut, options), cut, requirement, { ...options, budget });
}

/**
 * Matches the columns of a dataset, or of its part `cut`, including the quality tests. It reads cells only if all other conditions are met.
 * If a column fails a test, another column may take its place. `source` is the position that a part's column has in the dataset.
 * Each test is evaluated at most once for each column, so a column that `while` names is never replaced.
 * @throws BudgetExceeded
 */
export async function matchWithTests(
  openHome: LocalHome,
  datasetId: Hex,
  known: readonly (KnownColumn & { readonly source?: number })[],
  cut: CutChoice | null,
  requirement: Requirement,
  { budget, ...options }: MatchOptions,
): Promise<Match> {
  const tables = await openHome.tables;
  const { rows } = await tables.document(datasetId);
  // For each slot, whether each tried column has passed the slot's tests.
  const passes = requirement.slots.map(() => new Map<number | null | undefined, boolean>());
  const whileColumns = new Map<number, number | null | undefined>();
  const isRuledOut = (slot: number, position: number) =>
    passes[slot]?.get(position) === false || (whileColumns.get(slot) ?? position) !== position;
  for (;;) {
    const match = matchOf(requirement, known, isRuledOut);
    const { verdict } = match;
    const columns = match.columns.map((position) => known[position ?? -1]?.source ?? position);
    if (!meetsConditions(match)) return { verdict, columns };
    const slots = requirement.slots.map((slot, index) => {
      if (slot.kind !== 'number') return slot;
      const position = match.columns[index];
      // A column that lacks its unit is tested like its copy with the requested unit, which has the same numbers.
      const unit = verdict === 'no-unit' && known[position ?? -1]?.unit === '' ? '' : slot.unit;
      return { ...slot, unit, tests: passes[index]?.has(position) ? [] : (slot.tests ?? []) };
    });
    const untried = testsAsked({ slots });
    if (untried.length === 0) return { verdict, columns };

    spend(
      budget,
      untried.reduce((cells, { test }) => cells + cellsRead(test, rows), 0),
    );
    const results = await tables.evaluateTests(datasetId, { ...requirement, slots }, columns, cut, options);
    for (const [index, { slot, test }] of untried.entries()) {
      const position = match.columns[slot];
      passes[slot]?.set(position, passes[slot].get(position) !== false && results[index]?.holds === true);
      if (test.while !== undefined) whileColumns.set(test.while.slot, match.columns[test.while.slot]);
    }
  }
}
