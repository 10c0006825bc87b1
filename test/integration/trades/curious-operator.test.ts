/**
 * The sole operator of a network tries to read every kind of sale, with all secrets of its services and all their traffic.
 * It reads only the dataset for which it gets an offer itself. Each failed attempt is repeated with the right key, and then succeeds.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { type MessageKey, messageKeyFrom } from '../../../core/crypto/message-box.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { bindingClaimIn, openPreview } from '../../../core/platform/rules/market/preview-claim.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { innerKeyOf } from '../../../core/trade/rules/seals/inner-key.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { curiousOperator, recordTraffic } from '../../kit/networks/curious-operator.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 500 };
const traffic = recordTraffic();
let scene: ShareScene;
let plant: Person;
let buyer: Person;
let poser: Person;
let spy: OpenHome;
let keys: Record<'plant' | 'buyer' | 'poser', ReturnType<OpenHome['keysOf']>>;
let published: Hex;
let files = 0;

beforeAll(async () => {
  scene = await startShareScene();
  [plant, buyer, poser] = [await scene.member('plant'), await scene.member('buyer'), await scene.member('poser')];
  keys = { plant: await keysOf(plant), buyer: await keysOf(buyer), poser: await keysOf(poser) };
  spy = await unlockMemberHome({ home: (await scene.member('spy')).home, lock });
});
afterAll(async () => {
  traffic.stop();
  await spy.close();
  await scene.end();
});

async function keysOf({ home }: Person) {
  const openHome = await unlockMemberHome({ home, lock });
  const first = openHome.keysOf(0);
  await openHome.close();
  return first;
}

/** Imports readings that no other dataset has. */
async function importReadings(): Promise<Hex> {
  const path = scene.at(`readings-${++files}.csv`);
  writeFileSync(path, `time,heat\n2026-0${files}-01T00:00:00Z,${files}.5\n2026-0${files}-02T00:00:00Z,${files + 10}\n`);
  return (await plant.cli('dataset', 'import', path)).datasetId;
}

const request = async (by: Person) =>
  (await by.cli('request', 'publish', '--column', 'heat', '--between', '0', '40', '--price', '1')).requestId;
const allOffers = async () => (await spy.index.offers({})).items;
/** Collects the operator's secrets again, because a judge could have stored a key since. */
const operatorNow = () => curiousOperator(scene.at('network'), lock, spy);

async function offerWithPreview(requestId: Hex) {
  const { offerId } = await plant.cli('offer', 'make', requestId, await importReadings(), '--preview', 'rows');
  return (await allOffers()).find((offer) => String(offer.offerId) === offerId) ?? expect.unreachable('the offer is on the chain');
}

async function expectUnread(datasetId: Hex, ...messageKeys: MessageKey[]): Promise<void> {
  const operator = await operatorNow();
  const innerKey = innerKeyOf(keys.plant.account, datasetId);
  expect(await operator.readWithOffers(datasetId, await allOffers(), ...messageKeys)).toBeNull();
  expect(traffic.includes(innerKey)).toBe(false);
  expect(await operator.read(datasetId, [innerKey])).toContain('time');
}

async function expectPreviewUnread({ offerId, words }: { offerId: bigint; words: string }, ...messageKeys: MessageKey[]): Promise<void> {
  const claim = bindingClaimIn(words) ?? expect.unreachable('the offer has a preview');
  const stored = await Promise.any(spy.proxies(keys.buyer).map((node) => node.preview(offerId)));
  for (const key of [...(await operatorNow()).secrets.map(messageKeyFrom), ...messageKeys])
    expect(await openPreview(key, offerId, claim, stored)).toBeNull();
  expect(await openPreview(keys.buyer.messageKey, offerId, claim, stored)).not.toBeNull();
}

test('the operator cannot read a published dataset', async () => {
  published = await importReadings();
  await plant.cli('dataset', 'publish', published);
  await expectUnread(published);
});

test('it cannot read a preview, or a sale that its buyer never confirms', async () => {
  const offer = await offerWithPreview(await request(buyer));
  await expectPreviewUnread(offer);
  await buyer.cli('purchase', 'accept', String(offer.offerId));
  expect((await spy.trade.offer(offer.offerId))?.state).toBe('sold');
  await expectUnread(offer.datasetId);
});

test("it cannot read the sales of a listing, a priced share and a feed's period", async () => {
  const earlier = new Set((await allOffers()).map(({ offerId }) => offerId));
  const listing = await plant.cli('listing', 'add', await importReadings(), '--price', '1');
  const share = await plant.cli('share', 'add', await importReadings(), '--with', 'Lab', '--price', '1', '--out', scene.at('lab.share'));
  const port = await freePortsInARow(1);
  const { token } = await plant.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`);
  await plant.start();
  await buyer.cli('catalogue', 'buy', listing.link, '--price', '1');

  await buyer.start();
  const { code } = await buyer.cli('share', 'accept', share.file, '--price', '1', '--into', scene.at('shared.csv'));
  await plant.cli('share', 'confirm', 'Lab', '--code', code);
  await expect.poll(() => existsSync(scene.at('shared.csv')), patiently).toBe(true);

  const startSeconds = 3600 * (Math.floor(Date.now() / 3_600_000) - 5);
  const from = ['--from', new Date(1000 * startSeconds).toISOString()];
  await sendLines({ port, token }, `press heat=7 ${startSeconds}`);
  const columns = ['--source', 'press', '--columns', 'press.heat'];
  const feed = await plant.cli('feed', 'add', 'Press', ...columns, '--period', '1h', ...from, '--grace', '1s', '--price', '1');
  await buyer.cli('subscription', 'add', feed.link, '--budget', '1', ...from, '--until', new Date().toISOString());
  const newOffers = async () => (await allOffers()).filter(({ offerId }) => !earlier.has(offerId));
  await expect.poll(newOffers, patiently).toMatchObject(Array(3).fill({ state: expect.stringMatching(/^(sold|paid)$/) }));
  await Promise.all([plant.stop(), buyer.stop()]);
  for (const { datasetId } of await newOffers()) await expectUnread(datasetId);
});

test("it gains nothing by replacing the key in a buyer's enrolment", async () => {
  const requestId = await request(buyer);
  const replaced = messageKeyFrom(spy.random.bytes(32));
  await (await operatorNow()).replaceMessageKey(keys.buyer.account.address, replaced.publicKey);
  const offer = await offerWithPreview(requestId);
  await expectPreviewUnread(offer, replaced);
  await expectUnread(offer.datasetId, replaced);
});

test('if it poses as a buyer, it reads the offered dataset without paying, and no other', async () => {
  const others = [published, ...(await allOffers()).map(({ datasetId }) => datasetId)];
  const offer = await offerWithPreview(await request(poser));
  const { messageKey } = keys.poser;
  expect(await (await operatorNow()).readWithOffers(offer.datasetId, [offer], messageKey)).toEqual(['time', 'heat']);
  expect(offer.state).toBe('open');
  for (const datasetId of others) await expectUnread(datasetId, messageKey);
});
