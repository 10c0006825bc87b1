/**
 * Moves a waiting order to the network's newest market contract.
 * Each market has its own list of storage nodes, so an order on an older market may not be deliverable after some of them are retired.
 * This file detects that case, and drafts the replacement request, called the successor. A request without a key gets one too.
 */

import { type Hex, toHex } from '../../../base/bytes.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { draftRequest, requestDocument } from '../../../trade/rules/request-workflow.ts';
import { readListing } from '../catalogue/read-listings.ts';
import { claimFor } from '../partners/accepted-invitations.ts';
import { linkOf } from '../rules/link.ts';
import { keepsVersion, withPublishedTests } from '../rules/listing.ts';
import { buildOrderRequirement } from '../rules/order.ts';
import { checkedOrder, termsFor } from './accepted-listing.ts';
import type { OrderRecord } from './record.ts';

/** Whether the market at `address` has a storage node that the newest market lacks. */
export function hasRetiredNodes({ markets, proxies }: Network, address: Hex): boolean {
  const current = new Set(proxies.map(({ signingKey }) => signingKey));
  return markets.some((market) => market.address === address && market.proxies.some(({ signingKey }) => !current.has(signingKey)));
}

/**
 * Stores the draft, and returns the change of the order's record.
 * Returns null if the listing has a new version, because the owner would not answer (rule O6).
 */
export async function draftSuccessor(
  openHome: OpenHome,
  record: OrderRecord,
  purpose: 'successor' | 'successor-with-key',
): Promise<Partial<OrderRecord> | null> {
  const { secret, requestId, deadline, pseudonymIndex, successors = [] } = record;
  const link = linkOf({ listingId: record.listing.listingId, secret });
  const { listing: newest } = await readListing(openHome, link);
  const { listing: published } = await readListing(openHome, link, record.listing.version);
  const listing = withPublishedTests(record.listing, published);
  if (newest.version !== listing.version && !keepsVersion(listing, newest)) return null;
  const keys = openHome.keysOf(pseudonymIndex);
  // The salt is derived instead of random, so every copy of the home drafts the same request, and the order is not duplicated.
  const salt = toHex(derived(keys.account.privateKey, purpose, requestId));
  const { address } = keys.account;
  const description = buildOrderRequirement({ listing, secret }, address, undefined, await claimFor(openHome, listing, keys.account));
  const order = await checkedOrder(openHome, listing, description);
  const draft = draftRequest(tradeTools(openHome), keys, order, termsFor(listing, deadline), salt);
  await openHome.documents.save(requestDocument(draft.requestId), draft);
  return { listing, successors: [...successors, draft.requestId] };
}
