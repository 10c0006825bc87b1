/**
 * A storage node keeps each message of a channel in a *slot*, until the recipient has taken it (docs/spec/channels.md#slots).
 * This file has the formats and limits that nodes and members share.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { concatBytes, type Hex, toHex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { saleFragmentSchema } from '../../../platform/rules/market/messages.ts';
import { SLOT_NAME_BYTES } from './channel.ts';

export const PIECE_BYTES = 2 ** 20;
export const MESSAGE_BYTES_MAX = 256 * PIECE_BYTES;
/** How many data messages of one machine may wait at a storage node. */
export const WAITING_MESSAGES_MAX = 48;
export const SLOT_LIFETIME_MS = 35 * DAY_MS;
/** How many slots a storage node keeps for all members together. */
export const NODE_SLOTS_MAX = 250_000;
export const PAGE_SLOTS = 1000;

/** The sender is part of a slot's address, so nobody can replace another member's message. */
export const slotAddressSchema = z.object({
  kind: z.enum(['data', 'acknowledgement', 'status']),
  name: hexOfLength(SLOT_NAME_BYTES),
  sender: hexOfLength(20),
  recipient: hexOfLength(20),
});
export type SlotAddress = z.infer<typeof slotAddressSchema>;

export const slotSchema = slotAddressSchema
  .extend({ offerId: saleFragmentSchema.shape.offerId, bytes: z.int().min(1).max(MESSAGE_BYTES_MAX), tag: hexOfLength(32) })
  .refine(({ kind, bytes }) => kind === 'data' || bytes <= PIECE_BYTES, 'only a data message may have several pieces');
export type Slot = z.infer<typeof slotSchema>;

/** A slot, with the numbers of the storage nodes that hold this very message. */
export type ListedSlot = Slot & { readonly nodes: readonly number[] };

/** The changes of a pseudonym's slots since a cursor. If `isReset`, the reader must first forget the slots that it knows. */
export const slotPageSchema = z.object({
  version: z.literal(2),
  isReset: z.boolean(),
  slots: z.array(slotSchema).max(PAGE_SLOTS),
  /** The keys of the slots that are gone. */
  removed: z.array(z.string().max(200)).max(PAGE_SLOTS),
  cursor: z.string().regex(/^[0-9a-z-]{1,64}$/),
  hasMore: z.boolean(),
});
export type SlotPage = z.infer<typeof slotPageSchema>;
export const FIRST_CURSOR = 'first';

/** Identifies a slot, and is also its path at a storage node. */
export const slotKey = ({ kind, sender, recipient, name }: SlotAddress) => `${kind}/${sender}/${recipient}/${name}`;

export const pieceCount = (bytes: number) => Math.ceil(bytes / PIECE_BYTES);

/** Returns views of a message's pieces, without copying them. */
export function piecesOf(message: Uint8Array): Uint8Array[] {
  return Array.from({ length: pieceCount(message.length) }, (_, index) => message.subarray(index * PIECE_BYTES, (index + 1) * PIECE_BYTES));
}

export const tagOfHashes = (pieceHashes: readonly Uint8Array[]): Hex => toHex(sha256(concatBytes(...pieceHashes)));

/** Hashes a message piece by piece, so a storage node can check the tag without reading the earlier pieces again. */
export const slotTag = (message: Uint8Array): Hex => tagOfHashes(piecesOf(message).map((piece) => sha256(piece)));

/** Orders slots so that their senders take turns. A sender with many messages then delays nobody else. */
export function inFairOrder<Item extends SlotAddress>(slots: Iterable<Item>): Item[] {
  const counts = new Map<Hex, number>();
  const rounds: Item[][] = [];
  for (const slot of slots) {
    const round = counts.get(slot.sender) ?? 0;
    counts.set(slot.sender, round + 1);
    rounds[round] ??= [];
    rounds[round].push(slot);
  }
  return rounds.flat();
}
