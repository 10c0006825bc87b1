/** Tells an owner who makes an offer what the buyer will receive, and what the proofs will take. */
import { english } from '../../base/sentence.ts';
import { titleList } from '../../dataset/table/cut-plan.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { PROVING_BUDGET_SECONDS } from '../../proofs/conditions/proof-plan.ts';
import { provedTests, type Requirement } from '../../proofs/conditions/requirement.ts';
import { describeTime } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { counted } from '../output/formats.ts';
import { print, printMessage, warn } from '../output/output.ts';
import { isoTime } from './trade-fields.ts';

/** Describes the offered table. If the owner adds the original file, says what else that file holds. */
export function printContents({ columns, rows, period, original, notes }: ResponseOf<'offer.contents'>): void {
  const times = period === null ? '' : `, from ${describeTime(period.firstMs)} to ${describeTime(period.lastMs)}`;
  const file = original?.isIncluded ? `the original file "${original.name}"` : 'no original file';
  print(`The buyer gets ${counted(rows, 'row')} of ${titleList(columns.map(({ name }) => name))}${times}, and ${file}.`);
  printMessage(...notes.map((note) => `! ${english(note)}`));
  if (original?.isIncluded && original.beyond.length > 0)
    warn('With the original file, the buyer also gets:', ...original.beyond.map((description) => `  ${english(description)}`));
}

/** Says how long the missing proofs will take, and that proved quality tests become public. */
export function printProving(seconds: number, requirement: Requirement): void {
  if (seconds === 0) return;
  const time = seconds < 90 ? counted(seconds, 'second') : `${Math.round(seconds / 60)} minutes`;
  printMessage(`The proofs take about ${time} on this computer.`);
  if (seconds > PROVING_BUDGET_SECONDS)
    printMessage('The buyer demands them. To prove less, offer a shorter part, or ask for a request with --check-on-delivery.');
  if (provedTests(requirement).length > 0) printMessage('Each proved quality test is recorded in public.');
}

/** Suggests a part that leaves out the faults that the quality tests have found. Returns its JSON fields, or null if there is none. */
export function hintAtPart(datasetId: string, { passingPart }: ResponseOf<'offer.dryRun'>, home: string) {
  if (passingPart === null) return null;

  const { columns = [], fromMs, toMs = Infinity, latestMs = Infinity } = passingPart.cut;
  const endMs = Math.min(toMs, latestMs + 1);
  const from = isoTime(fromMs);
  const to = isoTime(endMs === Infinity ? undefined : endMs);
  const flags = ['--columns', ...columns.map((position) => position + 1), ...(from ? ['--from', from] : []), ...(to ? ['--to', to] : [])];
  print(`A part with ${counted(passingPart.rows, 'row')} meets the request. Cut it, and offer the new dataset:`);
  print(`  ${command(`dataset cut ${datasetId} ${flags.join(' ')}`, home)}`);
  return { rows: passingPart.rows, from, to };
}
