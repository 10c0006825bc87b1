/** Carries one computer's messages to and from the storage nodes' slots. It records them, and can withhold, lose, delay or repeat them. */
import { ok } from 'node:assert';
import { type Slot, slotSchema } from '../../../core/features/channels/rules/slots.ts';
import { deleteSlotAt } from '../../../core/features/channels/slot-requests.ts';
import type { SignedRequests } from '../../../core/platform/rules/market/ports.ts';

/** A lost message is stored and then deleted. A withheld one is only confirmed, so the slot keeps its earlier message. */
export type Fate = 'arrives' | 'withheld' | 'lost' | 'delayed' | 'repeated';

export interface Message {
  readonly slot: Slot;
  readonly bytes: Uint8Array;
}

const noContent = { status: 204, body: new Uint8Array() };

export class SlotLink {
  fateOf: (slot: Slot) => Fate = () => 'arrives';
  /** While this is set, each message is gone when the computer fetches it. */
  fetchesNothing = false;
  /** While this is set, the computer's letters are confirmed, but not stored. */
  withholdsLetters = false;
  /** The data messages that have left the computer and are not checked yet, by their tags. */
  readonly unchecked = new Map<string, Message>();
  /** The delayed messages and the copies of repeated ones, oldest first. */
  readonly underWay: { readonly slot: Slot; arrive(): Promise<void> }[] = [];
  /** Is called after each upload. */
  onUpload: (() => void) | undefined;

  attach<Client extends SignedRequests>(client: Client): Client {
    const send = client.request.bind(client);
    client.request = async (request) => {
      const { method, path, body: bytes } = request;
      if (!path.startsWith('/v2/slots/')) return send(request);
      if (method === 'GET' && this.fetchesNothing) return noContent;
      if (bytes === undefined) return send(request);

      const slot = uploadedSlot(path);
      ok(bytes.length === slot.bytes, 'a simulated message has one piece');
      if (slot.kind === 'data') this.unchecked.set(slot.tag, { slot, bytes });
      const fate = this.fateOf(slot);
      if (fate === 'withheld') return noContent;
      const response = await send(request);
      if (fate === 'lost' || fate === 'delayed') await deleteSlotAt(client, slot);
      if (fate === 'repeated' || fate === 'delayed') this.underWay.push({ slot, arrive: async () => void (await send(request)) });
      this.onUpload?.();
      return response;
    };
    const sendJson = client.sendJson.bind(client);
    client.sendJson = async (request) => (request.path === '/v2/letters' && this.withholdsLetters ? undefined : sendJson(request));
    return client;
  }
}

/** Reads the slot from the path that `putSlotPiece` requests. */
function uploadedSlot(path: string): Slot {
  const [kind, sender, recipient, name, tag, , bytes, offerId] = path.split('/').slice(3);
  return slotSchema.parse({ kind, sender, recipient, name, tag, bytes: Number(bytes), offerId });
}
