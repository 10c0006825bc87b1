/**
 * Builds the entries of a monthly statement, which lists a member's trades for settlement in real money.
 * The payments come from the local index of the chain. The operator and the members use the same code, so their statements match.
 */

import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { orderIn } from '../../features/listings/rules/order.ts';
import type { EntryView, SettlementView } from '../../network/operations/statements.ts';
import type { Entry } from '../../network/rules/settlement.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import type { IndexedPayment } from '../../platform/rules/chain/chain-index.ts';

const requestDescriptionSchema = z.object({
  title: z.string().catch(''),
  slots: z.array(z.object({ asks: z.string(), kind: z.string() })).catch([]),
});

export function entryViews(index: ChainIndex, entries: readonly Entry<IndexedPayment>[]): Promise<EntryView[]> {
  return index.read((tables) => {
    // Cache the descriptions by request, because all deliveries of a subscription share a few requests.
    const requests = new Map<Hex, Pick<EntryView, 'subject' | 'listingId'>>();
    return entries.map(({ payment: { atSeconds, offerId, requestId }, kind, other, wei, rate, money }) => {
      const request = requests.getOrInsertComputed(requestId, () => describeRequest(tables.request(requestId)?.words ?? '{}'));
      return { atSeconds, kind, other, rate, money, offerId: String(offerId), wei: String(wei), ...request };
    });
  });
}

function describeRequest(requestJson: string): Pick<EntryView, 'subject' | 'listingId'> {
  const { title = '', slots = [] } = requestDescriptionSchema.safeParse(tryParseJson(requestJson)).data ?? {};
  const subject = title.trim() || slots.flatMap(({ kind, asks }) => (kind === 'time' ? [] : asks)).join(', ');
  return { subject: visibleLine(subject.slice(0, 200)), listingId: orderIn(requestJson)?.listing ?? null };
}

/**
 * Returns the statement's number, which is derived from its trades and their amounts.
 * The operator and the member therefore get the same number, even after a restore, and a corrected statement gets a new one.
 */
export function statementNumberOf(month: string, currency: string | null, entries: readonly EntryView[]): string {
  const trades = entries.map(({ offerId, kind, wei, money }) => `${offerId} ${kind} ${wei} ${money}`).sort();
  const checksum = toHex(sha256(utf8(JSON.stringify([currency, trades]))));
  return `${month}-${checksum.slice(2, 10).toUpperCase()}`;
}

/** Returns the confirmed names of the pseudonyms with which one member has traded, or null if they have none. */
export function tradingName(entries: readonly Entry[], confirmed: SettlementView['confirmed']): string | null {
  const own = new Set<string>(entries.map((entry) => entry.own));
  const names = new Set(confirmed.filter(({ address }) => own.has(address)).map(({ name }) => name));
  return [...names].sort().join(', ').slice(0, 1000) || null;
}
