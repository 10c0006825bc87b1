/** An operator with every secret of its network, and all traffic, fails to read shares. */

import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../core/base/bytes.ts';
import { messageKeyFrom } from '../../../core/crypto/message-box.ts';
import { columnsHash } from '../../../core/features/listings/rules/delivery.ts';
import { orderIn } from '../../../core/features/listings/rules/order.ts';
import { partnerKeyOf } from '../../../core/features/listings/rules/share-rules.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { deliveryIn } from '../../../core/platform/rules/market/delivery-claim.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { innerKeyOf } from '../../../core/trade/rules/seals/inner-key.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { curiousOperator, recordTraffic } from '../../kit/networks/curious-operator.ts';
import { paySilentSale } from '../../kit/networks/judges.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { movableClock } from '../../kit/runner/shifted-clock.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 1000 };
const firstHour = Math.floor(Date.now() / 3_600_000) - 20;
const rowsIn = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').slice(1) : []);

const traffic = recordTraffic();
let scene: ShareScene;
let plant: Person;
let maker: Person;
let lab: Person;
let spy: OpenHome;
let operator: Awaited<ReturnType<typeof curiousOperator>>;
let source: InfluxSource;
let feedId: Hex;
let owner: ReturnType<OpenHome['keysOf']>;
let labKeys: ReturnType<OpenHome['keysOf']>;

const skip = movableClock(join(mkdtempSync(join(tmpdir(), 'clock-')), 'shift'));

async function keysOf({ home }: Person) {
  const openHome = await unlockMemberHome({ home, lock });
  const keys = openHome.keysOf(0);
  await openHome.close();
  return keys;
}

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  maker = await scene.member('maker');
  lab = await scene.member('lab', 'Lab Ltd');
  spy = await unlockMemberHome({ home: (await scene.member('spy')).home, lock });
  operator = await curiousOperator(scene.at('network'), lock, spy);
  owner = await keysOf(plant);
  labKeys = await keysOf(lab);
  for (const person of [plant, maker, lab]) await person.start();
});
afterAll(async () => {
  traffic.stop();
  await spy.close();
  await scene.end();
});

async function share(data: string, partner: Person, name: string, ...options: string[]) {
  const { shareId, listingId, file } = await plant.cli(
    'share',
    'add',
    data,
    '--with',
    name,
    '--out',
    scene.at(`${name}.share`),
    ...options,
  );
  const table = scene.at(`${name}.csv`);
  const price = options[0] === '--price' ? options : [];
  const { code } = await partner.cli('share', 'accept', file, '--into', table, ...price);
  return { shareId, listingId, table, code };
}

async function shareDataset(title: string, name: string, ...options: string[]) {
  const file = scene.at(`${title}.csv`);
  writeFileSync(file, `time,${title} (kPa)\n2026-01-01T00:00:00Z,1.1234567890123456\n2026-01-02T00:00:00Z,2000.5\n`);
  const shared = await share((await plant.cli('dataset', 'import', file)).datasetId, maker, name, ...options);
  await plant.cli('share', 'confirm', name, '--code', shared.code);
  await expect.poll(() => rowsIn(shared.table), patiently).toHaveLength(2);
  const [offer] = await offersOf(shared.listingId);
  return { ...shared, offer: offer as NonNullable<typeof offer> };
}

/** Oldest first. */
async function offersOf(listingId: string) {
  const requests = (await spy.index.requests({})).items.filter(({ words }) => orderIn(words)?.listing === listingId);
  const { items } = await spy.index.offers({});
  return items.filter(({ requestId }) => requests.some((request) => request.requestId === requestId)).reverse();
}

const send = (hour: number) => sendLines(source, `press spindleheat=${hour} ${3600 * (firstHour + hour)}`);

test('the operator cannot read a share with a price, and both sides are told who can', async () => {
  const { offer, shareId } = await shareDataset('coolant', 'Priced', '--price', '1');
  expect(await operator.readWithOffers(offer.datasetId, [offer])).toBeNull();
  expect(await operator.read(offer.datasetId, [innerKeyOf(owner.account, offer.datasetId)])).toEqual(['time', 'coolant (kPa)']);
  expect(JSON.parse(offer.words)).toMatchObject({ extent: { rows: 2 }, rounding: { count: 1 } });
  for (const side of [plant, maker])
    await expect.poll(() => side.share(shareId), patiently).toMatchObject({ sealed: true, readers: { level: 'partners' } });

  const plan = () => plant.run('share', 'add', offer.datasetId, '--with', 'Lab', '--dry-run');
  expect((await plan()).errors).toBe('');
  const listed = await plant.run('listing', 'add', offer.datasetId, '--price', '2', '--check-on-delivery');
  expect(listed.output).toContain('also the operator posing as a buyer');
  expect((await plan()).errors).toContain('any member, including the operator, can get them');
  expect((await plant.share(shareId)).readers.text).toContain('You also sell some or all of these readings');
});

test('the operator cannot read a sealed dataset, whose offer and size say nothing about its table', async () => {
  const { offer, shareId } = await shareDataset('hydraulics', 'Maker');
  const innerKey = innerKeyOf(owner.account, offer.datasetId);
  expect(await operator.readWithOffers(offer.datasetId, [offer])).toBeNull();
  expect(await operator.read(offer.datasetId, [innerKey])).toEqual(['time', 'hydraulics (kPa)']);

  expect(Object.keys(JSON.parse(offer.words)).sort()).toEqual(['columns', 'price', 'seal', 'terms', 'version']);
  expect(JSON.parse(offer.words).columns).toMatchObject([{ title: 'time' }]);
  expect((await spy.chain.dataRecord(offer.datasetId))?.ciphertextSize).toBe(8288n);
  expect(traffic.includes(JSON.parse(offer.words).seal.box)).toBe(true);
  expect([innerKey, 'hydraulics', '"kPa"'].filter(traffic.includes)).toEqual([]);

  expect((await plant.share(shareId)).readers).toEqual({ level: 'partners', text: 'Only you and Maker can read this.' });
  expect(await maker.share(shareId)).toMatchObject({ sealed: true, readers: { level: 'partners' } });

  const sold = await plant.cli('offer', 'protection', String(offer.offerId), '--check');
  const bought = await maker.cli('purchase', 'protection', String(offer.offerId), '--check');
  for (const { parties, limits } of [sold, bought]) {
    expect(parties).toContainEqual(expect.objectContaining({ id: 'authorities', sees: 'Issues keys, but cannot open the seal' }));
    expect(limits).toContainEqual(expect.stringContaining('proves only that the data has timestamps'));
  }
});

test('if a partner is confirmed by name, all sides see that this relies on the authorities until its code is entered', async () => {
  const port = await freePortsInARow(1);
  source = { port, token: (await plant.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  for (const hour of [0, 1]) await send(hour);
  const forMaker = await share('press', maker, 'Service', '--past');
  const forLab = await share('press', lab, 'Lab', '--past');
  feedId = forMaker.listingId;
  await plant.cli('feed', 'change', 'press', '--grace', '1s');
  await plant.cli('share', 'confirm', 'Service', '--code', forMaker.code);
  await plant.cli('share', 'confirm', 'Lab', '--name', 'Lab Ltd');
  const levels = async () => {
    const views = [plant.share(forMaker.shareId), plant.share(forLab.shareId), maker.share(forMaker.shareId), lab.share(forLab.shareId)];
    return (await Promise.all(views)).map(({ readers }) => readers.level);
  };
  expect(await levels()).toEqual(Array(4).fill('vouched'));
  await plant.cli('share', 'confirm', 'Lab', '--code', forLab.code);
  expect(await levels()).toEqual(Array(4).fill('partners'));
  expect((await plant.share(forLab.shareId)).readers.text).toContain('other partners');

  for (const { table } of [forMaker, forLab]) await expect.poll(() => rowsIn(table), patiently).toHaveLength(2);
  for (const { words } of await offersOf(feedId)) expect(deliveryIn(words)).toMatchObject({ units: [], columns: columnsHash([]) });
  expect(traffic.includes('pindleheat')).toBe(false);
  expect(await plant.tries('feed', 'change', 'press', '--price', '1')).toMatchObject({ error: { code: 'LISTING_INVALID' } });
  const promise = ['feed', 'change', 'press', '--between', `${(await plant.cli('feed', 'show', 'press')).columns[0].title}=0..9`];
  expect(await plant.tries(...promise)).toMatchObject({ error: { code: 'SHARE_NEEDS_CONSENT' } });
});

test("a replaced enrolment key or an ended partner's keys decrypt no later period, and the judge pays without a check", async () => {
  await plant.cli('share', 'end', 'Lab');
  const earlier = await offersOf(feedId);
  const partner = earlier.find(({ buyer }) => buyer !== labKeys.account.address)?.buyer as Hex;
  const replaced = messageKeyFrom(spy.random.bytes(32));
  await operator.replaceMessageKey(partner, replaced.publicKey);
  expect((await spy.chain.entity(partner))?.messageKey).toBe(toHex(replaced.publicKey));

  // The partner buys the period, but cannot open what the authority sends for its enrolment.
  await send(2);
  await expect
    .poll(async () => (await offersOf(feedId)).slice(earlier.length), patiently)
    .toMatchObject([{ state: 'sold', buyer: partner }]);
  const offers = await offersOf(feedId);
  const { datasetId, offerId } = offers.at(-1) as (typeof offers)[number];
  const ended = [partnerKeyOf(labKeys.account, feedId), labKeys.messageKey];
  expect(await operator.readWithOffers(datasetId, offers, replaced, ...ended)).toBeNull();
  expect(await operator.readWithOffers(earlier[0]?.datasetId as Hex, offers, ...ended)).toHaveLength(2);
  expect(traffic.includes(innerKeyOf(owner.account, datasetId))).toBe(false);

  await scene.stopStorageNodes();
  await paySilentSale({ ...scene, wait: (seconds) => skip(1000 * seconds) }, offerId);
  await expect.poll(async () => (await spy.trade.offer(offerId))?.state, patiently).toBe('paid');
  const { steps } = await plant.cli('offer', 'protection', String(offerId));
  expect(steps.at(-1).summary).toContain('without checking the sealed data');
});
