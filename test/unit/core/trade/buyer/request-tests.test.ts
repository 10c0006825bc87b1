/** How quality tests get into a published request, and how every program reads them back. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { TradingHome } from '../../../../../core/platform/member/home/ports.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { parsePublished, parseRequirement, type Requirement } from '../../../../../core/proofs/conditions/requirement.ts';
import { checkRequest, withTestRecords } from '../../../../../core/trade/buyer/requests/request-check.ts';
import { draftRequest, requirementOf } from '../../../../../core/trade/rules/request-workflow.ts';

const record: Hex = `0x${'11'.repeat(20)}`;
const foreign: Hex = `0x${'22'.repeat(20)}`;
const flat = { test: 'flat', readings: 5 } as const;
const slot = { asks: 'heat', kind: 'number' as const, unit: '', claims: [{ fact: 'greatest', atMost: '50' }] };
const plain: Requirement = { version: 2, slots: [slot], keywords: ['oven'] };
const tested: Requirement = { ...plain, slots: [{ ...slot, tests: [flat] }] };

/** A home in a network that has no market yet, so no judge is asked. */
function homeWith(quality: readonly { readonly address: Hex }[]): TradingHome {
  return { network: { quality, markets: [], contracts: {} }, random: systemRandom, clock: { nowMs: () => 0 } } as unknown as TradingHome;
}

test("publishes only the buyer's keywords, and hides the one that a stored request with tests can have", () => {
  const tools = { deployment: { chainId: 1n, market: { address: record } }, random: systemRandom };
  const terms = { price: '10', deadline: 1, exclusiveUntil: 0, everyReading: true };
  const draft = (requirement: Requirement) => draftRequest(tools as never, { account: { address: foreign } } as never, requirement, terms);
  expect(JSON.parse(draft(plain).words)).toEqual(plain);
  expect(JSON.parse(draft(tested).words).keywords).toEqual(['oven']);
  expect(parsePublished(JSON.stringify({ ...tested, keywords: ['oven', 'offers need Vouchsafe 0.6.0'] }))).toEqual(tested);
  expect(requirementOf(draft(tested))).toEqual(tested);
});

test.each<[string, object[], object?]>([
  ['an unknown kind of test', [{ ...slot, tests: [flat, { test: 'climate' }] }]],
  ['a test with an unknown field', [{ ...slot, tests: [{ ...flat, window: 3 }] }]],
  ['tests that are no list', [{ ...slot, tests: null }]],
  ['a test of a time column', [{ asks: '', kind: 'time', claims: [], tests: [flat] }]],
  ['a test in a unit that has no canonical JSON', [{ ...slot, unit: '\ud800C', tests: [flat] }]],
  ['17 tests in two columns', [8, 9].map((length) => ({ ...slot, tests: new Array(length).fill(flat) }))],
  ['a malformed address of the record', tested.slots, { testRecords: 'here' }],
])('refuses to publish %s, but keeps the other conditions of a published request', (_, slots, more = {}) => {
  const request = { ...plain, slots, ...more };
  expect(parseRequirement(request)).toHaveProperty('problem');
  const withoutTests = slots.map((each) => ({ ...each, tests: undefined }));
  expect(parsePublished(JSON.stringify(request))).toEqual({ ...plain, slots: withoutTests, hasUnknownTests: true });
});

test('does not let a published request mark its own tests as unknown', () => {
  expect(parsePublished(JSON.stringify({ ...tested, hasUnknownTests: true }))).toEqual(tested);
});

test.each(['', 'null', '{"version":2,"keywords":[],"slots":[null]}'])('finds no request in the JSON %j', (json) => {
  expect(parsePublished(json)).toBeNull();
});

test("names only the network's own record, and only if proofs of tests are demanded", () => {
  const home = homeWith([{ address: record }]);
  const copied = { ...tested, testRecords: foreign };
  expect(withTestRecords(home, copied, true)).toEqual({ ...tested, testRecords: record });
  expect(withTestRecords(home, copied, false)).toEqual(tested);
  expect(withTestRecords(homeWith([]), copied, true)).toEqual(tested);
  expect(withTestRecords(home, { ...plain, testRecords: foreign }, true)).toEqual(plain);
});

test('says before publishing how the tests are checked, and why they cannot be proved', async () => {
  const home = homeWith([{ address: record }]);
  expect(await checkRequest(home, { words: plain })).toEqual({ problem: null });
  expect((await checkRequest(home, { words: tested })).tests).toEqual({ check: 'proved', reason: null });
  expect((await checkRequest(home, { words: tested, checkOnDelivery: true })).tests).toEqual({ check: 'on-delivery', reason: null });
  const { tests } = await checkRequest(homeWith([]), { words: tested });
  expect([tests?.check, english(tests?.reason ?? '')]).toEqual(['on-delivery', expect.stringContaining('cannot verify proofs')]);
});

test('mixes proved and other tests only if the network has a key', async () => {
  const mixed: Requirement = { ...plain, version: 3, slots: [{ ...slot, tests: [{ ...flat, proved: true }, flat] }] };
  const unproved = { ...plain, slots: [{ ...slot, tests: [flat, flat] }] };
  const home = homeWith([{ address: record }]);
  expect(await checkRequest(home, { words: mixed })).toEqual({ problem: null, tests: { check: 'mixed', reason: null }, version: 3 });
  expect(withTestRecords(homeWith([]), mixed, true)).toEqual(unproved);
});

test.each<[string, Partial<Requirement>]>([
  ['too long', { version: 3, slots: new Array(32).fill({ ...slot, asks: 'a'.repeat(200) }) }],
  ['outside the allowed range', { slots: [{ ...slot, tests: [{ test: 'range', above: '90', atLeast: '1' }] }] }],
  ['cannot read', { slots: [slot], hasUnknownTests: true }],
])('refuses a request with the words "%s"', async (words, change) => {
  expect(english((await checkRequest(homeWith([]), { words: { ...tested, ...change } })).problem ?? '')).toContain(words);
});
