/** Tests how storage nodes copy from each other, and how they check and repair their files. */

import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { toHex } from '../../../../../core/base/bytes.ts';
import { previewHash } from '../../../../../core/dataset/table/preview.ts';
import { getListing, getListingPreview, putListing, putListingPreview } from '../../../../../core/features/listings/node-requests.ts';
import { type Listing, sealForLink, signListing } from '../../../../../core/features/listings/rules/listing.ts';
import { DiskBlobStore } from '../../../../../core/platform/blobs/blob-store.ts';
import { ProxyClient } from '../../../../../core/platform/clients/proxy.ts';
import { copyServiceDatabase } from '../../../../../core/platform/home/service-database.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import { serializeEntryContent, signEntry } from '../../../../../core/platform/rules/market/catalogue.ts';
import { termsHash } from '../../../../../core/platform/rules/market/terms-of-use.ts';
import { type CopyStatus, hasCopiesOf, PAGE_ITEMS } from '../../../../../core/platform/rules/messages/copies.ts';
import { listingIdOf } from '../../../../../core/platform/rules/seals/derived.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { tradeOfferId } from '../../../../../core/proofs/conditions/identifiers.ts';
import { orderFreeing } from '../../../../../core/trade/storage-node/state.ts';
import { copyScene } from '../../../../kit/services/copy-scene.ts';
import { toStorageFormat10 } from '../../../../kit/services/older-storage.ts';
import { askOnChain, DAY, makeGrant, setOffer } from '../../../../kit/services/sale-scene.ts';
import { codeOf, freshPseudonym, network } from '../../../../kit/services/services-scene.ts';

type Scene = Awaited<ReturnType<typeof copyScene>>;
type Node = Awaited<ReturnType<Scene['addNode']>>;

const complete = { serial: 1, missing: 0, damaged: 0, unread: [] };
const described = { title: 'Pump', keywords: [], terms: null, moreColumns: 0, rows: 9, period: null };
const columns = [{ kind: 'time' as const, title: 'time', unit: '' }];
afterEach(() => void vi.restoreAllMocks());

/** The first node has the dataset, and the second has nothing yet. */
async function twoNodes() {
  const scene = await copyScene();
  const first = await scene.addNode('first');
  await first.upload(scene.dataset);
  return { ...scene, first, second: await scene.addNode('second') };
}

function pass({ world, owner }: Scene, minutes: number): void {
  world.clock.offsetMs += minutes * 60_000;
  world.enrolOnChain(owner, entityRoles.owner);
}

function alter({ home }: Node, statement: string): void {
  using database = new DatabaseSync(join(home, 'proxy.sqlite'));
  database.exec(statement);
}

/** Saves the database of a running node. Returns a function that restores it. */
async function backUp(node: Node): Promise<() => Promise<void>> {
  const path = join(node.home, 'proxy.sqlite');
  await copyServiceDatabase(path, `${path}.saved`);
  return async () => {
    await node.stop();
    cpSync(`${path}.saved`, path);
    await node.restart();
  };
}

/** Returns a function that lists the kinds of all items that any node has read since this call. */
function watchInventories(): () => string[] {
  const { mock } = vi.spyOn(ProxyClient.prototype, 'inventory');
  return () => mock.settledResults.flatMap((page) => (page.type === 'fulfilled' ? page.value.items.map(({ kind }) => kind) : []));
}

/** Stores two versions of a listing, its preview, a catalogue entry and terms. */
async function publish({ owner, dataset }: Scene, node: Node, admits: Listing['admits'] = 'all') {
  const { datasetId } = dataset.record;
  const salt = toHex(systemRandom.bytes(32));
  const listingId = listingIdOf(owner.account.address, salt);
  const hash = previewHash('a preview');
  for (const version of [1, 2]) {
    const listing: Listing = {
      ...described,
      columns,
      listingId,
      version,
      datasetId,
      admits,
      sinceSeconds: 0,
      ended: false,
      description: '',
      feed: null,
      price: '50',
      everyReading: true,
      preview: { version: 1, level: 'chart', hash },
      conditions: { version: 2, slots: [{ asks: 'time', kind: 'time', claims: [] }], keywords: [] },
    };
    await putListing(node.client(), await signListing(systemRandom, owner.account, network, salt, listing));
  }
  const box = await sealForLink(systemRandom, { listingId, secret: null }, 'listing-preview', 'a preview');
  await putListingPreview(node.client(), listingId, hash, box);
  await node
    .client()
    .putEntry(signEntry(owner.account, network, { datasetId, serial: 1, words: serializeEntryContent({ ...described, columns }) }));
  await node.client().putTerms('For research.');
  return listingId;
}

test('copies the header and the file from a retired node, but no key share', async () => {
  const { world, trade, market, dataset, addNode } = await copyScene();
  const first = await addNode('first');
  await first.upload(dataset);
  const asked = askOnChain(world, trade);
  const offerId = tradeOfferId(asked.requestId, dataset.record.datasetId);
  await first.client().keepGrant(offerId, await makeGrant(world, market, dataset, asked));
  const second = await addNode('second');
  first.retire();
  const isCopied = (status: CopyStatus | null) => status && hasCopiesOf(status, 1, first.listed.signingKey);
  expect([isCopied(await second.client().copyStatus()), isCopied(await second.round())]).toEqual([false, true]);
  expect(readFileSync(second.pathOf(dataset))).toEqual(readFileSync(dataset.file.path));
  expect(await second.client().getHeader(dataset.record.headerHash)).toEqual(dataset.encoded);
  expect((await second.client().limits())?.usedBytes).toBe((await first.client().limits())?.usedBytes);
  expect(await codeOf(second.client().saleGrant(offerId))).toBe('PROXY_GRANT_UNKNOWN');

  const refused = [
    second.clientOf(first.listed).saleGrant(offerId),
    second.clientOf(first.listed).saleFragment(offerId),
    first.clientOf(second.listed).inventory(undefined),
    first.clientOf(second.listed).getHeader(dataset.record.headerHash),
    first.client().inventory(undefined),
  ];
  expect(await Promise.all(refused.map(codeOf))).toEqual(refused.map(() => 'REQUEST_KEY_UNKNOWN'));
});

test('copies a dataset at once if an offer needs it', async () => {
  const { world, trade, market, dataset, first, second } = await twoNodes();
  first.retire();
  const asked = askOnChain(world, trade);
  await second.client().keepGrant(tradeOfferId(asked.requestId, dataset.record.datasetId), await makeGrant(world, market, dataset, asked));
  expect(await second.has(dataset)).toBe(true);
});

test("drops the owner's unfinished upload of a file that it has copied", async () => {
  const scene = await twoNodes();
  const { dataset, second, record } = scene;
  const headers = { 'tus-resumable': '1.0.0', 'upload-metadata': `sha256 ${btoa(dataset.file.sha256)}` };
  const announce = { method: 'POST', path: '/v1/uploads', headers: { ...headers, 'upload-length': String(dataset.file.bytes) } };
  await second.client().request(announce);
  const [id = ''] = readdirSync(join(second.home, 'uploads'));
  writeFileSync(join(second.home, 'uploads', id), 'a');
  await second.round();
  pass(scene, 61);
  await second.upload(record());
  expect(await second.storage()).toMatchObject({ uploads: 0, ciphertexts: 2 });
});

/** Makes downloads stop halfway, until `resume` is called. */
function holdDownloads() {
  const resumed = Promise.withResolvers<void>();
  onTestFinished(() => resumed.resolve());
  const { downloadCiphertext } = ProxyClient.prototype;
  const download = vi.spyOn(ProxyClient.prototype, 'downloadCiphertext').mockImplementation(async function (this: ProxyClient, file) {
    file.onProgress?.(Math.floor(file.bytes / 2), file.bytes);
    await resumed.promise;
    return downloadCiphertext.call(this, file);
  });
  return { download, resume: resumed.resolve };
}

test.each(['inventory', 'downloadCiphertext'] as const)('a node keeps the pause that a peer asks for in %s', async (method) => {
  const scene = await twoNodes();
  const sentences = { what: 'It is busy.', consequence: 'Nothing was sent.', remedy: 'Try again.' };
  const busy = new AppError('SERVICE_BUSY', sentences, { data: { pauseMs: 3_600_000 } });
  const request = vi.spyOn(ProxyClient.prototype, method).mockRejectedValueOnce(busy);
  await scene.second.round();
  pass(scene, 1);
  await scene.second.round();
  expect(request).toHaveBeenCalledOnce();
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 3_600_000);
  await scene.second.round();
  expect(await scene.second.has(scene.dataset)).toBe(true);
});

test('an owner waits for a running copy, which an offer and a round share', async () => {
  const { world, trade, market, dataset, first, second } = await twoNodes();
  first.retire();
  const { download, resume } = holdDownloads();
  const round = second.round();
  await expect.poll(() => download.mock.calls).toHaveLength(1);
  const asked = askOnChain(world, trade);
  const headers = vi.spyOn(ProxyClient.prototype, 'getHeader');
  const grant = await makeGrant(world, market, dataset, asked);
  const signing = codeOf(second.client().keepGrant(tradeOfferId(asked.requestId, dataset.record.datasetId), grant));
  await expect.poll(() => headers.mock.settledResults).toMatchObject([{ type: 'fulfilled' }]);
  const onProgress = vi.fn(() => resume());
  await second.client().waitForCopy({ ...dataset.file, isNeeded: () => true, onProgress });
  expect(onProgress).toHaveBeenCalledWith(Math.floor(dataset.file.bytes / 2), dataset.file.bytes);
  expect(await second.has(dataset)).toBe(true);
  await Promise.all([round, signing]);
  expect(download).toHaveBeenCalledOnce();
});

test.each([
  [false, 2],
  [true, 4],
])('an owner stops waiting for a stalled copy (needed: %s) at its poll %i, if polls are 100 seconds apart', async (isNeeded, polls) => {
  const { dataset, second } = await twoNodes();
  const { download, resume } = holdDownloads();
  const round = second.round();
  await expect.poll(() => download.mock.calls).toHaveLength(1);
  const now = performance.now.bind(performance);
  let asked = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 100_000 * Math.max(0, asked - 1));
  await second.client().waitForCopy({ ...dataset.file, isNeeded: () => isNeeded, onProgress: () => void asked++ });
  clock.mockRestore();
  expect(asked).toBe(polls);
  resume();
  await round;
});

test.each(['all', 'link'] as const)('copies listings for %s with their previews, entries, withdrawals and terms', async (admits) => {
  const scene = await twoNodes();
  const { first, second, owner } = scene;
  const { datasetId } = scene.dataset.record;
  const listingId = await publish(scene, first, admits);
  const contentOf = ({ client }: Node) =>
    Promise.all([
      getListing(client(), listingId, 1),
      getListing(client(), listingId),
      getListingPreview(client(), listingId),
      client().entry(datasetId),
      client().terms(termsHash('For research.')),
    ]);
  expect(await second.round()).toEqual(complete);
  expect(await contentOf(second)).toEqual(await contentOf(first));
  await second.client().putEntry(signEntry(owner.account, network, { datasetId, serial: 2, words: '' }));
  await first.round();
  expect(await first.client().entry(datasetId)).toMatchObject({ serial: 2, words: '' });
});

test.each([
  ['dataset', 'UPDATE header SET header = zeroblob(length(header))'],
  ['terms', "UPDATE terms SET text = 'Other terms.'"],
  ['entry', "UPDATE catalogue SET words = ''"],
  ['listing', "UPDATE listing_version SET signed = replace(signed, 'Pump', 'Fake') WHERE version = 1"],
  ['preview', 'UPDATE preview SET content = substr(content, 1, length(content) - 1)'],
])('refuses an altered item of the kind %s', async (kind, statement) => {
  const scene = await twoNodes();
  await publish(scene, scene.first);
  alter(scene.first, statement);
  await scene.second.round();
  expect(scene.logged('copy-refused')).toMatchObject([{ kind }]);
});

test('takes a file from the next node if the first sends wrong bytes', async () => {
  const { dataset, first, second, addNode, logged } = await twoNodes();
  await second.round();
  writeFileSync(first.pathOf(dataset), new Uint8Array(dataset.file.bytes));
  const third = await addNode('third');
  expect(await third.round()).toEqual(complete);
  expect(logged('copy-failed')).toMatchObject([{ node: first.listed.url }]);
  expect(readFileSync(third.pathOf(dataset))).toEqual(readFileSync(dataset.file.path));
  expect(readdirSync(join(third.home, 'copies'))).toEqual([]);
});

test('copies a dataset only once it is recorded with the size of its file', async () => {
  const scene = await twoNodes();
  const { world, dataset, second } = scene;
  const { record } = dataset;
  world.chain.records.clear();
  for (const ciphertextSize of [2n ** 60n, record.ciphertextSize]) {
    expect([await second.round(), await second.has(dataset)]).toEqual([complete, false]);
    world.chain.records.set(record.datasetId, { ...record, ciphertextSize });
    pass(scene, 1);
  }
  expect([await second.round(), await second.has(dataset)]).toEqual([complete, true]);
});

test('copies deletions first, and passes them to a node that has missed them', async () => {
  const { dataset, first, second, addNode, logged } = await twoNodes();
  await second.delete(dataset);
  const third = await addNode('third');
  expect([await third.round(), logged('dataset-copied')]).toEqual([complete, []]);
  expect(await codeOf(third.upload(dataset))).toBe('PROXY_DATASET_DELETED');
  await second.stop();
  expect(await first.round()).toEqual({ ...complete, unread: [second.listed.signingKey] });
  expect(await first.has(dataset)).toBe(false);
});

test('deletes nothing for a mark that the owner has not signed', async () => {
  const { dataset, first, second, logged } = await twoNodes();
  await second.delete(dataset, freshPseudonym());
  await first.round();
  expect([await first.has(dataset), logged('copy-refused')]).toMatchObject([true, [{ kind: 'deletion' }]]);
});

test('stores nothing if the owner deletes the dataset during its download', async () => {
  const { dataset, second } = await twoNodes();
  const { read } = DiskBlobStore.prototype;
  vi.spyOn(DiskBlobStore.prototype, 'read').mockImplementationOnce(async function (this: DiskBlobStore, ...given) {
    await second.delete(dataset);
    return read.apply(this, given);
  });
  expect([await second.round(), await second.storage()]).toMatchObject([complete, { ciphertexts: 0, headers: 0 }]);
});

test('deletes the unfinished copy of a deleted dataset while other items are missing', async () => {
  const { dataset, first, second, record } = await twoNodes();
  const other = record();
  await first.upload(other);
  vi.spyOn(DiskBlobStore.prototype, 'adopt').mockRejectedValue(new Error('interrupted'));
  await second.round();
  await second.delete(dataset);
  await second.round();
  expect(readdirSync(join(second.home, 'copies'))).toEqual([other.file.sha256]);
});

test('keeps a copy of a deleted dataset for as long as its buyer may fetch it', async () => {
  const { world, trade, dataset, first, second } = await twoNodes();
  setOffer(trade, dataset, askOnChain(world, trade), 'paid', trade.now);
  await first.delete(dataset);
  expect([await second.round(), await second.has(dataset)]).toEqual([complete, true]);
  trade.now += 31n * DAY;
  await second.restart();
  await expect.poll(() => second.has(dataset), { timeout: 30_000 }).toBe(false);
});

test.each(['ownerBytesMax', 'totalBytesMax'])('counts a copy as missing until %s has room for it', async (quota) => {
  const scene = await twoNodes();
  const quotas = { [quota]: 100 };
  const small = await scene.addNode('small', { quotas: async () => quotas });
  await scene.second.round();
  expect(await small.round()).toEqual({ ...complete, missing: 1 });
  quotas[quota] = 1_000_000;
  await small.storage();
  pass(scene, 1);
  expect([await small.round(), await small.has(scene.dataset)]).toEqual([complete, true]);
});

test('does not copy the dataset of a pseudonym whose storage was freed', async () => {
  const { world, owner, dataset, second } = await twoNodes();
  world.enrolOnChain(owner, entityRoles.owner, { revoked: true });
  orderFreeing(second.home, [owner.account.address]);
  expect([await second.round(), await second.has(dataset)]).toEqual([complete, false]);
});

test('remembers an interrupted copy across a restart while its source is away, and then finishes it', async () => {
  const scene = await twoNodes();
  const { dataset, first, second } = scene;
  vi.spyOn(DiskBlobStore.prototype, 'adopt').mockRejectedValueOnce(new Error('interrupted'));
  await second.round();
  await first.stop();
  await second.restart();
  expect(await second.round()).toMatchObject({ missing: 1, unread: [first.listed.signingKey] });
  await first.restart();
  pass(scene, 1);
  expect([await second.round(), await second.has(dataset)]).toEqual([complete, true]);
});

test('copies the new files of a node that was restored from an old backup', async () => {
  const { first, second, record } = await twoNodes();
  const lost = record();
  const later = record();
  await first.stop();
  cpSync(first.home, `${first.home}-backup`, { recursive: true });
  await first.restart();
  await first.upload(lost);
  await second.round();
  await first.stop();
  rmSync(first.home, { recursive: true });
  cpSync(`${first.home}-backup`, first.home, { recursive: true });
  first.retire();
  await first.restart();
  await first.upload(later);
  await second.round();
  expect(await second.has(later)).toBe(true);
});

test('reads only new items after both nodes have restarted', async () => {
  const { dataset, first, second, record } = await twoNodes();
  first.retire();
  await first.delete(dataset);
  await second.round();
  const read = watchInventories();
  await first.restart();
  await first.upload(record());
  await first.restart();
  await second.restart();
  expect([await second.round(), read()]).toEqual([complete, ['dataset']]);
});

test('steps back to the end of a backup that a node made while it ran', async () => {
  const { first, second, record } = await twoNodes();
  first.retire();
  const restore = await backUp(first);
  await first.upload(record());
  await second.round();
  await second.stop();
  await restore();
  const later = record();
  await first.upload(later);
  await first.restart();
  const read = watchInventories();
  await second.restart();
  expect([await second.round(), await second.has(later), read()]).toEqual([complete, true, ['dataset']]);
});

test('copies the files and deletions again that its own backup lacks', async () => {
  const { dataset, first, second, record } = await twoNodes();
  await second.round();
  const restore = await backUp(second);
  const later = record();
  await first.upload(later);
  await first.delete(dataset);
  await second.round();
  await restore();
  expect([await second.round(), await second.has(dataset), await second.has(later)]).toEqual([complete, false, true]);
});

test('reads everything again once it knows more kinds of items', async () => {
  const { first, second } = await twoNodes();
  first.retire();
  await second.round();
  alter(second, "UPDATE copy_cursor SET kinds = 'deletion'");
  const read = watchInventories();
  await second.round();
  await second.round();
  expect(read()).toEqual(['dataset']);
});

test('asks for a refused item again only after its node has restarted', async () => {
  const scene = await twoNodes();
  const { first, second } = scene;
  await first.client().putTerms('For research.');
  alter(first, "UPDATE terms SET text = 'Other terms.'");
  await second.round();
  pass(scene, 61);
  expect([await second.round(), scene.logged('copy-refused').length]).toEqual([complete, 1]);
  alter(first, "UPDATE terms SET text = 'For research.'");
  await first.restart();
  await second.round();
  expect(await second.client().terms(termsHash('For research.'))).toBe('For research.');
});

test('takes a deletion that it has postponed while its clock was a year ahead', async () => {
  const scene = await twoNodes();
  const { world, dataset, first, second } = scene;
  const yearMinutes = 365 * 24 * 60;
  await second.round();
  await first.delete(dataset);
  world.chain.records.clear();
  await second.round();
  pass(scene, yearMinutes);
  await second.round();
  pass(scene, -yearMinutes);
  world.chain.records.set(dataset.record.datasetId, dataset.record);
  expect([await second.round(), await second.has(dataset)]).toEqual([complete, false]);
});

test('counts the files of a database in format 8', async () => {
  const { first } = await twoNodes();
  const usage = async () => [{ ...(await first.storage()), freeBytes: 0, fairShareBytes: 0 }, (await first.client().limits())?.usedBytes];
  const before = await usage();
  await first.stop();
  alter(first, toStorageFormat10);
  for (const name of ['file_added', 'file_removed', 'header_added', 'header_removed']) alter(first, `DROP TRIGGER ${name}`);
  for (const name of ['owner_usage', 'total_usage', 'copy_cursor', 'inventory_run', 'mailbox']) alter(first, `DROP TABLE ${name}`);
  alter(first, 'DROP VIEW charge; PRAGMA user_version = 8');
  await first.restart();
  expect(await usage()).toEqual(before);
});

test('deletes an ended share behind several pages of shares that must stay', async () => {
  const { world, trade, market, dataset, first, second, logged } = await twoNodes();
  second.retire();
  alter(
    first,
    `WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 200)
     INSERT INTO sale_grant SELECT n, format('0x%064x', n), '', '', x'', x'', x'', NULL FROM numbers`,
  );
  const asked = askOnChain(world, trade);
  const offerId = tradeOfferId(asked.requestId, dataset.record.datasetId);
  await first.client().keepGrant(offerId, await makeGrant(world, market, dataset, asked));
  setOffer(trade, dataset, asked, 'at-fault', trade.now);
  await first.restart();
  await expect.poll(() => logged('share-deleted')).toEqual([{ offerId: String(offerId) }]);
});

test('scans no table that grows with the sales when it starts, copies, signs or deletes', async () => {
  const { world, trade, market, dataset, first, second } = await twoNodes();
  first.retire();
  const { mock } = vi.spyOn(DatabaseSync.prototype, 'prepare');
  await second.restart();
  await second.round();
  const asked = askOnChain(world, trade);
  await second.client().keepGrant(tradeOfferId(asked.requestId, dataset.record.datasetId), await makeGrant(world, market, dataset, asked));
  await first.delete(dataset);
  await second.round();
  await second.storage();
  using database = new DatabaseSync(join(first.home, 'proxy.sqlite'));
  database.prepare('ATTACH ? AS slots').run(join(first.home, 'slots.sqlite'));
  const steps = [...new Set(mock.calls.map(([sql]) => sql))].flatMap((sql) => database.prepare(`EXPLAIN QUERY PLAN ${sql}`).all());
  const scans = steps
    .map(({ detail }) => String(detail))
    .filter((step) => /^SCAN (ciphertext|header|deletion|inventory|sale_grant)\b/.test(step));
  expect(scans).toEqual(['SCAN deletion USING INDEX deletion_unfinished']);
});

test('reads past pages of unknown and unrecorded items, and past a damaged header', async () => {
  const { first, second, record } = await twoNodes();
  alter(
    first,
    `WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ${2 * PAGE_ITEMS})
     INSERT INTO inventory SELECT NULL, IIF(n % 100, 'future', 'dataset'), format('0x%064x', n), 0 FROM numbers;
     UPDATE header SET context = x'00'`,
  );
  const last = record();
  await first.upload(last);
  expect([await second.round(), await second.has(last)]).toEqual([complete, true]);
});

test('copies a dataset that unrecorded headers have pushed out of the queue', async () => {
  const scene = await twoNodes();
  const { world, dataset, first, second, record } = scene;
  world.chain.records.clear();
  await second.round();
  const dueMs = Math.floor(world.clock.nowMs()) + 30 * 60_000;
  alter(
    second,
    `WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 9999)
     INSERT INTO copy_queue SELECT 'dataset', format('0x%064x', n), 0, '${first.listed.signingKey}', NULL, 0, 1, ${dueMs} FROM numbers`,
  );
  await first.upload(record());
  world.chain.records.clear();
  await second.round();
  alter(second, `DELETE FROM copy_queue WHERE due_ms = ${dueMs}`);
  await second.restart();
  world.chain.records.set(dataset.record.datasetId, dataset.record);
  pass(scene, 61);
  expect([await second.round(), await second.has(dataset)]).toEqual([complete, true]);
});

test('finds and repairs changed and lost files in the weekly check', async () => {
  const scene = await twoNodes();
  const { dataset, first, second, logged } = scene;
  const lost = scene.record();
  await first.upload(lost);
  await second.round();
  writeFileSync(first.pathOf(dataset), new Uint8Array(dataset.file.bytes));
  rmSync(first.pathOf(lost));
  expect([await first.round(), logged('file-damaged')]).toEqual([complete, []]);
  pass(scene, 7 * 24 * 60);
  expect(await first.round()).toEqual(complete);
  for (const each of [dataset, lost]) expect(readFileSync(first.pathOf(each))).toEqual(readFileSync(each.file.path));
});

test('goes on with a check after a restart', async () => {
  const scene = await copyScene();
  const node = await scene.addNode('only');
  alter(
    node,
    `WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 101)
     INSERT INTO ciphertext SELECT format('0x%064x', n), 'owner', 1, 0, 1 FROM numbers`,
  );
  pass(scene, 7 * 24 * 60);
  expect(await node.round()).toMatchObject({ damaged: 100 });
  await node.restart();
  expect(await node.client().copyStatus()).toMatchObject({ damaged: 101 });
});

test('signs no receipt for a damaged file without a copy, until its owner has uploaded it again', async () => {
  const scene = await copyScene();
  const { world, trade, market, dataset } = scene;
  const node = await scene.addNode('only');
  await node.upload(dataset);
  writeFileSync(node.pathOf(dataset), new Uint8Array(dataset.file.bytes));
  pass(scene, 7 * 24 * 60);
  expect(await node.round()).toEqual({ ...complete, damaged: 1 });
  const asked = askOnChain(world, trade);
  const grant = await makeGrant(world, market, dataset, asked);
  const sign = () => codeOf(node.client().keepGrant(tradeOfferId(asked.requestId, dataset.record.datasetId), grant));
  expect(await sign()).toBe('PROXY_FILE_MISSING');
  await node.upload(dataset);
  expect([await sign(), await node.round()]).toEqual(['no error', complete]);
});
