/** Prints the coverage and the gaps of a period's columns, for owners and subscribers. */
import type { ColumnCoverage } from '../../sharing/listings/coverage.ts';
import { iso } from '../formats.ts';

const proofLabels = { proved: 'promise proved', 'on-delivery': 'promise checked on delivery', none: 'not promised' };

export function coverageLines(columns: readonly ColumnCoverage[]): string[] {
  return columns.map(({ title, values, expected, coverage, gaps, longestGapMs, longestGapFromMs, coverageProof, gapProof }) => {
    const count = expected === null ? `values: ${values}, no steady rate` : `values: ${values} of ${expected}, ${coverage}%`;
    const longest = `longest gap: ${longestGapMs / 1000} s from ${iso(longestGapFromMs)}`;
    const gapWords = gaps === 0 ? 'no gaps' : gaps === null ? longest : `gaps: ${gaps}, ${longest}`;
    return `  ${title}  ${count} (${proofLabels[coverageProof]})  ${gapWords} (${proofLabels[gapProof]})`;
  });
}
