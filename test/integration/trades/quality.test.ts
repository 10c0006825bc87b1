/** Tests the owner's side of quality tests with real services: matching, the refusal of a stuck sensor, the proofs, and the commands. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { AppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { tradeOfferId } from '../../../core/proofs/conditions/identifiers.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import type { QualityTest } from '../../../core/proofs/quality/tests.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable } from '../../../core/trade/datasets/tables.ts';
import { requireSale } from '../../../core/trade/owner/offers.ts';
import { type SaleWork, saleDocument } from '../../../core/trade/rules/sale-record.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

const host = { notify: () => undefined, log: () => undefined, translate: english };
const offline = new AppError('CHAIN_UNREACHABLE', { what: 'The test is offline.', consequence: '', remedy: '' });
const flat: QualityTest = { test: 'flat', readings: 10 };
const jumps: QualityTest = { test: 'jumps', atMost: 0, above: '20' };
const at = (minute: number) => new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString();
const alive = (row: number) => 150 + (row % 7);
/** The sensor is stuck from minute 20 to minute 39. */
const stuck = (row: number) => (row >= 20 && row < 40 ? 158 : alive(row));

let net: TradeNetwork;
let owner: OpenHome;
let program: MemberProgram;
let provider: ChainProvider;
let files = 0;
const buyers = new Map<OpenHome, MemberProgram>();

beforeAll(async () => {
  net = await startTradeNetwork(undefined, undefined, { withQualityKey: true });
  ({ owner } = net);
  program = await openProgram(owner, host);
  provider = new ChainProvider(net.network.chain.rpcUrls, net.network.chain.chainId);
}, 600_000);
afterEach(() => void vi.restoreAllMocks());
afterAll(async () => {
  provider.destroy();
  for (const buying of buyers.values()) await buying.close();
  await net.end();
});

/** Imports a file with one row a minute. `columns` maps each title to its readings. */
async function imported(rows: number, columns: Record<string, (row: number) => number>): Promise<Hex> {
  const path = join(net.folder, `${++files}.csv`);
  const lines = Array.from({ length: rows }, (_, row) => [at(row), ...Object.values(columns).map((reading) => reading(row))]);
  writeFileSync(path, [['time', ...Object.keys(columns)], ...lines].join('\n'));
  return (await program.call('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
}

function asking(tests: QualityTest[], { rows = 1, fromMinute = -1 } = {}): Requirement {
  const slots: Requirement['slots'] = [
    { asks: 'oven', kind: 'number', unit: 'Cel', claims: [{ fact: 'values', atLeast: `${rows}` }], tests },
  ];
  if (fromMinute >= 0) slots.push({ asks: 'time', kind: 'time', claims: [{ fact: 'earliest', atLeast: at(fromMinute) }] });
  return { version: 2, slots, keywords: [] };
}

/** Publishes a request that demands proofs, as the app does. */
async function published(words: Requirement, buyer = net.buyer, { price = 10n ** 18n, exclusiveDays = 0 } = {}): Promise<Hex> {
  const terms = { price: String(price), days: 7, exclusiveDays, pseudonymIndex: 0 };
  const buying = buyers.get(buyer) ?? (await openProgram(buyer, host));
  buyers.set(buyer, buying);
  const requestId = (await buying.call('requirement.publish', { ...terms, words })).requestId as Hex;
  await untilOwnerSees(requestId);
  return requestId;
}

/** The app's queries accept an index that is two seconds old, which can lack a new request. */
async function untilOwnerSees(requestId: Hex): Promise<void> {
  await expect.poll(() => owner.trade.request(requestId)).not.toBeNull();
}

async function close(requestId: Hex): Promise<void> {
  const deadline = async () => (await owner.trade.request(requestId))?.deadline;
  const before = await deadline();
  await buyers.get(net.buyer)?.call('requirement.close', { requestId });
  await expect.poll(deadline).not.toBe(before);
}

const matchOf = async (requestId: Hex, datasetId: Hex) => (await program.call('requirement.matches', { requestId, datasetId })).items[0];
const transactions = () => provider.getTransactionCount(owner.keysOf(0).account.address);

/** Returns a function that lists the circuits of the proofs that the owner makes from now on. */
function watchProofs(): () => string[] {
  const prove = vi.spyOn(owner.prover, 'prove');
  return () => prove.mock.calls.map(([circuit]) => circuit).sort();
}

describe('a live sensor', () => {
  test('is sold with proved tests, and a second buyer needs no new proof of them', async () => {
    const datasetId = await imported(1100, { 'oven (°F)': alive });
    const second = await net.person('second buyer', entityRoles.consumer);
    const requests = [await published(asking([flat, jumps, flat])), await published(asking([jumps]), second)] as const;
    const proofs = watchProofs();
    const sell = async (requestId: Hex, buyer: OpenHome) => {
      const offered = { requestId, datasetId, columns: null };
      const { provingSeconds, becomesPublic } = await program.call('offer.contents', offered);
      expect(becomesPublic.map(english).join()).toContain('Each quality test that you prove');
      const { offerId } = await program.call('offer.make', offered);
      expect(await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ outcome: 'paid' });
      return provingSeconds;
    };

    expect(await sell(requests[0], net.buyer)).toBeGreaterThan(0);
    expect(proofs()).toEqual(['quality', 'quality', 'quality', 'quality', 'readings', 'requirement']);
    expect(await sell(requests[1], second)).toBe(0);
    expect(proofs().slice(5)).toEqual(['requirement', 'requirement']);
  });

  test('is proved offline, continues after an interruption without proving again, and loses its proofs when it is deleted', async () => {
    // Seven proofs need two transactions.
    const datasetId = await imported(6100, { 'oven (°F)': alive });
    const requestId = await published(asking([flat]));
    await advanceTable(owner, datasetId);
    const { offerId } = await draftSale(owner, requestId, datasetId);
    const before = await transactions();
    const proofs = watchProofs();
    const perform = owner.outbox.perform.bind(owner.outbox);
    const sending = vi.spyOn(owner.outbox, 'perform').mockRejectedValueOnce(offline);
    await expect(advanceSale(owner, offerId)).rejects.toBe(offline);
    expect([proofs().filter((circuit) => circuit === 'quality').length, await transactions()]).toEqual([7, before]);

    sending.mockImplementation((step, ...rest) =>
      /^test-.*-6$/.test(step) ? Promise.reject(new Error('crashed')) : perform(step, ...rest),
    );
    await expect(advanceSale(owner, offerId)).rejects.toThrow('crashed');
    sending.mockImplementation(perform);
    const onProgress = vi.fn();
    expect(await advanceSale(owner, offerId, { onProgress })).toMatchObject({ state: 'offered' });
    expect(onProgress.mock.lastCall).toMatchObject([{ done: 1, total: 1 }]);
    expect(proofs()).toHaveLength(7 + 3 + 1);

    const stored = join(owner.folders.ownFolder(datasetId), 'readings');
    expect(readdirSync(stored)).toHaveLength(7 + 3);
    await program.call('dataset.delete', { datasetId });
    expect(existsSync(stored)).toBe(false);
  });

  test('is described again if its stored offer does not promise the tests', async () => {
    const datasetId = await imported(50, { 'oven (°F)': alive });
    await advanceTable(owner, datasetId);
    const { offerId } = await draftSale(owner, await published(asking([flat])), datasetId);
    const stop = new AbortController();
    const onState = (state: string) => state === 'granted' && stop.abort(new Error('stopped'));
    await expect(advanceSale(owner, offerId, { signal: stop.signal, onState })).rejects.toThrow('stopped');
    const granted = (await requireSale(owner, offerId)) as Extract<SaleWork, { state: 'granted' }>;
    await owner.documents.save(saleDocument(offerId), {
      ...granted,
      words: JSON.stringify({ ...JSON.parse(granted.words), tests: undefined }),
    });
    await advanceSale(owner, offerId);
    expect(await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ outcome: 'paid' });
  });
});

describe('a stuck sensor', () => {
  test('is refused in every way to make an offer, and nothing is proved or sent', async () => {
    const datasetId = await imported(100, { 'oven (°F)': stuck });
    const recorded = await imported(101, { 'oven (°F)': stuck });
    await advanceTable(owner, recorded);
    const requestId = await published(asking([jumps, flat]));
    const before = await transactions();
    const proofs = watchProofs();
    const storageNodes = vi.spyOn(owner, 'proxies');
    const notMet = { code: 'OFFER_NOT_MET' };
    const offered = { requestId, datasetId, columns: null };
    await expect(program.call('offer.make', offered)).rejects.toMatchObject(notMet);
    await expect(program.call('offer.make', { ...offered, part: { whole: true } })).rejects.toMatchObject(notMet);
    // Version 0.5.0 ignores the tests, so it can leave such drafts behind.
    for (const id of [datasetId, recorded]) {
      const offerId = tradeOfferId(requestId, id).toString();
      const draft: SaleWork = { version: 2, state: 'drafted', offerId, requestId, datasetId: id, pseudonymIndex: 0, positions: [1] };
      await owner.documents.save(saleDocument(offerId), draft);
      await expect(program.call('offer.continue', { offerId })).rejects.toMatchObject(notMet);
    }
    expect([proofs(), storageNodes.mock.calls, await transactions()]).toEqual([[], [], before]);
  });

  test('looks like a live one to the validators while its owner only considers an offer', async () => {
    const requestId = await published(asking([flat]));
    const questions = [vi.spyOn(owner.trade, 'isTestProved'), vi.spyOn(owner.trade, 'isProved')];
    for (const readings of [stuck, alive]) {
      const datasetId = await imported(103, { 'oven (°F)': readings });
      await advanceTable(owner, datasetId);
      expect((await program.call('offer.contents', { requestId, datasetId, columns: null })).provingSeconds).toBeGreaterThan(0);
    }
    for (const question of questions) expect(question).not.toHaveBeenCalled();
  });

  test('does not fit, unless another column, the requested period or a copy with the unit passes', async () => {
    const requestId = await published(asking([flat]));
    const verdictOf = async (columns: Parameters<typeof imported>[1]) => matchOf(requestId, await imported(100, columns));
    expect(await verdictOf({ 'left (°F)': stuck, 'right (°F)': alive })).toMatchObject({ verdict: 'other-names', columns: [2] });
    expect(await verdictOf({ oven: alive })).toMatchObject({ verdict: 'no-unit' });
    expect(await verdictOf({ oven: stuck })).toMatchObject({ verdict: 'fails' });
    const datasetId = await imported(102, { 'oven (°F)': stuck });
    expect(await matchOf(requestId, datasetId)).toMatchObject({ verdict: 'fails', columns: [1] });
    expect(await matchOf(await published(asking([flat], { fromMinute: 35 })), datasetId)).toMatchObject({
      verdict: 'meets',
      onlyAsPart: true,
    });
    expect(await matchOf(await published(asking([flat], { fromMinute: 25 })), datasetId)).toMatchObject({ verdict: 'fails' });

    // Cells are read neither again, nor for a dataset that misses another condition.
    const tooMany = await published(asking([flat], { rows: 10_000 }));
    const cellsRead = vi.spyOn(await owner.tables, 'evaluateTests');
    for (const id of [requestId, tooMany]) expect(await matchOf(id, datasetId)).toMatchObject({ verdict: 'fails' });
    expect(cellsRead).not.toHaveBeenCalled();
  });

  test('gets a part without the fault only if that part meets the other conditions', async () => {
    const datasetId = await imported(100, { 'oven (°F)': stuck });
    const partFor = async (rows: number) =>
      (await program.call('offer.dryRun', { requestId: await published(asking([flat], { rows })), datasetId, columns: null })).passingPart;
    expect(await partFor(60)).toEqual({ cut: { columns: [1], fromMs: Date.parse(at(40)) }, rows: 60 });
    expect(await partFor(61)).toBeNull();
  });

  test.for([
    { live: 1, allowed: 10, minimum: 1, suggested: undefined },
    { live: 29, allowed: 10, minimum: 1, suggested: undefined },
    { live: 30, allowed: 10, minimum: 1, suggested: 30 },
    { live: 60, allowed: 60, minimum: 1, suggested: undefined },
    { live: 20, allowed: 60, minimum: 20, suggested: 20 },
  ])('gets only a part that is of use: $live live readings, flat for $allowed, at least $minimum rows', async (given) => {
    const datasetId = await imported(200, { 'oven (°F)': (row) => (row < given.live ? alive(row) : 158) });
    const requestId = await published(asking([{ test: 'flat', readings: given.allowed }], { rows: given.minimum }));
    expect((await program.call('offer.dryRun', { requestId, datasetId, columns: null })).passingPart?.rows).toBe(given.suggested);
  });
});

describe('an offer that cannot succeed', () => {
  const blockingCodes = async (offered: { requestId: Hex; datasetId: Hex; part?: { whole: true } }) =>
    (await program.call('offer.blockingErrors', { ...offered, columns: null })).map(({ code }) => code);

  test.for([
    { code: 'REQUIREMENT_CLOSED', price: 10n ** 18n, rows: 41 },
    { code: 'CHAIN_INSUFFICIENT_FUNDS', price: 10n ** 30n, rows: 42 },
  ])('is refused with $code in every way to make it, and nothing is proved or sent', async ({ code, price, rows }) => {
    const datasetId = await imported(rows, { 'oven (°F)': alive });
    const requestId = await published(asking([flat]), net.buyer, { price });
    if (code === 'REQUIREMENT_CLOSED') await close(requestId);
    const before = await transactions();
    const proofs = watchProofs();
    const offered = { requestId, datasetId, columns: null };
    await expect(program.call('offer.make', offered)).rejects.toMatchObject({ code });
    await expect(program.call('offer.make', { ...offered, part: { whole: true } })).rejects.toMatchObject({ code });
    // An offer that was drafted offline has not been checked.
    const offerId = tradeOfferId(requestId, datasetId).toString();
    const draft: SaleWork = { version: 2, state: 'drafted', offerId, requestId, datasetId, pseudonymIndex: 0, positions: [1] };
    await owner.documents.save(saleDocument(offerId), draft);
    await expect(program.call('offer.continue', { offerId })).rejects.toMatchObject({ code });
    expect([proofs(), await transactions()]).toEqual([[], before]);
  });

  test('names only what this computer knows while offline', async () => {
    const datasetId = await imported(46, { 'oven (°F)': alive });
    const requestId = await published(asking([flat]), net.buyer, { price: 10n ** 30n });
    expect(await blockingCodes({ requestId, datasetId })).toEqual(['CHAIN_INSUFFICIENT_FUNDS']);
    vi.spyOn(owner, 'coins').mockRejectedValue(offline);
    expect(await blockingCodes({ requestId, datasetId })).toEqual([]);
  });

  test('stops after the current batch of proofs when its request is closed, and publishes none of them', async () => {
    const datasetId = await imported(6101, { 'oven (°F)': alive });
    const requestId = await published(asking([flat]));
    await advanceTable(owner, datasetId);
    const { offerId } = await draftSale(owner, requestId, datasetId);
    const before = await transactions();
    const prove = owner.prover.prove.bind(owner.prover);
    let closing: Promise<void> | undefined;
    const proving = vi.spyOn(owner.prover, 'prove').mockImplementation(async (circuit, ...rest) => {
      if (circuit !== 'requirement') closing ??= close(requestId);
      await closing;
      return prove(circuit, ...rest);
    });
    await expect(advanceSale(owner, offerId)).rejects.toMatchObject({ code: 'REQUIREMENT_CLOSED' });
    expect(proving.mock.calls.map(([circuit]) => circuit)).not.toContain('quality');
    expect(await transactions()).toBe(before);
  });

  test('proves no column while the coins do not cover the fees of all proofs', async () => {
    const datasetId = await imported(43, { 'oven (°F)': alive });
    await advanceTable(owner, datasetId);
    const { offerId } = await draftSale(owner, await published(asking([flat]), net.buyer, { price: 1000n }), datasetId);
    const proofs = watchProofs();
    vi.spyOn(owner, 'coins').mockResolvedValue(100n);
    const lacksFees = { code: 'CHAIN_INSUFFICIENT_FUNDS', text: { what: expect.stringContaining('fees') } };
    await expect(advanceSale(owner, offerId)).rejects.toMatchObject(lacksFees);
    expect(proofs()).toEqual(['requirement']);
  });

  test('proves no column after its dataset was offered exclusively to another buyer', async () => {
    const datasetId = await imported(44, { 'kiln (°F)': (row) => alive(row) + 1, 'oven (°F)': alive });
    await advanceTable(owner, datasetId);
    const requestId = await published(asking([flat]));
    const { offerId } = await draftSale(owner, requestId, datasetId);
    const exclusive = await published(asking([jumps]), net.buyer, { exclusiveDays: 30 });
    await program.call('offer.make', { requestId: exclusive, datasetId, columns: null, part: { whole: true }, acceptOverlap: true });
    const proofs = watchProofs();
    await expect(advanceSale(owner, offerId)).rejects.toMatchObject({ code: 'OFFER_EXCLUSIVE' });
    expect(proofs()).toEqual(['requirement']);
    expect(await blockingCodes({ requestId, datasetId })).toEqual(['OFFER_EXCLUSIVE']);
    expect(await blockingCodes({ requestId: exclusive, datasetId, part: { whole: true } })).toEqual([]);
    await program.call('dataset.delete', { datasetId });
  });
});

test('a buyer who saves the original is told that only the table was checked', async () => {
  const datasetId = await imported(45, { 'oven (°F)': alive });
  const buyer = await net.person('third buyer', entityRoles.consumer);
  const bought = async (choice: object) => {
    const requestId = await published(asking([flat]), buyer);
    const { offerId } = await program.call('offer.make', { requestId, datasetId, columns: null, acceptOverlap: true, ...choice });
    await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true });
    return offerId;
  };
  const whole = await bought({ part: { original: true } });
  const part = await bought({});
  await buyers.get(buyer)?.close();
  buyers.delete(buyer);
  const run = async (...args: string[]) => (await vouchsafe([...args, '--home', buyer.home], net.lock)).output;
  const saved = async (command: string, offerId: string) => {
    const path = join(net.folder, `${++files}.csv`);
    return { output: await run('purchase', command, offerId, path), note: readFileSync(`${path}.about.txt`, 'utf8') };
  };

  expect(await run('purchase', 'confirm', whole)).toContain(`purchase export ${whole} FILE.csv`);
  const { output, note } = await saved('save', whole);
  for (const text of [output, note])
    expect(text).toMatch(new RegExp(`Only the table .* was checked.*\n.*purchase export ${whole} FILE.csv`));
  expect(note).toContain('Conditions that the table meets');
  for (const table of [await saved('export', whole), await saved('save', part)]) {
    expect(table.output + table.note).not.toContain('Only the table');
    expect(table.note).toContain('Conditions that the data meets');
  }
});

test.for([
  { what: 'an unknown test', from: '"flat"', to: '"climatology"', remedy: 'Update Vouchsafe' },
  { what: 'an unknown record', from: '"keywords"', to: `"testRecords":"0x${'12'.repeat(20)}","keywords"`, remedy: 'operator' },
])('a request with $what gets no offer', async ({ from, to, remedy }) => {
  const deadline = Number(await net.buyer.trade.timeSeconds()) + 86_400;
  const draft = await saveRequestDraft(net.buyer, asking([flat]), { price: '1000', deadline, exclusiveUntil: 0, everyReading: false }, 0);
  const { requestId } = draft;
  // The buyer's own program refuses such a request, so the description is changed on its way to the chain.
  const { outbox } = net.buyer;
  const perform = outbox.perform.bind(outbox);
  vi.spyOn(outbox, 'perform').mockImplementationOnce((step, account, call, ...rest) => {
    const sent = (call as { readonly arguments: readonly unknown[] }).arguments;
    const changed = sent.map((argument) => (typeof argument === 'string' ? argument.replace(from, to) : argument));
    return perform(step, account, { ...call, arguments: changed } as unknown as typeof call, ...rest);
  });
  await publishRequest(net.buyer, requestId);
  await untilOwnerSees(requestId);
  const datasetId = await imported(30, { 'oven (°F)': alive });
  expect(await matchOf(requestId, datasetId)).toMatchObject({ verdict: 'unknown-tests' });
  const refusal = { code: 'OFFER_TESTS_UNKNOWN', text: { remedy: expect.stringContaining(remedy) } };
  await expect(program.call('offer.make', { requestId, datasetId, columns: null })).rejects.toMatchObject(refusal);
});

test('`offer check` says where a test fails, prints the command that cuts a part which passes, and names other obstacles', async () => {
  const datasetId = await imported(100, { other: alive, 'oven (°F)': stuck });
  const requestId = await published(asking([flat], { fromMinute: 5 }));
  const closed = await published(asking([flat]), net.buyer, { price: 10n ** 30n });
  await close(closed);
  await program.close();
  const run = (...args: string[]) => vouchsafe([...args, '--home', owner.home], net.lock);
  const { code, output } = await run('offer', 'check', '--whole', requestId, datasetId);
  expect(code).toBe(1);
  expect(output).toContain('FAILS  oven: never flat for more than 10 readings; found: flat for 20 readings');
  expect(output).toContain('1 January 2026, 00:20:00 UTC to 1 January 2026, 00:39:00 UTC: 70 °C');
  expect(JSON.parse((await run('offer', 'check', '--whole', requestId, datasetId, '--json')).output)).toMatchObject({
    trial: [{ tests: [{ ...flat, holds: false, found: '20', faults: [{ firstRow: 21, from: at(20), to: at(39), least: '70' }] }] }, {}],
    passingPart: { rows: 60, from: at(40), to: null },
  });

  const cut = /vouchsafe (dataset cut .*) --home/.exec(output)?.[1]?.split(' ') ?? [];
  const part = JSON.parse((await run(...cut, '--json')).output);
  expect(part).toMatchObject({ rows: 60, columns: [{ title: 'time' }, { title: 'oven (°F)' }] });
  const checked = await run('offer', 'check', requestId, part.datasetId);
  expect(checked).toMatchObject({ code: 0, output: expect.stringMatching(/proofs take about \d+ second.*recorded in public/s) });
  expect(checked.output).not.toContain('would be refused');

  const blocked = await run('offer', 'check', closed, part.datasetId, '--json');
  expect([blocked.code, JSON.parse(blocked.output)]).toMatchObject([
    0,
    { holds: true, obstacles: [{ code: 'REQUIREMENT_CLOSED' }, { code: 'CHAIN_INSUFFICIENT_FUNDS' }] },
  ]);
});
