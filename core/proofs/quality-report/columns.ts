/** Checks a table's columns of numbers for its quality report, with the test `healthy` and a search for holes. */
import type { Column, Table } from '../../dataset/table/table.ts';
import { testColumn } from '../quality/evaluate.ts';
import { unsuitedSignal } from '../quality/signal-kind.ts';
import type { Stretch } from '../quality/stretches.ts';
import { HEALTHY, type HealthyPart } from '../quality/tests.ts';
import { timesOfRows } from '../quality/trial.ts';
import { findHoles } from './holes.ts';
import type { ColumnReport, FindingKind, ReportedFault } from './report.ts';

/** The report lists this many faults of each kind in a column. */
const FAULTS_MAX = 100;

export interface CheckedColumn extends Omit<ColumnReport, 'findings'> {
  readonly findings: readonly { readonly kind: FindingKind; readonly stretches: readonly Stretch[] }[];
}

type HoleFinder = (position: number, readings: number) => Promise<Stretch[]>;

export async function checkColumns(table: Table, onProgress?: (done: number, total: number) => void): Promise<CheckedColumn[]> {
  const checked: CheckedColumn[] = [];
  // All columns without an empty cell have the same holes, so one search serves them all.
  let ofFullColumns: Promise<Stretch[]> | undefined;
  const holesOf: HoleFinder = (position, readings) => {
    if (readings < table.rows) return findHoles(table, position);
    ofFullColumns ??= findHoles(table, position);
    return ofFullColumns;
  };
  for (const [position, { kind }] of table.columns.entries()) {
    onProgress?.(position, table.columns.length);
    if (kind === 'number') checked.push(await checkColumn(table, position, holesOf));
  }
  return checked;
}

async function checkColumn(table: Table, position: number, holesOf: HoleFinder): Promise<CheckedColumn> {
  const { title, unit } = table.columns[position] as Column;
  const { holds, readings, failedParts = [], stretches } = await testColumn(table, { test: HEALTHY, position, unit });
  const unsuited = holds ? null : await unsuitedSignal(table, position);
  // A constant column lies at the end of its range, which says nothing more about it.
  const isFinding = (part: HealthyPart): part is Exclude<HealthyPart, 'short'> =>
    part !== 'short' && (part !== 'dropout' || !failedParts.includes('dead'));
  // A single reading has no span, so it would count as dead.
  const parts = unsuited === null && readings > 1 ? failedParts.filter(isFinding) : [];
  const ofSensor = parts.map((kind) => ({ kind, stretches: stretches.filter(({ part }) => part === kind) }));
  // A value that is sent on change has no usual interval.
  const holes = unsuited === 'on-change' ? [] : await holesOf(position, readings);
  const findings = holes.length === 0 ? ofSensor : [...ofSensor, { kind: 'hole' as const, stretches: holes }];
  return { position, title, unit, unsuited, isShort: readings <= 1 || failedParts.includes('short'), findings };
}

/** Adds the times to each column's first faults. */
export async function reportColumns(table: Table, checked: readonly CheckedColumn[]): Promise<ColumnReport[]> {
  const listed = checked.flatMap(({ findings }) => findings).flatMap(({ stretches }) => stretches.slice(0, FAULTS_MAX));
  const ends = listed.flatMap(({ firstRow, lastRow }) => [firstRow, lastRow]);
  const times = ends.length === 0 ? new Map<number, number>() : await timesOfRows(table, ends);
  const locate = ({ firstRow, lastRow }: Stretch): ReportedFault => {
    const firstMs = times.get(firstRow);
    const lastMs = times.get(lastRow);
    const period = firstMs === undefined || lastMs === undefined ? null : { firstMs, lastMs };
    return { firstRow: firstRow + 1, lastRow: lastRow + 1, period };
  };
  return checked.map((column) => ({
    ...column,
    findings: column.findings.map(({ kind, stretches }) => ({
      kind,
      faults: stretches.slice(0, FAULTS_MAX).map(locate),
      hasMore: stretches.length > FAULTS_MAX,
    })),
  }));
}
