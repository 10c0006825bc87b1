/** Tests the slots of real storage nodes through a member's functions, on an in-memory chain. */
import { hash, randomBytes } from 'node:crypto';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { type Hex, toHex } from '../../../../../../core/base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../../../../core/base/coins.ts';
import { DAY_MS } from '../../../../../../core/base/durations.ts';
import { boxOverheadBytes } from '../../../../../../core/crypto/message-box.ts';
import { type ListedSlot, PIECE_BYTES, type Slot, slotKey, slotTag } from '../../../../../../core/features/channels/rules/slots.ts';
import { SlotNode } from '../../../../../../core/features/channels/slot-node.ts';
import { deleteSlotAt, getSlotPage, getSlotPiece, putSlotPiece } from '../../../../../../core/features/channels/slot-requests.ts';
import { deleteSlot, fetchSlot, listSlots, putSlot } from '../../../../../../core/features/channels/slots.ts';
import { SlotStore } from '../../../../../../core/features/channels/storage-node/slot-store.ts';
import type { ProxyClient } from '../../../../../../core/platform/clients/proxy.ts';
import { entityRoles } from '../../../../../../core/platform/rules/chain/chain-reader.ts';
import type { SaleState, TradeOffer, TradeRequest } from '../../../../../../core/platform/rules/market/market.ts';
import type { JsonRequest, SignedRequests } from '../../../../../../core/platform/rules/market/ports.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { readFootprints } from '../../../../../../core/program/storage-node/footprints.ts';
import type { ProxyConfig } from '../../../../../../core/program/storage-node/start.ts';
import { MemoryTrade, marketOfOne } from '../../../../../kit/services/sale-scene.ts';
import { codeOf, createWorld, freshPseudonym, type World } from '../../../../../kit/services/services-scene.ts';

let world: World;
beforeEach(async () => {
  world = await createWorld();
});
afterEach(() => world.end());

const hex = (bytes: number) => toHex(randomBytes(bytes));
const nameOf = (index: number): Hex => `0x${index.toString(16).padStart(32, '0')}`;

/** Starts a storage node for each entry of `companies`, and enrols a maker and a customer with one key trade. */
async function startScene(limits: ProxyConfig['limits'] = {}, companies = ['alder']) {
  const descriptions = new Map<Hex, string>();
  const trade = Object.assign(new MemoryTrade(), { requestDescription: async (id: Hex) => descriptions.get(id) });
  const sales: ProxyConfig['sales'] = { trade: trade.readerOf(marketOfOne()), index: { reading: async (work) => work() } };
  const freshness = { recentBlock: vi.fn(), newBlock: vi.fn() };
  const nodes: Awaited<ReturnType<World['startProxy']>>[] = [];
  for (const at of companies.keys())
    nodes.push(await world.startProxy({ home: join(world.folder, `node-${at}`), limits, sales, freshness }));
  const network = { proxies: companies.map((company, at) => ({ index: at + 1, url: `https://${company}.example` })) };

  const enrol = async () => {
    const keys = freshPseudonym();
    world.enrolOnChain(keys, entityRoles.owner);
    const clients = await Promise.all(nodes.map(({ url }) => world.proxyClient(url, keys)));
    const home = { network, keysOf: () => keys, proxies: () => clients } as unknown as Parameters<typeof putSlot>[0];
    return { home, client: clients[0] as ProxyClient, address: keys.account.address, list: () => listSlots(home, 0) };
  };
  const [maker, customer] = [await enrol(), await enrol()];
  const tradeKey = (owner = customer, { listing = hex(32), state = 'paid' as SaleState, isChannel = true, isSealed = true } = {}) => {
    const [requestId, offerId] = [hex(32), BigInt(hex(31))];
    const share = { id: hex(8), mac: hex(32), seal: { key: hex(32), signature: hex(65) } };
    descriptions.set(requestId, JSON.stringify({ for: { listing, version: 1, share, ...(isChannel && { channel: 1 }) } }));
    trade.requests.set(requestId, { price: PRICE_MIN_WEI } as TradeRequest);
    trade.offers.set(offerId, { offerId, requestId, state, owner: owner.address, buyer: maker.address } as TradeOffer);
    if (isSealed) trade.words.set(offerId, JSON.stringify({ seal: { version: 1, box: hex(32 + boxOverheadBytes) } }));
    const address = { kind: 'data', recipient: maker.address, offerId: String(offerId) } as const;
    const put = (change: Partial<Slot> = {}, message: Uint8Array = randomBytes(100), spread: Parameters<typeof putSlot>[4] = 'one') =>
      putSlot(owner.home, 0, { ...address, name: hex(16), ...change }, message, spread);
    return { listing, address, put };
  };
  return { nodes, freshness, enrol, maker, customer, tradeKey, channel: tradeKey() };
}

test('carries a message of several pieces, deletes only the listed version, and causes no block', async () => {
  const { maker, customer, channel, freshness } = await startScene();
  const message = randomBytes(2 * PIECE_BYTES + 1);
  await channel.put({ name: nameOf(1) });
  const [old] = (await maker.list()) as [ListedSlot];
  await channel.put({ name: nameOf(1) }, message);
  expect(await fetchSlot(maker.home, 0, old, 100)).toBeNull();
  await deleteSlot(maker.home, 0, old);

  const [slot] = (await maker.list()) as [ListedSlot];
  expect(await customer.list()).toEqual([slot]);
  expect(await fetchSlot(maker.home, 0, slot, message.length - 1)).toBeNull();
  expect(message.equals((await fetchSlot(maker.home, 0, slot, message.length)) as Uint8Array)).toBe(true);
  await deleteSlot(maker.home, 0, slot);
  expect(await customer.list()).toEqual([]);
  expect(await customer.client.limits()).toMatchObject({ usedBytes: 0 });
  for (const call of Object.values(freshness)) expect(call).not.toHaveBeenCalled();
});

test('takes messages only between the two sides of a paid key trade, each in its direction', async () => {
  const { maker, customer, channel, tradeKey, enrol } = await startScene();
  const other = await enrol();
  const reply = (kind: Slot['kind']) =>
    putSlot(maker.home, 0, { ...channel.address, kind, name: hex(16), recipient: customer.address }, randomBytes(9), 'one');
  await reply('acknowledgement');
  const [slot] = (await customer.list()) as [ListedSlot];
  const steps = [
    ...[{ state: 'sold' as const }, { isSealed: false }, { isChannel: false }].map((terms) => tradeKey(customer, terms).put),
    () => channel.put({ kind: 'acknowledgement' }),
    () => channel.put({ recipient: other.address }),
    () => channel.put({ offerId: '1' }),
    () => tradeKey(other).put(channel.address),
    () => reply('data'),
    () => putSlotPiece(customer.client, slot, 0, randomBytes(9)),
    () => getSlotPiece(other.client, slot, 0),
    () => deleteSlotAt(other.client, slot),
  ];
  for (const step of steps) expect(await codeOf(step())).toBe('PROXY_SLOT_REFUSED');
  expect(await maker.list()).toEqual([slot]);
});

test("shows another member nothing of a message, in its list or in the node's free room", async () => {
  const { channel, enrol } = await startScene({ totalBytesMax: 1e6 });
  const { client } = await enrol();
  const look = async () => [await getSlotPage(client, 'first'), await client.limits()];
  const before = await look();
  await channel.put();
  expect(await look()).toEqual(before);
});

test('keeps 48 data messages of a machine under all its keys, and gives the next customer its turn', async () => {
  const { maker, customer, channel, tradeKey, enrol } = await startScene();
  for (let index = 0; index < 48; index++) await channel.put({ name: nameOf(index) });
  expect(await codeOf(tradeKey(customer, channel).put())).toBe('SLOTS_FULL');
  await channel.put({ name: nameOf(0) });
  for (let index = 0; index < 6; index++) await channel.put({ kind: 'status', name: nameOf(index) });
  const other = await enrol();
  await tradeKey(other).put();
  const slots = await maker.list();
  expect(slots[1]?.sender).toBe(other.address);
  expect(slots.filter(({ kind }) => kind === 'status').map(({ name }) => name)).toEqual([2, 3, 4, 5].map(nameOf));
});

test.each([
  [{ pairSlotsMax: 3 }, 100, 3],
  [{ totalSlotsMax: 100 }, 100, 75],
  [{ ownerBytesMax: 350_000 }, 100_000, 3],
  [{ totalBytesMax: 1e6 }, 100_000, 7],
])('with %o, a sender that has used up its room can still report, and others can send', async (limits, bytes, fitting) => {
  const { channel, tradeKey, enrol } = await startScene(limits);
  const status = { kind: 'status', name: hex(16) } as const;
  await channel.put(status);
  for (let index = 0; index < fitting; index++) await tradeKey().put({}, randomBytes(bytes));
  expect(await codeOf(channel.put({}, randomBytes(bytes)))).toBe('SLOTS_FULL');
  await channel.put(status, randomBytes(bytes));
  await tradeKey(await enrol()).put();
});

test("a sender's messages and files share one part of the total quota", async () => {
  const { channel, customer, tradeKey, enrol } = await startScene({ totalBytesMax: 1e6 });
  await channel.put({}, randomBytes(700_000));
  const content = randomBytes(300_000);
  const file = { path: join(world.folder, 'file'), bytes: content.length, sha256: toHex(hash('sha256', content, 'buffer')) };
  writeFileSync(file.path, content);
  expect(await codeOf(customer.client.uploadCiphertext(file))).toBe('PROXY_QUOTA_EXCEEDED');
  await tradeKey(await enrol()).put();
});

test("the operator sees waiting messages in their sender's usage", async () => {
  const { channel, customer } = await startScene();
  await channel.put({}, randomBytes(5000));
  expect(readFootprints(join(world.folder, 'node-0'))).toEqual([{ owner: customer.address, bytes: 5000 + 1024, isFreed: 0 }]);
});

test.each(['deleted', 'replaced'])('the disk gets the room of a %s message back before its sender can use it again', async (way) => {
  const { channel, customer } = await startScene();
  await channel.put({ name: nameOf(1) }, new Uint8Array(36 * PIECE_BYTES));
  if (way === 'replaced') await channel.put({ name: nameOf(1) });
  else await deleteSlot(customer.home, 0, (await customer.list())[0] as ListedSlot);
  expect(statSync(join(world.folder, 'node-0', 'slots.sqlite')).size).toBeLessThan(24 * PIECE_BYTES);
});

test("takes nothing from the disk's reserve", async () => {
  const { channel } = await startScene({ freeBytesMin: 2 ** 52 });
  for (const kind of ['data', 'status'] as const) await expect(channel.put({ kind })).rejects.toThrow(/disk is full/);
});

test('lists no message that is unfinished, out of order, or malformed in any field', async () => {
  const { maker, customer, channel } = await startScene();
  const piece = randomBytes(PIECE_BYTES);
  const slot = { ...channel.address, sender: customer.address, name: hex(16), bytes: 2 * PIECE_BYTES, tag: hex(32) };
  const { client } = customer;
  expect(await codeOf(putSlotPiece(client, slot, 1, piece))).toBe('PROXY_UPLOAD_OFFSET');
  for (const _ of ['first', 'repeated']) await putSlotPiece(client, slot, 0, piece);
  expect(await codeOf(putSlotPiece(client, slot, 1, piece))).toBe('PROXY_UPLOAD_DIGEST_MISMATCH');
  expect(await getSlotPiece(maker.client, slot, 0)).toBeNull();

  const values = fc.oneof(fc.string().map(encodeURIComponent), fc.bigInt(), fc.double());
  const refuses = async (field: string, value: unknown) => {
    const code = await codeOf(putSlotPiece(client, { ...slot, bytes: 1, [field]: value }, 0, Uint8Array.of(1)));
    expect(code).toMatch(/^(REQUEST_MALFORMED|NOT_FOUND|PROXY_SLOT_REFUSED|PROXY_UPLOAD_)/);
  };
  await fc.assert(fc.property(fc.constantFrom(...Object.keys(slot)), values, refuses), { numRuns: 100 });
  expect(await maker.list()).toEqual([]);
});

test('spreads a message over nodes and companies, and works around a damaged copy and a stopped node', async () => {
  const { maker, channel, nodes } = await startScene({}, ['alder', 'alder', 'birch']);
  const holders = async () => (await maker.list()).map((slot) => slot.nodes);
  const message = Uint8Array.of(1, 2, 3);
  for (const spread of ['all', 'companies', 'one'] as const) await channel.put({}, message, spread);
  expect(await holders()).toEqual([[1, 2, 3], [1, 3], [1]]);

  const send = maker.client.request.bind(maker.client);
  const damaged = { status: 200, headers: new Map(), body: Uint8Array.of(1, 2, 4) };
  vi.spyOn(maker.client, 'request').mockImplementation(async (request) => (request.method === 'GET' ? damaged : send(request)));
  expect(await fetchSlot(maker.home, 0, (await maker.list())[0] as ListedSlot, 3)).toEqual(message);
  expect(await holders()).toEqual([[1, 3], [1], [2, 3]]);

  await nodes[0]?.stop();
  await channel.put();
  expect(await holders()).toEqual([[2, 3], [2], [3]]);
  for (const node of nodes) await node.stop();
  expect(await codeOf(maker.list())).toBe('SERVICE_UNREACHABLE');
});

/** Opens a store without a server, and a recipient's copy of its list. */
function openStore() {
  const store = new SlotStore(world.folder, systemRandom);
  onTestFinished(() => store.close());
  const [sender, recipient] = [hex(20), hex(20)];
  const slotPage = vi.fn(async ({ path }: JsonRequest) => store.page(recipient, path.replace('/v2/slot-changes/', '')));
  const put = (index: number, content: Uint8Array = Uint8Array.of(1), bytes = content.length) => {
    const slot: Slot = { kind: 'data', name: nameOf(index), sender, recipient, offerId: '1', bytes, tag: slotTag(content) };
    store.addPiece({ ...slot, listingId: '0x' }, 0, content, 0);
    return slot;
  };
  return {
    store,
    sender,
    recipient,
    put,
    slotPage,
    copy: new SlotNode({ requestJson: slotPage } as unknown as SignedRequests, 1, '', recipient),
  };
}

test('keeps a copy of a long list right while slots come and go, and then sends only the changes', async () => {
  const { store, put, copy, slotPage } = openStore();
  const held = new Map<string, Slot>();
  for (let index = 1; index <= 1800; index++) {
    const slot = put(index);
    held.set(slotKey(slot), slot);
    const oldest = held.values().next().value as Slot;
    if (index % 3 === 0 && held.delete(slotKey(oldest))) store.remove(oldest, null);
    if (![10, 20, 500, 600, 1800].includes(index)) continue;
    await copy.list();
    expect([...copy.slots.keys()]).toEqual([...held.keys()]);
  }
  const added = put(0);
  await copy.list();
  expect(slotPage).toHaveLastResolvedWith(expect.objectContaining({ slots: [added], removed: [], isReset: false }));

  slotPage.mockResolvedValue({ version: 2, slots: [], removed: [], cursor: 'more', isReset: false, hasMore: true });
  expect(await codeOf(copy.list())).toBe('SERVICE_ANSWER_MALFORMED');
});

test('notifies only the other side of a change', () => {
  const { store, sender, recipient, put } = openStore();
  const notified: string[] = [];
  for (const each of [sender, recipient, hex(20)]) store.changes.onChange(each, () => notified.push(each));
  const slot = put(1);
  expect(notified).toEqual([recipient]);
  store.remove(slot, recipient);
  expect(notified).toEqual([recipient, sender]);
});

test('removes unfinished messages early and others after 35 days, and returns their space to the disk', async () => {
  const { store, put } = openStore();
  const { signal } = new AbortController();
  put(0);
  for (let index = 1; index <= 40; index++) put(index, new Uint8Array(PIECE_BYTES), 2 * PIECE_BYTES);
  await store.removeExpired(34 * DAY_MS, signal);
  expect(store.totals().slots).toBe(1);
  expect(statSync(join(world.folder, 'slots.sqlite')).size).toBeLessThan(33 * PIECE_BYTES);
  await store.removeExpired(36 * DAY_MS, signal);
  expect(store.totals()).toEqual({ slots: 0, bytes: 0 });
});
