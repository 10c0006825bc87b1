/**
 * Decides whether a storage node has room for a message (docs/spec/channels.md, "Room").
 * Every limit is charged to the sender. The recipient has none, so one sender cannot keep another's messages from reaching it.
 */
import { AppError } from '../../../base/app-error.ts';
import type { NodeContext } from '../../../trade/storage-node/extension.ts';
import { PIECE_BYTES, slotKey, WAITING_MESSAGES_MAX } from '../rules/slots.ts';
import { type ChannelSlot, SLOT_OVERHEAD_BYTES, type SlotStore } from './slot-store.ts';

export interface SlotLimits {
  readonly totalSlotsMax: number;
  /** How many slots of each kind one sender may have for one recipient. */
  readonly pairSlotsMax: number;
}

export interface SlotRoom extends Pick<NodeContext, 'disk' | 'usage'> {
  readonly slots: SlotStore;
  readonly limits: SlotLimits;
}

/** A channel needs one acknowledgement and at most one status message. Further ones are left from earlier shares, so the oldest goes. */
const REPORTS_MAX = 4;
/** A sender's acknowledgements or status messages may take this much even if it has used up its quota or its share of the disk. */
const REPORT_BYTES_FREE = 4 * 2 ** 20;

/**
 * Stores one piece of a message, if the rest of the message fits. A piece that has already arrived changes nothing.
 * @throws AppError `SLOTS_FULL`, `PROXY_QUOTA_EXCEEDED`, `PROXY_STORAGE_FULL`, `PROXY_UPLOAD_OFFSET`, `PROXY_UPLOAD_DIGEST_MISMATCH`
 */
export function acceptPiece(room: SlotRoom, slot: ChannelSlot, position: number, content: Uint8Array, nowMs: number): void {
  const { slots } = room;
  const stored = slots.find(slotKey(slot));
  const isSame = stored?.tag === slot.tag && stored.bytes === slot.bytes && stored.offerId === slot.offerId;
  const received = isSame ? stored.received : 0;
  const offset = position * PIECE_BYTES;
  if (offset > received || offset >= slot.bytes || content.length !== Math.min(PIECE_BYTES, slot.bytes - offset)) throw misplacedPiece();
  if (offset < received) return;

  const siblings = slots.siblingsOf(slot);
  if (slot.kind === 'data' && siblings.length >= WAITING_MESSAGES_MAX) throw tooManyMessages();
  if (stored === undefined) requireFreeSlot(room, slot);
  requireBytes(room, slot, stored === undefined ? slot.bytes + SLOT_OVERHEAD_BYTES : slot.bytes - stored.received);
  slots.addPiece(slot, position, content, nowMs);
  if (slot.kind !== 'data') for (const old of siblings.slice(0, 1 - REPORTS_MAX)) slots.remove(old, null);
}

function requireFreeSlot({ usage, slots, limits }: SlotRoom, slot: ChannelSlot): void {
  if (slots.countBetween(slot) >= limits.pairSlotsMax) throw tooManyMessages();
  const capacity = limits.totalSlotsMax;
  const held = () => slots.usageOf(slot.sender).slots;
  usage.requireFairItem({ resource: 'slots', capacity, free: capacity - slots.totals().slots, owner: slot.sender, held });
}

function requireBytes({ slots, disk, usage }: SlotRoom, { kind, sender }: ChannelSlot, growth: number): void {
  if (growth <= 0) return;
  const isFree = kind !== 'data' && slots.usageOf(sender, kind).bytes + growth <= REPORT_BYTES_FREE;
  disk.requireRoom(isFree ? null : sender, growth);
  if (isFree) return;
  usage.requireQuota(sender, growth);
  usage.requireRoom(sender, growth);
}

function tooManyMessages(): AppError {
  return new AppError('SLOTS_FULL', {
    what: 'Too many of your messages are waiting for their recipient.',
    consequence: 'The message was not stored.',
    remedy: 'Ask the recipient to start Vouchsafe.',
  });
}

function misplacedPiece(): AppError {
  return new AppError('PROXY_UPLOAD_OFFSET', {
    what: 'A piece of the message has the wrong size, or does not follow the previous piece.',
    consequence: 'The message was not stored.',
    remedy: 'Try again.',
  });
}
