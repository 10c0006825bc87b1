/**
 * Implements `vouchsafe dataset inspect`, which shows how files would be read, and `dataset import`, which stores them as a dataset.
 * Both can use a *preset*, a saved set of import options for files with the same header.
 */

import { resolve } from 'node:path';
import { type ImportOptions, withExpectedUnits, withExplicit, withOptions } from '../../dataset/import/options.ts';
import { optionsOfPreset, type Preset } from '../../dataset/import/preset.ts';
import { decimalText } from '../../dataset/table/facts.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { type InputFile, type Inputs, listInputs } from '../../platform/tables/import/input-file.ts';
import { inspectTable } from '../../platform/tables/import/inspect.ts';
import { type ImportRequest, presetName, type SimilarDataset } from '../../trade/operations/datasets.ts';
import { withStored } from '../homes/stored-handlers.ts';
import { type HomeOptions, type PassphraseOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, id32, wholeNumber } from '../input/arguments.ts';
import { command, nextDatasetSteps, zoneUnknownLine } from '../output/command-hints.ts';
import { counted } from '../output/formats.ts';
import { addResult, print, printFields, printMessage, warnUnlessJson } from '../output/output.ts';
import { describePrecision } from '../output/precision-text.ts';
import { type ImportFlags, parseImportOptions, readingLines, warnOfRepeatedColumns } from './import-flags.ts';
import { withAnswers } from './import-questions.ts';
import { withFiles } from './input-files.ts';
import { findPreset, presetHint } from './preset-actions.ts';

interface InspectOptions extends ImportFlags, PassphraseOptions {
  readonly home?: string;
  readonly preset?: string;
}

/** Shows the contents of a file. If several files are given, they are read together as one table. */
export async function inspect(paths: readonly string[], options: InspectOptions): Promise<void> {
  await withFiles(paths, (files, signal) => inspectFiles(files, options, signal));
}

async function inspectFiles(files: Inputs, options: InspectOptions, signal: AbortSignal): Promise<void> {
  const { home, preset } = options;
  if (home === undefined && preset !== undefined) throw argumentInvalid('--preset needs --home, because presets are stored there');
  const { chosen, suggested } =
    home === undefined
      ? {}
      : await findPreset(
          await withStored({ ...options, home }, (handlers) => handlers['preset.list']()),
          files,
          preset,
          parseImportOptions(options),
        );
  const importOptions = withExpectedUnits(withFlags(optionsOfPreset(chosen), options), Object.entries(chosen?.units ?? {}));
  const reading = await inspectTable(files, { signal }, importOptions);
  const { rows, columns, time, series } = reading;
  addResult('dataset inspect', { ...reading, preset: home === undefined ? undefined : (suggested ?? null) });

  printFields({ rows, ...(time === null ? {} : { time: `from ${time.first} to ${time.last}` }) });
  for (const [index, { name, unit, kind, missing, min, max }] of columns.entries())
    print(
      `column ${index + 1} "${name}": ${kind}${unit === null ? '' : `, ${unit}`}${min === null ? '' : `, from ${min} to ${max}`}${missing === 0 ? '' : `, ${missing} missing`}`,
    );
  for (const { name, rows: count, missing } of series)
    print(`series "${name}": ${counted(count, 'row')}${missing === 0 ? '' : `, ${missing} missing`}`);
  for (const line of readingLines(reading)) print(line);
  if (suggested !== undefined) print(presetHint(suggested));
}

/** Returns a preset's options, overridden by the flags. */
function withFlags(saved: ImportOptions, flags: ImportFlags): ImportOptions {
  const typed = parseImportOptions(flags);
  warnOfRepeatedColumns(flags);
  return withExplicit(withOptions(saved, typed), typed);
}

export interface ImportCommandOptions extends HomeOptions, ImportFlags {
  readonly preset?: string;
  readonly savePreset?: string;
  readonly acceptAssumed?: true;
  readonly columns?: readonly string[];
  readonly for?: string;
  readonly original?: boolean;
  readonly name?: string;
  readonly pseudonym: string;
}

export async function importFiles(paths: readonly string[], options: ImportCommandOptions): Promise<void> {
  const dataset = await withMember(options, (call) =>
    withImportFiles(paths, options.home, async (files, caller) =>
      withAnswers(await buildImportRequest(call, files, options), (request) => call('dataset.import', request, caller)),
    ),
  );
  const { datasetId, similar = [] } = dataset;
  printNew(dataset);
  if (similar[0] !== undefined) warnUnlessJson(...similarLines(similar[0], datasetId, options.home));
  print('It is imported.', ...nextDatasetSteps(dataset, options.home));
}

/** Prepares the files of an import. `work` gets the options for its call, with which a stop signal cancels the import. */
export function withImportFiles<Result>(
  paths: readonly string[],
  home: string,
  work: (files: readonly (string | InputFile)[], caller: Parameters<Call>[2]) => Promise<Result>,
): Promise<Result> {
  return withFiles(
    paths,
    (files, signal, cleanUpOnStop) =>
      work(files, {
        signal,
        onProgress({ fraction }) {
          // The import only reads during the first half of its progress, and writes the dataset in the second.
          // From then on, an interruption must clean up.
          if (fraction !== null && fraction >= 0.5) cleanUpOnStop();
        },
      }),
    home,
  );
}

function similarLines({ datasetId, name, reason }: SimilarDataset, newId: string, home: string): string[] {
  const discard = `To remove the new dataset, run: ${command(`dataset discard ${newId}`, home)}`;
  if (reason === 'file') return [`This file is there already, in the dataset "${name}" (${datasetId}).`, discard];
  return [
    `The dataset "${name}" has the same ${reason}. The file can become a new version of it instead.`,
    `To add its readings, run: ${command(`dataset add ${datasetId} FILE`, home)}`,
    `If it is a correction, run: ${command(`dataset correct ${datasetId} FILE`, home)}`,
    discard,
  ];
}

export function printNew(dataset: ResponseOf<'dataset.import'>): void {
  const { datasetId, report } = dataset;
  printMessage(...readingLines({ decisions: [], questions: [], losses: report.losses }));
  addResult('dataset import', dataset);
  print(`dataset ${datasetId}`);
  printColumns(dataset);
  printMessage(...readingLines({ ...report, losses: [] }));
  if (dataset.isZoneUnknown) print(zoneUnknownLine);
}

/** `stored` holds the settings of a dataset's last import, which apply unless the user names a preset. */
export async function buildImportRequest(
  call: Call,
  files: readonly (string | InputFile)[],
  options: ImportCommandOptions,
  stored?: Preset,
): Promise<ImportRequest> {
  const { savePreset } = options;
  if (savePreset !== undefined && !presetName.safeParse(savePreset).success)
    throw argumentInvalid('the name of a preset must have 1 to 200 characters');
  const presets = stored === undefined || options.preset !== undefined ? await call('preset.list', {}) : [];
  const { chosen = stored, suggested } = await findPreset(presets, files, options.preset, parseImportOptions(options));
  if (suggested !== undefined) printMessage(presetHint(suggested));
  const importOptions = withFlags(optionsOfPreset(chosen), options);

  const requestId = options.for === undefined ? undefined : id32(options.for, 'request');
  const pseudonymIndex = wholeNumber(options.pseudonym, '--pseudonym');

  // The files are checked here, so that an error names a missing file as the user typed it.
  await listInputs(files);
  const [path = '', ...morePaths] = files.map((file) => (typeof file === 'string' ? resolve(file) : { ...file, path: resolve(file.path) }));
  return {
    path,
    morePaths,
    answers: importOptions,
    accepted: chosen?.accepted,
    acceptsAssumed: options.acceptAssumed,
    requestId,
    pseudonymIndex,
    name: options.name || undefined,
    columns: options.columns ?? chosen?.columns ?? null,
    units: chosen?.units,
    original: options.original,
    savePreset: savePreset === undefined ? undefined : { name: savePreset },
  };
}

function printColumns({ rows, report: { columns } }: ResponseOf<'dataset.import'>): void {
  print(counted(rows, 'row'));
  for (const [position, column] of columns.entries()) {
    const { kind, title, unit, rounded } = column;
    const details = [
      kind,
      ...(unit === '' || kind === 'time' ? [] : [unitForPeople(unit)]),
      ...(rounded ? [describePrecision(decimalText(1n, column.decimals), true)] : []),
    ];
    print(`column ${position + 1} "${title}": ${details.join(', ')}`);
  }
}
