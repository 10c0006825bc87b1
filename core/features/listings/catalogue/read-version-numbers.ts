/**
 * Asks the storage nodes for the newest version numbers of many listings at once.
 * A buyer with many feeds uses this to find out cheaply which listings their owners have changed.
 * The numbers are not signed, so they are only a hint: the caller must then read and verify those listings.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import {
  type CatalogueSources,
  catalogueSources,
  PROXY_READ_TIMEOUT_MS,
  readFromQuorum,
} from '../../../platform/member/home/storage-nodes.ts';
import type { CatalogueProxy } from '../../../platform/rules/market/ports.ts';
import { receivedBytes } from '../../../platform/system/link.ts';
import { responseTimeout } from '../../../platform/system/timeout.ts';
import { getListingVersions } from '../node-requests.ts';
import { VERSIONS_ASKED_MAX } from '../rules/version-numbers.ts';

type VersionNumbers = Map<Hex, number[]>;

export function readVersionNumbers(openHome: TradingHome, listingIds: readonly Hex[]): Promise<VersionNumbers> {
  return versionNumbersAt(catalogueSources(openHome, 0), listingIds);
}

/** Returns, for each listing, the version that each node reports. @throws AppError `CATALOGUE_UNREACHABLE` */
export async function versionNumbersAt(sources: CatalogueSources, listingIds: readonly Hex[]): Promise<VersionNumbers> {
  const timeout = responseTimeout(PROXY_READ_TIMEOUT_MS, receivedBytes);
  const inTime = (node: CatalogueProxy) =>
    numbersAt(node, listingIds, timeout).catch((error: unknown) => (timeout.aborted ? null : Promise.reject(error)));
  const answers = await readFromQuorum({ ...sources, retired: [] }, inTime);
  const complete = [...answers.values()].filter((numbers) => numbers.length === listingIds.length);
  return new Map(listingIds.map((listingId, index) => [listingId, complete.map((numbers) => numbers[index] as number)]));
}

/** Asks one node, in batches. */
async function numbersAt(node: CatalogueProxy, listingIds: readonly Hex[], signal: AbortSignal): Promise<number[]> {
  const numbers: number[] = [];
  for (let done = 0; done < listingIds.length; done += VERSIONS_ASKED_MAX)
    numbers.push(...(await getListingVersions(node, listingIds.slice(done, done + VERSIONS_ASKED_MAX), signal)));
  return numbers;
}
