/** Routes each operation to the module that handles it. A module is loaded at its first use, so a command loads only what it calls. */
import { once } from '../../../base/once.ts';
import { deletionOperations } from '../../../operations/deletions.ts';
import { type OperationName, operations } from '../../../operations/table.ts';
import type { WatchedFiles } from '../data/watched-folder/handlers.ts';
import type { Handlers, Member } from '../work/member.ts';

const operationNames = Object.keys(operations) as OperationName[];
const deletions = Object.keys(deletionOperations) as (keyof typeof deletionOperations)[];

export function lazyHandlers(member: Member, watched: () => Promise<WatchedFiles>) {
  const loaders: (() => Promise<unknown>)[] = [];

  /** Forwards the operations whose names begin with one of `prefixes`, apart from those in `except`. */
  function route<Prefix extends string, Except extends OperationName = never>(
    prefixes: readonly Prefix[],
    open: () => Promise<NoInfer<Omit<Handlers<Prefix>, Except>>>,
    except: readonly Except[] = [],
  ) {
    const load = once(open) as () => Promise<Handlers>;
    loaders.push(load);
    const names = operationNames.filter((name) => prefixes.some((prefix) => name.startsWith(prefix)) && !except.includes(name as Except));
    const forward = (name: OperationName) => async (request: never, context: never) => (await load())[name](request, context);
    return Object.fromEntries(names.map((name) => [name, forward(name)])) as unknown as Omit<Handlers<Prefix>, Except>;
  }

  const handlers = {
    ...route(
      ['dataset.', 'preset.'],
      async () => (await import('../data/datasets/handlers.ts')).datasetHandlers(member, await watched()),
      deletions,
    ),
    ...route(['watch.'], async () => (await watched()).handlers),
    ...route(deletions, async () => (await import('../selling/deletion/handlers.ts')).deletionHandlers(member)),
    ...route(['requirement.'], async () => (await import('../buying/requests/handlers.ts')).requestHandlers(member), [
      'requirement.offers',
      'requirement.reclaim',
    ]),
    ...route(['offer.', 'requirement.offers', 'market.stated'], async () =>
      (await import('../history/trades/handlers.ts')).offerHandlers(member),
    ),
    ...route(['purchase.'], async () => (await import('../buying/purchases/handlers.ts')).purchaseHandlers(member)),
    ...route(
      ['received.', 'market.origin'],
      async () => (await import('../buying/received/handlers.ts')).receivedHandlers(member),
      deletions,
    ),
    ...route(['catalogue.', 'terms.', 'market.requests', 'market.prices', 'market.pastTrades'], async () =>
      (await import('../market/catalogue/handlers.ts')).catalogueHandlers(member),
    ),
    ...route(['activity.', 'person.', 'outbox.'], async () => (await import('../history/activity/handlers.ts')).historyHandlers(member)),
    ...route(['identity.'], async () => (await import('../membership/identity/handlers.ts')).identityHandlers(member)),
    ...route(['network.', 'ceremony.'], async () => (await import('../membership/network/handlers.ts')).networkHandlers(member)),
    ...route(['fees.'], async () => (await import('../membership/fees/handlers.ts')).feeHandlers(member)),
    ...route(['statement.'], async () => (await import('../history/statements/handlers.ts')).statementHandlers(member)),
  };
  return { handlers, loadAll: () => Promise.all(loaders.map((load) => load())) };
}
