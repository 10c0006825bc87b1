/**
 * Connects a member to the storage nodes (called proxies in the code) that keep the catalogue of datasets and the texts of terms of use.
 * Every node holds its own copy. A change is sent to all of them, and succeeds once a quorum has accepted it.
 */

import { AppError } from '../../../base/app-error.ts';
import { storageQuorum } from '../../../base/quorums.ts';
import { say } from '../../../base/sentence.ts';
import { requireUpgraded } from '../../network-file/upgraded.ts';
import type { Documents } from '../../rules/documents/documents.ts';
import type { CatalogueDeployment } from '../../rules/market/catalogue.ts';
import type { CatalogueProxy } from '../../rules/market/ports.ts';
import { failureToReport, resultsOf } from '../../rules/messages/service-ports.ts';
import { retiredProxies } from '../../rules/network/network-proxies.ts';
import type { TradingHome } from './ports.ts';
import { tradeTools } from './trade-tools.ts';

export interface CatalogueSources {
  readonly proxies: readonly CatalogueProxy[];
  /** The proxies of older markets. They may have entries that the current proxies lack, but a read succeeds without them. */
  readonly retired?: readonly CatalogueProxy[];
  /** The number of proxies that must accept each change to the catalogue. */
  readonly quorum: number;
  readonly deployment: CatalogueDeployment;
  readonly documents: Documents;
}

/** Time limit for reading from one proxy, which could be slow on purpose. */
export const PROXY_READ_TIMEOUT_MS = 60_000;

/** @throws AppError `NETWORK_NOT_UPGRADED` */
export function catalogueSources(openHome: TradingHome, pseudonymIndex: number): CatalogueSources {
  requireUpgraded(openHome);
  const { deployment, documents } = tradeTools(openHome);
  const keys = openHome.keysOf(pseudonymIndex);
  const retired = openHome.proxies(keys, retiredProxies(openHome.network));
  return { deployment, documents, proxies: openHome.proxies(keys), retired, quorum: storageQuorum(deployment.market.threshold) };
}

/** Sends a change to all proxies. Returns an error if fewer than `quorum` proxies accept the change. */
export async function sendToProxies(
  { proxies, quorum }: CatalogueSources,
  send: (proxy: CatalogueProxy) => Promise<void>,
): Promise<AppError | undefined> {
  const failures: AppError[] = [];
  for await (const response of resultsOf(proxies, send, (accepted) => accepted >= quorum))
    if ('failure' in response) failures.push(response.failure);
  return proxies.length - failures.length >= quorum ? undefined : failureToReport(failures);
}

/** Returns a signature check that skips the items in `verified` or `before`. It adds each valid item to `verified`. */
export function cachingVerifier<Item>(verify: (item: Item) => boolean, verified: Set<string>, before?: ReadonlySet<string>) {
  return (item: Item): boolean => {
    const text = JSON.stringify(item);
    if (!verified.has(text) && (before?.has(text) || verify(item))) verified.add(text);
    return verified.has(text);
  };
}

/** Returns each proxy's items. `read` returns null for a proxy that lies or is too slow. @throws AppError `CATALOGUE_UNREACHABLE` */
export async function readFromQuorum<Item>(
  { proxies, retired = [], quorum }: CatalogueSources,
  read: (proxy: CatalogueProxy) => Promise<Item[] | null>,
): Promise<Map<CatalogueProxy, Item[]>> {
  const all = [...proxies, ...retired];
  const held = new Map<CatalogueProxy, Item[]>();
  const answered = () => proxies.filter((proxy) => held.has(proxy)).length;
  // A change may have reached only `quorum` proxies. If that many fail to answer, the reader could miss it.
  const hasQuorum = () => answered() > proxies.length - quorum;
  let cause: AppError | undefined;
  for await (const response of resultsOf(all, read, hasQuorum)) {
    if ('failure' in response) cause = response.failure;
    else if (response.value !== null) held.set(all[response.position] as CatalogueProxy, response.value);
  }
  if (hasQuorum()) return held;

  const what = say`Too few storage nodes sent their copy of the catalogue: ${answered()} of ${proxies.length}.`;
  const remedy = cause?.sentences.remedy ?? say`Try again later. If the problem persists, tell the operator of the network.`;
  throw new AppError('CATALOGUE_UNREACHABLE', { what, consequence: 'Nothing was changed.', remedy }, { cause });
}
