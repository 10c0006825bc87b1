/** A copy of the owner's home has changed a sealed feed. The operator hides those versions, and forges a partner's deliveries. */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { listingDocument, newestListing } from '../../../core/features/listings/listing-records.ts';
import { signListing, VERSIONS_MAX } from '../../../core/features/listings/rules/listing.ts';
import { requireListing, saltOf } from '../../../core/features/listings/selling/own-listings.ts';
import { catalogueSources } from '../../../core/platform/member/home/storage-nodes.ts';
import type { IndexedOffer } from '../../../core/platform/rules/chain/chain-index.ts';
import { deliveryIn } from '../../../core/platform/rules/market/delivery-claim.ts';
import { saleStates } from '../../../core/platform/rules/market/market.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { forgeEvents, listingDatabases, readChain } from '../../kit/feeds/forging-operator.ts';
import { edited, lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_MS = 3_600_000;
const patiently = { timeout: 120_000, interval: 1000 };
const firstHour = Math.floor(Date.now() / HOUR_MS) - 20;
const secondHour = new Date((firstHour + 1) * HOUR_MS).toISOString();
const rowsIn = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').slice(1) : []);

let scene: ShareScene;
let plant: Person;
let lab: Person;
let databases: DatabaseSync[];
let listingId: Hex;
let makerShareId: string;
let makerCode: string;
let labShareId: string;
let hiddenVersion: number;

const share = (partner: string, ...options: string[]) =>
  plant.cli('share', 'add', 'source:press', '--with', partner, '--out', scene.at(`for ${partner}`), ...options);

/** The nodes keep the later versions, and so refuse others with their numbers. */
function showAsNewest(version: number): void {
  for (const database of databases) database.prepare('UPDATE listing SET newest = ? WHERE listing_id = ?').run(version, listingId);
}

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  lab = await scene.member('lab');
  const maker = await scene.member('maker');
  await plant.start();
  const port = await freePortsInARow(1);
  const { token } = await plant.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`);
  for (const hour of [0, 1]) await sendLines({ port, token }, `press heat=${70 + hour} ${3600 * (firstHour + hour)}`);
  const added = await share('Maker', '--past');
  ({ listingId, shareId: makerShareId } = added);
  await plant.cli('feed', 'change', 'press', '--grace', '1s');
  await plant.stop();
  ({ code: makerCode } = await maker.cli('share', 'accept', added.file));

  const copy = scene.personAt('copy');
  cpSync(plant.home, copy.home, { recursive: true });
  databases = await listingDatabases(() => copy.cli('feed', 'change', 'press', '--description', 'Heat'));
  await copy.cli('feed', 'change', 'press', '--description', 'Heat of the press');
  ({ version: hiddenVersion } = await copy.cli('feed', 'show', 'press'));
  showAsNewest(hiddenVersion - 2);
});
afterAll(() => scene.end());

test('a partner who edits the bounds out of its invitation is offered no earlier period', async () => {
  await plant.start();
  const added = await share('Lab', '--from', secondHour);
  labShareId = added.shareId;
  const { code } = await lab.cli('share', 'accept', edited(added.file, { fromMs: null }), '--into', scene.at('lab.csv'));
  await plant.run('share', 'confirm', 'Lab', '--code', code);
  await lab.start();
  await expect.poll(() => rowsIn(scene.at('lab.csv')), patiently).toEqual([expect.stringMatching(/,71\b/)]);
  await Promise.all([plant.stop(), lab.stop()]);
  const offers = await readChain(lab, (tables) => tables.offers({}).items);
  expect(offers.map(({ words }) => deliveryIn(words)?.from)).toEqual([Date.parse(secondHour)]);
});

test('the owner still counts an ended partner as a reader if the storage nodes refused those listing versions', async () => {
  await plant.run('share', 'end', 'Lab');
  expect(await plant.share(labShareId)).toMatchObject({ state: 'ending' });
  showAsNewest(hiddenVersion);
  const { readers } = await plant.cli('share', 'confirm', 'Maker', '--code', makerCode);
  expect(await plant.share(labShareId)).toMatchObject({ state: 'ended' });
  expect(readers.text).toContain('other partners');
});

// This comes after Lab's end. A relabelled delivery would count as an open offer there, until the owner's program runs again.
test('a delivery does not count for a different period that forged chain events claim', async () => {
  const [offer] = await readChain(lab, (tables) => tables.offers({}).items);
  const { offerId, requestId, owner, buyer, datasetId, grantHash, answer, words, dueAt } = offer as IndexedOffer;
  const { delivery, ...rest } = JSON.parse(words);
  const earlier = { ...delivery, period: delivery.period - 1, from: delivery.from - HOUR_MS, to: delivery.from };
  const forged = JSON.stringify({ ...rest, delivery: earlier });
  await forgeEvents(
    scene,
    ['Offered', offerId, requestId, owner, datasetId, grantHash, answer, Array(8).fill(0), forged],
    ['Bought', offerId, buyer, dueAt],
    ['Ended', offerId, saleStates.indexOf('paid')],
  );
  const { subscriptionId } = await lab.share(labShareId);
  const { error } = await lab.tries('subscription', 'export', subscriptionId, scene.at('export.csv'), '--until', secondHour);
  expect(error).toMatchObject({ code: 'EXPORT_NOT_POSSIBLE', what: expect.stringContaining('has not sealed it') });
});

/** Gives the home an unsent change, and the nodes another branch with the last version but one. Each merge of branches takes a number. */
async function forkNearLastVersion(): Promise<void> {
  const openHome = await unlockMemberHome({ home: plant.home, lock });
  try {
    const stored = await requireListing(openHome, listingId);
    const { deployment } = catalogueSources(openHome, 0);
    const versionOf = async (version: number) => {
      const listing = { ...newestListing(stored), version };
      return { listing, signed: await signListing(openHome.random, openHome.keysOf(0).account, deployment, saltOf(stored), listing) };
    };
    const [sent, unsent, other] = [await versionOf(VERSIONS_MAX - 3), await versionOf(VERSIONS_MAX - 2), await versionOf(VERSIONS_MAX - 1)];
    await openHome.documents.save(listingDocument(listingId), {
      ...stored,
      versions: [...stored.versions, sent, unsent],
      sent: stored.sent && { ...stored.sent, version: sent.listing.version },
    });
    for (const database of databases)
      database.prepare('INSERT INTO listing_version VALUES (?, ?, ?)').run(listingId, other.listing.version, JSON.stringify(other.signed));
    showAsNewest(other.listing.version);
  } finally {
    await openHome.close();
  }
}

test('a share can be ended even after a merge has used the last allowed version number of its listing', async () => {
  await forkNearLastVersion();
  await plant.run('share', 'save', 'Maker', '--out', scene.at('again'));
  expect(await plant.tries('share', 'end', makerShareId)).toMatchObject({ state: 'ended' });
});
