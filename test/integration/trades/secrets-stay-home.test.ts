/**
 * An owner sells and shares a workbook in every way, with the defaults of the commands and of the app. Marked secrets in the workbook must
 * be in nothing that Vouchsafe uploads or delivers, even for somebody who can decrypt every dataset.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { zstdDecompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { ByteSource } from '../../../core/base/byte-source.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { blockCount, readManifest } from '../../../core/dataset/table/payload.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { LENGTH_BYTES } from '../../../core/platform/tables/table-file.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { datasets } from '../../../core/trade/datasets/datasets.ts';
import { innerKeyOf } from '../../../core/trade/rules/seals/inner-key.ts';
import { buildListingRequest, saleDraftOf } from '../../../renderer/features/listings/sale-draft.ts';
import { initialTests, readTests } from '../../../renderer/features/listings/sale-tests.ts';
import { buildOfferRequest, emptyOfferDraft } from '../../../renderer/features/open-requests/offer-draft.ts';
import { emptyPartDraft, readPart, zoneOfDataset } from '../../../renderer/features/parts/part-draft.ts';
import { parseShareLimits, shareDraftOf } from '../../../renderer/features/shares/share-draft.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { curiousOperator, recordTraffic } from '../../kit/networks/curious-operator.ts';
import { unzip, workbookParts, zipOf } from '../../kit/tables/zip.ts';

const secret = {
  column: 'secretcolumn',
  titleLine: 'secrettitle',
  hiddenSheet: 'secretsheet',
  fileName: 'secretfile',
  datasetName: 'secretname',
  correctedRow: 'secretrow',
};
/** This text is in a column that is imported, but that the request does not ask for. */
const UNREQUESTED = 'unrequestedshift';
const patiently = { timeout: 120_000, interval: 500 };

const traffic = recordTraffic();
let scene: ShareScene;
let plant: Person;
let buyer: Person;
/** The owner's program, which gets the app's calls once the commands have run. */
let app: MemberProgram;
let correctedId: Hex;
let watchedId: Hex;
/** The parts that the command and the app have offered. */
const offeredIds: Hex[] = [];
let link: string;
const mails: Buffer[] = [];

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  buyer = await scene.member('buyer');
});
afterAll(async () => {
  traffic.stop();
  await app?.close();
  await scene.end();
});

async function openOwner(): Promise<MemberProgram> {
  const openHome = await unlockMemberHome({ home: plant.home, lock });
  return openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
}

/** Writes six hourly readings of a day in March. `thirdShift` is the cell that a correction changes. */
function writeWorkbook(folder: string, day: number, thirdShift = UNREQUESTED): string {
  const cell = (value: string | number) =>
    typeof value === 'number' ? `<c><v>${value}</v></c>` : `<c t="inlineStr"><is><t>${value}</t></is></c>`;
  const row = (...values: (string | number)[]) => `<row>${values.map(cell).join('')}</row>`;
  const readings = [0, 1, 2, 3, 4, 5].map((hour) =>
    row(`2026-03-0${day}T0${hour}:00:00Z`, 20.5 + day + hour, hour === 2 ? thirdShift : UNREQUESTED, secret.column),
  );
  const parts = workbookParts({
    Data: [row(`Customer ${secret.titleLine}`), row(), row('time', 'Temperature', 'Shift', 'Recipe'), ...readings].join(''),
    Costs: row(secret.hiddenSheet),
  });
  const path = scene.at(folder, `${secret.fileName}-${day}.xlsx`);
  mkdirSync(scene.at(folder), { recursive: true });
  writeFileSync(path, zipOf({ ...parts, 'xl/workbook.xml': String(parts['xl/workbook.xml']).replace('"Costs"', '$& state="hidden"') }));
  return path;
}

/** Returns a file, and if it is a ZIP archive or a workbook, the names and contents of all files in it. */
async function unpackFile(file: Buffer): Promise<Buffer[]> {
  const all = [file];
  if (file.toString('latin1', 0, 2) !== 'PK') return all;
  writeFileSync(scene.at('archive'), file);
  for (const [name, content] of Object.entries(await unzip(scene.at('archive'))))
    all.push(Buffer.from(name), ...(await unpackFile(content)));
  return all;
}

/** Returns a payload, its decompressed frames, and the unpacked original file that may follow them. */
async function unpackPayload(payload: Buffer): Promise<Buffer[]> {
  const bytes = new ByteSource(ReadableStream.from([payload]), () => new Error('the payload is truncated'));
  const { columns, rows, original } = await readManifest(bytes);
  const all = [payload];
  for (let frame = 0; frame < blockCount(rows) * columns.length; frame++) {
    const length = Buffer.from(await bytes.exactly(LENGTH_BYTES)).readUInt32BE();
    all.push(zstdDecompressSync(await bytes.exactly(length)));
  }
  if (original !== null) all.push(...(await unpackFile(Buffer.from(await bytes.exactly(original.size)))));
  expect(await bytes.ended()).toBe(true);
  return all;
}

/** Decrypts every file on the storage nodes, and returns the contents by dataset. */
async function readUploads(owner: OpenHome): Promise<Map<Hex, Buffer[]>> {
  const files = new Map<Hex, string>();
  for (const { datasetId } of await datasets(owner)) {
    const record = await owner.chain.dataRecord(datasetId);
    if (record !== null) files.set(datasetId, record.ciphertextHash.slice(2));
  }
  const filesOn = (node: number) => new Set(readdirSync(scene.at('network', `proxy-${node}`, 'ciphertexts')));
  const recorded = new Set(files.values());
  // The operator reads the first node, which may still be copying a file from the others.
  await expect.poll(() => filesOn(1), patiently).toEqual(recorded);
  await expect.poll(() => filesOn(2).union(filesOn(3)).difference(recorded), patiently).toEqual(new Set());

  const operator = await curiousOperator(scene.at('network'), lock, owner);
  const uploads = new Map<Hex, Buffer[]>();
  for (const datasetId of files.keys())
    uploads.set(datasetId, await unpackPayload(await operator.payload(datasetId, innerKeyOf(owner.keysOf(0).account, datasetId))));
  return uploads;
}

/** Returns the data of all transactions. The recorded traffic is not enough, because calls to a validator can be compressed. */
async function readChain({ index: { provider } }: OpenHome): Promise<Buffer[]> {
  const all: Buffer[] = [];
  for (let height = await provider.getBlockNumber(); height > 0; height--)
    for (const { data } of (await provider.getBlock(height, true))?.prefetchedTransactions ?? [])
      all.push(Buffer.from(data.slice(2), 'hex'));
  return all;
}

/** Returns those of `texts` that occur in `contents`, as text or in hexadecimal. Returns the secrets by default. */
function foundIn(contents: readonly Buffer[] = [], texts = Object.values(secret)): string[] {
  return texts.filter((text) => contents.some((bytes) => bytes.includes(text) || bytes.includes(Buffer.from(text).toString('hex'))));
}

async function requestTemperature(): Promise<Hex> {
  return (await buyer.cli('request', 'publish', '--column', 'Temperature', '--between', '0', '40', '--price', '1')).requestId;
}

async function buyOffer({ offerId }: { offerId: string }, file: string): Promise<void> {
  offeredIds.push((await buyer.cli('purchase', 'accept', offerId)).datasetId);
  await buyer.cli('purchase', 'save', offerId, scene.at(file));
}

test('the commands publish, offer, list and share a corrected workbook, and a watched folder uploads another', async () => {
  const choices = ['--columns', 'Temperature', 'Shift', '--name', secret.datasetName, '--save-preset', 'Oven'];
  const first = await plant.cli('dataset', 'import', writeWorkbook('first', 1, secret.correctedRow), ...choices);
  correctedId = (await plant.cli('dataset', 'correct', first.datasetId, writeWorkbook('corrected', 1))).datasetId;
  await plant.cli('dataset', 'publish', correctedId);

  await buyOffer(await plant.cli('offer', 'make', await requestTemperature(), correctedId), 'offered.csv');

  await plant.cli('listing', 'add', correctedId);
  ({ link } = await plant.cli('listing', 'add', correctedId, '--price', '1'));
  const share = await plant.cli('share', 'add', correctedId, '--with', 'Lab', '--out', scene.at('command.share'));
  expect(share).toMatchObject({ title: 'Readings 2026-03-01', datasetName: secret.datasetName });
  mails.push(Buffer.from(share.mail.join()));
  mkdirSync(scene.at('watched'));
  await plant.cli('dataset', 'watch', 'start', scene.at('watched'), '--wait', '1', '--upload');
  writeWorkbook('watched', 2);

  await plant.start();
  const order = await buyer.cli('catalogue', 'buy', link, '--price', '1');
  await buyer.cli('purchase', 'save', order.offerId, scene.at('listed.csv'));

  await buyer.start();
  const { code } = await buyer.cli('share', 'accept', scene.at('command.share'), '--into', scene.at('shared.csv'));
  await plant.cli('share', 'confirm', 'Lab', '--code', code);
  await expect.poll(() => existsSync(scene.at('shared.csv')), patiently).toBe(true);

  const watchedFiles = async () => (await plant.cli('dataset', 'watch', 'show')).files;
  await expect.poll(watchedFiles, patiently).toMatchObject([{ state: 'imported' }]);
  [{ datasetId: watchedId }] = await watchedFiles();
  await expect.poll(() => plant.cli('dataset', 'show', watchedId), patiently).toMatchObject({ state: 'ready' });
  await Promise.all([plant.stop(), buyer.stop()]);
});

test("the app's forms offer, list and share the watched workbook", async () => {
  const requestId = await requestTemperature();
  app = await openOwner();
  const dataset = { datasetId: watchedId };

  const cut = readPart(emptyPartDraft, zoneOfDataset(await app.call('dataset.get', dataset)), []).cut ?? {};
  const offer = buildOfferRequest({ ...dataset, requestId, columns: null, cut, acceptUnits: false }, emptyOfferDraft);
  await buyOffer(await app.call('offer.make', offer), 'app-offered.csv');

  const draft = { ...saleDraftOf(await app.call('listing.suggest', dataset), null, 'en'), price: '1' };
  const { columns } = await app.call('listing.suggestTests', dataset);
  const request = buildListingRequest(draft, readTests(draft.conditions, initialTests(columns, null, '.'), '.'), 'en');
  if (typeof request === 'string') expect.unreachable(`the form lacks ${request}`);
  await app.call('listing.add', { ...dataset, ...request });

  const limits = parseShareLimits(shareDraftOf(undefined, null, 'en'), null, 'en');
  const { mail } = await app.call('share.add', { ...dataset, ...limits, with: 'Maker', path: scene.at('app.share') });
  mails.push(Buffer.from(JSON.stringify(mail)));
});

test('no secret is uploaded, sent to a server or delivered, and the buyer of a request gets only its column', async () => {
  const { openHome } = app.member;
  const uploads = await readUploads(openHome);
  // These are the two datasets, the parts for the two offers, and the sealed copies of the two shares.
  expect(uploads.size).toBe(6);
  const read = (...names: string[]) => names.map((name) => readFileSync(scene.at(name)));
  const places = {
    uploads: [...uploads.values()].flat(),
    traffic: [traffic.bytes()],
    chain: await readChain(openHome),
    delivered: read('offered.csv', 'app-offered.csv', 'listed.csv', 'shared.csv'),
  };
  for (const [place, contents] of Object.entries(places))
    expect.soft(foundIn(contents, [...Object.values(secret), 'Temperature']), place).toEqual(['Temperature']);
  expect(foundIn([...read('command.share', 'app.share'), ...mails], [...Object.values(secret), 'Temperature'])).toEqual([]);

  const ofRequest = [...read('offered.csv', 'app-offered.csv'), ...places.traffic, ...places.chain];
  expect(foundIn(ofRequest, [UNREQUESTED])).toEqual([]);
  const withoutShift = [...uploads.keys()].filter((id) => foundIn(uploads.get(id), [UNREQUESTED]).length === 0);
  expect(withoutShift.toSorted()).toEqual(offeredIds.toSorted());
});

test('the search finds the secrets of the workbook once the owner adds the original', async () => {
  await app.close();
  const options = ['--with', 'Auditor', '--original', '--title', 'Audit', '--out', scene.at('original.share')];
  expect((await plant.cli('share', 'add', correctedId, ...options)).mail[0]).toBe('Data for you: Audit');
  app = await openOwner();
  const { datasetName: _, ...ofWorkbook } = secret;
  expect(foundIn([...(await readUploads(app.member.openHome)).values()].flat())).toEqual(Object.values(ofWorkbook));
});

test('a queued listing is not sent once its readings are corrected', async () => {
  const listing = { datasetId: watchedId, price: '1', keywords: [], replaces: null };
  const update = (path: string, mode: 'add' | 'correct') =>
    app.call('dataset.import', { path, columns: ['Temperature', 'Shift'], pseudonymIndex: 0, update: { datasetId: watchedId, mode } });
  const { id } = await app.call('queue.listing', listing);
  await update(writeWorkbook('added', 3), 'add');
  expect(await app.call('queue.take', { id })).not.toBeNull();
  await update(writeWorkbook('corrected', 2, 'night'), 'correct');
  expect(await app.call('queue.take', { id })).toBeNull();
  expect(await app.call('queue.list', {})).toMatchObject([{ state: 'failed', error: { code: 'QUEUE_OUTDATED' } }]);
});

test('a correction takes back the offers of listings and undelivered shares, also if it fails at first', async () => {
  await app.close();
  const { code } = await buyer.cli('share', 'accept', scene.at('original.share'));
  await plant.cli('share', 'confirm', 'Auditor', '--code', code);
  const other = await scene.member('other');
  await other.tries('catalogue', 'buy', link, '--price', '1', '--wait', '0');
  const openOffers = async () => (await app.member.openHome.index.offers({ states: ['open'] })).items.map(({ offerId }) => String(offerId));
  app = await openOwner();
  await app.begin();
  await expect.poll(openOffers, patiently).toHaveLength(2);
  await app.close();

  app = await openOwner();
  const path = writeWorkbook('again', 1, 'night');
  const update = { datasetId: correctedId, mode: 'correct' } as const;
  const { documents } = app.member.openHome;
  const save = documents.save.bind(documents);
  vi.spyOn(documents, 'save').mockImplementation((document, value) =>
    document.name.startsWith('listing-') ? Promise.reject(new Error('disk full')) : save(document, value),
  );
  await expect(app.call('dataset.import', { path, columns: ['Temperature', 'Shift'], pseudonymIndex: 0, update })).rejects.toThrow(
    'disk full',
  );
  await app.close();

  const { output, errors } = await plant.run('dataset', 'correct', correctedId, path);
  expect(output.match(/is taken back/g)).toHaveLength(2);
  expect(errors).toMatch(/with Auditor is suspended.*share end/s);
  expect(errors).not.toContain('with Lab');
  app = await openOwner();
  expect(await openOffers()).toEqual([]);
  expect((await app.call('share.list', {}, commandOptions))[0]).toMatchObject({
    with: 'Auditor',
    obstacle: { code: 'LISTING_SUSPENDED' },
  });
});
