/** Tests parts with real services: what leaves the owner, which exclusive trades stand in the way, and the commands. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { csvOf } from '../../../core/dataset/table/csv.ts';
import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { draftDespiteExclusive } from '../../../core/demo/sale.ts';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { tradeTools } from '../../../core/platform/member/home/trade-tools.ts';
import type { Call, MemberEvents, MemberHost } from '../../../core/platform/member/work/member-context.ts';
import { payloadOf, withTable } from '../../../core/platform/tables/table-folder.ts';
import { deleteCopies, reportCopies, takeCopy } from '../../../core/program/copies/delegate-copies.ts';
import { grantCopy, noteCopies } from '../../../core/program/copies/member-copies.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import type { Claim, Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { saveCopied } from '../../../core/trade/datasets/copy-records.ts';
import { requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { lineageOf, saveLineage } from '../../../core/trade/datasets/lineage.ts';
import { overlapFinder } from '../../../core/trade/datasets/overlaps.ts';
import { makePart, planPart } from '../../../core/trade/datasets/parts.ts';
import { requireNoExclusiveConflict } from '../../../core/trade/owner/exclusive-offers.ts';
import { datasetDocument, lineageDocument } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../../core/trade/rules/sale-record.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { takeBack as takeBackSale } from '../../kit/networks/owner-steps.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { workbookOf } from '../../kit/tables/zip.ts';

const DAY = 24 * 3600;
const at = (hour: number) => new Date(Date.UTC(2026, 0, 1, hour)).toISOString().replace('.000', '');
const hours = (from: number, to: number) => ({ fromMs: Date.parse(at(from)), toMs: Date.parse(at(to)) });
/** Every text that must not leave the owner contains this word. */
const MARK = 'Geheim';
/** Every number that must not leave the owner begins with these digits. */
const MARK_NUMBER = '86421';

let net: TradeNetwork;
let program: MemberProgram;
let owner: OpenHome;
const changedTopics: string[] = [];
const call: Call = (name, request) => program.call(name, request, commandOptions);
const codeOf = (work: Promise<unknown>) =>
  work.then(
    () => 'done',
    (error: { code?: string }) => error.code ?? String(error),
  );

beforeAll(async () => {
  net = await startTradeNetwork();
  ({ owner } = net);
  const notify: MemberHost['notify'] = (event, value) => {
    if (event === 'changed') changedTopics.push(...(value as MemberEvents['changed']).topics);
  };
  program = await openProgram(owner, { notify, log: () => undefined, translate: english });
}, 600_000);
afterAll(() => net.end());

/** Publishes a request for one column, from the hour `from` to the hour `to` inclusive. */
async function asked(column: string, from: number, to: number, { exclusive = false, claims = [] as Claim[] } = {}): Promise<Hex> {
  const period = [
    { fact: 'earliest', atLeast: at(from) },
    { fact: 'latest', atMost: at(to) },
  ];
  const slots: Requirement['slots'] = [
    { asks: column, kind: 'number', unit: '', claims },
    { asks: 'time', kind: 'time', claims: period },
  ];
  const deadline = Number(await net.buyer.trade.timeSeconds()) + 7 * DAY;
  const terms = { price: String(10n ** 18n), deadline, exclusiveUntil: exclusive ? deadline + 30 * DAY : 0, everyReading: false };
  const { requestId } = await saveRequestDraft(net.buyer, { version: 2, slots, keywords: [] }, terms, 0);
  await publishRequest(net.buyer, requestId);
  return requestId;
}

async function imported(name: string, content: string | Buffer, more = {}) {
  const path = join(net.folder, name);
  writeFileSync(path, content);
  return call('dataset.import', { path, columns: null, pseudonymIndex: 0, ...more });
}
const csv = (first: number, rows = 48) =>
  `time,flow,speed\n${Array.from({ length: rows }, (_, row) => `${at(row)},${first + (row % 50)},${row % 9}\n`).join('')}`;
const cut = async (datasetId: string, choice: CutChoice) => (await call('dataset.cut', { datasetId, cut: choice })).datasetId as Hex;

function markedWorkbook(): Buffer {
  const cell = (value: string | number) =>
    typeof value === 'number' ? `<c><v>${value}</v></c>` : `<c t="inlineStr"><is><t>${value}</t></is></c>`;
  const sheet = (rows: (string | number)[][]) =>
    rows.map((cells, line) => `<row r="${line + 1}">${cells.map(cell).join('')}</row>`).join('');
  const rows = Array.from({ length: 60 }, (_, hour) => {
    const isAsked = hour >= 10 && hour <= 49;
    return [at(hour), Number(`${MARK_NUMBER}${hour}.125`), isAsked ? hour : Number(`${MARK_NUMBER}${hour}`), `${MARK} cell ${hour}`];
  });
  return workbookOf({
    [`${MARK} data`]: sheet([[`${MARK} title`], ['time', `${MARK} recipe`, 'level', `${MARK} note`], ...rows]),
    [`${MARK} prices`]: sheet([[`${MARK} customer`, 5]]),
  });
}

describe('an offer of only the requested data', () => {
  let [datasetId, requestId, partId] = [] as unknown as [Hex, Hex, Hex];
  const claims = [{ fact: 'greatest', atMost: '100' }];

  test('is matched and described before the part is created', async () => {
    const dataset = await imported(`${MARK} plant.xlsx`, markedWorkbook(), { acceptsAssumed: true });
    const others = [`Other sheets or lists: "${MARK} prices".`, 'Title lines, remarks and totals: 1.'];
    datasetId = dataset.datasetId as Hex;
    await call('dataset.tag', { datasetIds: [datasetId], add: [`${MARK} tag`] });
    requestId = await asked('level', 10, 49, { claims });
    expect((await call('requirement.matches', { requestId })).items).toMatchObject([
      { verdict: 'meets', onlyAsPart: true, columns: [2, 0] },
    ]);
    const offered = { requestId, datasetId, columns: null };
    expect(await call('offer.dryRun', { ...offered, part: { whole: true } })).toMatchObject({ holds: false });
    expect(await call('offer.dryRun', offered)).toMatchObject({ holds: true });
    const contents = await call('offer.contents', offered);
    expect(contents).toMatchObject({
      columns: [{ name: 'time' }, { name: 'level' }],
      rows: 40,
      offeredId: null,
      original: { isIncluded: false },
    });
    expect(contents.firstRows[0]).toEqual(['2026-01-01T10:00:00Z', '10']);
    expect(contents.original?.beyond.map(english)).toEqual([
      others[0],
      `Other columns: "${MARK} recipe", "${MARK} note".`,
      others[1],
      'Rows outside the time range: 20.',
    ]);
    expect(await codeOf(call('offer.make', { ...offered, requestId: await asked('level', 9, 49, { claims }) }))).toBe('OFFER_NOT_MET');
    expect((await call('dataset.list', {})).total).toBe(1);
  });

  test('reveals nothing from other columns, rows, sheets, title lines, tags or the file name', async () => {
    const offer = await call('offer.make', { requestId, datasetId, columns: null, preview: 'rows' });
    const { offerId } = offer;
    partId = offer.datasetId as Hex;
    await call('catalogue.add', {
      datasetId: partId,
      title: (await call('catalogue.proposal', { datasetId: partId })).title,
      keywords: [],
    });
    expect(await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ outcome: 'paid' });

    const received = (await net.buyer.tables).receivedFiles(offerId);
    const document = await (await net.buyer.tables).received(offerId);
    expect(document).toMatchObject({ rows: 40, original: null });
    const decrypted = [
      JSON.stringify(document),
      await (await net.buyer.tables).receivedPreview(offerId, 'rows', {}),
      await buffer((await payloadOf(received, document.seed as Hex)).source()),
      await withTable(received, (table) => buffer(csvOf(table))),
    ].map((bytes) => Buffer.from(bytes));
    const stored = [net.services.pkg, ...net.services.proxies].flatMap((folder) =>
      readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap((entry) =>
        entry.isFile() ? readFileSync(join(entry.parentPath, entry.name)) : [],
      ),
    );
    const all = [...decrypted, ...stored, ...(await transactions())];
    const { seed } = await requireDataset(owner, datasetId);
    const hashes = [datasetId, seed, ...(await lineageOf(owner, datasetId)).files].map((hex) => hex.slice(2));
    const secrets = [MARK, '.xlsx', ...hashes, ...hashes.map((hex) => Buffer.from(hex, 'hex'))];
    expect(secrets.filter((secret) => all.some((bytes) => bytes.includes(secret)))).toEqual([]);
    // Hashes and signatures hold any digits by chance, so numbers are sought only as whole values.
    expect(all.filter((bytes) => new RegExp(`["',]${MARK_NUMBER}\\d{1,5}["',.\\n]`).test(bytes.toString('latin1')))).toEqual([]);
    // The search does find what was meant to leave.
    for (const places of [decrypted, stored, await transactions()]) expect(places.some((bytes) => bytes.includes('level'))).toBe(true);
    expect(String(decrypted[3]).trim().split('\n').slice(1)).toEqual(Array.from({ length: 40 }, (_, row) => `${at(10 + row)},${10 + row}`));
    expect(await owner.chain.dataRecord(datasetId)).toBeNull();
    expect(await call('dataset.holders', { datasetId })).toMatchObject({ recipients: [{ member: net.buyer.pseudonyms[0]?.address }] });
  });

  test('uses the same part for a second buyer, and lists it under its source with the terms of that source', async () => {
    const second = await asked('level', 10, 49);
    expect(await call('offer.contents', { requestId: second, datasetId, columns: null })).toMatchObject({
      offeredId: partId,
      isRecorded: true,
    });
    expect(await call('dataset.cut', { datasetId, cut: { columns: [2], ...hours(10, 50) } })).toMatchObject({
      datasetId: partId,
      isNew: false,
    });
    const inner = await cut(partId, hours(10, 12));
    expect((await call('dataset.list', {})).items).toMatchObject([
      { datasetId, part: null },
      {
        datasetId: partId,
        name: `${MARK} plant, level (2026-01-01 – 2026-01-03)`,
        hasOriginal: false,
        part: { sourceId: datasetId, depth: 1, forOffer: false },
      },
      { datasetId: inner, part: { depth: 2 } },
    ]);
    expect((await call('requirement.matches', { requestId, datasetId })).items).toMatchObject([{ verdict: 'answered' }]);
    const terms = await call('terms.attach', { datasetId, text: 'For research only.' });
    expect(await call('terms.attached', { datasetId: inner })).toEqual(terms);
  });

  test('holds added columns, and the original file only if the owner adds it', async () => {
    const offered = { requestId: await asked('level', 10, 49), datasetId, columns: null, part: { columns: [1], original: true } };
    const offer = await call('offer.make', offered);
    const part = await call('dataset.get', { datasetId: offer.datasetId });
    expect(part).toMatchObject({
      rows: 40,
      columns: { length: 3 },
      hasOriginal: true,
      fileSha256: (await call('dataset.get', { datasetId })).fileSha256,
    });
  });
});

async function transactions(): Promise<Buffer[]> {
  const provider = new ChainProvider(net.network.chain.rpcUrls, net.network.chain.chainId);
  const found: Buffer[] = [];
  for (let block = await provider.getBlockNumber(); block > 0; block--)
    for (const { data } of (await provider.getBlock(block, true))?.prefetchedTransactions ?? [])
      found.push(Buffer.from(data.slice(2), 'hex'));
  provider.destroy();
  return found;
}

describe('exclusivity', () => {
  const conflictOf = async (requestId: Hex, datasetId: string, part?: object) =>
    (await call('offer.contents', { requestId, datasetId, columns: null, ...(part && { part }) })).conflict;

  test('knows the readings behind thinned, renamed and nested parts, and behind other imports of the file', async () => {
    const { datasetId } = await imported('mill.csv', csv(100), { original: false });
    const daily = await cut(datasetId, { columns: [1], every: { ms: 1000 * DAY, take: 'mean' }, rename: [{ column: 1, title: 'speed' }] });
    const firstDay = await cut(daily, hours(0, 1));
    const evening = await cut(datasetId, hours(23, 24));
    const apart = [await cut(datasetId, hours(24, 48)), await cut(datasetId, { columns: [2] })];
    apart.push((await imported('mill.csv', csv(100), { original: false, columns: ['speed'] })).datasetId as Hex);
    const speed = await requireDataset(owner, (await imported('mill.csv', csv(100), { columns: ['speed'] })).datasetId as Hex);
    const { work: withFile } = await makePart(owner, await planPart(owner, speed, {}, true), { forOffer: true });
    const readOtherwise = await imported('mill.csv', csv(100), { original: false, answers: { time: [] } });
    const { yes, unknown } = (await overlapFinder(owner))(await lineageOf(owner, firstDay));
    expect(new Set(yes)).toEqual(new Set([datasetId, daily, firstDay, evening, withFile.datasetId]));
    expect(unknown).toEqual([readOtherwise.datasetId]);
  });

  test('refuses what overlaps an exclusive offer, also from a draft, after its source is deleted, and if the overlap is unknown', async () => {
    const { datasetId } = await imported('pump.csv', csv(200));
    const exclusive = await asked('flow', 0, 23, { exclusive: true });
    const later = await asked('flow', 23, 47);
    const other = await asked('speed', 0, 47);
    const late = await cut(datasetId, { columns: [1], ...hours(23, 48) });
    await call('dataset.publish', { datasetId: late });
    const draft = await draftSale(owner, later, late);
    // The exclusive offer is interrupted after its transaction was signed.
    const save = owner.documents.save.bind(owner.documents);
    const interrupted = vi.spyOn(owner.documents, 'save').mockImplementation(async (document, value) => {
      await save(document, value);
      if (document.name.startsWith('outbox-offer-')) throw new Error('interrupted');
    });
    const reserved = await cut(datasetId, { columns: [1], ...hours(0, 24) });
    await call('dataset.publish', { datasetId: reserved });
    const { offerId } = await draftSale(owner, exclusive, reserved);
    await expect(advanceSale(owner, offerId)).rejects.toThrow('interrupted');
    interrupted.mockRestore();
    expect(await codeOf(advanceSale(owner, draft.offerId))).toBe('OFFER_EXCLUSIVE');

    expect([
      await conflictOf(other, datasetId, { whole: true }),
      await conflictOf(other, datasetId),
      await conflictOf(other, datasetId, { columns: [1] }),
    ]).toEqual(['reserved', null, 'reserved']);
    expect((await call('requirement.matches', { requestId: other, datasetId })).items).toMatchObject([
      { verdict: 'meets', onlyAsPart: true },
    ]);
    const { total } = await call('dataset.list', {});
    const overlapping = { requestId: later, datasetId, columns: null, part: { columns: [2] } };
    await expect(call('offer.make', overlapping)).rejects.toMatchObject({ code: 'OFFER_EXCLUSIVE', data: { overlaps: reserved } });
    expect((await call('dataset.list', {})).total).toBe(total);

    await call('dataset.remove', { datasetId });
    expect(await call('dataset.get', { datasetId: reserved })).toMatchObject({ part: { sourceName: null, depth: 0 } });
    const again = (await imported('pump.csv', csv(200), { original: false })).datasetId;
    expect([await conflictOf(later, again), await conflictOf(other, again)]).toEqual(['reserved', null]);

    // A home from an older backup knows neither the part nor its offer.
    for (const name of [lineageDocument(reserved), datasetDocument(reserved), saleDocument(offerId)]) await owner.documents.remove(name);
    const unsure = { requestId: other, datasetId: again, columns: null };
    expect(await codeOf(call('offer.make', unsure))).toBe('OFFER_OVERLAP_UNKNOWN');
    const confirmed = await call('offer.make', { ...unsure, acceptOverlap: true });
    expect(confirmed).toMatchObject({ chainState: 'open' });

    // A confirmation counts for one offer.
    await takeBackSale(owner, confirmed.offerId);
    await draftDespiteExclusive(owner, other, confirmed.datasetId as Hex);
    expect(await codeOf(advanceSale(owner, confirmed.offerId))).toBe('OFFER_OVERLAP_UNKNOWN');
    expect(await call('offer.make', { ...unsure, acceptOverlap: true })).toMatchObject({ chainState: 'open' });
    // Otherwise every later offer would need that confirmation too.
    const takeBack = { contract: 'tradeMarket', method: 'takeBack', arguments: [offerId] } as const;
    await tradeTools(owner).outbox.perform('take-back', owner.keysOf(0).account, takeBack);
  });
});

describe("a delegate's copy", () => {
  let delegate: MemberProgram;
  let holder: OpenHome;
  const reconcile = async (...starting: Hex[]) => noteCopies(owner, await reportCopies(holder), starting);

  beforeAll(async () => {
    const grant = await grantDelegate(program.member, { name: 'app', coins: 10n ** 18n });
    await createDelegateHome({ home: join(net.folder, 'app'), lock: net.lock }, grant);
    holder = await net.reopen('app');
    delegate = await openProgram(holder, { notify: () => undefined, log: () => undefined, translate: english });
  });
  afterAll(() => delegate.close());

  test('and an exclusive offer exclude each other, also from a draft and after a crash', async () => {
    const datasetId = (await imported('fan.csv', csv(400))).datasetId as Hex;
    const requestId = await asked('flow', 0, 47, { exclusive: true });
    await call('dataset.publish', { datasetId });
    const { offerId } = await draftSale(owner, requestId, datasetId);
    await grantCopy(owner, datasetId);
    await reconcile(datasetId);
    expect(await codeOf(advanceSale(owner, offerId))).toBe('OFFER_EXCLUSIVE');
    // The app has crashed before the delegate got the grant.
    await reconcile();
    await advanceSale(owner, offerId);
    expect(await codeOf(grantCopy(owner, await cut(datasetId, hours(3, 9))))).toBe('LISTING_EXCLUSIVE');
    // A backup brings the old mark back.
    await saveCopied(owner, { version: 1, datasetId, isOnSale: true, copyIds: [] });
    expect(await codeOf(grantCopy(owner, datasetId))).toBe('LISTING_EXCLUSIVE');
  });

  test("an exclusive offer of a dataset without a file waits for the owner's word about the delegate's feeds", async () => {
    const datasetId = (await imported('press.csv', csv(450))).datasetId as Hex;
    const offer = { requestId: await asked('flow', 0, 47, { exclusive: true }), datasetId, columns: null };
    expect((await call('offer.contents', offer)).conflict).toBeNull();
    const ofFile = await lineageOf(owner, datasetId);
    const footprint = { ...ofFile, files: [] };
    await saveLineage(owner, footprint);
    expect((await call('offer.contents', offer)).conflict).toBe('unknown');
    expect(inspect(await call('offer.blockingErrors', offer), { depth: null })).toContain('send the same readings from your machine');
    expect(await codeOf(call('offer.make', offer))).toBe('OFFER_OVERLAP_UNKNOWN');
    await requireNoExclusiveConflict(owner, { exclusiveUntil: 2n ** 40n }, { datasetId, footprint }, true);
    await saveLineage(owner, ofFile);
  });

  test('is made once, is encrypted, has the terms, and counts for its dataset until it is deleted', async () => {
    const datasetId = (await imported('kiln.csv', csv(500).replace('speed', MARK))).datasetId as Hex;
    const requestId = await asked('flow', 0, 47, { exclusive: true });
    const conflict = async () => (await call('offer.contents', { requestId, datasetId, columns: null })).conflict;
    await call('dataset.tag', { datasetIds: [datasetId], add: ['only at home'] });
    const grant = await grantCopy(owner, datasetId);
    expect(inspect(grant, { depth: null })).not.toContain('only at home');
    const copyId = await takeCopy(holder, grant);
    expect(await delegate.call('dataset.tags', {})).toEqual([]);
    const terms = await call('terms.attach', { datasetId, text: 'For your own use.' });
    expect(await takeCopy(holder, await grantCopy(owner, datasetId))).toBe(copyId);
    const folder = holder.folders.ownFolder(copyId);
    expect(readdirSync(folder).filter((name) => readFileSync(join(folder, name)).includes(MARK))).toEqual([]);
    const listed = await delegate.call('listing.add', {
      datasetId: copyId,
      price: '0',
      admits: 'all',
      keywords: [],
      checkOnDelivery: true,
    });
    expect(listed.terms).toEqual(terms);
    await reconcile();
    expect(await conflict()).toBe('listed');
    await delegate.call('listing.end', { listingId: listed.priced.listingId });
    await reconcile();
    expect(await conflict()).toBeNull();

    await advanceSale(holder, (await draftSale(holder, await asked('flow', 0, 47), copyId)).offerId);
    expect(await conflict()).toBe('offered');
    await expect.poll(() => call('delegate.list', {})).toMatchObject([{ deposits: String(10n ** 17n) }]);
    expect((await call('offer.list', { side: 'owner', state: 'running', datasetId })).total).toBe(0);
    // A home from an older backup does not know the copy.
    await owner.documents.remove(lineageDocument(copyId));
    expect(await conflict()).toBe('unknown');

    await call('dataset.delete', { datasetId });
    expect(await deleteCopies(delegate.member, await reconcile())).toEqual([copyId]);
    await delegate.call('dataset.delete', { datasetId: copyId });
    expect([existsSync(folder), await reconcile()]).toEqual([false, []]);
  });
});

describe('a part that the program has cut', () => {
  const inApp: Call = (name, request) => program.call(name, request);
  const stateOf = async (offerId: string) => (await net.buyer.trade.offer(BigInt(offerId)))?.state;
  const offer = async (datasetId: string, from: number, to: number) =>
    call('offer.make', { requestId: await asked('flow', from, to), datasetId, columns: null });

  test('counts for its dataset in every view, and is deleted with the dataset', async () => {
    const { datasetId } = await imported('boiler.csv', csv(600));
    const [sold, open] = [await offer(datasetId, 0, 9), await offer(datasetId, 10, 19)];
    await advanceBuying(net.buyer, BigInt(sold.offerId), { buy: true, confirm: true });
    const ownPart = await cut(datasetId, hours(20, 40));
    const staying = await offer(ownPart, 20, 29);

    const dataset = await inApp('dataset.get', { datasetId });
    expect(dataset).toMatchObject({ state: 'imported', offers: 0, overallState: 'ready', overallOffers: 2 });
    expect(dataset.offerParts.toSorted()).toEqual([sold.datasetId, open.datasetId].toSorted());
    const listed = (await call('dataset.stored', {})).find((each) => each.datasetId === datasetId);
    expect(listed).toMatchObject({ state: 'imported', overallState: 'ready' });
    await call('dataset.rename', { datasetId, name: 'Boiler' });
    expect((await call('offer.get', { offerId: sold.offerId })).datasetName).toBe('Boiler');
    const events = (await call('activity.list', { datasetId })).items;
    expect(events.filter(({ event }) => event === 'DataRecorded').map(({ datasetName }) => datasetName)).toEqual(['Boiler', 'Boiler']);
    const [whole, part] = await inApp('dataset.allHolders', { datasetIds: [datasetId, ownPart] });
    expect(whole?.onOffer.map(({ offerId }) => offerId).toSorted()).toEqual([open.offerId, staying.offerId].toSorted());
    expect(whole?.recipients).toMatchObject([{ member: sold.consumer }]);
    expect(part).toMatchObject({ onOffer: [{ offerId: staying.offerId }], recipients: [] });
    expect(await inApp('deletion.plan', { datasetId })).toMatchObject({ offers: { open: 1 }, parts: [{ datasetId: ownPart }] });

    changedTopics.length = 0;
    const deletion = await inApp('dataset.delete', { datasetId });
    // The lock screen counts the listings and shares again only after these events.
    expect(changedTopics).toEqual(expect.arrayContaining(['listings', 'shares']));
    expect([await stateOf(open.offerId), await stateOf(staying.offerId)]).toEqual(['unsold', 'open']);
    expect([sold, open].some((each) => existsSync(owner.folders.ownFolder(each.datasetId as Hex)))).toBe(false);
    // The storage nodes keep the sold part for its buyer, so the dataset's deletion is not finished.
    expect(deletion).toMatchObject({ datasetId, state: 'deleting', parts: [] });
    expect(new Set(deletion.nodes.map(({ state }) => state))).toEqual(new Set(['kept']));
    const ids = [datasetId, sold.datasetId, open.datasetId];
    const shown = (await inApp('deletion.list', { unfinished: true })).items.filter((each) => ids.includes(each.datasetId));
    expect(shown).toMatchObject([{ name: 'Boiler', nodes: deletion.nodes }]);
    expect((await call('offer.get', { offerId: sold.offerId })).datasetName).toBe('Boiler');
  });

  test('becomes the owner’s own through an equal cut', async () => {
    const { datasetId } = await imported('dryer.csv', csv(700));
    const made = await offer(datasetId, 0, 9);
    const part = await inApp('dataset.cut', { datasetId, cut: { columns: [1], ...hours(0, 10) }, name: 'Morning' });
    expect(part).toMatchObject({ datasetId: made.datasetId, name: 'Morning', part: { forOffer: false } });
    await inApp('dataset.delete', { datasetId });
    expect(await call('offer.get', { offerId: made.offerId })).toMatchObject({ datasetName: 'Morning', chainState: 'open' });
  });

  test('is not needed if the request asks for the whole table', async () => {
    const { datasetId } = await imported('mixer.csv', csv(800), { columns: ['flow'] });
    expect(await offer(datasetId, 0, 47)).toMatchObject({ datasetId, chainState: 'open' });
    expect(await lineageOf(owner, datasetId as Hex)).toMatchObject({ hasOriginal: false });
  });

  test('is not left behind if it is cut while its dataset is deleted', async () => {
    const { datasetId } = await imported('chiller.csv', csv(900));
    const planned = await planPart(owner, await requireDataset(owner, datasetId as Hex), hours(0, 5));
    const cutting = makePart(owner, planned, { forOffer: true });
    await inApp('dataset.delete', { datasetId });
    expect(await codeOf(inApp('dataset.get', { datasetId: (await cutting).work.datasetId }))).toBe('DATASET_DELETED');
    expect(await codeOf(makePart(owner, planned, { forOffer: true }))).toBe('DATASET_DELETED');
  });
});

describe('the commands', () => {
  let [large, small, requestId, wide] = [] as unknown as [string, string, Hex, Hex];
  const words = (...args: string[]) => [...args, '--home', owner.home];
  const run = (...args: string[]) => vouchsafe(words(...args), { passphrase: net.lock.passphrase });

  beforeAll(async () => {
    // So many hours reach years into the future, which the import would question.
    const answers = { outliers: { time: 'reading' } };
    large = (await imported('large.csv', csv(300, 60_000), { original: false, answers })).datasetId;
    small = (await imported('small.csv', csv(1000))).datasetId;
    requestId = await asked('flow', 2, 5);
    wide = await asked('flow', 0, 47);
    await program.close();
  });

  test('offer only what was asked, and say what the original file adds', async () => {
    const path = join(net.folder, 'fan.csv');
    writeFileSync(
      path,
      csv(400)
        .replace('speed', 'speed,secret')
        .replaceAll(/(\d)\n/g, '$1,7\n'),
    );
    const first = await run('dataset', 'import', path, '--columns', 'flow', 'speed', '--json');
    const { datasetId } = JSON.parse(first.output);
    expect((await run('offer', 'check', requestId, datasetId)).output).toMatch(/gets 4 rows of "time", "flow", .*no original file/);
    const offer = await run('offer', 'make', requestId, datasetId, '--json');
    expect(JSON.parse(offer.output)).toMatchObject({ holds: true, state: 'open' });
    const listed = JSON.parse((await run('dataset', 'list', '--json')).output) as { datasetId: string }[];
    expect(listed[listed.findIndex((each) => each.datasetId === datasetId) + 1]).toMatchObject({
      datasetId: JSON.parse(offer.output).datasetId,
      partOf: datasetId,
    });
    const whole = await run('offer', 'check', wide, datasetId, '--whole', '--original');
    expect(whole.output).toMatch(/gets 48 rows of "time", "flow", "speed", .*the original file "fan.csv"/);
    expect(whole.errors).toMatch(/also gets:\s+Other columns: "secret"/);

    const { offerId, datasetId: partId } = JSON.parse(offer.output);
    const shown = JSON.parse((await run('dataset', 'show', datasetId, '--json')).output);
    expect(shown).toMatchObject({ state: 'imported', offers: 0, overallState: 'ready', overallOffers: 1, offerParts: [partId] });
    expect((await run('dataset', 'list')).output).toMatch(new RegExp(`${partId} +ready +part for an offer: fan, flow`));
    expect((await run('offer', 'list')).output).toContain(`${offerId}  open  dataset ${partId}  from "fan.csv"`);
    expect((await run('dataset', 'discard', datasetId)).errors).toContain('DATASET_ON_CHAIN');
  });

  test('take back the offers of a deleted dataset, and name those of the parts that the owner made', async () => {
    const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).output);
    const ended = await json('offer', 'make', requestId, small, '--only-asked');
    const own = await json('dataset', 'cut', small, '--columns', 'flow', 'speed', '--round', 'flow=1');
    const kept = await json('offer', 'make', wide, own.datasetId);
    expect(await json('dataset', 'delete', small)).toMatchObject({
      keptParts: [{ datasetId: own.datasetId }],
      keptOffers: [{ offerId: kept.offerId, datasetId: kept.datasetId }],
    });
    expect(await net.buyer.trade.offer(BigInt(ended.offerId))).toMatchObject({ state: 'unsold' });
    const deleted = await json('dataset', 'list', '--deleted');
    expect(deleted).not.toContainEqual(expect.objectContaining({ datasetId: ended.datasetId }));
  });

  test('run the first trade as the manual of 0.7.0 has it', async () => {
    await net.buyer.close();
    const [ada, carl] = [memberAt(owner.home, net.lock).cli, memberAt(net.buyer.home, net.lock).cli];
    const [sample, table, received] = ['sample.csv', 'table.csv', 'received.csv'].map((name) => join(net.folder, name)) as [
      string,
      string,
      string,
    ];
    const lines = readFileSync(new URL('../../../resources/sample/machine-temperature.csv', import.meta.url), 'utf8').split('\n');
    writeFileSync(sample, lines.slice(0, 1001).join('\n'));
    const request = await carl(...'request publish --column temperature --between 0 110 --min-rows 1000 --price 5'.split(' '));
    const { datasetId } = await ada('dataset', 'import', sample);
    await ada('dataset', 'publish', datasetId);
    const offer = await ada('offer', 'make', request.requestId, datasetId, '--columns', '2');
    expect(offer.datasetId).toBe(datasetId);
    await carl('purchase', 'accept', offer.offerId);
    await carl('purchase', 'confirm', offer.offerId);
    await carl('purchase', 'export', offer.offerId, table);
    await carl('purchase', 'save', offer.offerId, received);
    for (const file of [table, received]) expect(readFileSync(file, 'utf8').trim().split('\n')).toHaveLength(1001);
  });

  test('say that sold data is kept on purpose, and advise no repetition', async () => {
    const { output } = await run('dataset', 'list');
    expect(output).toMatch(/kept for a buyer until.*keep sold data for 30 days/s);
    expect(output).not.toContain('ask the storage nodes again');
  });

  test('leave no files if they are killed while creating a part, and can create it again', async () => {
    const args = [
      'dataset',
      'cut',
      large,
      '--from',
      '2026-01-02',
      '--every',
      '2h',
      '--take',
      'mean',
      '--round',
      'flow=1',
      '--rename',
      'Speed=n',
    ];
    const folder = join(owner.home, 'datasets');
    const before = readdirSync(folder);
    const cutting = begin(words(...args), { passphrase: net.lock.passphrase });
    await vi.waitUntil(() => readdirSync(folder).length > before.length, { timeout: 300_000, interval: 2 });
    await cutting.end('SIGKILL');
    const part = JSON.parse((await run(...args, '--json')).output);
    expect(part).toMatchObject({ rows: 29_988, partOf: large, columns: [{ title: 'time' }, { rounded: false }, { title: 'n' }] });
    expect(readdirSync(folder).toSorted()).toEqual([...before, part.datasetId.slice(2)].toSorted());
  });
});
