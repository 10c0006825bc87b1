/** Makes the storage nodes of this process dishonest: they keep a copy of each message, and can change, invent or withhold one. */
import { assert } from '../../../core/base/assert.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { type SlotAddress, slotTag } from '../../../core/features/channels/rules/slots.ts';
import { type ChannelSlot, SlotStore } from '../../../core/features/channels/storage-node/slot-store.ts';

interface SeenMessage {
  readonly store: SlotStore;
  readonly slot: ChannelSlot;
  readonly message: Uint8Array;
}

/** Handles only messages of one piece. */
export function dishonestHost() {
  const { addPiece, piece } = SlotStore.prototype;
  const seen: SeenMessage[] = [];
  const fetched = new Set<Hex>();
  const failing = new Map<Hex, Error>();
  const rules = { withholds: (_: ChannelSlot) => false };
  SlotStore.prototype.addPiece = function (slot, position, message, nowMs) {
    seen.push({ store: this, slot, message: Uint8Array.from(message) });
    if (!rules.withholds(slot)) addPiece.call(this, slot, position, message, nowMs);
  };
  SlotStore.prototype.piece = function (slot, position) {
    fetched.add(slot.tag);
    if (failing.has(slot.tag)) throw failing.get(slot.tag);
    return piece.call(this, slot, position);
  };
  const all = (kind: SlotAddress['kind']) => seen.filter(({ slot }) => slot.kind === kind);
  return {
    all,
    /** `withholds` chooses the messages that the nodes confirm, but never store. */
    rules,
    /** The tags of the messages that a member has asked for. */
    fetched,
    /** The errors with which downloads fail, by tag. */
    failing,
    last(kind: SlotAddress['kind']): SeenMessage {
      const last = all(kind).at(-1);
      assert(last !== undefined, 'such a message was sent');
      return last;
    },
    /** Puts a message in the place of a seen one, or beside it under another name. Returns its tag. */
    plant({ store, slot }: SeenMessage, message: Uint8Array, name = slot.name): Hex {
      const tag = slotTag(message);
      addPiece.call(store, { ...slot, name, tag, bytes: message.length }, 0, message, Date.now());
      return tag;
    },
    stop: () => Object.assign(SlotStore.prototype, { addPiece, piece }),
  };
}
