/**
 * Opens what the release b475e34 made on a network of one company. Ada's dataset has three versions. Carl's request has two proved
 * quality tests. He has paid for the second version, and the third is on offer. Solo has no network, and Bea's app has saved a request.
 * The network has the proving keys of test/kit/runner/quick-proofs.ts. The tests build on each other.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { jsonCli } from '../../kit/commands/cli-member.ts';
import { type ReleasedHomes, type ShownCommand, startNodeNamed, startReleasedHomes } from '../../kit/released/released-homes.ts';

interface Contents {
  readonly datasets: { readonly third: string; readonly solo: string };
  readonly offers: { readonly paid: string; readonly open: string };
  readonly commands: readonly ShownCommand[];
}

let homes: ReleasedHomes<Contents>;

const readText = (name: string) => readFileSync(homes.at(name), 'utf8');

async function expectSameExport(home: string): Promise<void> {
  await homes.run(home, 'purchase', 'export', homes.contents.offers.paid, homes.at(`${home}.csv`));
  expect(readText(`${home}.csv`)).toBe(readText('paid.csv'));
}

beforeAll(async () => {
  homes = await startReleasedHomes<Contents>('homes-b475e34.tar.zst', startNodeNamed('Valley'));
});
afterAll(() => homes.end());

test('the commands show the same data as in 0.6.0', () => homes.expectSameResults(homes.contents.commands));

test('the evidence verifies with its quality tests, and the export of the purchase stays the same', async () => {
  const verified = await jsonCli({})('evidence', 'verify', homes.at('trade.zip'), '--network', homes.at('server/network.json'));
  const tests = [{ holds: true }, { holds: true }];
  expect(verified).toMatchObject({ verdict: 'verified', offerId: homes.contents.offers.paid, outcome: 'paid', rows: 600, tests });
  await expectSameExport('carl');
});

test('the backups restore the versions, the tags, the preset, the request and the purchase', async () => {
  await Promise.all(['solo', 'ada', 'carl'].map(homes.restore));
  await homes.expectSameResults(homes.contents.commands.map((shown) => ({ ...shown, home: `restored-${shown.home}` })));
  await expectSameExport('restored-carl');
});

test('the open offer is bought, and holds the corrected readings', async () => {
  const { open } = homes.contents.offers;
  await homes.run('carl', 'purchase', 'accept', open);
  expect(await homes.json('carl', 'purchase', 'confirm', open)).toMatchObject({ state: 'ended', outcome: 'paid' });
  await homes.run('carl', 'purchase', 'save', open, homes.at('bought.csv'));
  expect(readText('bought.csv')).toBe(readText('corrected.csv'));
});

test('the preset loads into another home, and reads a file without a question', async () => {
  expect(await homes.json('carl', 'dataset', 'preset', 'load', homes.at('boiler.preset'))).toMatchObject({ name: 'boiler' });
  expect(await homes.json('carl', 'dataset', 'import', homes.at('october.csv'), '--preset', 'boiler')).toMatchObject({ rows: 300 });
});

test('readings are added with the stored import settings, also without a network', async () => {
  const { third, solo } = homes.contents.datasets;
  const file = homes.at('december.csv');
  writeFileSync(file, 'time;boiler [°C]\n01.12.2026 00:00:00;70,5\n');
  expect(await homes.json('ada', 'dataset', 'add', third, file)).toMatchObject({ version: 4, rows: 601 });
  expect(await homes.json('solo', 'dataset', 'add', solo, file)).toMatchObject({ version: 2, rows: 301 });
});

test("the request that Bea's app has saved is published, and Ada proves its quality test for a recorded version", async () => {
  const { call, close } = await homes.openApp('profile');
  onTestFinished(close);
  const { items } = await call('requirement.mine', { stored: true });
  expect(items).toMatchObject([{ state: 'drafted', words: { title: 'Boiler readings' } }]);
  const { requestId, state } = await call('requirement.continue', { requestId: items[0]?.requestId ?? '' });
  expect(state).toBe('open');
  const offer = await homes.json(
    'ada',
    'offer',
    'make',
    requestId,
    homes.contents.datasets.third,
    '--columns',
    '2',
    '--whole',
    '--original',
  );
  expect(offer).toMatchObject({ holds: true, state: 'open' });
});
