/**
 * Runs a network and a trade like a script does, with `--json` on every command.
 * Every id comes from the JSON output of an earlier command.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'json-'));
const at = (name: string) => join(folder, name);
const passphrase = 'the passphrase of every home';
const data = 'time,level\n2024-01-01 00:00,1\n2024-01-01 01:00,2\n2024-01-01 02:00,3\n';
const time = expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/);
let services: ReturnType<typeof begin> | undefined;
let messages = '';
const ids = { requestId: '', datasetId: '', offerId: '' };

async function json(line: string, status = 0) {
  const secrets = line.includes('home ') ? { passphrase: `${passphrase}\n${passphrase}` } : {};
  const { code, output, errors } = await vouchsafe([...line.split(' '), '--json'], secrets);
  expect(code, `${line}: ${errors}`).toBe(status);
  messages = errors;
  return JSON.parse(output);
}
const ada = (line: string, status = 0) => json(`${line} --home ${at('ada')}`, status);
const carl = (line: string, status = 0) => json(`${line} --home ${at('carl')}`, status);
const network = (line: string) => json(`network ${line} --home ${at('net')}`);
const operator = (line: string) => json(`${line} --network-home ${at('net')}`);

afterAll(async () => {
  await services?.end('SIGTERM');
  rmSync(folder, { recursive: true, force: true });
});

test('creates and runs a network that logs one JSON value per line', async () => {
  const { file } = await network('create --first-port 0');
  expect(messages).toContain('made: signed network file');
  const shown = await json(`network show ${file}`);
  services = begin(['network', 'start', '--home', at('net'), '--json'], { passphrase });
  await services.says('"event":"ready"', 17);
  const log = services
    .transcript()
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
  expect(log).toContainEqual({ time, event: 'ready', data: { service: 'pkg', url: shown.pkg.url } });
  expect(await network('members list')).toHaveLength(12);
  expect(await json(`network misbehaviour --network ${file}`)).toEqual([]);
  expect(await operator('member list')).toEqual([]);
  expect(await json(`verify --block 1 --genesis ${at('net/genesis.json')} --node ${shown.chain.rpcUrls[0]}`)).toMatchObject({
    block: 1,
    final: true,
    time,
  });
});

test('enrols members, and keeps their recovery phrases out of standard error', async () => {
  for (const person of [ada, carl]) {
    const { applicationId, phrase } = await person(`join --network ${at('net/network.json')} --name Somebody`);
    expect(phrase.split(' ')).toHaveLength(24);
    expect(messages).not.toContain(phrase);
    expect(await operator(`member approve ${applicationId}`)).toEqual({ applicationId, state: 'approved' });
    const admit = () => operator(`member approve ${applicationId} --coins 5 --no-wait`);
    expect(await admit()).toMatchObject({ coins: '5', needsRepeat: true });
    const waiting = begin(['member', 'approve', applicationId, '--coins', '5', '--network-home', at('net')], { passphrase });
    onTestFinished(() => waiting.end('SIGTERM'));
    await waiting.says('Waiting for the member to enrol');
    await vi.waitFor(() => operator('member list'), 60_000);
    const { pseudonyms, startingCoins } = await person('identity enrol --count 1');
    expect(startingCoins).toBe('5');
    const [{ address }] = pseudonyms;
    await waiting.says('The starting coins were sent.');
    await waiting.end('SIGTERM');
    expect(await person('identity show')).toMatchObject({ pseudonyms: [{ coins: '5' }] });
    for (let round = 0; round < 2; round++) expect(await admit()).toMatchObject({ coins: '5', needsRepeat: false });
    expect(await network(`fund ${address} 15`)).toEqual({ to: address, coins: '15' });
  }
  expect(await ada('identity show')).toMatchObject({
    roles: ['owner', 'consumer'],
    pseudonyms: [{ index: 0, coins: '20', toWithdraw: '0' }],
  });
  for (const line of ['dataset list', 'offer list', 'request list', 'request browse', 'purchase list'])
    expect(await ada(line), line).toEqual([]);
});

test('offers data for a request', async () => {
  const { requestId } = await carl('request publish --column level --between 0 10 --price 5 --check-on-delivery');
  expect(await ada('request browse')).toMatchObject([
    { requestId, price: '5', deadline: time, exclusiveUntil: null, checkOnDelivery: true },
  ]);
  writeFileSync(at('terms.txt'), 'Do not resell.');
  writeFileSync(at('data.csv'), data);
  const { datasetId } = await ada(`dataset import ${at('data.csv')}`);
  expect(await ada(`dataset publish ${datasetId} --no-proofs --zone UTC`)).toMatchObject({ datasetId, state: 'ready' });
  expect(await ada(`offer check ${requestId} ${datasetId} --columns 1`, 1)).toMatchObject({ holds: false });
  const { terms } = await ada(`terms set ${datasetId} --file ${at('terms.txt')}`);
  const listing = await ada(`listing add ${datasetId}`);
  expect(await carl('catalogue list')).toMatchObject([{ ...listing, rows: 3, terms }]);
  expect(await carl(`terms show ${terms}`)).toEqual({ terms, text: 'Do not resell.' });
  const made = await ada(`offer make ${requestId} ${datasetId}`);
  Object.assign(ids, { requestId, datasetId, offerId: made.offerId });
  expect(made).toMatchObject({ holds: true, deposit: '0.5', state: 'open', dueAt: time });
  expect(await carl(`request offers ${requestId}`)).toMatchObject([{ ...ids, columns: [{ title: 'level' }], checkOnDelivery: true }]);
});

test('buys the data, and does not print the purchase’s secret keys', async () => {
  const { offerId } = ids;
  const [{ terms }] = await carl(`request offers ${ids.requestId}`);
  expect(await carl(`purchase accept ${offerId} --terms ${terms}`)).toEqual({
    ownerName: null,
    ...ids,
    state: 'received',
    outcome: null,
    reason: null,
    doubts: [],
    warnings: [],
    rounding: ['The owner states that no column is rounded.'],
  });
  expect(await operator(`judge ${offerId}`)).toEqual({
    offerId,
    state: 'waiting',
    asRecorded: null,
    step: null,
    reason: null,
    decided: false,
  });
  expect(await carl(`purchase confirm ${offerId}`)).toMatchObject({ state: 'ended', outcome: 'paid' });
  expect(readFileSync((await carl(`purchase save ${offerId} ${at('bought.csv')}`)).file, 'utf8')).toMatch(
    /^time,level\s.*,1\s.*,2\s.*,3\s*$/s,
  );
  const { owner, events } = await ada(`activity ${offerId}`);
  expect(events.at(-1)).toMatchObject({ event: 'Ended' });
  expect(await ada(`identity withdraw --to ${owner}`)).toMatchObject({ coins: '5.5' });
  const [paid] = await ada('history list --limit 1');
  expect(paid).toMatchObject({ step: 'Ended.paid', offerId, time, moved: { how: 'earned', coins: '5' } });
  expect(readFileSync((await ada(`history export ${at('history.csv')}`)).file, 'utf8')).toContain(paid.transactionHash);
  expect(await ada(`people name ${paid.other} Carl`)).toEqual({ address: paid.other, name: 'Carl' });
  expect(await ada('people list --search carl')).toMatchObject([{ address: paid.other, trades: 1 }]);
  expect(await ada('outbox')).toEqual([]);
  expect(await ada('status')).toMatchObject({ chain: 'current', pkg: 'reachable', warnings: [] });
  expect(await network('settlement')).toContainEqual(expect.objectContaining({ bought: '5', owed: '-5' }));
  expect(await ada(`backup save ${at('backup')} --backup-passphrase-fd 3`)).toMatchObject({ kind: 'person', datasets: 1, savedAt: time });
});

test('gives each amount of a listing in wei and in coins, and names both prices if they differ', async () => {
  const price = { price: '2500000000000000000', priceCoins: '2.5' };
  const listing = await ada(`listing add ${ids.datasetId} --price 2.5 --check-on-delivery`);
  expect(listing).toMatchObject({ ...price, earned: '0', earnedCoins: '0' });
  expect(await carl('catalogue list')).toMatchObject([price]);
  expect(await carl(`catalogue show ${listing.listingId.slice(0, 8)}`)).toMatchObject(price);
  expect(await ada('listing deposits --limit 3')).toEqual({
    limit: '3000000000000000000',
    limitCoins: '3',
    locked: '0',
    lockedCoins: '0',
  });
  const { error } = await carl(`catalogue buy ${listing.listingId.slice(0, 8)} --price 2`, 1);
  expect(error).toMatchObject({ code: 'LISTING_CHANGED', what: 'The listing costs 2.5 coins, but you accepted 2.' });
});

test.each(['request', 'requirement'])('filters the history by the kind %s', async (kind) => {
  expect(await carl(`history list --kind ${kind}`)).toMatchObject([{ event: 'Published' }]);
});

test("lists the home's offers while the chain is down", async () => {
  await services?.end('SIGTERM');
  expect(await ada('offer list', 1)).toMatchObject([{ offerId: ids.offerId, error: { code: 'CHAIN_UNREACHABLE' } }]);
});
