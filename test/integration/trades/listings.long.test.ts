/** Tests listings with real services: who gets an offer, who gets none, and what a restored home and the commands know. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { isAppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { readListing } from '../../../core/features/listings/catalogue/read-listings.ts';
import { listingDocument, storedListings } from '../../../core/features/listings/listing-records.ts';
import { columnsHash, deliveryOf } from '../../../core/features/listings/rules/delivery.ts';
import { buildOrderRequirement } from '../../../core/features/listings/rules/order.ts';
import { knownListing, requireListing } from '../../../core/features/listings/selling/own-listings.ts';
import { periodRange } from '../../../core/features/periods/rules/periods.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { deliveryIn } from '../../../core/platform/rules/market/delivery-claim.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { openSelling } from '../../../core/program/member/open-selling.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { restoreHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { lineageOf } from '../../../core/trade/datasets/lineage.ts';
import { sales } from '../../../core/trade/owner/offers.ts';
import { statedIn } from '../../../core/trade/rules/offer-description.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { codeOf } from '../../kit/services/services-scene.ts';

const COIN = 10n ** 18n;
const patience = { timeout: 180_000, interval: 500 };
const faults: string[] = [];
const notices: string[] = [];
let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let eve: OpenHome;
let mallory: OpenHome;
let files = 0;

const programOf = (openHome: OpenHome) =>
  openProgram(openHome, {
    notify: (event, value) => void (event === 'notice' && notices.push(english((value as { title: never }).title))),
    log: (line) => faults.push(line),
    translate: english,
  });
const addressOf = (person: OpenHome) => person.keysOf(0).account.address;
const offersTo = async (person: OpenHome) => (await person.index.offers({ buyers: [addressOf(person)] })).items.reverse();
const statesOf = async (person: OpenHome) => (await offersTo(person)).map(({ state }) => state);
const plain = { keywords: [], price: String(COIN), checkOnDelivery: true };

async function imported(): Promise<Hex> {
  const path = writeReadings(join(net.folder, `${++files}.csv`), 40 + files);
  return (await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
}

async function ask(person: OpenHome, words: Requirement, price = COIN): Promise<Hex> {
  const deadline = Number(await person.trade.timeSeconds()) + 86_400;
  const { requestId } = await saveRequestDraft(
    person,
    words,
    { price: String(price), deadline, exclusiveUntil: 0, everyReading: false },
    0,
  );
  await publishRequest(person, requestId);
  return requestId;
}

beforeAll(async () => {
  net = await startTradeNetwork();
  eve = await net.person('eve', entityRoles.consumer);
  mallory = await net.person('mallory', entityRoles.consumer);
  owner = await programOf(net.owner);
  buyer = await programOf(net.buyer);
  await owner.begin();
}, 600_000);
afterAll(async () => {
  await Promise.all([owner.close(), buyer.close()]);
  await net.end();
  expect(faults.filter((line) => !line.startsWith('LISTING_DEPOSIT_LIMIT'))).toEqual([]);
});

test('sells a listed dataset, and makes no offer for a wrong price, other conditions or a copied MAC', async () => {
  const datasetId = await imported();
  const terms = await owner.call('terms.attach', { datasetId, text: 'For research only.' });
  const { priced } = await owner.call('listing.add', { ...plain, datasetId, admits: 'link', preview: 'chart' }, commandOptions);
  expect((await buyer.call('listing.search', {})).items).toEqual([]);
  expect(await codeOf(buyer.call('listing.get', { listing: priced.listingId }))).toBe('LISTING_NEEDS_LINK');
  expect(await buyer.call('listing.preview', { listing: priced.link })).toMatchObject({ level: 'chart', rows: 41 });

  const words = buildOrderRequirement(await readListing(mallory, priced.link), addressOf(mallory));
  await ask(mallory, words, 2n * COIN);
  const probe = { asks: 'temperature', kind: 'number' as const, unit: '', claims: [{ fact: 'meanUp', atMost: '23' }] };
  await ask(mallory, { ...words, slots: [probe] });
  await ask(eve, words);
  expect((await owner.call('requirement.open', {}, commandOptions)).items).toEqual([]);

  // The owner's program has seen the three requests by the time it answers this one.
  const order = await buyer.call(
    'order.place',
    { listing: priced.link, price: priced.price, terms: terms?.hash, pseudonymIndex: 0, waitSeconds: 180 },
    commandOptions,
  );
  expect(order).toMatchObject({ state: 'paid', price: String(COIN) });
  expect([await statesOf(net.buyer), await statesOf(mallory), await statesOf(eve)]).toEqual([['paid'], [], []]);
  expect((await sales(net.owner)).map(({ offerId }) => offerId)).toEqual([order.offerId]);
  const [mine] = (await owner.call('listing.mine', { datasetId }, commandOptions)).items;
  expect(mine).toMatchObject({ earned: String(COIN), obstacle: null, buyers: [{ buyer: addressOf(net.buyer), paid: 1, isActive: false }] });

  await owner.call('dataset.delete', { datasetId }, commandOptions);
  await vi.waitFor(async () => expect((await readListing(eve, priced.link)).listing.ended).toBe(true), patience);
}, 600_000);

/** Imports the time and the heat of a file that also has a secret column, or updates a dataset with such a file. */
async function importHeat(heats: Record<string, number>, update?: { datasetId: Hex; mode: 'add' | 'correct' }): Promise<Hex> {
  const path = join(net.folder, `private-${Object.entries(heats).flat().join('-')}.csv`);
  writeFileSync(path, ['time,heat,secret', ...Object.entries(heats).map(([day, heat]) => `2026-03-${day}T00:00Z,${heat},7`)].join('\n'));
  return (await owner.call('dataset.import', { path, columns: ['time', 'heat'], pseudonymIndex: 0, update })).datasetId as Hex;
}
const ownListing = async (datasetId: Hex) => (await owner.call('listing.mine', { datasetId }, commandOptions)).items[0];
const place = (listing: string, waitSeconds: number) =>
  buyer.call('order.place', { listing, price: plain.price, pseudonymIndex: 0, waitSeconds }, commandOptions);

test('sells only the table unless the owner adds the original file, and a change keeps what is not given', async () => {
  const datasetId = await importHeat({ 10: 1, 11: 2 });
  const add = (choices: object) => owner.call('listing.add', { datasetId, price: plain.price, ...choices }, commandOptions);
  const first = await add({ admits: 'link' });
  expect(first).toMatchObject({ datasetId, title: 'heat', keywords: [], priced: { preview: null, everyReading: true } });
  expect((await lineageOf(net.owner, datasetId)).hasOriginal).toBe(false);

  const chosen = { title: 'Oven', keywords: ['kiln'] };
  const withFile = await add({ ...chosen, original: true, checkOnDelivery: true, preview: 'chart' });
  expect((await lineageOf(net.owner, withFile.datasetId as Hex)).hasOriginal).toBe(true);
  const priced = { link: first.priced.link, version: 3, admits: 'link', everyReading: false, preview: 'chart' };
  expect(await add({ price: '0' })).toMatchObject({ ...chosen, datasetId: withFile.datasetId, obstacle: null, priced });
  await owner.call('dataset.delete', { datasetId }, commandOptions);
  expect((await readListing(eve, first.priced.link)).listing.ended).toBe(true);
}, 600_000);

test('a listing with an original file that the owner has not chosen takes its offer back, and goes on with the table', async () => {
  const datasetId = await importHeat({ 10: 3, 11: 4 });
  const { link, listingId } = (await owner.call('listing.add', { ...plain, datasetId, admits: 'link', original: true }, commandOptions))
    .priced;
  const fay = await net.person('fay', entityRoles.consumer);
  await ask(fay, buildOrderRequirement(await readListing(fay, link), addressOf(fay)));
  await expect.poll(() => statesOf(fay), patience).toEqual(['open']);

  // Version 0.7.0 stored no choice.
  const { hasChosenOriginal: _, ...stored } = await requireListing(net.owner, listingId as Hex);
  await net.owner.documents.save(listingDocument(listingId), stored);
  const waiting = await place(link, 0);
  await expect.poll(() => statesOf(fay), patience).toEqual(['unsold']);
  expect(await ownListing(datasetId)).toMatchObject({ suspended: 'original', obstacle: { code: 'LISTING_SUSPENDED' } });
  await expect.poll(() => notices, patience).toContain('A listing waits for your decision');
  expect(await owner.call('listing.add', { ...plain, datasetId }, commandOptions)).toMatchObject({ suspended: 'original' });

  expect(await owner.call('listing.add', { ...plain, datasetId, original: false }, commandOptions)).toMatchObject({
    datasetId,
    obstacle: null,
  });
  expect(await place(link, 180)).toMatchObject({ state: 'paid' });
  expect(await statesOf(fay)).toEqual(['unsold']);
  expect((await net.buyer.index.offers({ requestId: waiting.requestId as Hex })).items).toEqual([]);
  await owner.call('listing.end', { listingId }, commandOptions);
}, 600_000);

test('a correction suspends the listings of its readings until the owner decides, and an addition suspends none', async () => {
  const datasetId = await importHeat({ 10: 5, 11: 6, 12: 7, 13: 8 });
  const cutOut = async (cut: object) => (await owner.call('dataset.cut', { datasetId, cut })).datasetId as Hex;
  const noon = Date.UTC(2026, 2, 11, 12);
  const ids = [datasetId, await cutOut({ toMs: noon }), await cutOut({ fromMs: noon })];
  for (const id of ids) await owner.call('listing.add', { ...plain, datasetId: id, admits: 'link' }, commandOptions);
  const suspensions = () => Promise.all(ids.map(async (id) => (await ownListing(id))?.suspended));

  await importHeat({ 14: 9, 15: 10 }, { datasetId, mode: 'add' });
  await importHeat({ 14: 11, 15: 12 }, { datasetId, mode: 'correct' });
  expect(await suspensions()).toEqual([undefined, undefined, undefined]);
  await importHeat({ 12: 13, 13: 14 }, { datasetId, mode: 'correct' });
  expect(await suspensions()).toEqual(['corrected', undefined, 'corrected']);

  await owner.call('listing.add', { ...plain, datasetId: ids[2] as Hex, price: '0' }, commandOptions);
  await owner.call('listing.add', { ...plain, datasetId, uncorrected: true }, commandOptions);
  expect(await suspensions()).toEqual([undefined, undefined, 'corrected']);
  for (const id of ids) await owner.call('listing.end', { listingId: (await ownListing(id))?.priced.listingId as Hex }, commandOptions);
}, 600_000);

test('waits for approval and for room below the limit, keeps the terms asked for, and takes an offer back after a refusal', async () => {
  const datasetId = await imported();
  const terms = await owner.call('terms.attach', { datasetId, text: 'The first terms.' });
  const { listingId } = (await owner.call('listing.add', { ...plain, datasetId, admits: 'approved' }, commandOptions)).priced;
  await ask(eve, buildOrderRequirement(await readListing(eve, listingId), addressOf(eve)));
  await vi.waitFor(() => expect(notices).toContain('A buyer waits for your approval'), patience);
  await owner.call('terms.attach', { datasetId, text: 'The second terms.' });
  await owner.call('listing.add', { ...plain, datasetId, admits: 'approved', price: '0' }, commandOptions);
  await owner.call('listing.limitDeposits', { limit: String(COIN / 20n) });
  await owner.call('listing.approve', { listingId, buyer: addressOf(eve), approved: true });
  const mine = async () => (await owner.call('listing.mine', { datasetId }, commandOptions)).items[0];
  await vi.waitFor(async () => expect((await mine())?.obstacle?.code).toBe('LISTING_DEPOSIT_LIMIT'), patience);
  expect(await statesOf(eve)).toEqual([]);

  await owner.call('listing.limitDeposits', { limit: String(COIN) });
  await vi.waitFor(async () => expect(await statesOf(eve)).toEqual(['open']), patience);
  expect((await offersTo(eve)).map(({ words }) => statedIn(words).terms)).toEqual([terms?.hash]);
  expect((await owner.call('listing.deposits', {}, commandOptions)).locked).toBe(String(COIN / 10n));
  await owner.call('listing.approve', { listingId, buyer: addressOf(eve), approved: false });
  await vi.waitFor(async () => expect(await statesOf(eve)).toEqual(['unsold']), patience);
}, 600_000);

test('offers one period to a buyer who has never paid, all to one who has, moves offers to a newer request, and makes room', async () => {
  await owner.close();
  const openHome = await net.reopen('owner');
  owner = await programOf(openHome);
  const periods = [await imported(), await imported(), await imported()];
  const selling = await openSelling(owner.member, (error) => faults.push(isAppError(error) ? error.code : String(error)));
  const cadence = { periodSeconds: 3600, zone: null, every: null };
  const columns = [
    { kind: 'time' as const, title: 'time', unit: 's' },
    { kind: 'number' as const, title: 'temperature', unit: '' },
  ];
  const conditions = { version: 2 as const, keywords: [], slots: [{ asks: 'temperature', kind: 'number' as const, unit: '', claims: [] }] };
  const own = await selling.publish({
    salt: `0x${'07'.repeat(32)}`,
    pseudonymIndex: 0,
    title: 'Oven',
    description: '',
    keywords: [],
    columns,
    rows: 40,
    period: null,
    terms: null,
    price: String(COIN),
    admits: 'all',
    everyReading: false,
    conditions,
    datasetId: null,
    feed: { cadence, firstPeriod: 0, columns: columnsHash(columns) },
  });
  const { listingId } = own.listing;
  const items = periods.map((datasetId, period) => ({
    datasetId,
    delivery: deliveryOf(listingId, period, periodRange(cadence, period), columns),
  }));
  selling.supply(listingId, { next: ({ isDue, count }) => items.filter(({ delivery }) => isDue(delivery.period)).slice(0, count) });
  owner.member.agenda.begin();
  selling.begin();
  // The title in a request does not choose the column.
  const slots = conditions.slots.map((slot) => ({ ...slot, asks: 'another column' }));
  const subscribe = (person: OpenHome, first: number) =>
    ask(person, { ...buildOrderRequirement(own, addressOf(person), { id: listingId, first, last: 9 }), slots });
  const deliveries = async (person: OpenHome) => {
    await openHome.index.catchUp();
    return (await offersTo(person))
      .flatMap(({ words, state }) => (deliveryIn(words) ? `${deliveryIn(words)?.period} ${state}` : []))
      .sort();
  };
  await subscribe(mallory, 0);
  await subscribe(net.buyer, 0);
  await vi.waitFor(async () => expect(await deliveries(net.buyer)).toEqual(['0 open', '1 open', '2 open']), patience);
  await vi.waitFor(async () => expect(await deliveries(mallory)).toEqual(['0 open']), patience);
  await subscribe(mallory, 2);
  await vi.waitFor(async () => expect(await deliveries(mallory)).toEqual(['0 unsold', '2 open']), patience);

  // The four open offers now fill the limit. After an hour, the oldest makes room for a new buyer.
  const dora = await net.person('dora', entityRoles.consumer);
  await owner.call('listing.limitDeposits', { limit: String((4n * COIN) / 10n) });
  await net.wait(3700);
  await subscribe(dora, 0);
  await vi.waitFor(async () => expect(await deliveries(dora)).toEqual(['0 open']), patience);
  expect((await deliveries(net.buyer)).map((line) => line.slice(2)).sort()).toEqual(['open', 'open', 'unsold']);
  await selling.end(listingId);
  await vi.waitFor(async () => expect(await selling.locked()).toBe(0n), patience);
  await vi.waitFor(async () => expect((await sales(openHome)).filter(({ listed }) => listed?.delivery)).toEqual([]), patience);
  await selling.close();
}, 600_000);

test('restores the listings and their links from the recovery phrase, and adopts the versions of another home', async () => {
  const { openHome } = owner.member;
  const folder = join(net.folder, 'network');
  const config = { home: join(net.folder, 'restored'), lock: net.lock };
  const networkFile = readFileSync(networkFolders(folder, { groups: [], proxies: 4 }).networkFile, 'utf8');
  await (await createMemberHome({ ...config, networkFile, phrase: openHome.phrase })).openHome.close();
  const restored = (await restoreHome(config)).openHome;
  const listingsOf = async (home: OpenHome) => (await storedListings(home)).map((kept) => [knownListing(home, kept), kept.versions]);
  expect(await listingsOf(restored)).toHaveLength(8);
  expect(await listingsOf(restored)).toEqual(await listingsOf(openHome));

  // The first home now lacks a version, like a home from a backup.
  const second = await programOf(restored);
  const datasetId = (await second.call('listing.mine', {}, commandOptions)).items[0]?.datasetId as Hex;
  const add = (program: MemberProgram, description: string) =>
    program.call('listing.add', { ...plain, datasetId, admits: 'all', price: '0', description }, commandOptions);
  expect((await add(second, 'theirs')).priced).toMatchObject({ version: 3 });
  await second.close();
  expect((await add(owner, 'ours')).priced).toMatchObject({ version: 4, description: 'ours' });
  const filters = [{ search: 'ours' }, { to: '2026-01-01' }, { from: '2026-01-02' }, { kind: 'feed' as const }, { quantity: 'pressure' }];
  const totals = filters.map(async (filter) => (await buyer.call('listing.search', filter)).total);
  expect(await Promise.all(totals)).toEqual([1, 1, 0, 0, 0]);
}, 600_000);

test('the commands list, show, change and end a listing', async () => {
  const datasetId = await imported();
  await owner.close();
  const cli = async (...args: string[]) => {
    const { code, output, errors } = await vouchsafe([...args, '--home', join(net.folder, 'owner')], net.lock);
    expect(code, errors).toBe(0);
    return args.includes('--json') ? JSON.parse(output) : output;
  };
  const { link, listingId } = await cli('listing', 'add', datasetId, '--price', '5', '--unlisted', '--preview', 'chart', '--json');
  expect(await cli('listing', 'add', datasetId, '--price', '6', '--json')).toMatchObject({
    link,
    version: 2,
    admits: 'link',
    preview: 'chart',
  });
  expect(await cli('listing', 'show', link)).toContain('Price: 6 coins');
  expect(await cli('catalogue', 'list', '--max-price', '0', '--json')).toMatchObject([{ price: '0', version: 4 }]);
  expect(await cli('listing', 'approve', datasetId, addressOf(eve), '--refuse', '--json')).toMatchObject({ listingId, approved: false });
  expect(await cli('listing', 'deposits', '--limit', '3', '--json')).toEqual({
    limit: String(3n * COIN),
    locked: '0',
    limitCoins: '3',
    lockedCoins: '0',
  });
  expect(await cli('listing', 'remove', datasetId, '--json')).toEqual({ datasetId, listingId, removed: true });

  const path = join(net.folder, 'private.csv');
  writeFileSync(path, 'time,heat,secret\n2026-01-01T00:00Z,1,7\n2026-01-01T00:01Z,2,8\n');
  const typed = (...args: string[]) => vouchsafe([...args, '--home', join(net.folder, 'owner'), '--json'], net.lock);
  const partly: string = JSON.parse((await typed('dataset', 'import', path, '--columns', 'time', 'heat')).output).datasetId;
  const tableOnly = await typed('listing', 'add', partly, '--price', '1');
  expect([tableOnly.code, tableOnly.errors.includes('original file')]).toEqual([0, false]);
  expect((await typed('listing', 'add', partly, '--original')).errors).toMatch(/original file "private.csv".*"secret"/s);
  const unasked = await typed('catalogue', 'buy', JSON.parse(tableOnly.output).link);
  expect(JSON.parse(unasked.output).error).toMatchObject({ code: 'ANSWER_NEEDED', remedy: expect.stringContaining('--price 1') });

  writeFileSync(path, 'time,heat,secret\n2026-01-01T00:00Z,3,7\n2026-01-01T00:01Z,4,8\n');
  expect((await typed('dataset', 'correct', partly, path)).errors).toMatch(/"heat" is suspended.*listing remove.*--uncorrected/s);
  expect(await cli('status')).toMatch(/"heat" is suspended.*--uncorrected/s);
  expect(await cli('status', '--json')).toMatchObject({ suspendedListings: [{ title: 'heat', suspended: 'corrected' }] });
  expect(await cli('listing', 'add', partly, '--uncorrected', '--no-original', '--json')).not.toHaveProperty('suspended');
  expect(await cli('listing', 'remove', partly, '--json')).toMatchObject({
    listingId: JSON.parse(tableOnly.output).listingId,
    removed: true,
  });

  await cli('listing', 'add', partly, '--title', 'Oven', '--keyword', 'kiln');
  expect(await cli('listing', 'add', partly, '--json')).toMatchObject({ title: 'Oven', keywords: ['kiln'] });
  owner = await programOf(await net.reopen('owner'));
}, 600_000);
