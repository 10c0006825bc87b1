/**
 * Opens what the release fa00929 made on a network of one company, with a sale in every stage. Carl asks for healthy sensors. He has paid
 * for one of Ada's offers, has locked the price of another, and can buy a third. Ada also has an uploaded dataset, a listing with quality
 * tests, and a feed. The network has the proving keys of test/kit/runner/quick-proofs.ts. The tests build on each other.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { openOuterLayer, tryToRead } from '../../../core/demo/operator-attempt.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { unsealedUploadsDocument } from '../../../core/trade/datasets/unsealed-uploads.ts';
import { jsonCli } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import {
  passphrase,
  type ReleasedHomes,
  type ShownCommand,
  startNodeNamed,
  startReleasedHomes,
} from '../../kit/released/released-homes.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

interface Contents {
  readonly request: string;
  readonly offers: Readonly<Record<'paid' | 'bought' | 'open', string>>;
  /** The dataset that is uploaded, and was never offered. */
  readonly unsold: Hex;
  readonly listing: string;
  readonly subscription: string;
  readonly source: InfluxSource;
  /** The start of the feed's hour 0. The hours 0, 1 and 3 are delivered, and the frozen hour 2 is withheld. */
  readonly firstSeconds: number;
  readonly commands: readonly ShownCommand[];
}

const patiently = { timeout: 300_000, interval: 500 };
let homes: ReleasedHomes<Contents>;

const readText = (name: string) => readFileSync(homes.at(name), 'utf8');

async function expectSameExports(home: string): Promise<void> {
  await homes.run(home, 'purchase', 'export', homes.contents.offers.paid, homes.at(`${home}-paid.csv`));
  expect(readText(`${home}-paid.csv`)).toBe(readText('paid.csv'));
  await homes.run(home, 'subscription', 'export', homes.contents.subscription, homes.at(`${home}-hours.csv`));
  expect(readText(`${home}-hours.csv`)).toBe(readText('hours.csv'));
}

async function expectOriginal(offerId: string, file: string): Promise<void> {
  await homes.run('carl', 'purchase', 'save', offerId, homes.at(`saved-${file}`));
  expect(readText(`saved-${file}`)).toBe(readText(file));
}

async function confirm(offerId: string, file: string): Promise<void> {
  expect(await homes.json('carl', 'purchase', 'confirm', offerId)).toMatchObject({ state: 'ended', outcome: 'paid' });
  await expectOriginal(offerId, file);
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-fa00929.tar.zst', startNodeNamed('Valley'));
});
afterAll(() => homes.end());

test('the commands show the same data as in 0.7.0', () => homes.expectSameResults(homes.contents.commands));

test('the evidence of version 3 verifies with its quality tests, and the exports stay the same', async () => {
  const verified = await jsonCli({})('evidence', 'verify', homes.at('trade.zip'), '--network', homes.at('server/network.json'));
  const tests = [{ holds: true }, { holds: true }];
  expect(verified).toMatchObject({ verdict: 'verified', offerId: homes.contents.offers.paid, outcome: 'paid', rows: 1200, tests });
  await expectSameExports('carl');
});

test('the backups restore the corrected dataset, the preset, the request, the purchases and the deliveries', async () => {
  await Promise.all(['ada', 'carl'].map(homes.restore));
  await homes.expectSameResults(homes.contents.commands.map((shown) => ({ ...shown, home: `restored-${shown.home}` })));
  await expectSameExports('restored-carl');
});

test("the operator's attempt, which fails in the demo, reads a file that was uploaded without a seal", async () => {
  const member = await unlockMemberHome({ home: homes.at('carl'), lock: { passphrase } });
  onTestFinished(() => member.close());
  const file = await openOuterLayer(homes.at('server'), { passphrase }, member, homes.contents.unsold);
  expect(await tryToRead(file)).toContain('time');
});

test('both sides see that the operator could read a trade without a seal', async () => {
  for (const [home, noun] of [
    ['ada', 'offer'],
    ['carl', 'purchase'],
  ] as const)
    expect(await homes.run(home, noun, 'protection', homes.contents.offers.paid)).toMatch(/uploaded\s+without\s+a\s+seal/);
});

test('the purchase whose price is locked ends', () => confirm(homes.contents.offers.bought, 'bought.csv'));

test('the open offer is bought', async () => {
  const listed = await homes.run('carl', 'request', 'offers', homes.contents.request);
  const [{ price }] = await homes.json('carl', 'request', 'offers', homes.contents.request);
  expect(listed).toContain(`Price: ${price} coins`);
  await homes.run('carl', 'purchase', 'accept', homes.contents.offers.open);
  await confirm(homes.contents.offers.open, 'offered.csv');
});

test('the uploaded dataset is offered and sold without its original, so the buyer saves the table', async () => {
  const { request, unsold } = homes.contents;
  // The offer would be a new, sealed part, and the old request names no key for it.
  await expect(homes.run('ada', 'offer', 'make', request, unsold)).rejects.toThrow('REQUEST_WITHOUT_KEY');
  expect(await homes.run('carl', 'request', 'offers', request)).toContain('Then close this request, and publish it again.');
  expect(await homes.run('carl', 'request', 'list')).toContain('Then close this request, and publish it again.');
  const requests: { requestId: string; requirement: object }[] = await homes.json('carl', 'request', 'list');
  writeFileSync(homes.at('again.json'), JSON.stringify(requests.find(({ requestId }) => requestId === request)?.requirement));
  const again = await homes.json('carl', 'request', 'publish', '--file', homes.at('again.json'), '--price', '1', '--check-on-delivery');

  const { offerId } = await homes.json('ada', 'offer', 'make', again.requestId, unsold);
  await homes.run('carl', 'purchase', 'accept', offerId);
  expect(await homes.json('carl', 'purchase', 'confirm', offerId)).toMatchObject({ state: 'ended', outcome: 'paid' });
  expect(await homes.run('carl', 'purchase', 'save', offerId, homes.at('table.csv'))).toContain('The checked table');
  expect(readText('table.csv')).toMatch(/^time/);
  expect(await homes.json('carl', 'purchase', 'save', offerId, homes.at('table.parquet'))).toMatchObject({ isUnchecked: false });
  expect(readText('table.parquet')).toMatch(/^PAR1/);
});

test('the uploaded dataset and a new part of it are readable by the operator, and a share warns of that', async () => {
  const { unsold } = homes.contents;
  const { datasetId: part } = await homes.json('ada', 'dataset', 'cut', unsold, '--every', '1h', '--take', 'max', '--name', 'Hourly');
  for (const datasetId of [unsold, part]) {
    expect(await homes.json('ada', 'dataset', 'show', datasetId)).toMatchObject({ readableByOperator: true });
    expect(await homes.json('ada', 'dataset', 'list')).toContainEqual(expect.objectContaining({ datasetId, readableByOperator: true }));
  }
  const { errors } = await vouchsafe(['share', 'add', part, '--with', 'Lab', '--dry-run', '--home', homes.at('ada')], { passphrase });
  expect(errors).toContain('The operator can read some or all of these readings');
});

test("the mark of the old feed ends with its last closed hour, whatever the computer's clock says", async () => {
  const owner = await unlockMemberHome({ home: homes.at('ada'), lock: { passphrase } });
  onTestFinished(() => owner.close());
  const noted = await owner.record(unsealedUploadsDocument);
  expect(noted?.footprints.map(({ period }) => period?.lastMs)).toEqual([1000 * (homes.contents.firstSeconds + 4 * 3600) - 1]);
});

test('only the corrected upload says that its original holds more than the table', async () => {
  const listed: { datasetId: string }[] = await homes.json('ada', 'dataset', 'list');
  const beyond = [];
  for (const { datasetId } of listed) beyond.push((await homes.json('ada', 'dataset', 'show', datasetId)).uploadedBeyond);
  expect(beyond.filter(Boolean)).toEqual([
    ['Readings that were corrected later, with their earlier values.', 'The earlier names of renamed columns.'],
  ]);
});

test('the preset reads a file', async () => {
  expect(await homes.json('ada', 'dataset', 'import', homes.at('corrected.csv'), '--preset', 'boiler')).toMatchObject({ rows: 600 });
});

test('the listing is sold, and the feed delivers its next hour into the same table', async () => {
  const { listing, subscription, source, firstSeconds } = homes.contents;
  // The home remembers where its table was made.
  await homes.run('carl', 'subscription', 'change', subscription, '--into', homes.at('table'));
  const archivedRows = await rowsInTable(homes.at('table'));
  expect(archivedRows).toHaveLength(180);
  await Promise.all(['ada', 'carl'].map(homes.keepRunning));

  const order = await homes.json('carl', 'catalogue', 'buy', listing, '--price', '2', '--wait', '300');
  expect(order).toMatchObject({ order: 'paid' });
  await expectOriginal(order.offerId, 'listed.csv');

  const newRows = Array.from({ length: 60 }, (_, minute) => ({
    time: new Date((firstSeconds + 4 * 3600 + minute * 60) * 1000),
    pressure: 3 + (minute % 2),
  }));
  await sendLines(source, newRows.map(({ time, pressure }) => `pump pressure=${pressure} ${time.getTime() / 1000}`).join('\n'));
  await expect.poll(() => rowsInTable(homes.at('table')), patiently).toMatchObject([...archivedRows, ...newRows]);
});
