/** Routes each operation to the module that handles it. A module is loaded at its first use, so a command loads only what it calls. */
import { once } from '../../base/once.ts';
import { deletionOperations } from '../../operations/deletions.ts';
import { type OperationName, operations } from '../../operations/table.ts';
import type { WatchedFiles } from './handlers/watched-folder.ts';
import type { Handlers, Member } from './member.ts';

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
      async () => (await import('./handlers/datasets.ts')).datasetHandlers(member, await watched()),
      deletions,
    ),
    ...route(['watch.'], async () => (await watched()).handlers),
    ...route(deletions, async () => (await import('./deletion/handlers.ts')).deletionHandlers(member)),
    ...route(['requirement.'], async () => (await import('./handlers/request-handlers.ts')).requestHandlers(member), [
      'requirement.offers',
      'requirement.reclaim',
    ]),
    ...route(['offer.', 'requirement.offers', 'market.stated'], async () => (await import('./handlers/offers.ts')).offerHandlers(member)),
    ...route(['purchase.'], async () => (await import('./handlers/purchases.ts')).purchaseHandlers(member)),
    ...route(['received.', 'market.origin'], async () => (await import('./handlers/received.ts')).receivedHandlers(member), deletions),
    ...route(['catalogue.', 'terms.', 'market.requests', 'market.prices', 'market.pastTrades'], async () =>
      (await import('./handlers/catalogue.ts')).catalogueHandlers(member),
    ),
    ...route(['activity.', 'person.', 'outbox.'], async () => (await import('./handlers/history.ts')).historyHandlers(member)),
    ...route(['identity.'], async () => (await import('./handlers/identity.ts')).identityHandlers(member)),
    ...route(['network.', 'ceremony.'], async () => (await import('./handlers/network.ts')).networkHandlers(member)),
    ...route(['fees.'], async () => (await import('./handlers/fees.ts')).feeHandlers(member)),
    ...route(['statement.'], async () => (await import('./handlers/statements.ts')).statementHandlers(member)),
  };
  return { handlers, loadAll: () => Promise.all(loaders.map((load) => load())) };
}
