/**
 * Exports everything that a buyer has bought for one request as a single table. Several owners can answer the same request, so each row
 * names its seller. Purchases that cannot be included, for example because they were refunded or deleted, are reported with the reason.
 */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type LocalizedText, listed, type Sentence, say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { privateNames } from '../../../features/listings/partners/partner-names.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { type Caller, watchFor } from '../../../platform/member/work/progress.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { transferOf } from '../../../platform/rules/workflows/watch.ts';
import { provedPositions } from '../../../trade/buyer/origin.ts';
import { requirePublishedRequest } from '../../../trade/market/requests/published-requests.ts';
import type { OfferView } from '../../../trade/operations/offers.ts';
import type { leftOutReasons } from '../../../trade/operations/purchases.ts';
import { originOf } from '../../received/origin.ts';
import { type JoinedPurchase, writeJoinedNote } from '../../received/origin-note.ts';
import { listedTrades } from './offer-list.ts';

type ReceivedPurchase = Omit<JoinedPurchase, 'seller'>;
type Reason = (typeof leftOutReasons)[number];

const leftOutText: Record<Reason, (offerId: string) => Sentence> = {
  refunded: (offerId) => say`Offer ${offerId} is left out, because its price was refunded.`,
  disputed: (offerId) => say`Offer ${offerId} is left out, because its data failed the check on this computer.`,
  'not-received': (offerId) => say`Offer ${offerId} is left out, because its data has not been received yet.`,
  deleted: (offerId) => say`Offer ${offerId} is left out, because its data is no longer on this computer.`,
  'columns-unknown': (offerId) =>
    say`Offer ${offerId} is left out, because it does not say which columns answer your request. Save it alone.`,
};
/** The most purchases that an error names. */
const NAMED_MAX = 3;

/**
 * Writes the table and, if asked, a note about the data's origin. Works offline.
 * @throws AppError `PURCHASE_NOT_RECEIVED`, `EXPORT_NOT_POSSIBLE`, `FILE_*`
 */
export async function exportPurchases(
  member: MemberContext,
  { requestId, path, format, note, keepsExisting = false }: RequestOf<'requirement.export'>,
  caller: Caller,
): Promise<ResponseOf<'requirement.export'>> {
  const { openHome, host } = member;
  const { purchases, leftOut } = await selectPurchases(member, requestId as Hex, caller.signal);
  const missing = leftOut.map(({ text }) => text);
  if (purchases[0] === undefined) throw nothingToSave(missing);
  const tables = await openHome.tables;
  const { bytes, description, notes } = await tables.exportJoined(
    purchases[0].origin.requirement,
    purchases.map(({ offerId, seller, positions }) => ({ offerId, seller, positions })),
    { path, format, replaces: !keepsExisting },
    transferOf(openHome, watchFor(caller, 'copy')),
  );
  if (note !== undefined) {
    const localization = { spoken: (message: LocalizedText) => host.translate(message, note.language), conditions: note.conditions };
    await writeJoinedNote(openHome, purchases, { path, notes: [...missing, ...notes] }, localization);
  }

  const views = purchases.map(({ offerId, seller, origin: { owner, confirmed, extent, stated } }) => ({
    offerId,
    owner,
    ownerName: confirmed?.name ?? null,
    seller,
    rows: extent.rows,
    terms: stated.terms,
  }));
  return { path, bytes, description, notes: [...notes], purchases: views, leftOut };
}

/** Returns the purchases for the table in the order of their arrival, and the others with their reasons. */
async function selectPurchases(member: MemberContext, requestId: Hex, signal: AbortSignal) {
  const found: ReceivedPurchase[] = [];
  const leftOut: { offerId: string; reason: Reason; text: Sentence }[] = [];
  for (const { view } of (await listedTrades(member, { side: 'consumer', requestId }, {})).entries) {
    signal.throwIfAborted();
    if (!isBought(view)) continue;
    const { offerId } = view;
    const purchase = reasonToLeaveOut(view) ?? (await receivedPurchase(member, offerId, requestId, signal));
    if (typeof purchase === 'string') leftOut.push({ offerId, reason: purchase, text: leftOutText[purchase](offerId) });
    else found.push(purchase);
  }

  found.sort((left, right) => left.origin.receivedAtMs - right.origin.receivedAtMs || left.offerId.localeCompare(right.offerId));
  const owners = found.map(({ origin }) => origin.owner);
  const sellers = sellerNames(owners, await privateNames(member.openHome));
  return { purchases: found.map((each) => ({ ...each, seller: sellers.get(each.origin.owner) as string })), leftOut };
}

/** Whether the member has bought this offer. Offline, the local record of the purchase (`workState`) decides. */
function isBought({ outcome, chainState, workState }: OfferView): boolean {
  if (outcome !== null) return outcome !== 'unsold';
  return chainState === 'sold' || (workState !== null && workState !== 'found' && workState !== 'fetched');
}

function reasonToLeaveOut({ outcome, workState, received, record }: OfferView): Reason | null {
  if (outcome === 'at-fault' || outcome === 'no-verdict') return 'refunded';
  if (workState === 'refused' && (outcome === null || !received)) return 'disputed';
  // `received` alone is not enough: in the state `opened`, the data's folder exists, but the data is not yet checked against its preview.
  if (received && workState !== 'opened') return null;
  if (record?.received) return 'deleted';
  return workState === 'ended' ? 'disputed' : 'not-received';
}

async function receivedPurchase(
  { openHome }: MemberContext,
  offerId: string,
  requestId: Hex,
  signal: AbortSignal,
): Promise<ReceivedPurchase | Reason> {
  const positions = await provedPositions(openHome, offerId, (await requirePublishedRequest(openHome, requestId)).requirement);
  const origin = await originOf(openHome, offerId, { signal });
  return positions === null || origin === null ? 'columns-unknown' : { offerId, positions, origin };
}

/** Labels each seller with the name that the buyer gave it, or otherwise with its address. Sellers whose names look alike get both. */
export function sellerNames(owners: readonly Hex[], names: ReadonlyMap<Hex, string>): Map<Hex, string> {
  const nameOf = (owner: Hex) => names.get(owner)?.trim() || owner;
  const alike = Map.groupBy(new Set(owners), (owner) => visibleLine(nameOf(owner)).normalize().toLowerCase());
  const sellers = new Map<Hex, string>();
  for (const group of alike.values())
    for (const owner of group) sellers.set(owner, group.length > 1 ? `${nameOf(owner)} (${owner})` : nameOf(owner));
  return sellers;
}

function nothingToSave(missing: readonly Sentence[]): AppError {
  return new AppError('PURCHASE_NOT_RECEIVED', {
    what:
      missing.length === 0
        ? 'You have bought nothing for this request.'
        : say`No purchase of this request can be saved. ${listed(missing.slice(0, NAMED_MAX), ' ')}`,
    consequence: 'No file was written.',
    remedy: 'Buy an offer for this request and receive its data. Then try again.',
  });
}
