/** Implements `vouchsafe dataset rename|tag|untag|archive|unarchive|delete|discard`. */
import { errorOf } from '../../platform/hosting/link.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { KeptView } from '../../trade/operations/datasets.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { id32 } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print } from '../output/output.ts';
import { continuationLines, nodeLines } from './deletion-text.ts';

export async function rename(text: string, typed: string, options: HomeOptions): Promise<void> {
  const datasetId = id32(text, 'dataset');
  const { name } = await withMember(options, async (call) => {
    await call('dataset.rename', { datasetId, name: typed });
    return call('dataset.get', { datasetId });
  });
  addResult('dataset rename', { datasetId, name });
  print(`The dataset is named "${name}". If it is in the catalogue, its entry keeps its title.`);
}

export async function tag(text: string, change: { add: string[] } | { remove: string[] }, options: HomeOptions): Promise<void> {
  const datasetId = id32(text, 'dataset');
  const { name, tags } = await withMember(options, async (call) => {
    await call('dataset.tag', { datasetIds: [datasetId], ...change });
    return call('dataset.get', { datasetId });
  });
  addResult('dataset tag', { datasetId, tags });
  print(tags.length === 0 ? `"${name}" has no tags.` : `The tags of "${name}" are: ${tags.join(', ')}`);
}

export async function archive(text: string, archived: boolean, options: HomeOptions): Promise<void> {
  const datasetId = id32(text, 'dataset');
  await withMember(options, (call) => call('dataset.archive', { datasetId, archived }));
  addResult('dataset archive', { datasetId, archived });
  if (!archived) return print('The dataset is in the list again.');
  print(
    "The dataset, its versions and its parts are hidden from your list, and are not suggested for buyers' requests. Offers and catalogue entries stay.",
  );
  print(`To see it, run: ${command('dataset list --archived', options.home)}`);
}

interface DeleteOptions extends HomeOptions {
  readonly withParts?: true;
  readonly allVersions?: true;
  readonly onlyVersion?: true;
}

/**
 * Revokes a dataset's offers, and deletes it from the home and the storage nodes. Succeeds even if a storage node has not confirmed yet.
 * Fails if the offers could not be revoked or the nodes could not be asked.
 */
export async function deleteDataset(text: string, options: DeleteOptions): Promise<void> {
  const datasetId = id32(text, 'dataset');
  const versions = (options.allVersions && 'all') ?? (options.onlyVersion && 'only');
  const { deletion, kept } = await withMember(options, async (call) => {
    const deletion = await call('dataset.delete', { datasetId, withParts: options.withParts === true, ...(versions && { versions }) });
    return { deletion, kept: await keptFields(call, deletion) };
  });
  const all = [deletion, ...deletion.parts];
  addResult('dataset delete', { ...deletion, ...kept });
  const mayStayOnOffer = deletion.keptParts !== undefined || deletion.keptVersions !== undefined;
  for (const each of all) {
    const done = each.nodes.length === 0 || mayStayOnOffer ? '' : ' It has no open offer.';
    if (each.obstacle === null || each.nodes.length > 0) print(`"${each.name}" is deleted from this home.${done}`, ...nodeLines(each));
    else print(`The deletion of "${each.name}" has begun, but is not finished. Open offers may still be bought.`);
  }
  print(...keptLines(deletion), ...continuationLines(all, options.home));
  const blockingError = all.find((each) => each.obstacle !== null)?.obstacle;
  if (blockingError) throw errorOf(blockingError);
}

export function discard(text: string, options: HomeOptions): Promise<void> {
  const datasetId = id32(text, 'dataset');
  return withMember(options, async (call) => {
    const kept = await call('dataset.remove', { datasetId });
    addResult('dataset discard', { datasetId, removed: true, ...kept, ...(await keptFields(call, kept)) });
    print('The dataset was removed from this home.', ...keptLines(kept));
  });
}

async function keptFields(call: Call, { keptParts = [] }: KeptView) {
  const keptOffers = [];
  for (const part of keptParts)
    for (const { offerId, datasetId, member: buyer } of (await call('dataset.holders', { datasetId: part.datasetId })).onOffer)
      if (offerId !== null && datasetId === part.datasetId)
        keptOffers.push({ offerId, datasetId: (await call('offer.get', { offerId })).datasetId, buyer });
  return { keptParts, keptOffers };
}

function keptLines({ keptVersions = [], keptParts = [] }: KeptView): string[] {
  const lines = [
    ...keptVersions.map(({ datasetId, number }) => `  ${datasetId}  version ${number}`),
    ...keptParts.map(({ datasetId, name }) => `  ${datasetId}  part: ${name}`),
  ];
  return lines.length === 0 ? [] : ['These datasets are kept, with their offers, listings and shares:', ...lines];
}
