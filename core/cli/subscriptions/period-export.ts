/**
 * Shared code of `vouchsafe subscription export` and `fleet export`, which write a buyer's received machine readings for a time range to
 * one file. It parses their options, and prints their result.
 */
import { resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import { requireLocalPath } from '../../platform/operations/destination.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { endArgument, timeArgument } from '../input/arguments.ts';
import { addResult, printFields, warn } from '../output/output.ts';

export type ExportOptions = HomeOptions & { from?: string; until?: string; decimalComma?: boolean };

export async function parseOutputFile(out: string, decimalComma: boolean) {
  const { exportFormatOf } = await import('../../platform/tables/export/export-table.ts');
  requireLocalPath(out);
  return { path: resolve(out), format: exportFormatOf(out, decimalComma) };
}

export async function parseExport(file: string, options: ExportOptions) {
  return { ...(await parseOutputFile(file, options.decimalComma ?? false)), replaces: false, ...parseRange(options) };
}

export function parseRange({ from, until }: ExportOptions) {
  return {
    ...(from !== undefined && { fromMs: timeArgument(from, '--from', 'start').atMs }),
    ...(until !== undefined && { untilMs: endArgument(until, '--until') }),
  };
}

export function reportExport(file: string, { periods, rows, warnings }: ResponseOf<'subscription.export'>): void {
  addResult('subscription export', { file, periods, rows, warnings });
  printFields({ file, periods, rows });
  warn(...warnings.map(english));
}
