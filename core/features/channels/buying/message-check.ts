/** Checks the size and the table of a data message against what the maker has agreed to (docs/spec/channels.md). */

import { assert } from '../../../base/assert.ts';
import { FIELD_ORDER } from '../../../dataset/constants.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { deliveryBound, fileBytesMax } from '../../periods/rules/size-bound.ts';
import { suppliedColumns } from '../../subscriptions/fleet-rules.ts';
import type { SubscriptionRecord } from '../../subscriptions/record.ts';
import { messageIdOf } from '../../subscriptions/rules/sent-periods.ts';
import type { OpenedTable } from '../message-table.ts';
import type { MessageRefusal } from '../rules/acknowledgement.ts';
import type { Channel } from '../rules/channel.ts';
import { type DataHeader, payloadKeyOf } from '../rules/data-message.ts';

export interface OpenedMessage {
  readonly channel: Channel;
  readonly header: DataHeader;
  readonly payload: Uint8Array;
}

/** The user never accepts the listing of an invited machine, so the fleet's template counts. */
function agreedShape({ fleet, listing }: SubscriptionRecord) {
  assert(listing.feed !== null, 'a subscription is for a feed');
  return fleet?.template ?? { cadence: listing.feed.cadence, columns: listing.columns };
}

/** Returns the size above which a message is not fetched. Its period is not known yet, but the margin covers a day of 25 hours. */
export function messageBytesMax(record: SubscriptionRecord): number {
  const bounds = [record.first, record.first + 1].map((period) => deliveryBound(agreedShape(record), period));
  return Math.max(...bounds.map(fileBytesMax));
}

/** Unpacks a message's table, or returns why it is refused. @throws AppError `DISK_*` */
export async function checkMessage(
  openHome: LocalHome,
  record: SubscriptionRecord,
  { channel, header, payload }: OpenedMessage,
  signal: AbortSignal,
): Promise<OpenedTable | MessageRefusal> {
  const { period, revision, datasetId, root } = header;
  if (datasetId === null) return payload.length === 0 ? { files: new Map(), bytes: 0 } : 'invalid';
  if (BigInt(datasetId) >= FIELD_ORDER) return 'invalid';
  const { listing, fleet, owner } = record;
  const { listingId, columns } = listing;
  const shape = agreedShape(record);
  const expected = {
    datasetId,
    datasetRoot: BigInt(root),
    asked: null,
    origin: { owner, sealedFor: { listingId, period } },
    bound: deliveryBound(shape, period),
    listingId,
    columns,
    period,
    range: periodRange(shape.cadence, period),
    supplied: fleet === undefined ? [] : suppliedColumns(fleet.template, listing),
  };
  const sealed = { payload, innerKey: payloadKeyOf(channel, datasetId) };
  return (await openHome.tables).openMessage(messageIdOf(channel, period, revision), sealed, expected, { signal });
}
