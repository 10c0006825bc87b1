/** An operator with every secret of its network, and all traffic, attacks a channel. Each test begins with both programs stopped. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { AppError } from '../../../core/base/app-error.ts';
import { assert } from '../../../core/base/assert.ts';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import type { ChainAccount } from '../../../core/crypto/key-derivation.ts';
import { type Acknowledgement, acknowledgement } from '../../../core/features/channels/rules/acknowledgement.ts';
import { channelKeyOf } from '../../../core/features/channels/rules/channel.ts';
import { dataHeader, payloadKeyOf } from '../../../core/features/channels/rules/data-message.ts';
import { type EnvelopeKind, openEnvelope, sealEnvelope } from '../../../core/features/channels/rules/envelope.ts';
import { customerDocument } from '../../../core/features/fleets/customers/record.ts';
import { boxKeyOf } from '../../../core/features/fleets/rules/invitation.ts';
import { openStatus, type Status, sealStatus } from '../../../core/features/fleets/rules/status.ts';
import { partnerKeyOf } from '../../../core/features/listings/rules/share-rules.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { openPayload } from '../../../core/platform/rules/seals/payload.ts';
import { nodeAead as aead } from '../../../core/platform/system/node-aead.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { innerKeyOf } from '../../../core/trade/rules/seals/inner-key.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { type Supplier, sealHour, supplierOf } from '../../kit/feeds/data-messages.ts';
import { lock } from '../../kit/feeds/share-scene.ts';
import { curiousOperator, recordTraffic } from '../../kit/networks/curious-operator.ts';
import { dishonestHost } from '../../kit/networks/slot-host.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 90_000, interval: 1000 };
const traffic = recordTraffic();
const host = dishonestHost();
let fleet: ChannelFleet;
let spy: OpenHome;
let operator: Awaited<ReturnType<typeof curiousOperator>>;
let supplier: Supplier;
let maker: ChainAccount;
let invitationKey: Hex;

const stopBoth = () => Promise.all([fleet.customer.stop(), fleet.maker.stop()]);
const heatsOf = async (hour: number) => (await fleet.rows()).filter(([each]) => each === hour).map(([, heat]) => heat);
const newName = () => toHex(spy.random.bytes(16));
const authorOf = (account: ChainAccount) => ({ aead, random: spy.random, account });
/** Returns an account that claims another's address, but has only a key of the operator. */
const posingAs = ({ address }: ChainAccount) => ({ ...spy.keysOf(0).account, address });
const untilFetched = (...tags: Hex[]) => vi.waitUntil(() => tags.every((tag) => host.fetched.has(tag)), patiently);

/** Waits until the customer has uploaded an hour, and returns that message. */
function uploadOf(hour: number) {
  const periodOf = (message: Uint8Array) => openEnvelope(aead, supplier.channel, dataHeader, message)?.content.period;
  return vi.waitUntil(() => host.all('data').find(({ message }) => periodOf(message) === fleet.firstHour + hour), patiently);
}

beforeAll(async () => {
  fleet = await startChannelFleet();
  await fleet.supply();
  spy = await unlockMemberHome({ home: (await fleet.scene.member('spy')).home, lock });
  operator = await curiousOperator(fleet.scene.at('network'), lock, spy);
  await vi.waitUntil(async () => host.all('status').length > 0 && (await fleet.machine()).delivered === 1, {
    ...patiently,
    timeout: 200_000,
  });
  await stopBoth();

  const customerHome = await unlockMemberHome({ home: fleet.customer.home, lock });
  supplier = await supplierOf(customerHome, host.last('data').slot.offerId, fleet.scene.at());
  const makerHome = await unlockMemberHome({ home: fleet.maker.home, lock });
  maker = makerHome.keysOf(0).account;
  invitationKey = (await makerHome.records(customerDocument))[0]?.key as Hex;
  await Promise.all([customerHome.close(), makerHome.close()]);
});
afterEach(stopBoth);
afterAll(async () => {
  traffic.stop();
  host.stop();
  await spy?.close();
  await fleet?.scene.end();
});

test('reads no key, hour, acknowledgement or status, even with the invitation', async () => {
  const { channel, account } = supplier;
  const offer = await spy.trade.offer(BigInt(channel.offerId));
  assert(offer !== null, 'the key is traded');
  expect(operator.secrets.length).toBeGreaterThan(3);
  const known = [...operator.secrets, ...[invitationKey, channel.listingId, offer.requestId].map((hex) => fromHex(hex))];
  const accounts = known.map((privateKey) => ({ ...maker, privateKey }));
  expect(await operator.read(offer.datasetId, [...known, ...accounts.map((each) => innerKeyOf(each, offer.datasetId))])).toBeNull();
  expect(await operator.read(offer.datasetId, [innerKeyOf(account, offer.datasetId)])).toEqual(['time', 'encrypted key']);

  const request = { ...channel, requestId: offer.requestId, partnerKey: toHex(partnerKeyOf(maker, channel.listingId).publicKey) };
  const guesses = [...known, ...accounts.map((each) => channelKeyOf(each, request))].map((key) => ({ ...channel, key }));
  const opening = (kind: EnvelopeKind<unknown>, message: Uint8Array) =>
    [...guesses, channel].filter((each) => openEnvelope(aead, each, kind, message));
  expect(opening(dataHeader, host.last('data').message)).toEqual([channel]);
  expect(opening(acknowledgement, host.last('acknowledgement').message)).toEqual([channel]);

  const { content, rest } = openEnvelope(aead, channel, dataHeader, host.last('data').message) ?? {};
  assert(rest !== undefined && typeof content?.datasetId === 'string', 'the hour has rows');
  const payloadKey = payloadKeyOf(channel, content.datasetId);
  async function* pieces(bytes: Uint8Array) {
    yield bytes;
  }
  const open = (key: Uint8Array) => openPayload(aead, key, { bytes: rest.length, pieces: pieces(rest) });
  for (const guess of guesses) await expect(open(payloadKeyOf(guess, content.datasetId))).rejects.toMatchObject({ code: 'FILE_CHANGED' });
  await open(payloadKey);

  const statusFor = (reader: ChainAccount) => openStatus(reader, invitationKey, channel.owner, host.last('status').message);
  for (const reader of accounts) expect(await statusFor(reader)).toBeNull();
  expect(await statusFor(maker)).toMatchObject({ machines: [{ shareId: channel.shareId }] });

  const all = traffic.bytes();
  const isInTraffic = (secret: Uint8Array | string) =>
    all.includes(Buffer.from(secret)) || all.includes(Buffer.from(secret).toString('hex'));
  expect(isInTraffic(rest.subarray(0, 64))).toBe(true);
  expect([channel.key, payloadKey, fromHex(content.root), 'press1', '"heat"', 'takesRevisions', '"machines"'].filter(isInTraffic)).toEqual(
    [],
  );
});

test("injects no hour, even with the channel's key, and doubles none by a replay", async () => {
  const genuine = host.last('data');
  const plantHour = async (hour: number, account: ChainAccount) => {
    const { header, payload } = await sealHour({ ...supplier, account }, fleet.firstHour + hour, [99]);
    return host.plant(genuine, sealEnvelope(authorOf(account), supplier.channel, dataHeader, header, payload), newName());
  };
  const replays = [genuine, host.last('acknowledgement'), host.last('status')].map(({ message }) =>
    host.plant(genuine, message, newName()),
  );
  const forged = await plantHour(1, posingAs(supplier.account));
  await plantHour(2, supplier.account);
  await fleet.maker.start();
  await untilFetched(forged, ...replays);
  await expect.poll(() => heatsOf(2), patiently).toEqual([99]);
  expect([await heatsOf(0), await heatsOf(1)]).toEqual([[20], []]);
});

test('injects no status, and a signed one with absurd values does not break the view', async () => {
  const invitation = { key: invitationKey, maker: maker.address, boxKey: toHex(boxKeyOf(maker, invitationKey).publicKey) };
  const plantStatus = async (author: ChainAccount, version: string, atMs: number) => {
    const cell: [number, number] = [Number.MAX_VALUE, 1e13 - 1];
    const machines: Status['machines'] = [{ shareId: supplier.channel.shareId, state: 'running', columns: [[cell, cell, cell]] }];
    return host.plant(host.last('status'), await sealStatus(spy.random, author, invitation, { atMs, version, machines }, 1));
  };
  const nowMs = Date.now();
  const forged = await plantStatus(posingAs(supplier.account), '6.6.6', nowMs + 1);
  await fleet.maker.start();
  await untilFetched(forged);
  // This status is older, so it counts only if the forged one did not.
  await plantStatus(supplier.account, '1.1.1', nowMs);
  const shown = async () => (await fleet.maker.cli('fleet', 'show', 'presses')).machines[0].status;
  await expect.poll(shown, patiently).toMatchObject({ version: '1.1.1', hasProblem: true });
});

test("injects no acknowledgement, even with the channel's key", async () => {
  const content: Acknowledgement = {
    serial: 2 ** 52,
    from: 0,
    held: [[fleet.firstHour, 20, 0]],
    refused: [],
    takesRevisions: true,
    limits: [],
  };
  const forged = host.plant(
    host.last('acknowledgement'),
    sealEnvelope(authorOf(posingAs(maker)), supplier.channel, acknowledgement, content),
  );
  await fleet.customer.start();
  await untilFetched(forged);
  await fleet.send(1, 21);
  await uploadOf(1);
  expect(await fleet.machine()).toMatchObject({ unconfirmed: 1 });
});

test('an hour arrives although a node has changed its payload', async () => {
  await fleet.customer.start();
  await fleet.send(3, 23);
  const upload = await uploadOf(3);
  const changed = host.plant(upload, upload.message.with(-1, Number(upload.message.at(-1)) ^ 1));
  await fleet.maker.start();
  await untilFetched(changed);
  await expect.poll(async () => [await heatsOf(3), (await fleet.machine()).refused], patiently).toEqual([[23], 0]);
});

test('a restored customer does not replace a waiting hour with a part of it', async () => {
  const { customer, scene } = fleet;
  cpSync(customer.home, scene.at('backup'), { recursive: true });
  await customer.start();
  const seconds = (fleet.firstHour + 4) * 3600;
  await sendLines(fleet.source, `press1 t=41 ${seconds}\npress1 t=42 ${seconds + 60}`);
  await uploadOf(4);
  await customer.stop();

  rmSync(customer.home, { recursive: true });
  cpSync(scene.at('backup'), customer.home, { recursive: true });
  rmSync(join(customer.home, 'share-epoch'));
  await customer.start();
  await customer.cli('fleet', 'supplied', 'confirm', 'presses', '--since-backup');
  await fleet.send(4, 42, 60);
  // The newest hour goes first, so only the second one shows that hour 4 has had its turn.
  for (const hour of [5, 6]) {
    await fleet.send(hour, 20);
    await uploadOf(hour);
  }
  await fleet.maker.start();
  await expect.poll(() => heatsOf(4), patiently).not.toEqual([]);
  expect(await heatsOf(4)).toEqual([41, 42]);
});

test('the maker acknowledges although a node lists an acknowledgement that it does not hand out', async () => {
  const invented = host.plant(host.last('acknowledgement'), spy.random.bytes(100), newName());
  host.failing.set(invented, new AppError('PROXY_SLOT_REFUSED', { what: 'Refused.', consequence: 'None.', remedy: 'None.' }));
  await fleet.customer.start();
  await fleet.send(7, 27);
  await uploadOf(7);
  await fleet.maker.start();
  await untilFetched(invented);
  await expect.poll(fleet.machine, patiently).toMatchObject({ unconfirmed: 0 });
});
