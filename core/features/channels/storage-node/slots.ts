/**
 * The routes with which customers and makers put, list, fetch and delete messages at a storage node (docs/spec/channels.md#slots).
 * Invariants: only a slot's sender and recipient learn anything about it. No route waits for a fresh block or writes to the log, because
 * the block or the log would show when a machine works.
 */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { requireSignedBody } from '../../../platform/hosting/request-authentication.ts';
import { bodyBytes } from '../../../platform/http/server/http-service.ts';
import type { NodeContext } from '../../../trade/storage-node/extension.ts';
import { orderIn } from '../../listings/rules/order.ts';
import { isSealedSale } from '../../listings/rules/share-rules.ts';
import { PIECE_BYTES, type Slot, slotAddressSchema, slotKey, slotSchema } from '../rules/slots.ts';
import { acceptPiece, type SlotRoom } from './slot-room.ts';
import type { ChannelSlot, StoredSlot } from './slot-store.ts';

type SlotOptions = SlotRoom & NonNullable<NodeContext['sales']> & Omit<NodeContext, 'limits'>;
type Route = { Params: Record<string, string> };

/** A revoked party may still list, fetch and delete its messages, so these routes need not ask the chain each time. */
const PARTY_AGE_MS = 2000;

const messagePath = '/v2/slots/:kind/:sender/:recipient/:name/:tag';
const decimal = z
  .string()
  .regex(/^\d{1,9}$/)
  .transform(Number);

export function addSlotRoutes(app: FastifyInstance, options: SlotOptions): void {
  const { slots, index, watch, authenticateAuthor } = options;
  const authenticateParty = (request: FastifyRequest) => index.reading(() => options.authenticateParty(request), { freshMs: PARTY_AGE_MS });
  const permitted = new WeakMap<FastifyRequest['raw'], ChannelSlot>();
  const onRequest = (request: FastifyRequest<Route>) =>
    index.reading(async () => {
      const { pseudonym } = await authenticateAuthor(request);
      const slot = fromPath(slotSchema, { ...request.params, bytes: fromPath(decimal, request.params.bytes) });
      const listingId = pseudonym === slot.sender ? await listingOfChannel(options, slot) : undefined;
      if (listingId === undefined) throw refused();
      permitted.set(request.raw, { ...slot, listingId });
    });
  app.put<Route>(`${messagePath}/:piece/:bytes/:offerId`, { bodyLimit: PIECE_BYTES, onRequest }, async (request, reply) => {
    requireSignedBody(request);
    const slot = permitted.get(request.raw) as ChannelSlot;
    acceptPiece(options, slot, fromPath(decimal, request.params.piece), bodyBytes(request), watch.trustedMs());
    await slots.shrink();
    return reply.code(204).send();
  });
  app.get<{ Params: { cursor: string } }>('/v2/slot-changes/:cursor', async (request) => {
    const { pseudonym } = await authenticateParty(request);
    return slots.page(pseudonym, request.params.cursor);
  });
  app.get<Route>(`${messagePath}/:piece`, async (request, reply) => {
    const { pseudonym } = await authenticateParty(request);
    const slot = requestedSlot(options, pseudonym, request);
    const piece = slot && slot.received === slot.bytes && slots.piece(slot, fromPath(decimal, request.params.piece));
    return piece ? reply.type('application/octet-stream').send(piece) : reply.code(204).send();
  });
  app.delete<Route>(messagePath, async (request, reply) => {
    const { pseudonym } = await authenticateParty(request);
    const slot = requestedSlot(options, pseudonym, request);
    if (slot !== undefined) slots.remove(slot, pseudonym);
    await slots.shrink();
    return reply.code(204).send();
  });
}

/** Returns the listing of the slot's offer, or undefined unless that offer lets the sender write this kind of message to the recipient. */
async function listingOfChannel({ trade }: SlotOptions, { kind, sender, recipient, offerId }: Slot): Promise<Hex | undefined> {
  const [owner, buyer] = kind === 'acknowledgement' ? [recipient, sender] : [sender, recipient];
  const offer = await trade.offer(BigInt(offerId));
  if (offer?.state !== 'paid' || offer.owner !== owner || offer.buyer !== buyer || !(await isSealedSale(trade, offer))) return undefined;
  const order = orderIn(await trade.requestDescription(offer.requestId));
  return order?.channel === undefined ? undefined : order.listing;
}

/** Refuses a stranger before it looks for the slot, so the answer does not show whether the slot exists. */
function requestedSlot({ slots }: SlotRoom, caller: Hex, { params }: FastifyRequest<Route>): StoredSlot | undefined {
  const address = fromPath(slotAddressSchema, params);
  if (caller !== address.sender && caller !== address.recipient) throw refused();
  const slot = slots.find(slotKey(address));
  return slot?.tag === params.tag ? slot : undefined;
}

function fromPath<Value>(schema: z.ZodType<Value>, value: unknown): Value {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new AppError('REQUEST_MALFORMED', {
    what: 'The address or the size of the message is invalid.',
    consequence: 'It was refused and changed nothing.',
    remedy: 'Send it with the Vouchsafe app or command line of this version.',
  });
}

function refused(): AppError {
  return new AppError('PROXY_SLOT_REFUSED', {
    what: 'The network has not recorded that these two accounts may exchange messages, or you are neither of them.',
    consequence: 'Nothing was changed.',
    remedy: 'Try again later. If the problem persists, tell the operator of the network.',
  });
}
