/** Calls the routes for slots at one storage node (docs/spec/channels.md). */
import type { SignedRequests } from '../../platform/rules/market/ports.ts';
import { type Slot, type SlotPage, slotKey, slotPageSchema } from './rules/slots.ts';

const messagePath = (slot: Slot) => `/v2/slots/${slotKey(slot)}/${slot.tag}`;

export async function putSlotPiece(node: SignedRequests, slot: Slot, index: number, piece: Uint8Array): Promise<void> {
  const path = `${messagePath(slot)}/${index}/${slot.bytes}/${slot.offerId}`;
  await node.request({ method: 'PUT', path, headers: { 'content-type': 'application/offset+octet-stream' }, body: piece });
}

export function getSlotPage(node: SignedRequests, cursor: string, signal?: AbortSignal): Promise<SlotPage> {
  return node.requestJson({ method: 'GET', path: `/v2/slot-changes/${cursor}`, signal }, slotPageSchema);
}

/** Returns null if the slot does not hold the message with this tag. */
export async function getSlotPiece(node: SignedRequests, slot: Slot, index: number): Promise<Uint8Array | null> {
  const response = await node.request({ method: 'GET', path: `${messagePath(slot)}/${index}` });
  return response.status === 204 ? null : response.body;
}

export async function deleteSlotAt(node: SignedRequests, slot: Slot): Promise<void> {
  await node.request({ method: 'DELETE', path: messagePath(slot) });
}
