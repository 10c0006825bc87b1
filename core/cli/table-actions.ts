/** Implements `vouchsafe dataset import|publish`. */

import type { TableDocument } from '../adapters/datasets/table-folder.ts';
import type { Inputs } from '../adapters/import/input-file.ts';
import { readHeader } from '../adapters/import/inspect.ts';
import type { Hex } from '../base/bytes.ts';
import { withAnswer } from '../dataset/import/answers.ts';
import { answersForLater } from '../dataset/import/columns/units.ts';
import type { Reading } from '../dataset/import/reading.ts';
import { stepOf } from '../dataset/table/rounding.ts';
import { unitForPeople } from '../dataset/units/for-people.ts';
import { sureSpelling } from '../dataset/units/spelling.ts';
import { isPresetName, savePreset } from '../services/member/datasets/import-presets.ts';
import { advanceTable, importTable, proveReadings, tableOfDataset } from '../services/member/datasets/tables.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { requestNamed } from '../services/member/trade/requests-seen.ts';
import { argumentInvalid, id32, wholeNumber } from './arguments.ts';
import { warnOfMisreadUnits } from './misread-words.ts';
import { addResult, print, tell, warnIgnored } from './output.ts';
import { findPreset, presetHint } from './preset-actions.ts';
import type { AnswerOptions } from './reading-answers.ts';
import { answersIn, readingLines, readingView } from './reading-answers.ts';
import { command } from './turns.ts';
import type { HomeOptions } from './unlock.ts';

export interface TableOptions extends HomeOptions, AnswerOptions {
  readonly preset?: string;
  readonly savePreset?: string;
  readonly columns?: readonly string[];
  readonly for?: string;
  readonly name?: string;
  readonly pseudonym: string;
  readonly scale?: readonly string[];
  readonly width?: readonly string[];
  readonly keyword?: readonly string[];
}

/** Imports one or more files into a single dataset. */
export async function importFiles(participant: Participant, files: Inputs, options: TableOptions, signal: AbortSignal): Promise<void> {
  const { documents } = participant;
  if (options.savePreset !== undefined && !isPresetName(options.savePreset))
    throw argumentInvalid('the name of a preset must have 1 to 200 characters');
  const { chosen, suggested } = await findPreset(documents, files, options.preset, answersIn(options));
  if (suggested !== undefined) tell(presetHint(suggested));
  const units = new Map(Object.entries(chosen?.units ?? {}));
  const columns = options.columns ?? chosen?.columns ?? null;
  const answers = withAnswer(chosen?.answers ?? {}, answersIn(options));
  if (options.for !== undefined) {
    const { requirement } = await requestNamed(participant, id32(options.for, 'request'));
    for (const slot of requirement.slots) if (slot.kind === 'number') units.set(slot.asks, sureSpelling(slot.unit));
  }
  warnIgnored('--scale', options.scale, 'every decimal place is kept');
  warnIgnored('--width', options.width, 'all numbers have the same width');
  warnIgnored('--keyword', options.keyword, 'requests do not check keywords. To help buyers find the data, use catalogue add --keyword');
  const pseudonymIndex = wholeNumber(options.pseudonym, '--pseudonym');
  let read: Reading | undefined;
  const onReading = (reading: Reading) => {
    read = reading;
    for (const line of readingLines({ decisions: [], questions: [], losses: reading.losses })) tell(line);
  };
  const { datasetId } = await importTable(
    participant,
    files,
    {
      units,
      pseudonymIndex,
      answers,
      onReading,
      ...(columns === null ? {} : { columns }),
      ...(options.name ? { name: options.name } : {}),
    },
    { signal },
  );
  const reading = read as Reading;
  const chosenUnits = Object.entries(answers.units ?? {}).map(([column, { unit }]) => [column, unit]);
  if (options.savePreset !== undefined)
    await savePreset(documents, {
      name: options.savePreset,
      header: await readHeader(files, answers),
      answers: answersForLater(reading, answers),
      units: Object.fromEntries([...units, ...chosenUnits]),
      columns,
    });
  addResult({ datasetId, ...readingView(reading) });
  print(`dataset ${datasetId}`);
  printColumns(await (await participant.tables).document(datasetId));
  for (const line of readingLines({ ...reading, losses: [] })) tell(line);
  if (reading.questions.length + reading.losses.length > 0)
    print(
      `If you disagree with a line that begins with ? or !, import the file again and run: ${command(`dataset remove ${datasetId}`, options.home)}`,
    );
  print(`It is imported. Publish it with: ${command(`dataset publish ${datasetId}`, options.home)}`);
}

function printColumns({ columns, rows }: TableDocument): void {
  addResult({ rows, columns: columns.map(({ title, kind, unit, rounded }) => ({ title, kind, unit, rounded })) });
  print(`${rows} rows`);
  for (const [position, column] of columns.entries()) {
    const { kind, title, unit, rounded } = column;
    const details = [
      kind,
      ...(unit === '' || kind === 'time' ? [] : [unitForPeople(unit)]),
      ...(rounded ? [`ROUNDED to steps of ${stepOf(column)}`] : []),
    ];
    print(`column ${position + 1} "${title}": ${details.join(', ')}`);
  }
}

const proverWords = {
  webassembly: 'The fast prover made the proofs.',
  snarkjs: 'This processor cannot run the fast prover. snarkjs made the proofs, which takes about ten times as long.',
} as const;

/** Encrypts a dataset, uploads it to the proxies, and records it on the chain. Then creates the proofs for its readings. */
export async function publish(participant: Participant, datasetId: string, home: string): Promise<void> {
  const id = await currentId(participant, datasetId);
  const work = await advanceTable(participant, id, { onState: tell });
  addResult({ datasetId: id, state: work.state });
  if (work.state !== 'ready') return;
  addResult({ block: work.recordedInBlock, datasetRoot: work.datasetRoot });
  const block = work.recordedInBlock === null ? '' : ` in block ${work.recordedInBlock}`;
  print(`The dataset is encrypted, uploaded to the storage nodes, and recorded${block}; dataset root ${work.datasetRoot}`);
  await proveReadings(participant, id, { onProgress: printProgress });
  print(`Every reading is proved, once for all buyers. ${proverWords[await participant.prover.engine()]}`);
  print(`To list the open requests, run: ${command('requirement open', home)}`);
}

/** Returns the dataset's id for version 2 trades. A version 1 dataset must first be imported again, which gives it a new id. */
export async function currentId(participant: Participant, text: string): Promise<Hex> {
  const asked = id32(text, 'dataset');
  const { datasetId, name } = await tableOfDataset(participant, asked);
  await warnOfMisreadUnits(participant.home, datasetId, name);
  if (datasetId !== asked) tell(`dataset ${datasetId}`, 'This is the same data, imported again for version 2.');
  return datasetId;
}

export function printProgress({ step, done, total }: { readonly step: string; readonly done: number; readonly total: number }): void {
  if (total > 0) tell(`  ${step} ${done} of ${total}`);
}
