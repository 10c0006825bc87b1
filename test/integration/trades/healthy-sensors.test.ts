/** Trades under requests of version 3, with real services: proved tests beside promised ones, and columns that no proof covers. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale } from '../../../core/demo/owner-steps.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { ownerPolicy } from '../../../core/program/policies/owner.ts';
import { tradeOfferId } from '../../../core/proofs/conditions/identifiers.ts';
import type { Requirement, RequirementSlot } from '../../../core/proofs/conditions/requirement.ts';
import { HEALTHY, type QualityTest } from '../../../core/proofs/quality/tests.ts';
import { saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable } from '../../../core/trade/datasets/tables.ts';
import { requirePublishedRequest } from '../../../core/trade/market/requests/published-requests.ts';
import { type Candidate, Matcher } from '../../../core/trade/owner/matcher.ts';
import { advanceSale as advanceSaleUnder } from '../../../core/trade/owner/offers.ts';
import { plainSale, type SalePolicy } from '../../../core/trade/owner/policy.ts';
import { saleDocument } from '../../../core/trade/rules/sale-record.ts';
import { recipientOf, requestHashOf } from '../../../core/trade/rules/seals/recipient.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { complain } from '../../kit/networks/judges.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';

const host = { notify: () => undefined, log: () => undefined, translate: english };
const healthy: QualityTest = { test: 'healthy' };
const all = { buy: true, confirm: true };
const SENSORS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'];
/** The positions of the two columns after the time and the healthy sensors. */
const STUCK = 10;
const HOT = 11;

let net: TradeNetwork;
let owner: MemberProgram;
let buyer: MemberProgram;
let datasetId: Hex;

beforeAll(async () => {
  net = await startTradeNetwork(undefined, undefined, { withQualityKey: true });
  owner = await openProgram(net.owner, host);
  buyer = await openProgram(net.buyer, host);
  const reading = (row: number, sensor: number) => 60 + 9 * Math.sin(row / 20 + sensor) + Math.sin(row * row + sensor);
  const rows = Array.from({ length: 400 }, (_, row) => {
    const readings = [...SENSORS.map((_, sensor) => reading(row, sensor)), 70, reading(row, 0) + 100];
    return [new Date(Date.UTC(2026, 0, 1, 0, row)).toISOString(), ...readings.map((value) => value.toFixed(2))];
  });
  const path = join(net.folder, 'plant.csv');
  writeFileSync(path, [['time', ...[...SENSORS, 'stuck', 'hot'].map((name) => `${name} (°C)`)], ...rows].join('\n'));
  datasetId = (await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
  await advanceTable(net.owner, datasetId);
}, 600_000);
afterEach(() => void vi.restoreAllMocks());
afterAll(async () => {
  await owner.close();
  await buyer.close();
  await net.end();
});

const slot = (asks: string, ...tests: QualityTest[]): RequirementSlot => ({ asks, kind: 'number', unit: 'Cel', claims: [], tests });

/** Asks for nine columns, of which the last must be healthy and below 100 °C. */
function nineColumns(...firstTests: QualityTest[]): Requirement {
  const ninth = { ...slot('i', healthy), claims: [{ fact: 'greatest', atMost: '100' }] };
  return { version: 3, slots: [slot('a', ...firstTests), ...SENSORS.slice(1, 8).map((name) => slot(name)), ninth], keywords: [] };
}

async function publish(words: Requirement, checkOnDelivery = true): Promise<Hex> {
  const terms = { price: String(10n ** 18n), days: 7, exclusiveDays: 0, pseudonymIndex: 0, checkOnDelivery };
  const requestId = (await buyer.call('requirement.publish', { ...terms, words })).requestId as Hex;
  await expect.poll(() => net.owner.trade.request(requestId)).not.toBeNull();
  return requestId;
}

const judge = (offerId: string) => net.withOperator((operator) => operator.judge(BigInt(offerId), true));

/** Saves the buyer's evidence with the table, and verifies it. */
async function verifyEvidence(offerId: string, ...flags: string[]) {
  const path = join(net.folder, `${offerId}.zip`);
  await buyer.call('evidence.save', { offerId, path, withData: true });
  const network = join(net.folder, 'network', 'network.json');
  const { output } = await vouchsafe(['evidence', 'verify', path, '--network', network, ...flags], {});
  return output;
}

async function checkColumns(member: MemberProgram, offerId: string) {
  const { results } = await member.call('protection.check', { offerId });
  return results.find(({ subject }) => subject === 'columns')?.outcome;
}

/** Stores a draft whose ninth column is at `position`, without the checks that come before a draft. */
async function draftUnchecked(requestId: Hex, position: number): Promise<string> {
  const offerId = String(tradeOfferId(requestId, datasetId));
  const positions = [1, 2, 3, 4, 5, 6, 7, 8, position];
  const { request } = await requirePublishedRequest(net.owner, requestId);
  await net.owner.documents.save(saleDocument(offerId), {
    version: 2,
    state: 'drafted',
    offerId,
    requestId,
    datasetId,
    pseudonymIndex: 0,
    positions,
    recipient: { buyer: request.buyer, key: recipientOf(request), requestHash: requestHashOf(request) },
  });
  return offerId;
}

test('healthy sensors are paid for, and only the marked test and eight columns are proved', async () => {
  const gated: QualityTest = { ...healthy, while: { slot: 8, above: '0' } };
  const requestId = await publish(nineColumns(gated, { test: 'flat', readings: 10, proved: true }), false);
  expect((await owner.call('requirement.get', { requestId })).words?.slots[8]?.tests).toEqual([HEALTHY]);
  expect((await owner.call('requirement.matches', { requestId })).items).toMatchObject([{ verdict: 'meets' }]);
  const prove = vi.spyOn(net.owner.prover, 'prove');
  const { offerId } = await owner.call('offer.make', { requestId, datasetId, columns: null, part: { whole: true } });
  expect(prove.mock.calls.map(([circuit]) => circuit).sort()).toEqual(['quality', ...new Array(8).fill('readings'), 'requirement']);
  await expect.poll(() => net.buyer.trade.offer(BigInt(offerId))).not.toBeNull();
  expect(await buyer.call('market.stated', { offerId })).toMatchObject({ tests: 'partly-proved', extent: { coveredPercent: 100 } });
  expect(await advanceBuying(net.buyer, BigInt(offerId), all)).toMatchObject({ outcome: 'paid' });

  const protection = await buyer.call('protection.get', { offerId });
  expect(protection.testAssurance).toBe('partly-proved');
  expect(protection.limits.map(english).join()).toContain('only the first 8 requested columns');
  const evidence = await verifyEvidence(offerId);
  expect(evidence.match(/\(checked on delivery\)\. The included table passes/g)).toHaveLength(2);
  expect(evidence).toContain('only the first 8 requested columns');
  expect(evidence).toContain('Valid proofs: 8. This covers only the first 8 columns.');
  expect(await checkColumns(owner, offerId)).toBe('passed');
});

test('a saved request with the first edition is published with the second', async () => {
  const terms = { price: String(10n ** 18n), deadline: Number(await net.buyer.trade.timeSeconds()) + 86_400, exclusiveUntil: 0 };
  const { requestId } = await saveRequestDraft(net.buyer, nineColumns(), { ...terms, everyReading: false }, 0);
  await buyer.call('requirement.continue', { requestId });
  await expect.poll(() => net.owner.trade.request(requestId)).not.toBeNull();
  expect((await requirePublishedRequest(net.owner, requestId)).requirement.slots[8]?.tests).toEqual([HEALTHY]);
});

test('an honest owner is paid by the judge, and offers no column twice', async () => {
  const requestId = await publish(nineColumns());
  const repeated = { requestId, datasetId, columns: [1, 2, 3, 4, 5, 6, 7, 8, 1] };
  await expect(owner.call('offer.make', repeated)).rejects.toMatchObject({ code: 'OFFER_NOT_MET' });
  const { offerId } = await owner.call('offer.make', { requestId, datasetId, columns: null, part: { whole: true } });
  await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: false });
  await complain(net.buyer, BigInt(offerId));
  expect(await judge(offerId)).toEqual({ ok: true });
});

const FALSE_COLUMN = 'the table does not have this column as it was offered: i';

test.for([
  { fault: 'fails a test', position: STUCK, change: {}, reason: 'the table fails the quality test', finding: 'FAILS this test' },
  { fault: 'misses a condition', position: HOT, change: {}, reason: FALSE_COLUMN, finding: 'The column i differs from the offer' },
  { fault: 'is described wrongly', position: 9, change: { decimals: 5 }, reason: FALSE_COLUMN, finding: 'The column i differs' },
  { fault: 'does not exist', position: 9, change: { position: 99 }, reason: FALSE_COLUMN, finding: 'The column i differs' },
])('a ninth column that $fault is refunded', async ({ position, change, reason, finding }) => {
  const offerId = await draftUnchecked(await publish(nineColumns()), position);
  if (position !== 9) await expect(advanceSale(net.owner, offerId)).rejects.toMatchObject({ code: 'OFFER_NOT_MET' });
  const tables = await net.owner.tables;
  vi.spyOn(tables, 'evaluateTests').mockResolvedValue([]);
  vi.spyOn(tables, 'falseColumns').mockResolvedValue([]);
  const honest = plainSale({});
  const describe: SalePolicy['describe'] = async (...args) => {
    const description = JSON.parse((await honest.describe(...args)) as string);
    Object.assign(description.columns[8], change);
    return JSON.stringify(description);
  };
  await advanceSaleUnder(net.owner, { ...ownerPolicy, ofSale: async () => ({ ...honest, describe }) }, offerId);

  const refusal = { reason: expect.stringContaining(reason) };
  expect(await advanceBuying(net.buyer, BigInt(offerId), all)).toMatchObject({ state: 'refused', ...refusal });
  expect(await judge(offerId)).toMatchObject({ ok: false, step: 4, ...refusal });
  expect(await advanceBuying(net.buyer, BigInt(offerId), all)).toMatchObject({ outcome: 'at-fault', received: true });
  expect(await buyer.call('market.origin', { offerId })).toMatchObject(position === STUCK ? { failedTest: 0 } : { falseColumn: 8 });
  expect(await checkColumns(buyer, offerId)).toBe(position === STUCK ? 'passed' : 'failed');
  expect(await verifyEvidence(offerId)).toContain(finding);
  if (position === HOT) expect(JSON.parse(await verifyEvidence(offerId, '--json'))).toMatchObject({ falseColumns: [8] });
});

test('the matcher tests each column once, and leaves what exceeds its limit until the owner opens the request', async () => {
  const tooHot: QualityTest = { test: 'range', above: '100', atLeast: '1' };
  const requestId = await publish({ version: 3, slots: [slot('a', healthy), slot('any', tooHot)], keywords: [] });
  const known = await requirePublishedRequest(net.owner, requestId);
  const matcher = new Matcher(net.owner, new AbortController().signal, 100);
  const [candidate] = (await matcher.candidates()) as [Candidate];
  const evaluate = vi.spyOn(await net.owner.tables, 'evaluateTests');
  expect((await matcher.matches(known))(candidate).verdict).toBe('untested');
  expect(evaluate).not.toHaveBeenCalled();
  expect((await matcher.matches(known, true))(candidate)).toEqual({ verdict: 'other-names', columns: [1, HOT] });
  expect(evaluate.mock.calls.filter(([, { slots }]) => slots[0]?.tests?.length)).toHaveLength(1);

  // Only the last column would leave any row on.
  const gated = await publish({
    version: 3,
    slots: [slot('a', { ...healthy, while: { slot: 1, above: '100' } }), slot('any')],
    keywords: [],
  });
  expect((await owner.call('requirement.matches', { requestId: gated })).items).toMatchObject([{ verdict: 'fails' }]);
});

test('an owner is told about a request that needs a newer version', async () => {
  const { outbox } = net.buyer;
  const perform = outbox.perform.bind(outbox);
  vi.spyOn(outbox, 'perform').mockImplementationOnce((step, account, call, ...rest) => {
    const sent = (call as { readonly arguments: readonly unknown[] }).arguments;
    return perform(step, account, { ...call, arguments: sent.with(-1, '{"version":4}') } as unknown as typeof call, ...rest);
  });
  const requestId = await publish(nineColumns());
  await expect.poll(async () => (await owner.call('requirement.open', {})).needsUpdate).toBe(1);
  await expect(owner.call('requirement.get', { requestId })).rejects.toThrow('needs a newer version');
});
