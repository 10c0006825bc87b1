/** Free shares, which are sealed: from gateways without coins, with all kinds of data, and after each restore of either side. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { archiveFinished } from '../../../core/features/subscriptions/archiving.ts';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { takeCopy } from '../../../core/program/copies/delegate-copies.ts';
import { grantCopy } from '../../../core/program/copies/member-copies.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { openSubscriptions } from '../../../core/program/member/subscriptions.ts';
import { notePathOf } from '../../../core/trade/operations/purchases.ts';
import { draft } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const GATEWAYS = 4;
const PARTNERS = 2;
const patiently = { timeout: 600_000, interval: 5000 };
const firstHour = Math.floor(Date.now() / 3_600_000) - 5;
const range = (length: number) => Array.from({ length }, (_, index) => index);

let scene: ShareScene;
beforeAll(async () => {
  scene = await startShareScene();
});
afterAll(() => scene.end());

const passphrase = 'the passphrase of a gateway';

async function createGateway(name: string, plant: Person): Promise<Person> {
  const gateway = scene.personAt(name, passphrase);
  const create = ['delegate', 'create', gateway.home, '--coins', '0', '--home', plant.home];
  expect(await vouchsafe(create, { passphrase: `${lock.passphrase}\n${passphrase}` })).toMatchObject({ code: 0 });
  await makeOpeningCheap(gateway.home, passphrase);
  return gateway;
}

/** Shares one series with each partner, so each share has a feed of its own. */
async function addGateway(name: string, plant: Person, partners: readonly Person[]) {
  const gateway = await createGateway(name, plant);
  await gateway.start();
  const port = await freePortsInARow(1);
  const source = { port, token: (await gateway.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  const send = (hour: number) =>
    sendLines(source, partners.map((_, index) => `press heat${index}=${hour} ${(firstHour + hour) * 3600}`).join('\n'));
  await send(0);
  for (const [index, partner] of partners.entries()) {
    const options = [
      '--columns',
      `press.heat${index}=heat${index}`,
      '--past',
      '--with',
      `P${index}`,
      '--out',
      scene.at(`${name}-${index}.vouchsafe-share`),
    ];
    const { file, title } = await gateway.cli('share', 'add', 'source:press', ...options);
    await gateway.cli('feed', 'change', title, '--grace', '1s');
    const { code } = await partner.cli('share', 'accept', file);
    await gateway.cli('share', 'confirm', `P${index}`, '--code', code);
  }
  return { gateway, send };
}

// Nobody has coins. All periods close together, within the validators' shared quota.
test('every period of every feed arrives', { timeout: 1_800_000 }, async () => {
  const plant = await scene.member('plant', undefined, 0n);
  const partners: Person[] = [];
  for (const index of range(PARTNERS)) partners.push(await scene.member(`partner-${index}`, undefined, 0n));
  for (const partner of partners) await partner.start();
  const plants = [];
  for (const index of range(GATEWAYS)) plants.push(await addGateway(`gateway-${index}`, plant, partners));

  await Promise.all(plants.map(({ send }) => send(1).then(() => send(2))));
  const flowing = { sealed: true, delivered: 3, obstacle: null, delivery: { state: 'working' } };
  for (const partner of partners)
    await expect.poll(() => partner.cli('share', 'list'), patiently).toMatchObject(Array(GATEWAYS).fill(flowing));
  for (const { gateway } of plants)
    await expect.poll(() => gateway.cli('share', 'list'), patiently).toMatchObject(Array(PARTNERS).fill(flowing));
  await Promise.all([...partners, ...plants.map(({ gateway }) => gateway)].map((member) => member.stop()));
});

describe('a sealed share', () => {
  const soon = { timeout: 180_000, interval: 1000 };
  const linesIn = (name: string) => (existsSync(scene.at(name)) ? readFileSync(scene.at(name), 'utf8').trim().split('\n') : []);
  const valuesIn = (name: string) => linesIn(name).map((line) => line.replace(/^[^,]*,/, ''));
  const send = (hour: number) => sendLines(source, `mill heat=${20 + hour},force=${hour} ${(firstHour + hour) * 3600}`);
  let owner: Person;
  let maker: Person;
  let source: InfluxSource;
  let feed: { readonly shareId: string; readonly file: string };
  let subscriptionId: string;

  /** Returns the share and the partner's code. The partner is not confirmed yet. */
  async function invite(from: Person, data: string, name: string, ...options: string[]) {
    const added = await from.cli('share', 'add', data, '--with', name, '--out', scene.at(`${name}.vouchsafe-share`), ...options);
    expect(added).toMatchObject({ sealed: true });
    const { code } = await maker.cli('share', 'accept', added.file, '--into', scene.at(`${name}.csv`));
    return { ...added, code };
  }

  /** Confirms the maker, and returns the offer that it has received. */
  async function deliver(from: Person, { shareId, code }: { readonly shareId: string; readonly code: string }): Promise<string> {
    await from.cli('share', 'confirm', shareId, '--code', code);
    await expect.poll(() => maker.share(shareId), soon).toMatchObject({ state: 'delivered', obstacle: null });
    return (await maker.share(shareId)).offerId;
  }

  async function backUp(member: Person): Promise<() => Promise<void>> {
    const file = `${member.home}.backup`;
    await saveBackup(await openForBackup(member.home, lock), file, lock.passphrase, { cost: lock.cost, readings: false });
    return async () => {
      await member.stop();
      rmSync(member.home, { recursive: true });
      await restoreBackup(file, lock.passphrase, member.home, lock);
      await member.start();
    };
  }

  beforeAll(async () => {
    owner = await scene.member('owner');
    maker = await scene.member('maker');
    await Promise.all([owner.start(), maker.start()]);
  });

  test('delivers the original file, and its rounding is no surprise', async () => {
    const { datasetId, file } = await draft(owner);
    const offerId = await deliver(owner, await invite(owner, datasetId, 'Original', '--original'));
    await maker.cli('purchase', 'save', offerId, scene.at('original'));
    expect(readFileSync(scene.at('original'), 'utf8')).toBe(readFileSync(file, 'utf8'));
    expect(await maker.cli('purchase', 'check', offerId)).toMatchObject({ holds: true, checks: [{}, {}] });
    const origin = { extent: { rows: 40 }, rounding: [expect.stringContaining('Temperature')], warnings: [] };
    expect(await maker.cli('purchase', 'origin', offerId)).toMatchObject(origin);
    expect(await maker.cli('view', 'purchase', offerId)).toMatchObject({ series: [{ unit: '[degF]', count: 40 }] });
  });

  test('without a time column needs consent, and the note beside an export names its outliers', async () => {
    writeFileSync(scene.at('meter.csv'), 'level\n1.5\n2.5\n-1.8e17\n3.5\n4.5\n');
    const { datasetId } = await owner.cli('dataset', 'import', scene.at('meter.csv'));
    const refused = await owner.tries('share', 'add', datasetId, '--with', 'Meter', '--out', scene.at('refused'));
    expect(refused).toMatchObject({ error: { code: 'SHARE_NEEDS_CONSENT' } });
    const offerId = await deliver(owner, await invite(owner, datasetId, 'Levels', '--public-conditions'));
    await maker.cli('purchase', 'export', offerId, scene.at('exported.csv'));
    expect(linesIn('exported.csv')).toEqual(expect.arrayContaining(['1.5', '2.5', '3.5', '4.5']));
    expect(linesIn(notePathOf('exported.csv'))).toContainEqual(expect.stringContaining('missing in column "level" (cells: 1)'));
  });

  test("comes from a delegate's copy, as while the app is locked", async () => {
    const member = await scene.member('locked');
    const { datasetId } = await draft(member);
    const gateway = await createGateway('delegate', member);
    const vault = await unlockMemberHome({ home: member.home, lock });
    const holder = await unlockMemberHome({ home: gateway.home, lock: { passphrase } });
    const copyId = await takeCopy(holder, await grantCopy(vault, datasetId as Hex));
    await Promise.all([vault.close(), holder.close()]);
    await gateway.start();
    await deliver(gateway, await invite(gateway, copyId, 'Copy', '--ranges'));
    await expect.poll(() => linesIn('Copy.csv'), soon).toHaveLength(41);
    await gateway.stop();
  });

  test('of a feed delivers an added column', async () => {
    const port = await freePortsInARow(1);
    source = { port, token: (await owner.cli('source', 'add', 'mill', `influx://127.0.0.1:${port}`)).token };
    await send(0);
    const invited = await invite(owner, 'source:mill', 'Mill', '--columns', 'mill.heat=heat', '--past');
    feed = invited;
    await owner.cli('feed', 'change', 'mill', '--grace', '1s');
    await owner.cli('share', 'confirm', 'Mill', '--code', invited.code);
    await expect.poll(() => valuesIn('Mill.csv'), soon).toEqual(['heat', '20']);
    await owner.cli('feed', 'change', 'mill', '--add-columns', 'mill.force=force');
    await send(1);
    await expect.poll(() => valuesIn('Mill.csv'), soon).toEqual(['heat,force', '20,', '21,1']);
    ({ subscriptionId } = await maker.share(feed.shareId));
  });

  const threeHours = ['heat,force', '20,', '21,1', '22,2'];

  test('delivers a period that was recorded after the backups of both sides', async () => {
    const restores = [await backUp(owner), await backUp(maker)];
    await send(2);
    await expect.poll(() => valuesIn('Mill.csv'), soon).toEqual(threeHours);
    await maker.stop();
    rmSync(scene.at('Mill.csv'));
    for (const restore of restores) await restore();
    await expect.poll(() => valuesIn('Mill.csv'), soon).toEqual(threeHours);

    // The owner's backup has no readings, so only the adopted record can give this period to a new partner.
    const lab = await scene.member('lab');
    const from = new Date((firstHour + 2) * 3_600_000).toISOString();
    const { file } = await owner.cli('share', 'add', 'mill', '--with', 'Lab', '--from', from, '--out', scene.at('lab.vouchsafe-share'));
    const { code } = await lab.cli('share', 'accept', file, '--into', scene.at('lab.csv'));
    await owner.cli('share', 'confirm', 'Lab', '--code', code);
    await lab.start();
    await expect.poll(() => valuesIn('lab.csv'), soon).toEqual(['heat,force', '22,2']);
    await lab.stop();
    await owner.cli('share', 'confirm', 'Mill', '--again');
  });

  test("is exported and viewed from the partner's archive", async () => {
    await maker.stop();
    const host = { notify: () => undefined, log: () => undefined, translate: english };
    const program = await openProgram(await unlockMemberHome({ home: maker.home, lock }), host);
    const { member } = program;
    await archiveFinished(member, (await openSubscriptions(member)).all, member.closing, 1).finally(() => program.close());
    expect(existsSync(scene.at('maker', 'archive.sqlite'))).toBe(true);
    expect(await maker.cli('subscription', 'export', subscriptionId, scene.at('archived.csv'))).toMatchObject({ rows: 3, warnings: [] });
    expect(valuesIn('archived.csv')).toEqual(threeHours);
    const series = [
      { title: 'heat', count: 3, greatest: 22 },
      { title: 'force', count: 2 },
    ];
    // Only a running program reads the version that has added the column.
    await maker.start();
    await expect.poll(() => maker.cli('view', 'subscription', subscriptionId), soon).toMatchObject({ series, warnings: [] });
    await maker.stop();
  });

  test("is restored from the partner's recovery phrase, and continues when the partner accepts the invitation again", async () => {
    const received = async () => (await maker.cli('purchase', 'received')).map(({ offerId }: { offerId: string }) => offerId).sort();
    const before = await received();
    maker = await scene.withPhraseOf(maker, 'maker-again');
    expect(await maker.cli('identity', 'restore')).toMatchObject({ missing: [] });
    expect(await received()).toEqual(before);
    await maker.start();
    await maker.cli('share', 'accept', scene.at('Original.vouchsafe-share'), '--into', scene.at('original-again.csv'));
    await expect.poll(() => linesIn('original-again.csv'), soon).toEqual(linesIn('Original.csv'));
    await maker.cli('share', 'accept', feed.file, '--into', scene.at('mill-again.csv'));
    await send(3);
    await expect.poll(() => valuesIn('mill-again.csv'), soon).toEqual([...threeHours, '23,3']);
  });

  test("is restored from the owner's recovery phrase, delivers after a confirmation, and its data is usable again", async () => {
    const { datasetId, file } = await draft(owner);
    const invited = await invite(owner, datasetId, 'Late', '--original');
    await owner.stop();
    owner = await scene.withPhraseOf(owner, 'owner-again');
    expect(await owner.cli('identity', 'restore')).toMatchObject({ missing: [] });
    await owner.start();
    await deliver(owner, invited);

    const { datasetId: restoredId } = await owner.share(invited.shareId);
    await maker.cli('purchase', 'save', await deliver(owner, await invite(owner, restoredId, 'Again', '--original')), scene.at('again'));
    expect(readFileSync(scene.at('again'), 'utf8')).toBe(readFileSync(file, 'utf8'));
    // Only the partner can open the share's upload, so the listing sells a copy.
    const { link, datasetId: listedId } = await owner.cli('listing', 'add', restoredId, '--price', '1', '--check-on-delivery');
    expect(listedId).toMatch(/^0x/);
    expect(listedId).not.toBe(restoredId);
    expect(await maker.cli('catalogue', 'buy', link, '--price', '1', '--wait', '180')).toMatchObject({ order: 'paid' });
  });
});
