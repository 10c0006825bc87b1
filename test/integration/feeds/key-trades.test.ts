/** An invited machine's hours travel under a traded key, unless both sides agree to a sale of each. The tests build on each other. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const patiently = { timeout: 120_000, interval: 500 };
let fleet: ChannelFleet;
const unusedAccounts: string[] = [];

const hours = async () => (await fleet.rows()).map(([hour]) => hour);

async function paidOffers(): Promise<string[]> {
  const purchases: { offerId: string; outcome: string }[] = await fleet.maker.cli('purchase', 'list');
  return purchases.filter(({ outcome }) => outcome === 'paid').map(({ offerId }) => offerId);
}

async function transactionsOf(work: () => Promise<void>): Promise<string[]> {
  const before = await fleet.scene.transactions();
  await work();
  // The authority gives each member's unused second pseudonym its first coins at any time. All other transfers count.
  const isAllowance = (transaction: string) => unusedAccounts.some((account) => transaction.toLowerCase().endsWith(` ${account} 0x`));
  return (await fleet.scene.transactions()).slice(before.length).filter((transaction) => !isAllowance(transaction));
}

beforeAll(async () => {
  fleet = await startChannelFleet();
  for (const member of [fleet.maker, fleet.customer]) unusedAccounts.push((await member.cli('identity', 'show')).pseudonyms[1].address);
});
afterAll(() => fleet.scene.end());

test("hours reach the maker's table, and a working machine causes the same transactions as an idle one", async () => {
  const { maker, customer } = fleet;
  const ofWorking = await transactionsOf(async () => {
    await fleet.supply();
    await expect.poll(fleet.rows, patiently).toEqual([[0, 20]]);
    await fleet.send(1, 21);
    await expect.poll(hours, patiently).toEqual([0, 1]);
  });
  const ofIdle = await transactionsOf(async () => {
    await sendLines(fleet.source, `press2 t=1 ${fleet.firstHour * 3600}`);
    await customer.cli('fleet', 'supply', 'presses', '--source', 'hall', '--machine', 'press2', '--yes');
    await maker.cli('fleet', 'customers', 'presses');
    await expect.poll(paidOffers, patiently).toHaveLength(2);
  });
  expect(ofWorking).toEqual(ofIdle);
  expect(ofWorking, 'request, record, offer, purchase and confirmation').toHaveLength(5);
  expect(await maker.cli('fleet', 'show', 'presses')).toMatchObject({ paid: 2 });
  await expect.poll(fleet.machine, patiently).toMatchObject({ delivered: 2 });
  await customer.cli('fleet', 'supplied', 'end', 'presses', 'press2');
});

test('a key trade says what it is, and is neither a dataset nor data for an evidence file', async () => {
  const { maker, customer, scene } = fleet;
  const [offerId = ''] = await paidOffers();
  expect((await maker.run('purchase', 'protection', offerId)).output).toContain('delivers a key, and no readings');
  expect(await customer.cli('offer', 'protection', offerId)).toMatchObject({ isKeyTrade: true });
  expect(await customer.cli('dataset', 'list')).toEqual([]);
  const saving = ['evidence', 'save', offerId, scene.at('evidence.zip')];
  expect(await maker.tries(...saving, '--with-data')).toMatchObject({ error: { code: 'EVIDENCE_NOT_AVAILABLE' } });
  expect((await maker.cli(...saving)).reveals[0]).toContain('no proof or record of its own');
});

test('the plan for a further partner warns that it shows when the machine runs', async () => {
  const { feed } = await fleet.machine();
  const plan = await fleet.customer.run('share', 'add', feed, '--with', 'Insurer', '--dry-run');
  expect(plan.errors).toContain('Each period of this share is recorded');
});

test('hours are sold only after the customer agrees, and those that the maker has are not sold again', async () => {
  const { maker, customer } = fleet;
  // An agreement in advance has no effect.
  await customer.cli('fleet', 'supplied', 'allow-records', 'presses', '--yes');
  expect(await maker.cli('fleet', 'change', 'presses', '--record-periods')).toMatchObject({ recordsPeriods: true });
  await expect.poll(fleet.machine, patiently).toMatchObject({ asksForRecords: true, delivery: { state: 'blocked' } });
  await fleet.send(2, 22);
  const { feed } = await fleet.machine();
  const closed = async () => (await customer.cli('feed', 'show', feed)).periods.filter(({ rows }: { rows: number }) => rows > 0);
  await expect.poll(closed, patiently).toHaveLength(3);
  expect(await customer.tries('fleet', 'supplied', 'allow-records', 'presses')).toMatchObject({ error: { code: 'ANSWER_NEEDED' } });
  expect(await customer.cli('offer', 'list')).toEqual([]);
  expect(await hours()).toEqual([0, 1]);

  await customer.cli('fleet', 'supplied', 'allow-records', 'presses', '--yes');
  await expect.poll(hours, patiently).toEqual([0, 1, 2]);
  await expect.poll(paidOffers, patiently).toHaveLength(3);
});

test('a machine that sells its hours switches to a key without a question', async () => {
  await fleet.maker.cli('fleet', 'change', 'presses', '--no-record-periods');
  await expect.poll(paidOffers, patiently).toHaveLength(4);
  await fleet.send(3, 23);
  await expect.poll(hours, patiently).toEqual([0, 1, 2, 3]);
  expect(await paidOffers()).toHaveLength(4);
});
