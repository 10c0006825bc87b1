/** Implements `vouchsafe dataset ...`. */
import type { Inputs } from '../adapters/import/input-file.ts';
import { inspectTable } from '../adapters/import/inspect.ts';
import { withAnswer, withExpectedUnits } from '../dataset/import/answers.ts';
import { confirmUnits, removeDataset } from '../services/member/datasets/datasets.ts';
import { argumentInvalid, id32 } from './arguments.ts';
import { withFiles } from './input-files.ts';
import { addResult, print, printFields } from './output.ts';
import { findPreset, presetHint } from './preset-actions.ts';
import { type AnswerOptions, answersIn, readingLines, readingView } from './reading-answers.ts';
import type { TableOptions } from './table-actions.ts';
import { trading } from './trade-words.ts';
import { type HomeOptions, withDocuments, withParticipant } from './unlock.ts';

const version2 = () => import('./table-actions.ts');

interface InspectOptions extends AnswerOptions, Pick<HomeOptions, 'passphraseFd'> {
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
      : await withDocuments({ ...options, home }, (documents) => findPreset(documents, files, preset, answersIn(options)));
  const answers = withExpectedUnits(withAnswer(chosen?.answers ?? {}, answersIn(options)), Object.entries(chosen?.units ?? {}));
  const reading = await inspectTable(files, { signal }, answers);
  const { rows, columns, time, series } = reading;
  const known = home === undefined ? {} : { preset: suggested ?? null };
  addResult({ rows, columns, time, series, ...readingView(reading), ...known });
  printFields({ rows, ...(time === null ? {} : { time: `from ${time.first} to ${time.last}` }) });
  for (const [place, { name, unit, kind, missing, min, max }] of columns.entries())
    print(
      `column ${place + 1} "${name}": ${kind}${unit === null ? '' : `, ${unit}`}${min === null ? '' : `, from ${min} to ${max}`}${missing === 0 ? '' : `, ${missing} missing`}`,
    );
  for (const { name, rows: count } of series) print(`series "${name}": ${count} rows`);
  for (const line of readingLines(reading)) print(line);
  if (suggested !== undefined) print(presetHint(suggested));
}

/** Imports one or more files into a single dataset. */
export async function importFile(paths: readonly string[], options: TableOptions): Promise<void> {
  await withParticipant(options, (participant) =>
    withFiles(paths, async (files, signal) => (await version2()).importFiles(participant, files, options, signal)),
  );
}

/** Encrypts and uploads a dataset, records it on the chain, and makes the proofs for its readings. */
export async function publish(datasetId: string, options: HomeOptions): Promise<void> {
  await trading(options, async (participant) => (await version2()).publish(participant, datasetId, options.home));
}

/** Ends the warnings about a dataset's units. */
export async function confirm(datasetId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant) => {
    await confirmUnits(participant, id32(datasetId, 'dataset'));
    addResult({ datasetId: id32(datasetId, 'dataset'), confirmed: true });
    print('The recorded units count as right. The dataset is unchanged.');
  });
}

/** Deletes a dataset. This is possible only if the dataset is not recorded on the chain. */
export async function remove(datasetId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant) => {
    await removeDataset(participant, id32(datasetId, 'dataset'));
    addResult({ datasetId: id32(datasetId, 'dataset'), removed: true });
    print('The dataset was removed from this home.');
  });
}
