/**
 * Describes where received data came from, for the app and for the note that accompanies an exported file.
 * It combines the stored origin (core/trade/buyer/origin.ts) with the data itself, and works offline.
 */

import type { Sentence } from '../../base/sentence.ts';
import { type Extent, isSameExtent } from '../../dataset/table/extent.ts';
import { roundingNote } from '../../dataset/table/rounding.ts';
import type { Column } from '../../dataset/table/table.ts';
import { statedInSeal } from '../../features/listings/purchases/sealed-purchase.ts';
import { findMessage } from '../../features/subscriptions/purchases/stored-messages.ts';
import type { ArchivedMessage } from '../../platform/home/archive-messages.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import type { ConfirmedNameView } from '../../platform/operations/confirmed-names.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { outlierNotes } from '../../platform/rules/market/stated-outliers.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { askedColumns } from '../../proofs/conditions/as-requested.ts';
import { loadOrigin, nameOfPurchase, originDocument, provedPositions, type StoredOrigin } from '../../trade/buyer/origin.ts';
import { type KnownRequest, requestOfPurchase } from '../../trade/market/requests/published-requests.ts';
import { concealedIn } from '../../trade/rules/offer-description.ts';

export interface Origin extends StoredOrigin, KnownRequest {
  /** The name that the owner had at payment, or otherwise has now. */
  readonly confirmed: ConfirmedNameView | null;
  /** The row count and time period of the received data. */
  readonly extent: Extent;
  /** Whether the row count and the period of the received data match what the offer stated. Null if the offer did not state them. */
  readonly isAsStated: boolean | null;
  readonly isSealed: boolean;
  readonly columns: readonly Column[];
  /** The position of each requested column. Null if the offer described its columns wrongly, or cannot be read now. */
  readonly positions: readonly number[] | null;
}

/**
 * Returns the origin of received data.
 * Returns null for data that was bought on the first market, because it has no stored origin.
 */
export async function originOf(openHome: TradingHome, offerId: string, options: TransferOptions): Promise<Origin | null> {
  const message = findMessage(openHome, offerId);
  const stored = await (message ? originOfMessage(openHome, message, options) : openHome.documents.load(originDocument(offerId)));
  if (stored === undefined) return null;
  const { stated } = stored;
  const tables = await openHome.tables;
  const extent = await tables.receivedExtent(offerId, options);
  const { columns, seal } = await tables.received(offerId);
  const isSealed = seal !== undefined;
  // A sealed (end-to-end encrypted) offer states no row count or period.
  // The stored values come from the data itself, so comparing them would prove nothing.
  const isAsStated = isSealed ? null : stated.extent && isSameExtent(stated.extent, extent);
  const known = await requestOfPurchase(openHome, stored.requestId);
  const positions = message ? null : await whileOnline(() => provedPositions(openHome, offerId, known.requirement), null);
  const confirmed = await nameOfPurchase(openHome, message?.keyOfferId ?? offerId, stored.owner);
  return { ...stored, ...known, confirmed, extent, isAsStated, isSealed, columns, positions };
}

/** A data message has no stored origin. Its request is that of its key trade. */
async function originOfMessage(openHome: LocalHome, message: ArchivedMessage, options: TransferOptions): Promise<StoredOrigin | undefined> {
  const { offerId, keyOfferId, owner, terms, datasetId, arrivedMs } = message;
  const requestId = (await loadOrigin(openHome, keyOfferId))?.requestId;
  if (requestId === undefined || datasetId === null) return undefined;
  const stated = { terms, ...(await statedInSeal(openHome, offerId, options)) };
  return { version: 1, owner, requestId, datasetId, stated, receivedAtMs: arrivedMs };
}

/** What a buyer must know about the columns of received data. */
interface ColumnNotes {
  /** The reasons why the proof may not mean what the buyer requested. */
  readonly doubts: Sentence[];
  /** What the owner's import counted as missing. */
  readonly outliers: Sentence[];
  /** One sentence for each column that the owner's import rounded. */
  readonly rounding: Sentence[];
  /** The part of `rounding` that the offer did not state. */
  readonly concealed: Sentence[];
}

export function columnNotes({ requirement, positions, columns, stated }: Origin): ColumnNotes {
  const roundingNotesOf = (some: readonly Column[]) => some.flatMap((column) => roundingNote(column) ?? []);
  const outliers = outlierNotes(stated.outliers, (position) => columns[position]?.title);
  if (positions === null) return { doubts: [], outliers, rounding: roundingNotesOf(columns), concealed: [] };
  return {
    doubts: askedColumns({ requirement, positions }, columns).flatMap(({ doubt }) => doubt ?? []),
    outliers,
    rounding: roundingNotesOf(columns),
    concealed: roundingNotesOf(concealedIn(stated.rounding, positions, columns)),
  };
}
