/** Implements `vouchsafe dataset list`. The command has its own file, so that it starts without loading the chain and proof modules. */

import { backlogWarning, type ReaderGroup, type StoredDataset } from '../../trade/operations/datasets.ts';
import { withStored } from '../homes/stored-handlers.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { command, oldImportWarnings } from '../output/command-hints.ts';
import { addEntries, print, warn } from '../output/output.ts';
import { continuationLines, nodeLines } from './deletion-text.ts';

const marker = (part: StoredDataset['part']) =>
  part?.depth ? `${'  '.repeat(part.depth)}${part.forOffer ? 'part for an offer' : 'part'}: ` : '';

type ListOptions = HomeOptions & { readonly archived?: true; readonly deleted?: true; readonly readers?: ReaderGroup };

/** The filter needs the trades, so it opens the whole program. Like the app, it gives the newest versions and no parts for offers. */
async function loadFiltered(options: ListOptions, readers: ReaderGroup) {
  return (await import('../homes/unlock.ts')).withMember(options, async (call) => {
    const { items } = await call('dataset.list', { readers, archived: options.archived === true, withoutOfferParts: true });
    const ids = new Set(items.map(({ datasetId }) => datasetId));
    return { stored: (await call('dataset.stored', {})).filter(({ datasetId }) => ids.has(datasetId)), deletions: [], hasBacklog: false };
  });
}

/**
 * Lists the datasets in this home, followed by any unfinished deletions.
 * A part, which is a dataset cut from another, appears under its original.
 */
export async function listDatasets(options: ListOptions): Promise<void> {
  const { archived, deleted, readers, home } = options;
  const { stored, deletions, hasBacklog } = readers
    ? await loadFiltered(options, readers)
    : await withStored(options, async (handlers) => ({
        stored: deleted ? [] : await handlers['dataset.stored'](),
        deletions: archived ? [] : (await handlers['deletion.list']({ unfinished: !deleted })).items,
        hasBacklog: await handlers.hasBacklog(),
      }));
  if (hasBacklog) warn(backlogWarning);
  // After a crash, a dataset that is being deleted may still be stored.
  const deletedIds = new Set(deletions.map(({ datasetId }) => datasetId));
  const all = stored.filter((dataset) => dataset.archived === archived && !deletedIds.has(dataset.datasetId));
  const entries = all.map(({ part, version, ...dataset }) => ({
    ...dataset,
    version: version?.number,
    firstVersion: version?.firstId,
    partOf: part?.sourceId,
  }));
  addEntries('dataset list', [...entries, ...deletions]);

  for (const dataset of all) {
    const seal = dataset.sealed ? '  (sealed for a share)' : '';
    const readable = dataset.readableByOperator ? '  (readable by the operator)' : '';
    const version = dataset.version ? `  (version ${dataset.version.number})` : '';
    const zone = dataset.isZoneUnknown ? '  (zone unknown)' : '';
    const tags = dataset.tags.length === 0 ? '' : `  [${dataset.tags.join(', ')}]`;
    print(
      `${dataset.datasetId}  ${dataset.overallState.padEnd(9)}  ${marker(dataset.part)}${dataset.name}${version}${seal}${readable}${zone}${tags}`,
    );
    for (const warning of oldImportWarnings(home, dataset)) warn(warning);
  }
  if (all.some(({ isZoneUnknown }) => isZoneUnknown))
    print(
      `A dataset whose zone is unknown cannot be sent until you give the zone: ${command('dataset publish DATASET --zone ZONE', home)}`,
    );
  for (const each of deletions) print(`${each.datasetId}  ${each.state.padEnd(9)}  ${each.name}`, ...nodeLines(each));
  const unnamed = deletions.map((deletion) => ({ ...deletion, datasetId: 'DATASET' }));
  print(...continuationLines(unnamed, home));
  const isEmpty = all.length + deletions.length === 0;
  if (!archived && stored.some((dataset) => dataset.archived))
    print(`To see the archive, run: ${command('dataset list --archived', home)}`);
  else if (isEmpty && readers) print('No dataset fits the filter.');
  else if (isEmpty && (archived || deleted)) print(`No dataset is ${archived ? 'archived' : 'deleted'}.`);
  else if (isEmpty) print(`No dataset yet. Import one with: ${command('dataset import FILE', home)}`);
}
