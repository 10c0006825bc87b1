/**
 * Handles the main process's calls about dataset copies in a delegate.
 * The delegate is a profile's background process, and gets copies of datasets so it can sell them while the app is locked.
 * Each copy has its own id, but the window knows only the originals, so this module translates between the two ids.
 */

import type { CallContext, Handlers } from '../../../core/platform/hosting/link.ts';
import type { LocalHome } from '../../../core/platform/member/home/ports.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import type { AboutView } from '../../../core/platform/operations/shapes.ts';
import type { OperationName } from '../../../core/platform/operations/table.ts';
import {
  copyOf,
  deleteCopies,
  heldCopies,
  reportCopies,
  salePrices,
  suspendCopies,
  takeCopy,
} from '../../../core/program/copies/delegate-copies.ts';
import { copyGrant, datasetIds } from '../../../core/program/copies/messages.ts';
import type { ReopeningProgram } from '../../../core/program/member/reopening-program.ts';

/**
 * The operations on listings, which are datasets with a price. They normally run in the vault, the process with the profile's keys, but the
 * main process also sends them to the delegate for copied datasets.
 */
export const listingNames: readonly OperationName[] = [
  'listing.suggest',
  'listing.suggestTests',
  'listing.add',
  'listing.end',
  'listing.mine',
  'listing.approve',
  'listing.deposits',
  'listing.limitDeposits',
  'dataset.holders',
];

/** Runs `work` with the delegate's open home, the encrypted folder of its keys and data. */
const inHome = <Result>(program: ReopeningProgram, work: (home: LocalHome) => Promise<Result>) =>
  program.use(({ member }) => work(member.openHome));

async function originalIdsByCopy(program: ReopeningProgram): Promise<ReadonlyMap<string, string>> {
  return new Map((await inHome(program, heldCopies)).map(({ datasetId, sourceId }) => [datasetId, sourceId]));
}

/**
 * Wraps `call`, so requests and responses about listings and shares use the ids of the original datasets instead of those of the copies.
 */
export function withProfileIds(program: ReopeningProgram, call: Call): Call {
  return async (name, request, caller) => {
    if (!listingNames.includes(name) && !name.startsWith('share.')) return call(name, request, caller);
    const { datasetId } = request as { readonly datasetId?: string };
    const copyId = datasetId && (await inHome(program, (home) => copyOf(home, datasetId)));
    const response = await call(name, copyId ? { ...request, datasetId: copyId } : request, caller);
    return withOriginalIds(response, await originalIdsByCopy(program)) as typeof response;
  };
}

/** Replaces the ids of copies with the ids of their originals. `response` is one item, an array of items, or a page of items. */
function withOriginalIds(response: unknown, originalIds: ReadonlyMap<unknown, string>): unknown {
  if (typeof response !== 'object' || response === null) return response;
  if (Array.isArray(response)) return response.map((view) => withOriginalIds(view, originalIds));
  if ('items' in response) return { ...response, items: withOriginalIds(response.items, originalIds) };
  return 'datasetId' in response ? { ...response, datasetId: originalIds.get(response.datasetId) ?? response.datasetId } : response;
}

/**
 * Returns the item that the window opens for a notification about one of the delegate's datasets. For a copy, that is the original.
 * The delegate also makes a dataset for each period of readings that it sends.
 * The window cannot open those, so their notifications get the general kind `membership`.
 */
export async function aboutInProfile(program: ReopeningProgram, about: AboutView): Promise<AboutView> {
  const id = (await originalIdsByCopy(program)).get(about.id);
  return id === undefined ? { ...about, kind: 'membership' } : { ...about, id };
}

export function copyHandlers(program: ReopeningProgram, call: Call): Handlers {
  return {
    takeCopy: (grant: unknown) => inHome(program, (home) => takeCopy(home, copyGrant.parse(grant))),
    reportCopies: () => inHome(program, reportCopies),
    salePrices: () => inHome(program, salePrices),
    suspendCopies: (sourceIds: unknown) => program.use(({ member }) => suspendCopies(member, datasetIds.parse(sourceIds))),
    deleteCopies: (sourceIds: unknown) => program.use(({ member }) => deleteCopies(member, datasetIds.parse(sourceIds))),
    finishDeletions: async (copyIds: unknown, { signal }: CallContext) => {
      for (const datasetId of datasetIds.parse(copyIds)) await call('dataset.delete', { datasetId }, { signal });
    },
    copyDeletions: async () => withOriginalIds((await call('deletion.list', {})).items, await originalIdsByCopy(program)),
  };
}
