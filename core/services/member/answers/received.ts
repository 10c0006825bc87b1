/** Lists, checks and saves the data that a buyer has received. */

import { replacing } from '../../../adapters/system/atomic-file.ts';
import type { ReceivedView } from '../../../operations/purchases.ts';
import type { ResponseOf } from '../../../operations/table.ts';
import type { CallContext } from '../../hosting/link.ts';
import type { Member } from '../member.ts';
import { progressOf, whileOnline } from '../member.ts';
import { boughtOffers, checkBought, saveBought } from '../trade/buying.ts';
import { clipped, tableColumnView } from './column-view.ts';
import { isReceived, nobody, offerOnChain } from './offers.ts';

/** Lists received data, newest first. */
export async function boughtReceived(member: Member): Promise<ReceivedView[]> {
  const { participant } = member;
  const found: ReceivedView[] = [];
  for (const { offerId, requestId, datasetId, state } of await boughtOffers(participant)) {
    if (!isReceived(member, offerId)) continue;
    const { original, rows, columns } = await (await participant.tables).received(offerId);
    found.push({
      offerId,
      requestId,
      datasetId,
      fileName: clipped(original?.name ?? '', 255),
      fileBytes: original?.size ?? 0,
      fileSha256: original?.sha256 ?? `0x${'00'.repeat(32)}`,
      rows,
      columns: columns.map(tableColumnView),
      owner: (await whileOnline(() => offerOnChain(member, offerId), null))?.owner ?? nobody,
      state,
    });
  }
  return found.reverse();
}

/** Recomputes the hashes of received data, and compares each hash with the value on the chain. */
export async function boughtCheck(
  member: Member,
  offerId: string,
  { signal, onProgress }: CallContext,
): Promise<ResponseOf<'received.check'>> {
  const lines = await checkBought(member.participant, offerId, { signal, onTransfer: progressOf('check', onProgress) });
  return { checks: lines.map(({ what, local, chain }) => ({ what, local, chain, holds: local === chain })) };
}

/** Saves received data to `path`. An existing file at that path is replaced only when the copy is complete. */
export async function boughtSave(
  member: Member,
  offerId: string,
  path: string,
  { signal, onProgress }: CallContext,
): Promise<{ path: string }> {
  await replacing(path, (copy) => saveBought(member.participant, offerId, copy, { signal, onTransfer: progressOf('copy', onProgress) }));
  return { path };
}
