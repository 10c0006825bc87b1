/** Answers main's calls about the copies that the delegate sells. Windows know only the profile's datasets, so ids are translated here. */
import type { AboutView } from '../../../core/operations/shapes.ts';
import type { OperationName } from '../../../core/operations/table.ts';
import type { CallContext, Handlers } from '../../../core/services/hosting/link.ts';
import type { LocalHome } from '../../../core/services/member/home/ports.ts';
import type { ReopeningProgram } from '../../../core/services/member/program/reopening-program.ts';
import {
  copyOf,
  deleteCopies,
  heldCopies,
  reportCopies,
  salePrices,
  takeCopy,
} from '../../../core/services/member/selling/copies/delegate-copies.ts';
import { copyGrant, datasetIds } from '../../../core/services/member/selling/copies/messages.ts';
import type { Call } from '../../../core/services/member/work/member.ts';
import { outletHandlers } from '../outlet-handlers.ts';

/** The operations of a vault that main also sends to the delegate. */
export const listingNames: readonly OperationName[] = [
  'listing.suggest',
  'listing.add',
  'listing.end',
  'listing.mine',
  'listing.approve',
  'listing.deposits',
  'listing.limitDeposits',
];

const inHome = <Result>(kept: ReopeningProgram, work: (home: LocalHome) => Promise<Result>) =>
  kept.use(({ member }) => work(member.participant));

async function sourcesIn(kept: ReopeningProgram): Promise<ReadonlyMap<string, string>> {
  return new Map((await inHome(kept, heldCopies)).map(({ datasetId, sourceId }) => [datasetId, sourceId]));
}

/** Returns a `call` whose listings and shares name the profile's datasets. */
export function withProfileIds(kept: ReopeningProgram, call: Call): Call {
  return async (name, request, caller) => {
    if (!name.startsWith('listing.') && !name.startsWith('share.')) return call(name, request, caller);
    const { datasetId } = request as { readonly datasetId?: string };
    const copyId = datasetId && (await inHome(kept, (home) => copyOf(home, datasetId)));
    const response = await call(name, copyId ? { ...request, datasetId: copyId } : request, caller);
    return translated(response, await sourcesIn(kept)) as typeof response;
  };
}

/** `response` is a view, a list of views, or a page. */
function translated(response: unknown, sources: ReadonlyMap<unknown, string>): unknown {
  if (typeof response !== 'object' || response === null) return response;
  if (Array.isArray(response)) return response.map((view) => translated(view, sources));
  if ('items' in response) return { ...response, items: translated(response.items, sources) };
  return 'datasetId' in response ? { ...response, datasetId: sources.get(response.datasetId) ?? response.datasetId } : response;
}

/** Returns what a window opens for a notice about one of the delegate's datasets. It cannot open a feed's period. */
export async function aboutInProfile(kept: ReopeningProgram, about: AboutView): Promise<AboutView> {
  const id = (await sourcesIn(kept)).get(about.id);
  return id === undefined ? { ...about, kind: 'membership' } : { ...about, id };
}

export function copyHandlers(kept: ReopeningProgram, call: Call): Handlers {
  return {
    ...outletHandlers((work) => kept.use(({ member }) => work(member))),
    takeCopy: (grant: unknown) => inHome(kept, (home) => takeCopy(home, copyGrant.parse(grant))),
    reportCopies: () => inHome(kept, reportCopies),
    salePrices: () => inHome(kept, salePrices),
    deleteCopies: (sourceIds: unknown) => kept.use(({ member }) => deleteCopies(member, datasetIds.parse(sourceIds))),
    finishDeletions: async (copyIds: unknown, { signal }: CallContext) => {
      for (const datasetId of datasetIds.parse(copyIds)) await call('dataset.delete', { datasetId }, { signal });
      return {};
    },
    copyDeletions: async () => translated((await call('deletion.list', {})).items, await sourcesIn(kept)),
  };
}
