/** Tests the steps on made-up homes. test/integration/released/home-migration.test.ts tests the runner and the folders of released homes. */

import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import type { AppError } from '../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { createPhrase, pseudonymKeys, seedOfPhrase } from '../../../../../core/crypto/key-derivation.ts';
import { feedDocument } from '../../../../../core/features/feeds/selling/records.ts';
import { listingDocument } from '../../../../../core/features/listings/listing-records.ts';
import { type Listing, listingIn, signListing } from '../../../../../core/features/listings/rules/listing.ts';
import { queuedSaleDocument } from '../../../../../core/features/shares/queue/records.ts';
import { storedSources } from '../../../../../core/features/sources/stored-sources.ts';
import { homeDocuments } from '../../../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { Link, type Port } from '../../../../../core/platform/hosting/link.ts';
import { HOME_FORMAT } from '../../../../../core/platform/member/home/home-format.ts';
import { identityDocument } from '../../../../../core/platform/member/home/person-home.ts';
import { loadJobs } from '../../../../../core/platform/member/work/agenda/stored-jobs.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { writeNote } from '../../../../../core/platform/tables/keyed-folder.ts';
import { setOriginalSent } from '../../../../../core/platform/tables/table-folder.ts';
import { ensureCurrentFormat } from '../../../../../core/program/home/current-format.ts';
import { saveUnconverted } from '../../../../../core/program/migrations/first-format/folder.ts';
import { runMigrations } from '../../../../../core/program/migrations/runner.ts';
import { migrations } from '../../../../../core/program/migrations/steps.ts';
import { FileWorker } from '../../../../../core/program/table-worker/files.ts';
import { importPresets, importSettingsDocument, settingsOf } from '../../../../../core/trade/datasets/import-presets.ts';
import { lineageOfTable } from '../../../../../core/trade/datasets/lineage.ts';
import { readableFinder } from '../../../../../core/trade/datasets/unsealed-uploads.ts';
import { datasetDocument, lineageDocument } from '../../../../../core/trade/rules/datasets/dataset-record.ts';
import { footprintOfSeries } from '../../../../../core/trade/rules/same-readings.ts';
import { remoteWorkers } from '../../../../../electron/processes/vault/workers.ts';
import { zipOf } from '../../../../kit/tables/zip.ts';

const phrase = createPhrase(systemRandom);
const identity = { version: 1, phrase, networkSigner: null, applicationId: null, roles: 0, pseudonyms: [] };
const id: Hex = `0x${'0a'.repeat(32)}`;

/** Returns a home of format 1 with these documents. */
async function homeWith(stored: Record<string, unknown>) {
  const folder = mkdtempSync(join(tmpdir(), 'migration-steps-'));
  const store = await HomeStore.create(folder, { key: systemRandom.bytes(32) });
  onTestFinished(() => store.close().then(() => rmSync(folder, { recursive: true })));
  for (const [name, value] of Object.entries({ identity, ...stored })) await store.write(name, value);
  return store;
}

async function migrated(stored: Record<string, unknown>) {
  const store = await homeWith(stored);
  await ensureCurrentFormat(store, { onUnreadable: (error) => expect.unreachable(error.message) });
  return { store, documents: homeDocuments(store) };
}

test('a dataset that was committed without a seal becomes a draft again', async () => {
  const facts = { version: 2, datasetId: id, salt: id, name: 'Oven', pseudonymIndex: 0, seed: id, keywords: [], createdAtMs: 1 };
  const draft = { ...facts, owner: id.slice(0, 42), state: 'imported' };
  const { documents } = await migrated({ [`dataset-${id.slice(2)}`]: { ...draft, state: 'committed', datasetRoot: '5', payloadBytes: 9 } });
  expect(await documents.load(datasetDocument(id))).toEqual(draft);
});

test("the migrations lead to today's format without a gap", () => {
  expect(migrations.map(({ format }) => format)).toEqual(Array.from({ length: HOME_FORMAT - 1 }, (_, index) => index + 2));
});

test('removes the markers, and keeps the note of the archive', async () => {
  const markers = { hasShares: true, hasAdaptedFeeds: true, hasChannels: true, hasTests: 2, hasListedTests: true, hasSeals: true };
  const notes = { hasArchive: true };
  const { documents } = await migrated({ identity: { ...identity, ...markers, ...notes } });
  expect(await documents.load(identityDocument)).toEqual({ ...identity, ...notes, version: HOME_FORMAT });
});

test('keeps a queued listing without its consent, and remembers the unsealed uploads of the other home', async () => {
  const request = { datasetId: id, price: '1', keywords: [], replaces: null };
  const queued = { version: 1, id: 'a', title: 'Press', state: 'queued', sinceMs: 1, error: null, epoch: '', terms: null, shareId: null };
  const decision = { kind: 'listing', request: { ...request, acceptUnsealed: true } };
  const heat = (fromMs: number) => footprintOfSeries('press', ['heat'], { fromMs, untilMs: null });
  const force = footprintOfSeries('press', ['force'], { fromMs: 0, untilMs: null });
  const outlets = [heat(0), force].map((footprint) => ({ id, name: 'Press', isSealed: footprint === force, footprint }));
  const { documents } = await migrated({
    'queued-sale-a': { ...queued, decision, exposure: 'A warning', sealed: null },
    'other-home-outlets': { version: 1, outlets },
  });
  expect(await documents.list('')).toEqual(['identity', 'queued-sale-a', 'unsealed-uploads']);
  expect(await documents.load(queuedSaleDocument('a'))).toEqual({ ...queued, decision: { kind: 'listing', request } });
  expect([heat(5), heat(Date.now() + 1), force].map(await readableFinder(documents, []))).toEqual([true, false, false]);
});

test.each([true, false])('marks a dataset that 0.3.0 made from a source unless all feeds are sealed (%s)', async (isSealed) => {
  const lineage = lineageOfTable(id, { columns: [], original: null });
  const ofSource = { ...lineage, columns: [null, 'heat'] };
  const footprint = footprintOfSeries('press', ['heat'], { fromMs: 0, untilMs: null });
  const { documents } = await migrated({
    [lineageDocument(id).name]: ofSource,
    'other-home-outlets': { version: 1, outlets: [{ isSealed, footprint }] },
  });
  expect((await readableFinder(documents, []))(ofSource)).toBe(!isSealed);
});

test('splits the list of jobs, and removes obsolete documents', async () => {
  const entries = ['dataset', 'purchase'].map((kind) => ({
    kind,
    id: '5',
    paused: true,
    decided: { accept: true, confirm: false },
    sinceMs: 1,
  }));
  const obsolete = { 'seen-request-1': {}, 'seen-requirement-1': {}, 'overlap-accepted-1': {} };
  const { documents } = await migrated({ agenda: { version: 1, entries }, ...obsolete });
  expect(await documents.list('')).toEqual(['identity', 'job-dataset-5', 'job-purchase-5']);
  expect(await loadJobs(documents, () => expect.unreachable())).toEqual(entries);
});

test('pauses an unsent offer of a whole dataset, but not one of a listing or one that is sent', async () => {
  const sale = { version: 2, state: 'drafted', requestId: id, datasetId: id, pseudonymIndex: 0, positions: [1] };
  const sales = [sale, { ...sale, listed: { listingId: id, terms: null } }, { ...sale, state: 'offered' }];
  const job = { kind: 'offer', paused: false, decided: { accept: false, confirm: false } };
  const { documents } = await migrated({
    agenda: { version: 1, entries: sales.map((_, index) => ({ ...job, id: `${index}`, sinceMs: index })) },
    ...Object.fromEntries(sales.map((each, index) => [`sale-${index}`, { ...each, offerId: `${index}` }])),
  });
  expect((await loadJobs(documents, () => expect.unreachable())).map(({ paused }) => paused)).toEqual([true, false, false]);
});

test('clears ended transactions, and remembers the latest steps and those that a workflow awaits', async () => {
  const signed = { raw: '0x01', hash: '0x02', from: '0x03', nonce: 0 };
  const ended = (blockNumber: number) => ({ ...signed, final: { hash: '0x02', blockNumber, gasUsed: '1' } });
  const awaited = `publish-${id.slice(2)}`;
  const names = Array.from({ length: 102 }, (_, index) => `old-${index}`);
  const { store } = await migrated({
    ...Object.fromEntries(names.map((name, index) => [`outbox-${name}`, ended(index + 1)])),
    [`outbox-${awaited}`]: ended(0),
    [`request-${id.slice(2)}`]: { state: 'proved' },
    'outbox-refused': null,
    'outbox-pending': { ...signed, final: null },
  });
  expect(await store.list('outbox-')).toEqual(['outbox-pending']);
  const finished = await store.read('finished-steps', z.array(z.object({ name: z.string() })));
  expect(finished?.map(({ name }) => name)).toEqual([awaited, ...names.slice(2)]);
});

test.each(['all', 'link'])('reads the lost tests of a listing for "%s" from its signed text', async (admits) => {
  const column = { title: 'oil', kind: 'number', unit: 'Cel' };
  const conditions = { version: 2, slots: [{ asks: 'oil', kind: 'number', unit: 'Cel', claims: [] }], keywords: [] };
  const plain = {
    ...{ listingId: id, version: 1, sinceSeconds: 0, ended: false, title: 'Plant', description: '', keywords: [], terms: null },
    ...{ columns: [column], moreColumns: 0, rows: 400, period: null, datasetId: id, feed: null, preview: null },
    ...{ price: '50', admits, everyReading: true, conditions },
  };
  const tests = [{ slot: 0, test: { test: 'flat', readings: 30 } }];
  const published = listingIn(JSON.stringify({ ...plain, tests })) as Listing;
  const { account } = pseudonymKeys(await seedOfPhrase(phrase), 1);
  const signed = await signListing(systemRandom, account, { chainId: 1n, dataRecords: account.address }, id, published);
  const stored = { version: 1, pseudonymIndex: 1, versions: [{ listing: plain, signed }], sent: null, buyers: {} };

  const { documents } = await migrated({ [listingDocument(id).name]: stored });
  expect((await documents.load(listingDocument(id)))?.versions).toEqual([{ listing: { ...plain, tests }, signed }]);
});

test.each([
  ['imported', false, 'imported'],
  ['encrypted', false, 'imported'],
  ['uploaded', false, 'uploaded'],
  ['encrypted', true, 'encrypted'],
])('only an upload or a part goes on sending its original: %s, part %s', async (state, isPart, stateAfter) => {
  const store = await homeWith({});
  const documents = homeDocuments(store);
  const tables = new HomeTables(store.folder, loadPoseidon, (name) => store.folderKey(name));
  const path = join(store.folder, 'oven.zip');
  writeFileSync(path, zipOf({ 'oven.csv': 'time,heat\n2026-01-10 08:00Z,1\n2026-01-11 08:00Z,2\n' }));
  const { report, ...table } = await tables.importTable(path, id, { units: new Map() }, {});
  await tables.finishImport(id);
  const facts = { datasetId: id, seed: id };
  const ofTable = await tables.commit(facts, {});
  await setOriginalSent(tables.ownFiles(id), true);
  const ofFile = await tables.commit(facts, {});
  expect(ofFile.datasetRoot).not.toBe(ofTable.datasetRoot);

  const draft = { ...facts, version: 2, salt: id, name: 'Oven', pseudonymIndex: 0, owner: id.slice(0, 42), keywords: [], createdAtMs: 1 };
  const hashes = { context: id, header: id, headerHash: id, ciphertextHash: id, ciphertextBytes: 1, recordedAt: 1 };
  const published = state === 'imported' ? {} : { ...hashes, datasetRoot: String(ofFile.datasetRoot), payloadBytes: ofFile.payloadBytes };
  await store.write(datasetDocument(id).name, { ...draft, ...published, state });
  const part = isPart ? { sourceId: id, cut: id, forOffer: true } : null;
  await documents.save(lineageDocument(id), { ...lineageOfTable(id, table), ...report.source, hasOriginal: true, part });
  const settings = settingsOf({ units: new Map() }, { ...report, answers: { overlap: 'correction' } });
  await documents.save(importSettingsDocument(id), { version: 1, datasetId: id, files: [], settings });

  await ensureCurrentFormat(store, { onUnreadable: (error) => expect.unreachable(error.message) });
  const isSent = stateAfter !== 'imported';
  expect(await documents.load(datasetDocument(id))).toMatchObject({ ...draft, state: stateAfter });
  expect(await documents.load(lineageDocument(id))).toMatchObject({ hasOriginal: isSent, beyond: { isCorrected: true } });
  expect(await tables.commit(facts, {})).toEqual(isSent ? ofFile : ofTable);
  expect((await tables.document(id)).original).toEqual(table.original);
});

test('an old preset gets the columns and the notation of its dataset, which is flagged if its check found something', async () => {
  const header = ['time', 'heat'];
  const old = { header, answers: { earlierRules: false }, units: {}, columns: null, accepted: ['["checked"]'] };
  const store = await homeWith({
    'import-presets': { version: 1, presets: [{ ...old, name: 'Oven' }] },
    [importSettingsDocument(id).name]: { version: 1, datasetId: id, files: [], settings: old },
  });
  const documents = homeDocuments(store);
  const tables = new HomeTables(store.folder, loadPoseidon, (name) => store.folderKey(name));
  const path = join(store.folder, 'oven.csv');
  writeFileSync(path, 'time,heat\n2026-01-10 08:00Z,1 K\n2026-01-11 08:00Z,2 K\n');
  await tables.importTable(path, id, { units: new Map() }, {});
  await tables.finishImport(id);
  await writeNote(tables.ownFiles(id), 'notation.json', JSON.stringify({ header, order: 'month-first' }));
  await writeNote(tables.ownFiles(id), 'misread-units.json', '[{"title":"heat","recorded":"K","inFile":"°C"}]');
  const draft = { datasetId: id, seed: id, version: 2, salt: id, name: 'Oven', pseudonymIndex: 0, keywords: [], createdAtMs: 1 };
  await store.write(datasetDocument(id).name, { ...draft, owner: id.slice(0, 42), state: 'imported' });

  await ensureCurrentFormat(store, { onUnreadable: (error) => expect.unreachable(error.message) });
  const decided = { dateOrder: 'month-first' };
  expect((await importPresets(documents))[0]?.answers).toEqual({
    decided: { ...decided, columns: [{ title: 'heat', unit: 'K', kind: 'number' }] },
  });
  expect((await documents.load(importSettingsDocument(id)))?.settings.answers).toEqual({ decided, defaultsToUtc: true });
  expect(await documents.load(lineageDocument(id))).toMatchObject({ isOldImport: true });
});

test('reports damaged documents, keeps them, and still migrates the home', async () => {
  const store = await homeWith({});
  const names = ['agenda', 'listing-1', 'outbox-1'];
  for (const name of names) writeFileSync(join(store.folder, `${name}.sealed`), 'damaged');
  const errors: AppError[] = [];
  await ensureCurrentFormat(store, { onUnreadable: (error) => errors.push(error) });
  expect(errors).toHaveLength(names.length);
  expect(await store.list()).toEqual([...names, 'identity'].sort());
  expect(await homeDocuments(store).load(identityDocument)).toMatchObject({ version: HOME_FORMAT });
});

test('encrypts a plaintext purchase of version 1 whose description is damaged, so that its original can be saved', async () => {
  const store = await homeWith({});
  const path = join(store.folder, 'received', '7');
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'dataset.json'), '{');
  writeFileSync(join(path, 'original'), 'level\n1\n');
  const errors: AppError[] = [];
  await ensureCurrentFormat(store, { onUnreadable: (error) => errors.push(error) });
  expect(errors).toMatchObject([{ code: 'DATASET_NOT_CONVERTED' }]);
  expect(readFileSync(join(path, 'original'), 'latin1')).not.toContain('level');
  await saveUnconverted({ path, key: store.folderKey('received/7') }, join(store.folder, 'saved.csv'), {});
  expect(readFileSync(join(store.folder, 'saved.csv'), 'utf8')).toBe('level\n1\n');
});

/** Returns a home with a plaintext purchase of version 1, and its migration, whose table work runs behind a link as in the app. */
async function homeWithPurchase() {
  const store = await homeWith({});
  const path = join(store.folder, 'received', '7');
  mkdirSync(path, { recursive: true });
  const csv = '1\n';
  const file = { name: 'level.csv', size: csv.length, sha256: `0x${createHash('sha256').update(csv).digest('hex')}` };
  const reading = { delimiter: ',', header: false, decimalMark: '.', time: { format: 'calendar', zoneOffsetMinutes: 0 } };
  const schema = { columns: [{ source: 0, name: 'level', type: 'number' }] };
  writeFileSync(join(path, 'dataset.json'), JSON.stringify({ version: 1, schema, reading, rows: 1, file }));
  writeFileSync(join(path, 'original'), csv);
  writeFileSync(join(path, 'column-0'), 'old cells');

  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  new Link(port2 as unknown as Port, new FileWorker({ hash: await loadPoseidon(), closeTables: async () => undefined }).handlers);
  const link = new Link(port1 as unknown as Port);
  const warnings: AppError[] = [];
  const migrate = () =>
    runMigrations(
      store,
      remoteWorkers(async () => link),
      { onUnreadable: (error) => warnings.push(error) },
    );
  return { path, warnings, migrate, format: async () => (await store.read('identity', z.object({ version: z.int() })))?.version };
}

/** Lets a file fail to open with the system error `code`, from the given stage of the migration on. */
function failOpening(folder: string, name: string, code: string, stage: string) {
  const { open } = KeyedFile;
  const isReached = () => stage === 'encryption' || !readFileSync(join(folder, 'dataset.json'), 'utf8').includes('"schema"');
  const spy = vi.spyOn(KeyedFile, 'open').mockImplementation(async (location) => {
    if (location.path === join(folder, name) && isReached()) throw Object.assign(new Error(code), { code });
    return open(location);
  });
  onTestFinished(() => spy.mockRestore());
  return spy;
}

test.each([
  ['EACCES', 'encryption'],
  ['EACCES', 'conversion'],
  ['EBUSY', 'conversion'],
])('stops at %s during the %s, and converts the folder at the next attempt', async (code, stage) => {
  const { path, warnings, migrate, format } = await homeWithPurchase();
  const failure = failOpening(path, 'original', code, stage);
  await expect(migrate()).rejects.toMatchObject({ code: 'FILE_NOT_READABLE', text: { what: expect.stringContaining(code) } });
  expect(await format()).toBe(1);
  failure.mockRestore();
  await migrate();
  expect([await format(), warnings]).toEqual([HOME_FORMAT, []]);
  expect(readdirSync(path)).not.toContain('dataset.json');
});

test('reports an original file with a bad sector, keeps its folder, and encrypts the other files', async () => {
  const { path, warnings, migrate, format } = await homeWithPurchase();
  failOpening(path, 'original', 'EIO', 'encryption');
  await migrate();
  expect(await format()).toBe(HOME_FORMAT);
  const text = { what: expect.stringContaining('EIO') };
  expect(warnings).toMatchObject([
    { code: 'DATASET_FOLDER_DAMAGED', text },
    { code: 'DATASET_NOT_CONVERTED', text },
  ]);
  expect(readdirSync(path).sort()).toEqual(['column-0', 'dataset.json', 'original']);
  expect(readFileSync(join(path, 'original'), 'utf8')).toBe('1\n');
  expect(readFileSync(join(path, 'column-0'), 'latin1')).not.toContain('old cells');
});

test("lifts a source's age limit of 30 days, and keeps any other", async () => {
  const source = { name: 'press', id: 'ab'.repeat(8), key: id, kind: 'folder', address: '/', tokenHash: null, keepBytes: 1e10, uses: [] };
  const { documents } = await migrated({ sources: { version: 1, sources: [30, 7].map((keepDays) => ({ ...source, keepDays })) } });
  expect(await storedSources(documents)).toEqual([
    { ...source, keepDays: null, isAgeLimitLifted: true },
    { ...source, keepDays: 7 },
  ]);
});

test("drops the chart that a delegate's feed waits for, and keeps one that a command has asked for", async () => {
  const feed = feedDocument(id).schema.parse({
    version: 1,
    listingId: id,
    salt: id,
    pseudonymIndex: 0,
    name: 'Press',
    createdAtMs: 0,
    state: 'running',
    source: 'press',
    columns: [],
    cadence: { periodSeconds: 3600, zone: null, every: null },
    firstPeriod: 0,
    conditions: { version: 2, keywords: [], slots: [{ asks: 'time', kind: 'time', claims: [] }] },
    graceMs: 0,
    waitMs: 0,
    cursor: 0,
    goneBefore: 0,
    checkedBlock: 0,
  });
  const waiting = { ...feed, chartLater: true };
  const feedAfter = async (holder: object) =>
    (await migrated({ identity: holder, [feedDocument(id).name]: waiting })).documents.load(feedDocument(id));
  expect(await feedAfter({ ...identity, phrase: null, delegate: { seed: `0x${'0b'.repeat(64)}` } })).toEqual(feed);
  expect(await feedAfter(identity)).toEqual(waiting);
});
