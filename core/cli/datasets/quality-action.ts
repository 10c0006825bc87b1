/** Implements `vouchsafe dataset quality`, which prints the quality report of a dataset or a purchase. */
import { english } from '../../base/sentence.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import {
  type CleanPart,
  describeEntry,
  describeFinding,
  hasFindings,
  type QualityReport,
  type ReportEntry,
  type ReportedFault,
  reportLimits,
} from '../../proofs/quality-report/report.ts';
import { summarize } from '../../proofs/quality-report/summary.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, id32, offerIdArgument } from '../input/arguments.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { counted, isoAsWritten, iso as isoInUtc } from '../output/formats.ts';
import { addResult, print } from '../output/output.ts';

const FAULTS_PRINTED = 5;

type TimeFormat = (ms: number) => string;
type Subject = { readonly datasetId: string } | { readonly offerId: string };

export async function quality(datasetId: string | undefined, options: HomeOptions & { readonly purchase?: string }): Promise<void> {
  const subject = parseSubject(datasetId, options.purchase);
  const { report, dataset } = await withMember(options, async (call) => ({
    report: await call('dataset.quality', subject),
    dataset: 'datasetId' in subject ? await call('dataset.get', subject) : undefined,
  }));
  const iso = dataset?.isZoneUnknown ? isoAsWritten : isoInUtc;
  const { rows, columns, parts } = report;
  const limits = reportLimits.map(english);
  const { entries, faulty, hasSharedHoles } = summarize(columns);
  addResult('dataset quality', { ...report, hasFindings: columns.some(hasFindings), limits }, dataset?.isZoneUnknown);

  print(
    `Checked ${counted(columns.length, 'column')} of numbers in ${counted(rows, 'row')}. Columns with findings${hasSharedHoles ? ' of their own' : ''}: ${faulty}.`,
    '',
  );
  for (const entry of entries) printEntry(entry, iso);
  for (const part of parts) {
    print('', `A part with ${counted(part.columns.length, 'column')} and ${counted(part.rows, 'row')} has no findings:`);
    print(`  ${command(partCommand(subject, part, report, iso), options.home)}`);
  }
  if (columns.some(hasFindings) && parts.length === 0) print('', 'No part without findings was found.');
  print('', ...limits);
}

function parseSubject(datasetId: string | undefined, purchase: string | undefined): Subject {
  if (datasetId !== undefined && purchase === undefined) return { datasetId: id32(datasetId, 'dataset') };
  if (datasetId === undefined && purchase !== undefined) return { offerId: String(offerIdArgument(purchase)) };
  throw argumentInvalid('give either the id of a dataset, or --purchase with the id of an offer');
}

function printEntry(entry: ReportEntry, iso: TimeFormat): void {
  const name = entry.sharedBy === undefined ? nameForPeople(entry) : `Shared by ${entry.sharedBy.length} columns`;
  print(`${name}: ${describeEntry(entry).map(english).join('; ')}`);
  for (const { kind, faults } of entry.findings) {
    print(...faults.slice(0, FAULTS_PRINTED).map((fault) => `  ${describePlace(fault, iso)}: ${english(describeFinding(kind))}`));
    if (faults.length > FAULTS_PRINTED) print(`  --json lists ${faults.length - FAULTS_PRINTED} more.`);
  }
}

function describePlace({ firstRow, lastRow, period }: ReportedFault, iso: TimeFormat): string {
  if (firstRow === lastRow) return `row ${firstRow}${period === null ? '' : `, ${iso(period.firstMs)}`}`;
  return `rows ${firstRow} to ${lastRow}${period === null ? '' : `, ${iso(period.firstMs)} to ${iso(period.lastMs)}`}`;
}

/** A purchase cannot be cut, so its part is exported. */
function partCommand(subject: Subject, { columns, fromMs, toMs }: CleanPart, report: QualityReport, iso: TimeFormat): string {
  const period = (end: string) => [...(fromMs === null ? [] : ['--from', iso(fromMs)]), ...(toMs === null ? [] : [end, iso(toMs)])];
  if ('datasetId' in subject)
    return ['dataset cut', subject.datasetId, '--columns', ...columns.map((position) => position + 1), ...period('--to')].join(' ');
  const titles = report.columns.filter(({ position }) => columns.includes(position)).map(({ title }) => shellWord(title));
  return ['view purchase', subject.offerId, '--series', ...titles, ...period('--until'), '--out part.csv'].join(' ');
}
