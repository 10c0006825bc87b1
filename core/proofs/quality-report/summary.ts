/** Arranges a report's columns for people: each hole appears once, and the worst finding comes first. */
import type { ColumnReport, Finding, FindingKind, ReportEntry, ReportedFault } from './report.ts';

/** Two holes are the same if they overlap in this share of their time. Their ends differ if the columns have different rates. */
const SAME_HOLE_SHARE = 0.9;

interface Hole {
  kind: FindingKind;
  readonly fault: ReportedFault;
  readonly columns: Set<ColumnReport>;
}

const isHole = ({ kind }: Finding) => kind === 'hole' || kind === 'gone';
const startOf = ({ period, firstRow }: ReportedFault) => period?.firstMs ?? firstRow;
const endOf = ({ period, lastRow }: ReportedFault) => period?.lastMs ?? lastRow;
const lengthOf = (fault: ReportedFault) => endOf(fault) - startOf(fault);
/** A finding without faults concerns the whole column. */
const extentOf = ({ faults }: Finding) => (faults.length === 0 ? Number.MAX_VALUE : faults.reduce((sum, each) => sum + lengthOf(each), 0));

/** `faulty` counts the columns that have findings of their own. */
export function summarize(columns: readonly ColumnReport[]) {
  const holes = Map.groupBy(distinctHoles(columns), (hole) => String([...hole.columns].map(({ position }) => position).sort()));
  const shared = [...holes.values()].flatMap((group): ReportEntry[] => {
    const sharedBy = columns.filter((column) => group[0]?.columns.has(column));
    return sharedBy.length < 2 ? [] : [{ ...(sharedBy[0] as ColumnReport), sharedBy, findings: toFindings(group, sharedBy) }];
  });
  const own = columns.map((column): ReportEntry => {
    const others = column.findings.filter((finding) => !isHole(finding) || finding.faults.length === 0);
    const findings = [...others, ...toFindings(holes.get(String(column.position)) ?? [], [column])];
    return { ...column, findings, sharesHoles: shared.some(({ sharedBy }) => sharedBy?.includes(column)) };
  });
  const entries = [...own, ...shared].map((entry) => ({ ...entry, findings: entry.findings.map(longestFirst).sort(bySeverity) }));
  entries.sort((one, other) => bySeverity(one.findings[0], other.findings[0]));
  return { entries, faulty: own.filter(({ findings }) => findings.length > 0).length, hasSharedHoles: shared.length > 0 };
}

/** Joins the holes that several columns have, or that both `healthy` and the search for holes have found. */
function distinctHoles(columns: readonly ColumnReport[]): Hole[] {
  const found = columns.flatMap((column) =>
    column.findings.filter(isHole).flatMap(({ kind, faults }) => faults.map((fault) => ({ kind, fault, column }))),
  );
  const holes: Hole[] = [];
  let open: Hole[] = [];
  for (const { kind, fault, column } of found.sort((one, other) => startOf(one.fault) - startOf(other.fault))) {
    open = open.filter((hole) => endOf(hole.fault) >= startOf(fault));
    let hole = open.find((earlier) => isSameHole(earlier.fault, fault));
    if (hole === undefined) {
      hole = { kind, fault, columns: new Set() };
      holes.push(hole);
      open.push(hole);
    }
    hole.columns.add(column);
    if (kind === 'gone') hole.kind = kind;
  }
  return holes;
}

function isSameHole(earlier: ReportedFault, later: ReportedFault): boolean {
  const ends = [endOf(earlier), endOf(later)];
  return Math.min(...ends) - startOf(later) >= SAME_HOLE_SHARE * (Math.max(...ends) - startOf(earlier));
}

function toFindings(holes: readonly Hole[], columns: readonly ColumnReport[]): Finding[] {
  return [...Map.groupBy(holes, ({ kind }) => kind)].map(([kind, ofKind]) => ({
    kind,
    faults: ofKind.map(({ fault }) => fault),
    hasMore: columns.some(({ findings }) => findings.some((finding) => finding.kind === kind && finding.hasMore)),
  }));
}

function longestFirst(finding: Finding): Finding {
  return { ...finding, faults: finding.faults.toSorted((one, other) => lengthOf(other) - lengthOf(one)) };
}

/** A faulty sensor comes before a hole, a long finding before a short one, and any finding before none. */
function bySeverity(one: Finding | undefined, other: Finding | undefined): number {
  if (one === undefined || other === undefined) return Number(one === undefined) - Number(other === undefined);
  return Number(isHole(one)) - Number(isHole(other)) || extentOf(other) - extentOf(one);
}
