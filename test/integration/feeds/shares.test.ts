/** A plant shares a dataset with a newcomer, and a source with two partners. Eve gets the invitations too. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { ALLOWANCE_WEI, formatCoins } from '../../../core/base/coins.ts';
import { pseudonymKeys, storedSeed } from '../../../core/crypto/key-derivation.ts';
import { linkOf } from '../../../core/features/listings/rules/link.ts';
import { signMandate } from '../../../core/features/listings/rules/share-rules.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { edited, lock, type Person, type ShareScene, shareIn, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { seededRandom } from '../../kit/runner/seeded-random.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 1000 };
const firstHour = Math.floor(Date.now() / 3_600_000) - 20;
const timeOf = (hour: number) => new Date((firstHour + hour) * 3_600_000).toISOString();
const failure = (code: string) => ({ error: { code } });
const rowsIn = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').slice(1) : []);

interface Shared {
  readonly shareId: string;
  readonly file: string;
  readonly networkCode: string;
}

let scene: ShareScene;
let plant: Person;
let maker: Person;
let lab: Person;
let eve: Person;
let gateway: Person;
let workshop: Person;
let source: InfluxSource;
let datasetId: string;
let part: Shared;
let forMaker: Shared;
let forLab: Shared;
let priced: Shared;

const share = (data: string, partner: string, ...options: string[]) =>
  plant.cli('share', 'add', data, '--with', partner, '--out', scene.at(`${partner}.vouchsafe-share`), ...options);
const send = (...hours: number[]) =>
  sendLines(source, hours.map((hour) => `press heat=${hour} ${Date.parse(timeOf(hour)) / 1000}`).join('\n'));

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  lab = await scene.member('lab', 'Lab Ltd');
  eve = await scene.member('eve', 'Lab Limited');
  workshop = await scene.member('workshop', undefined, 0n);
  maker = scene.personAt('maker');
  await plant.start();
  ({ datasetId } = await plant.cli('dataset', 'import', writeReadings(scene.at('press.csv'), 60)));
});
afterAll(() => scene.end());

test("a newcomer joins with the invitation and the network's code", async () => {
  const bounds = ['--from', '2026-01-01T00:10Z', '--until', '2026-01-01T00:40Z'];
  part = await share(datasetId, 'Maker', ...bounds);
  expect(await share(datasetId, 'Maker', ...bounds)).toMatchObject({
    shareId: part.shareId,
    state: 'invited',
    price: '0',
    datasetId,
    sealed: true,
  });
  expect(await plant.tries('share', 'add', datasetId, '--with', 'M', ...bounds, '--original', '--dry-run')).toMatchObject(
    failure('SHARE_INVALID'),
  );

  const accept = ['share', 'accept', part.file, '--into', scene.at('part.csv'), '--name', 'Maker', '--network-code'];
  expect(await maker.tries(...accept, '1234')).toMatchObject(failure('NETWORK_CODE_DIFFERS'));
  const { state, applicationId } = await maker.cli(...accept, part.networkCode.toLowerCase());
  expect(state).toBe('joining');
  await makeOpeningCheap(maker.home, lock.passphrase);
  await scene.withOperator((operator) => operator.decide(applicationId, 'approve', ''));
  await maker.start();
  await expect.poll(() => maker.share(part.shareId), patiently).toMatchObject({ state: 'waiting', code: expect.any(String) });
  expect(await maker.share(part.shareId)).toMatchObject({ isConfirmed: false, delivery: { state: 'waiting', cause: 'confirmation' } });
});

test('only the confirmed partner gets the chosen rows, without any coins', async () => {
  const link = linkOf(shareIn(part.file));
  const forwarded = await eve.cli('share', 'accept', part.file);
  await lab.cli('catalogue', 'buy', link, '--wait', '0');
  const slots = [{ kind: 'time', claims: [{ fact: 'values', atLeast: '1' }] }];
  expect(await eve.cli('catalogue', 'show', link)).toMatchObject({ preview: null, needsApproval: true, conditions: { slots } });
  expect(await eve.cli('catalogue', 'list')).toEqual([]);
  for (const wrong of [
    ['--code', '1234'],
    ['--name', 'Lab Ltd'],
  ])
    expect(await plant.tries('share', 'confirm', 'Maker', ...wrong)).toMatchObject(failure('SHARE_PARTNER_UNKNOWN'));

  await plant.cli('share', 'confirm', 'Maker', '--code', (await maker.share(part.shareId)).code);
  await expect.poll(() => rowsIn(scene.at('part.csv')), patiently).toHaveLength(30);
  expect(rowsIn(scene.at('part.csv'))[0]).toContain('00:10:00');
  const { attempts, ...view } = await plant.share(part.shareId);
  expect(view).toMatchObject({ state: 'active', delivered: 1, openOffers: 0 });
  expect(attempts).toContainEqual(expect.objectContaining({ name: 'Lab Limited', canBeConfirmed: true }));
  expect(attempts).toContainEqual(expect.objectContaining({ name: 'Lab Ltd', canBeConfirmed: false }));
  expect(await plant.tries('share', 'confirm', 'Maker', '--code', forwarded.code)).toMatchObject(failure('SHARE_CONFIRMED'));
  expect(await plant.tries('listing', 'approve', link, attempts[0].address)).toMatchObject(failure('LISTING_IS_SHARED'));
  const [{ requestId }] = await eve.cli('catalogue', 'orders');
  const sold = (await eve.cli('catalogue', 'show', link)).datasetId;
  expect(await plant.tries('offer', 'make', requestId, sold)).toMatchObject(failure('DATASET_SEALED'));
  await plant.cli('dataset', 'publish', datasetId);
  expect(await plant.tries('offer', 'make', requestId, datasetId, '--whole')).toMatchObject(failure('OFFER_FOR_SHARE'));
  expect(await eve.cli('request', 'offers', requestId)).toEqual([]);
});

test("both sides see each other's names, and the holder of a forwarded invitation is told that it gets no data", async () => {
  const { partner } = await plant.share(part.shareId);
  const people: { name: string | null }[] = await plant.cli('people', 'list');
  expect(people.filter(({ name }) => name !== null)).toMatchObject([{ address: partner, name: 'Maker' }]);
  expect((await plant.run('history', 'list')).output).toContain('with "Maker"');

  const { owner } = await maker.share(part.shareId);
  expect((await maker.run('share', 'list')).output).toContain(`from "plant" (unconfirmed), ${owner}`);
  expect(await maker.cli('people', 'list', '--search', 'plant')).toEqual([]);
  expect((await maker.run('purchase', 'received')).output).not.toContain('"plant"');
  await maker.cli('people', 'name', owner, 'North');
  expect((await maker.run('purchase', 'received')).output).toContain('Recorded by "North"');

  const { output } = await eve.run('share', 'accept', part.file, '--wait', '600');
  expect(output).toContain('The owner has confirmed somebody else for this invitation, so you get no data.');
  expect(output).not.toMatch(/code|leave this running/);
  expect(await eve.cli('catalogue', 'orders')).toMatchObject([{ reason: expect.stringContaining('somebody else') }]);
});

test('a partner gets only whole periods within the shared time range, even if it edits the range in the invitation', async () => {
  const port = await freePortsInARow(1);
  source = { port, token: (await plant.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  await send(0, 1, 2);
  forMaker = await share('press', 'Service', '--from', timeOf(0.5), '--until', timeOf(2.5));
  await plant.cli('feed', 'change', 'press', '--grace', '1s');
  expect(await plant.tries('feed', 'change', 'press', '--price', '1')).toMatchObject(failure('LISTING_INVALID'));
  const { code } = await maker.cli(
    'share',
    'accept',
    edited(forMaker.file, { fromMs: null, untilMs: null }),
    '--into',
    scene.at('feed.csv'),
    '--keep-days',
    '30',
  );
  await plant.cli('share', 'confirm', 'Service', '--code', code);
  await expect.poll(() => rowsIn(scene.at('feed.csv')), patiently).toHaveLength(1);
  expect(await eve.cli('catalogue', 'show', linkOf(shareIn(forMaker.file)))).toMatchObject({ preview: null });
  expect(await maker.cli('subscription', 'list')).toMatchObject([{ keepDays: 30 }]);
  await maker.cli('share', 'accept', forMaker.file, '--no-keep-days');
  expect(await maker.cli('subscription', 'list')).toMatchObject([{ keepDays: null, into: scene.at('feed.csv') }]);
});

test('a share begins with the next period although its feed holds older ones, unless the owner chooses the past', async () => {
  const plan = (data: string, ...options: string[]) => plant.tries('share', 'add', data, '--with', 'Next', '--dry-run', ...options);
  for (const data of ['press', 'source:press']) {
    const beforeMs = Date.now();
    const { from, title, columns } = await plan(data);
    expect([Date.parse(from) >= beforeMs, title, columns]).toEqual([true, 'press', ['Heat']]);
    expect(await plan(data, '--past')).toMatchObject({ from: timeOf(0) });
  }
  const day = new Date(Date.now() + 5 * 86_400_000).toISOString().slice(0, 10);
  expect(await plan('press', '--from', day)).toMatchObject(failure('ARGUMENT_INVALID'));
  expect(await plan('press', '--from', day, '--zone', '-05:00')).toMatchObject({ from: `${day}T05:00:00.000Z` });
});

test('a script must say whether the periods of a pause are sent', async () => {
  expect(await plant.cli('feed', 'resume', 'press')).toMatchObject({ state: 'running' });
  await plant.cli('feed', 'pause', 'press');
  expect(await plant.tries('feed', 'resume', 'press')).toMatchObject(failure('ANSWER_NEEDED'));
  expect(await plant.cli('feed', 'resume', 'press', '--with-paused')).toMatchObject({ state: 'running' });
});

test('a named partner signs for its delegate, and nobody else can use or replace that signature', async () => {
  forLab = await share('source:press', 'Lab', '--from', timeOf(2));
  expect(shareIn(forLab.file).listingId).toBe(shareIn(forMaker.file).listingId);
  const passphrase = 'the passphrase of a gateway';
  gateway = scene.personAt('gateway', passphrase);
  await vouchsafe(['delegate', 'create', gateway.home, '--coins', '1', '--home', lab.home], {
    passphrase: `${lock.passphrase}\n${passphrase}`,
  });
  await makeOpeningCheap(gateway.home, passphrase);
  const { file } = await lab.cli('share', 'accept', forLab.file, '--delegate', 'gateway', '--out', scene.at('signed'));
  const { key, mandate } = shareIn(file);
  const stranger = pseudonymKeys(storedSeed(seededRandom('stranger').bytes(64)), 0).account;
  const forgedFor = (delegate: Hex) => edited(file, { mandate: { delegate, signature: signMandate(stranger, key, delegate) } });
  expect(await gateway.tries('share', 'accept', forgedFor(mandate?.delegate as Hex))).toMatchObject(failure('INVITATION_FALSE'));
  await gateway.cli('share', 'accept', file);
  const [{ address }] = (await lab.cli('identity', 'show')).pseudonyms;
  expect(await lab.tries('share', 'accept', forgedFor(address))).toMatchObject(failure('INVITATION_FALSE'));
  expect(await eve.tries('share', 'accept', file)).toMatchObject(failure('INVITATION_OF_DELEGATE'));
  await eve.cli('share', 'accept', forLab.file);
  await lab.cli('share', 'accept', forLab.file, '--pseudonym', '1');

  expect(await plant.cli('share', 'confirm', 'Lab', '--name', 'Lab Ltd')).toMatchObject({ partnerName: 'Lab Ltd', attempts: [{}, {}] });
  await expect
    .poll(() => plant.cli('feed', 'show', 'press'), patiently)
    .toMatchObject({
      subscribers: [{ paid: 1, openOffers: 0 }, { state: 'admitted', openOffers: 1 }, { state: 'refused' }, { state: 'refused' }],
    });
  expect(await plant.cli('people', 'list', '--search', 'Lab')).toContainEqual(
    expect.objectContaining({ address: mandate?.delegate, name: 'Lab' }),
  );
  expect(await eve.share(forLab.shareId)).toMatchObject({ delivery: { state: 'blocked', cause: 'other-partner' } });
});

test("a share with a price needs the partner's consent, even if the invitation was edited to say it is free", async () => {
  priced = await share(datasetId, 'Priced', '--price', '2', '--original');
  expect(await lab.tries('share', 'accept', edited(priced.file, { price: '0' }))).toMatchObject({
    state: 'needs-consent',
    price: '2',
    code: null,
  });
  const { code } = await lab.cli('share', 'accept', priced.file, '--price', '2');
  await plant.cli('share', 'confirm', 'Priced', '--code', code);
  const waiting = { openOffers: 1, delivery: { state: 'waiting', cause: 'partner' } };
  await expect.poll(() => plant.share(priced.shareId), patiently).toMatchObject(waiting);
});

test('ending a share takes back its open offers, notifies the partner, and does not affect other partners', async () => {
  await plant.stop();
  await saveBackup(await openForBackup(plant.home, lock), scene.at('backup'), lock.passphrase, { cost: lock.cost });
  expect(await plant.cli('share', 'end', 'Priced')).toMatchObject({ state: 'ended', delivered: 0, openOffers: 0 });
  expect(await lab.tries('share', 'accept', priced.file)).toMatchObject({ state: 'ended', delivered: 0, obstacle: null });
  expect(await plant.cli('share', 'end', 'Service')).toMatchObject({
    state: 'ended',
    stretches: [{ from: timeOf(1), until: timeOf(2) }],
  });
  expect(await maker.share(forMaker.shareId)).toMatchObject({ state: 'ended', delivered: 1 });
  await expect.poll(() => maker.cli('subscription', 'list'), patiently).toMatchObject([{ state: 'stopped' }]);
  expect(await plant.share(forLab.shareId)).toMatchObject({ state: 'active', openOffers: 1 });
});

test('a restored backup delivers nothing until the owner confirms again, and revives no ended share', async () => {
  rmSync(plant.home, { recursive: true });
  await restoreBackup(scene.at('backup'), lock.passphrase, plant.home, lock);
  expect(await plant.tries('share', 'confirm', 'Service', '--again')).toMatchObject(failure('SHARE_ENDED'));
  await plant.start();
  await expect.poll(() => plant.share(forLab.shareId), patiently).toMatchObject({ state: 'restored', openOffers: 0 });
  await plant.cli('share', 'confirm', 'Lab', '--again');
  await gateway.start();
  await expect.poll(() => gateway.share(forLab.shareId), patiently).toMatchObject({ state: 'receiving', delivered: 1 });
  await expect.poll(() => plant.share(forLab.shareId), patiently).toMatchObject({ delivery: { state: 'working', cause: 'flowing' } });
  await gateway.stop();
});

test('after the owner refuses a buyer, an unlisted listing keeps its other buyers, and new pseudonyms need approval', async () => {
  await plant.stop();
  const { link, listingId } = await plant.cli('listing', 'add', datasetId, '--price', '0', '--unlisted');
  const order = (person: Person, ...options: string[]) => person.cli('catalogue', 'buy', link, '--wait', '0', ...options);
  await order(lab);
  const { requestId } = await order(eve);
  const { buyers } = await plant.cli('catalogue', 'show', listingId);
  await plant.cli('listing', 'approve', listingId, buyers[1].buyer, '--refuse');
  await eve.cli('catalogue', 'cancel', requestId);
  await order(eve, '--pseudonym', '1');
  expect(await plant.cli('listing', 'add', datasetId, '--price', '1')).toMatchObject({
    link,
    needsApproval: true,
    buyers: [{ state: 'admitted', isActive: true }, { state: 'refused' }, { state: 'asking' }],
  });
});

test('sharing a feed that is on sale creates a separate feed for partners', async () => {
  const columns = ['--source', 'press', '--columns', 'press.heat=heat', '--period', '1h', '--price', '1'];
  expect(await plant.cli('feed', 'add', 'Heat', ...columns, '--unlisted', '--ask-me')).toMatchObject({
    admits: 'link',
    needsApproval: true,
  });
  expect(await share('Heat', 'Twin', '--price', '3')).toMatchObject({ title: 'Heat (2)', columns: ['heat'] });
  const second = await share('Heat', 'Second');
  expect(second).toMatchObject({ title: 'Heat (2)', price: '3' });
  expect(await lab.tries('share', 'accept', second.file, '--price', '3')).toMatchObject({ state: 'needs-consent' });
});

test('a share of mean values does not reuse a feed of maximum values', async () => {
  const means = ['--columns', 'press.heat=heat', '--period', '1h', '--every', '1min', '--take', 'mean'];
  await plant.start();
  await send(3);
  await plant.cli('feed', 'add', 'Peaks', '--source', 'press', ...means, '--column-take', 'heat=max', '--price', '1');
  const { listingId } = await share('Peaks', 'Maxima');
  expect((await share('source:press', 'Means', ...means)).listingId).not.toBe(listingId);
  await plant.stop();
});

test('a restore from the recovery phrase finds the shares of datasets, without their partners', async () => {
  const restored = await scene.withPhraseOf(plant, 'restored');
  expect(await restored.cli('identity', 'restore')).toMatchObject({ missing: [] });
  expect(await restored.share(priced.shareId)).toMatchObject({ state: 'ended', sealed: true });
  expect(await restored.share(part.shareId)).toMatchObject({ state: 'asking', partner: null, delivered: 1, sealed: true });
  const { code } = await maker.share(part.shareId);
  expect(await restored.cli('share', 'confirm', part.shareId, '--code', code)).toMatchObject({ state: 'active' });
});

async function shareFromWorkshop(partner: string, ...options: string[]) {
  const { datasetId: data } = await workshop.cli('dataset', 'import', writeReadings(scene.at(`${partner}.csv`), partner.length));
  const file = scene.at(`${partner}.vouchsafe-share`);
  const { shareId } = await workshop.cli('share', 'add', data, '--with', partner, '--out', file, ...options);
  const { code } = await maker.cli('share', 'accept', file);
  return { shareId, confirming: await workshop.run('share', 'confirm', partner, '--code', code) };
}

test('an owner who was approved without coins gets the allowance, and shares for free', async () => {
  const allowance = { coins: formatCoins(ALLOWANCE_WEI) };
  await expect.poll(() => workshop.cli('identity', 'show'), patiently).toMatchObject({ pseudonyms: [allowance, allowance] });
  const { shareId, confirming } = await shareFromWorkshop('Coinless');
  expect(confirming.output).toContain('The data has not been offered yet.');
  expect(await maker.share(shareId)).toMatchObject({ state: 'waiting', isConfirmed: true, delivery: { state: 'waiting', cause: 'owner' } });
  await workshop.start();
  const arrived = { delivered: 1, delivery: { state: 'working', cause: 'delivered' } };
  for (const side of [maker, workshop]) await expect.poll(() => side.share(shareId), patiently).toMatchObject(arrived);
  await workshop.stop();
});

test('both sides see that the owner has transferred its coin allowance away, and the suggested fix works', async () => {
  const openHome = await unlockMemberHome({ home: workshop.home, lock });
  const { account } = openHome.keysOf(0);
  const to = openHome.keysOf(1).account.address;
  await openHome.withdraw(account, to);
  await openHome.outbox.perform('pass-on', account, { method: 'transfer', to, value: await openHome.coins(account.address) });
  await openHome.close();

  const { shareId, confirming } = await shareFromWorkshop('Spent');
  const why = `The owner's account ${account.address} has no coins, and even a free share needs a tiny amount.`;
  expect(confirming.output).toContain(`WARNING  ${why}`);
  await workshop.start();
  await expect.poll(() => workshop.share(shareId), patiently).toMatchObject({ obstacle: { code: 'CHAIN_INSUFFICIENT_FUNDS' } });
  const delivery = { state: 'blocked', cause: 'owner-coins', why };
  for (const side of [maker, workshop]) expect(await side.share(shareId)).toMatchObject({ delivered: 0, delivery });
  const { output } = await maker.run('share', 'list');
  expect(output).toContain(why);
  expect(output).not.toContain('phone');

  await scene.withOperator((operator) => operator.fund(account.address, 10n ** 16n));
  await expect.poll(() => maker.share(shareId), patiently).toMatchObject({ state: 'delivered', readers: { level: 'partners' } });
  await workshop.stop();
});

test('a narrower share warns about the earlier share, and deleting the dataset ends both while storage nodes are down', async () => {
  const { shareId } = await share(datasetId, 'Twice');
  const narrower = ['--with', 'Twice', '--out', scene.at('narrower'), '--until', '2026-01-01T00:05Z'];
  expect((await plant.run('share', 'add', datasetId, ...narrower)).errors).toContain(`share end ${shareId}`);
  await scene.stopStorageNodes();
  await plant.run('dataset', 'delete', datasetId);
  for (const id of [shareId, shareIn(scene.at('narrower')).shareId]) expect(await plant.share(id)).toMatchObject({ state: 'ending' });
});
