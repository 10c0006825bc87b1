/** Implements the commands that act on one dataset: `vouchsafe dataset show|history|publish|pause|copy|save|confirm-units|confirm-gaps`. */

import { resolve } from 'node:path';
import type { Hex } from '../../base/bytes.ts';
import { english } from '../../base/sentence.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { Progress } from '../../platform/member/work/progress.ts';
import type { DatasetView } from '../../trade/operations/datasets.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { id32 } from '../input/arguments.ts';
import { command, nextDatasetSteps, oldImportWarnings, zoneUnknownLine } from '../output/command-hints.ts';
import { counted } from '../output/formats.ts';
import { addEntries, addResult, formatMs, formatSeconds, print, printFields, printMessage, warn } from '../output/output.ts';
import { printProgress } from '../output/progress.ts';
import { warnIfStale } from '../output/stale-index.ts';
import { settleZone, type ZoneOptions } from './dataset-zone.ts';
import { loadHolders } from './holders-text.ts';

export async function show(text: string, options: HomeOptions): Promise<void> {
  const { dataset, holders } = await withMember(options, async (call) => {
    const found = await call('dataset.get', { datasetId: id32(text, 'dataset') });
    return { dataset: found, holders: await loadHolders(call, found.datasetId) };
  });
  const { datasetId, name, state, publishing, owner, rows, part, hasOriginal, recordedInBlock: block } = dataset;
  const { overallState, overallOffers, offerParts, tags, versions } = dataset;
  const file = { name: dataset.fileName, bytes: dataset.fileBytes, sha256: dataset.fileSha256 };
  const warnings = oldImportWarnings(options.home, dataset);
  addResult('dataset show', {
    ...dataset,
    ...holders,
    warnings,
    removedReadings: warnings,
    file,
    partOf: part?.sourceId,
  });

  printFields({
    dataset: datasetId,
    name,
    ...(tags.length > 0 && { tags: tags.join(', ') }),
    state: overallState === state ? state : `${overallState}, in a part that was cut for an offer; the whole dataset is ${state}`,
    owner,
    imported: formatMs(dataset.createdAtMs),
    ...(part === null ? {} : { 'part of': `${part.sourceId} (${part.sourceName ?? 'deleted'})` }),
    ...(dataset.sealed && { sealed: 'for the partners of one share, so it cannot be offered, priced or proved' }),
    ...(dataset.readableByOperator && {
      'readable by the operator': 'an earlier version uploaded some or all of these readings without a seal',
    }),
    ...(rows === 0 ? {} : { file: hasOriginal ? `${file.name}, ${file.bytes} bytes` : 'none; this home has only the table', rows }),
    ...(block === null ? {} : { recorded: `in block ${block}` }),
    offers: overallOffers,
  });
  print(...offerParts.map((partId) => `part for an offer: ${partId}`));
  if (versions.some(({ number }) => number > 1))
    print(
      ...versions.map((each) => `version ${each.number}: ${each.datasetId}, ${formatMs(each.createdAtMs)}, ${counted(each.rows, 'row')}`),
    );
  printColumns(dataset);
  if (dataset.isZoneUnknown) print(zoneUnknownLine);
  print(...holders.lines);
  print(...warnings.map((warning) => `! ${warning}`));
  if (dataset.uploadedBeyond !== undefined)
    print(
      '! This dataset was uploaded with its original file. Besides the table, that file holds:',
      ...dataset.uploadedBeyond.map((description) => `  ${english(description)}`),
      `New offers and listings leave the file out. To remove the upload from the storage nodes, save the file, and run: ${command(`dataset delete ${datasetId}`, options.home)}`,
    );
  if (dataset.obstacle !== null) print(`! ${english(dataset.obstacle.what)} ${english(dataset.obstacle.remedy)}`);
  if (state === 'ready' || dataset.sealed) return;
  if (state === 'imported' && !publishing) print(...nextDatasetSteps(dataset, options.home));
  else print(`Publishing has begun. Continue it with: ${command(`dataset publish ${datasetId}`, options.home)}`);
}

function printColumns({ columns }: DatasetView): void {
  for (const [index, { name, type, unit }] of columns.entries())
    print(`column ${index + 1} "${name}": ${type}${unit === '' ? '' : `, ${unitForPeople(unit)}`}`);
}

export async function history(text: string, options: HomeOptions): Promise<void> {
  const events = await withMember(options, async (call) => {
    const { datasetId } = await call('dataset.get', { datasetId: id32(text, 'dataset') });
    const { items } = await call('activity.list', { datasetId });
    await warnIfStale(call);
    return items.toReversed();
  });
  addEntries('dataset history', events);
  if (events.length === 0) print('Nothing is recorded about this dataset yet.');
  for (const { event, blockNumber, atSeconds, offerId } of events)
    print(`${formatSeconds(atSeconds)}  block ${blockNumber}  ${event}${offerId === null ? '' : `  offer ${offerId}`}`);
}

/** Returns the dataset's id for new trades, and warns of an old import. It differs if the dataset is offered as a copy. */
export async function currentId(call: Call, text: string, home: string): Promise<Hex> {
  const asked = id32(text, 'dataset');
  const dataset = await call('dataset.current', { datasetId: asked });
  for (const warning of oldImportWarnings(home, dataset)) warn(warning);
  if (dataset.datasetId !== asked) printMessage(`dataset ${dataset.datasetId}`, 'This is the same data, imported again for version 2.');
  return dataset.datasetId as Hex;
}

const proverLabels = {
  webassembly: 'The fast prover made the proofs.',
  snarkjs: 'This processor cannot run the fast prover. snarkjs made the proofs, which takes about ten times as long.',
} as const;

/** Encrypts and uploads a dataset's table, and records it on the chain. With `--proofs`, it also proves the readings. */
export async function publish(text: string, options: HomeOptions & ZoneOptions & { readonly proofs?: boolean }): Promise<void> {
  const dataset = await withMember(options, async (call) => {
    const datasetId = await currentId(call, text, options.home);
    await settleZone(call, datasetId, options);
    const { proofs: prove } = options;
    return call('dataset.publish', { datasetId, ...(prove !== undefined && { prove }) }, { onProgress: printPublishing });
  });
  addResult('dataset publish', dataset);
  if (dataset.engine === undefined)
    print("The readings have not been proved yet. If a buyer's request needs proofs, Vouchsafe makes them when you make the offer.");
  else print(`Every reading is proved, once for all buyers. ${proverLabels[dataset.engine]}`);
  print(`To list the open requests, run: ${command('request browse', options.home)}`);
}

interface Recorded {
  readonly datasetId: string;
  readonly block: number | null;
  readonly datasetRoot: string;
}

/**
 * Prints the progress of publishing.
 * It reports the dataset's record on the chain as soon as that exists, because the proofs that follow take long and may fail.
 */
function printPublishing(progress: Progress): void {
  printProgress(progress);
  const { recorded } = (progress.note ?? {}) as { readonly recorded?: Recorded };
  if (recorded === undefined) return;
  const { datasetId, block, datasetRoot } = recorded;
  addResult('dataset publish', { datasetId, state: 'ready', recordedInBlock: block, datasetRoot });
  const inBlock = block === null ? '' : ` in block ${block}`;
  print(`The dataset is encrypted, uploaded to the storage nodes, and recorded${inBlock}; dataset root ${datasetRoot}`);
}

/** Stops the publishing of a dataset after its current step. */
export async function pause(text: string, options: HomeOptions): Promise<void> {
  const { datasetId, state } = await withMember(options, (call) => call('dataset.pause', { datasetId: id32(text, 'dataset') }));
  addResult('dataset pause', { datasetId, state });
  print(`Publishing of this dataset is paused. Its state is: ${state}.`);
  print(`To finish publishing it, run: ${command(`dataset publish ${datasetId}`, options.home)}`);
}

/** Copies a dataset. In the copy, columns without a unit get their units from a buyer's request. */
export async function copy(text: string, options: HomeOptions & { readonly for: string }): Promise<void> {
  const dataset = await withMember(options, (call) =>
    call('dataset.copyWithUnits', { datasetId: id32(text, 'dataset'), requestId: id32(options.for, 'request') }),
  );
  const { datasetId, name } = dataset;
  addResult('dataset copy', dataset);
  print(`dataset ${datasetId}`);
  printColumns(dataset);
  print(`The copy is named "${name}".`, ...nextDatasetSteps(dataset, options.home));
}

/** Confirms that an old version has imported a dataset rightly, which removes the notice about it. */
export async function confirm(name: 'confirm-units' | 'confirm-gaps', text: string, options: HomeOptions): Promise<void> {
  const datasetId = id32(text, 'dataset');
  await withMember(options, (call) => call('dataset.confirm-import', { datasetId }));
  addResult(`dataset ${name}`, { datasetId, confirmed: true });
  print('You have confirmed that the units and the gaps are right. The dataset is unchanged.');
}

export async function save(text: string, file: string, options: HomeOptions): Promise<void> {
  const request = { datasetId: id32(text, 'dataset'), path: resolve(file), keepsExisting: true };
  const { name, bytes, sha256 } = await withMember(options, (call) => call('dataset.save', request));
  addResult('dataset save', { file, name, bytes, sha256 });
  print(`Saved ${bytes} bytes to ${file}. The file was imported as "${name}".`);
}
