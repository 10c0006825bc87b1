/**
 * Opens a network of version 1 that has a trade in each state. The members' data must become tables, and their programs must bring home
 * every coin that the first market holds.
 */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { operations } from '../../../core/program/operations/table.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { removeDataset } from '../../../core/trade/datasets/datasets.ts';
import { advanceTable } from '../../../core/trade/datasets/tables.ts';
import { tableOfDataset } from '../../../core/trade/owner/converted-dataset.ts';
import { datasetDocument } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { unpack } from '../../kit/released/archive.ts';
import { type FirstNetwork, lock, startFirstNetwork } from '../../kit/released/first-network.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';

const DAY = 24 * 3600;
const PRICE = 10n ** 18n;
const BOND = PRICE / 100n;
/** The buyer has paid in one price for each of six requests, and two for the request without offers. */
const ESCROW = 8n * PRICE;
const host = { notify: () => undefined, log: () => undefined, translate: english };

let net: FirstNetwork;
const at = (...names: string[]) => join(net.folder, ...names);
const textOf = (name: string) => readFileSync(at(name), 'utf8');

function useNetwork(): void {
  beforeAll(async () => {
    net = await startFirstNetwork();
  }, 600_000);
  afterAll(() => net.end());
}

async function run(member: string, ...args: string[]): Promise<string> {
  const { code, output, errors } = await vouchsafe([...args, '--home', at(member)], lock);
  expect(code, errors).toBe(0);
  expect(errors).not.toContain('could not be collected');
  return output;
}

async function withHome<Result>(member: string, work: (openHome: OpenHome) => Promise<Result>): Promise<Result> {
  const openHome = await net.open(member);
  return work(openHome).finally(() => openHome.close());
}

async function withProgram(member: string, work: (call: Call) => Promise<void>): Promise<void> {
  const program = await openProgram(await net.open(member), host);
  const call: Call = async (name, request) => operations[name].response.parse(await program.call(name, request, commandOptions)) as never;
  await work(call).finally(() => program.close());
}

/** Returns the wei that the first market has paid out to a member's own account, and the wei that it still holds for anybody. */
function coinsOf(member: string) {
  return withHome(member, async ({ index, keysOf, network }) => {
    const account = keysOf(0).account.address;
    const withdrawals = await index.read((tables) => tables.named('Withdrawn', account));
    const own = withdrawals.filter(({ contract, args }) => contract === 'sharingMarket' && args.to === account);
    const paidOut = own.reduce((sum, { args }) => sum + args.amount, 0n);
    return { paidOut, left: await net.provider.getBalance(network.contracts.sharingMarket) };
  });
}

describe('members who only run commands', () => {
  useNetwork();

  test('a storage node has erased its key shares from the disk', async () => {
    mkdirSync(at('archived'));
    await unpack('network-version-1.tar.gz', at('archived'));
    const archived = new DatabaseSync(at('archived', 'network', 'proxy-1', 'proxy.sqlite'));
    const shares = archived.prepare('SELECT share_box FROM share_grant').all();
    archived.close();
    const sharesIn = (folder: string) => {
      const names = readdirSync(folder).filter((name) => /^proxy\.sqlite(-wal)?$/.test(name));
      const stored = Buffer.concat(names.map((name) => readFileSync(join(folder, name))));
      return shares.filter(({ share_box }) => stored.includes((share_box as Uint8Array).subarray(-32))).length;
    };
    await net.stop(at('network', 'proxy-1'));
    expect([sharesIn(at('archived', 'network', 'proxy-1')), sharesIn(at('network', 'proxy-1'))]).toEqual([2, 0]);
    await net.start(at('network', 'proxy-1'));
  });

  test('before the upgrade, the buyer lists and saves its data, and the owner collects what needs no deadline', async () => {
    const { paid } = net.contents.offers;
    expect(await run('buyer', 'purchase', 'list')).toContain(`${paid}  ended  dataset ${net.contents.datasetId}`);
    await run('buyer', 'purchase', 'save', paid, at('saved.csv'));
    expect(textOf('saved.csv')).toBe(textOf('readings.csv'));
    await run('owner', 'offer', 'list');
    // The paid sale with its deposit, and the deposits of the offers in Proving and Verified.
    expect((await coinsOf('owner')).paidOut).toBe(PRICE + 3n * BOND);
    expect((await coinsOf('buyer')).paidOut).toBe(0n);
  });

  test('after the deadlines, the first market is empty', async () => {
    await net.upgrade();
    await net.wait(8 * DAY);
    await run('buyer', 'purchase', 'list');
    await run('owner', 'offer', 'list');
    // The owner gets the deposit of the offer in Granted back, and loses that of the offer in Accepted to the buyer.
    expect(await coinsOf('owner')).toEqual({ paidOut: PRICE + 4n * BOND, left: 0n });
    expect(await coinsOf('buyer')).toEqual({ paidOut: ESCROW - PRICE + BOND, left: 0n });
  });

  test('the paid trade stays in the lists and the statements', async () => {
    const { datasetId, offers } = net.contents;
    const offerId = offers.paid;
    const one = { total: 1, wei: String(PRICE) };
    expect(await run('buyer', 'activity', offerId)).toMatch(/OfferConfirmed.*\nnow: paid/);
    await withProgram('buyer', async (call) => {
      expect(await call('offer.list', { state: 'paid' })).toMatchObject(one);
      expect(await call('offer.list', { state: 'under-way' })).toMatchObject({ total: 0 });
      expect(await call('offer.payments', {})).toMatchObject(one);
      expect((await call('received.list', {})).items).toMatchObject([{ offerId, fileName: 'readings.csv', state: 'ended' }]);
      for (const name of ['evidence.plan', 'protection.get', 'received.check', 'purchase.confirm'] as const)
        await expect(call(name, { offerId })).rejects.toMatchObject({ code: 'OFFER_ON_FIRST_MARKET' });
    });
    await withProgram('owner', async (call) => {
      expect(await call('offer.earnings', { side: 'owner' })).toMatchObject([{ count: 1, wei: String(PRICE) }]);
      const { recipients } = await call('dataset.holders', { datasetId });
      expect(new Set(recipients.map(({ member }) => member)).size).toBe(1);
    });
  });

  test('the purchase and the dataset have the same table', async () => {
    const { datasetId, offers } = net.contents;
    await run('buyer', 'purchase', 'export', offers.paid, at('exported.csv'));
    const lines = textOf('exported.csv').trimEnd().split(/\r?\n/);
    expect([lines.length, ...lines.slice(0, 3), lines.at(-1)]).toMatchInlineSnapshot(`
      [
        61,
        "time,temperature,state",
        "2026-01-01T00:00:00Z,20.0,idle",
        "2026-01-01T00:01:00Z,20.1,running",
        "2026-01-01T00:59:00Z,25.9,running",
      ]
    `);
    await withProgram('owner', async (call) => {
      const dataset = await call('dataset.get', { datasetId });
      expect(dataset).toMatchObject({ fileName: 'readings.csv', rows: lines.length - 1, state: 'ready', obstacle: null });
    });
  });

  test('a draft is sold under its own id, and a recorded dataset as a copy', async () => {
    const { datasetId: recorded, unpublished } = net.contents;
    const owner = await net.open('owner');
    const buyer = await net.open('buyer');
    const draft = await tableOfDataset(owner, unpublished);
    expect(draft.datasetId).toBe(unpublished);
    // A discarded copy must not make the original unusable.
    await removeDataset(owner, (await tableOfDataset(owner, recorded)).datasetId);
    const copy = (await tableOfDataset(owner, recorded)).datasetId;
    expect(copy).not.toBe(recorded);

    const slot = { asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'least', atLeast: '0' }] };
    const words = { version: 2, slots: [slot], keywords: [] } as Requirement;
    const deadline = Number(await buyer.trade.timeSeconds()) + DAY;
    const terms = { price: String(PRICE), deadline, exclusiveUntil: 0, everyReading: true };
    const { requestId } = await saveRequestDraft(buyer, words, terms, 0);
    await publishRequest(buyer, requestId);
    for (const [datasetId, file] of [
      [unpublished, 'unpublished.csv'],
      [copy, 'readings.csv'],
    ] as const) {
      await advanceTable(owner, datasetId);
      const { offerId } = await draftSale(owner, requestId, datasetId);
      await advanceSale(owner, offerId);
      expect(await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ outcome: 'paid' });
      await saveBought(buyer, offerId, at(`bought-${file}`));
      expect(textOf(`bought-${file}`)).toBe(await tableCsvOf(at(file)));
    }

    // A backup from before the sale has only the draft, and its restore takes the record from the chain.
    await owner.documents.save(datasetDocument(unpublished), draft);
    await restoreMemberHome(owner);
    expect(await tableOfDataset(owner, unpublished)).toMatchObject({ datasetId: unpublished, state: 'ready' });
    await Promise.all([owner.close(), buyer.close()]);
  });

  test('both sides delete the data, and the trade stays', async () => {
    const { datasetId, offers } = net.contents;
    await withProgram('buyer', async (call) => {
      await call('received.delete', { offerId: offers.paid });
      expect(await call('received.list', { offerId: offers.paid })).toMatchObject({ total: 0 });
    });
    await withProgram('owner', async (call) => {
      const { obstacle, nodes } = await call('dataset.delete', { datasetId });
      expect([obstacle, nodes.filter(({ state }) => state !== 'deleted')]).toEqual([null, []]);
      expect(await call('offer.get', { offerId: offers.paid })).toMatchObject({ chainState: 'paid' });
    });
  });
});

describe('a buyer who has the data of the offer in Granted, and a damaged purchase', () => {
  useNetwork();

  test('the background work pays the owner, and the original of the damaged purchase can be saved', async () => {
    const { paid, granted } = net.contents.offers;
    // The archive's folders are not encrypted yet, so they can be copied and changed.
    cpSync(at('buyer', 'received', paid), at('buyer', 'received', granted), { recursive: true });
    const description = JSON.parse(textOf(join('buyer', 'received', paid, 'dataset.json')));
    rmSync(at('buyer', 'received', paid, 'dataset.json'));
    writeFileSync(at('buyer', 'received', paid, 'dataset.json'), JSON.stringify({ ...description, rows: description.rows + 1 }));
    await net.upgrade();
    await withHome('buyer', (openHome) => openHome.renewNetwork());
    await net.wait(8 * DAY);

    const program = await openProgram(await net.open('buyer'), host);
    await program.begin();
    const { openHome } = program.member;
    const withdrawals = () => openHome.index.read((tables) => tables.named('Withdrawn', openHome.keysOf(0).account.address));
    await expect.poll(withdrawals, { timeout: 120_000 }).toMatchObject([{ args: { amount: ESCROW - 2n * PRICE + BOND } }]);
    await program.close();
    await run('owner', 'offer', 'list');
    expect(await coinsOf('owner')).toEqual({ paidOut: 2n * PRICE + 4n * BOND, left: 0n });

    expect(await run('buyer', 'purchase', 'received')).toContain(paid);
    await run('buyer', 'purchase', 'save', paid, at('saved.csv'));
    expect(textOf('saved.csv')).toBe(textOf('readings.csv'));
    const { errors } = await vouchsafe(['purchase', 'export', paid, at('exported.csv'), '--home', at('buyer')], lock);
    expect(errors).toContain('could not be converted');
  });
});

describe('an owner who has only its phrase, and an offer in Delivered', () => {
  useNetwork();

  test('the restored home gets its dataset back, and claims the price', async () => {
    const { datasetId, offers } = net.contents;
    await withHome('buyer', ({ outbox, keysOf }) =>
      outbox.perform('acknowledge', keysOf(0).account, { contract: 'sharingMarket', method: 'acknowledge', arguments: [offers.granted] }),
    );
    await net.upgrade();
    const phrase = await withHome('owner', async (openHome) => openHome.phrase);
    const networkFile = textOf(join('network', 'network.json'));
    const { openHome } = await createMemberHome({ home: at('restored'), lock, networkFile, phrase });
    const report = await restoreMemberHome(openHome).finally(() => openHome.close());
    expect(report.missing).toEqual([]);

    await net.wait(8 * DAY);
    await run('restored', 'dataset', 'save', datasetId, at('saved.csv'));
    expect(textOf('saved.csv')).toBe(textOf('readings.csv'));
    await withHome('restored', async (home) => expect((await tableOfDataset(home, datasetId)).datasetId).not.toBe(datasetId));
    await run('buyer', 'purchase', 'list');
    expect(await coinsOf('restored')).toEqual({ paidOut: 2n * PRICE + 4n * BOND, left: 0n });
    expect((await coinsOf('buyer')).paidOut).toBe(ESCROW - 2n * PRICE + BOND);
  });
});
