/**
 * Works out the part of a dataset that a buyer's request asks for, so the owner need not sell more than that.
 * The part holds the requested columns, the time column, and the rows in the requested time range. Such a selection is called a cut.
 * This file also computes the part's statistics (facts), to check them against the request's conditions.
 */

import type { Hex } from '../../base/bytes.ts';
import type { CutChoice } from '../../dataset/table/cut-choice.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { askedPeriod } from '../../proofs/conditions/asked-period.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import { encodeSlots } from '../../proofs/conditions/encoding.ts';
import { type Match, matchOf } from '../../proofs/conditions/matching.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import { claimTest, type KnownColumn } from '../../proofs/conditions/trial.ts';
import type { PartChoice } from '../operations/parts.ts';
import type { DatasetWork } from '../rules/datasets/dataset-record.ts';

/** Returns the columns of a whole dataset, each with the statistics (facts) that can be proved about it. */
export async function readKnownColumns(openHome: LocalHome, work: DatasetWork, options: TransferOptions = {}): Promise<KnownColumn[]> {
  const tables = await openHome.tables;
  const { columns } = await tables.document(work.datasetId);
  const facts = await tables.facts(work, options);
  return columns.map((column, position) => ({ ...column, facts: facts[position] ?? [] }));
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
  const { original: _, ...ownerChoice } = part;
  // A table without a time column cannot be cut by time. It simply fails such a request, and the dry run reports that.
  const period = columns.some(({ kind }) => kind === 'time') ? askedPeriod(requirement) : {};
  return {
    ...ownerChoice,
    columns: [...requestedPositions, ...(ownerChoice.columns ?? [])],
    ...(period.fromMs !== undefined && { fromMs: Math.max(period.fromMs, ownerChoice.fromMs ?? -Infinity) }),
    ...(period.latestMs !== undefined && { latestMs: Math.min(period.latestMs, ownerChoice.latestMs ?? Infinity) }),
  };
}

/**
 * Returns all columns of a dataset. Those at `positions` are described as the part would hold them, and come with their statistics.
 * @throws AppError `PART_INVALID`, `PART_EMPTY`
 */
export async function askedFacts(
  openHome: LocalHome,
  datasetId: Hex,
  requirement: Requirement,
  positions: readonly (number | null)[],
  part: PartChoice,
  options: TransferOptions = {},
): Promise<KnownColumn[]> {
  const tables = await openHome.tables;
  const { columns } = await tables.document(datasetId);
  const requestedPositions = positions.filter((position): position is number => position !== null && position < columns.length);
  const isRequested = ({ column }: { readonly column: number }) => requestedPositions.includes(column);
  // Ignore the owner's extra columns, unless the part is reduced to one row per interval.
  // In that case, they decide which intervals have a row.
  const narrowed = part.every
    ? part
    : { ...part, columns: [], round: part.round?.filter(isRequested), rename: part.rename?.filter(isRequested) };
  const cut =
    requestedPositions.length === 0
      ? []
      : await tables.cutFacts(datasetId, askedCut(requirement, columns, requestedPositions, narrowed), options);
  return columns.map((column, position) => cut.find(({ source }) => source === position) ?? { ...column, facts: [] });
}

/** Matches the rows within the requested time range, reading only the columns that could fit. Throws like {@link askedFacts}. */
export async function matchOfPart(
  openHome: LocalHome,
  datasetId: Hex,
  columns: readonly Column[],
  requirement: Requirement,
  options: TransferOptions,
): Promise<Match> {
  const tables = await openHome.tables;
  const period = askedPeriod(requirement);
  const named = columnsAsked(requirement, columns);
  const unnamed = encodeSlots(requirement).filter((_, slot) => named[slot] === null);
  const filled = (await tables.cutPlan(datasetId, period, options)).columns;
  const others = filled.filter(({ column }) => unnamed.some((slot) => claimTest(slot, column) !== null)).map(({ source }) => source);
  const part = await tables.cutFacts(
    datasetId,
    { ...period, columns: [...named.filter((position) => position !== null), ...others] },
    options,
  );
  const { verdict, columns: chosen } = matchOf(requirement, part);
  return { verdict, columns: chosen.map((position) => part[position ?? -1]?.source ?? null) };
}
