/** The grammar of requests of version 3, their promise, and the check of their further columns. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { readSample } from '../../../../../core/platform/tables/import/sample.ts';
import {
  type ColumnMapping,
  columnMappingHash,
  columnMappingOf,
  readPublishedMapping,
} from '../../../../../core/proofs/conditions/column-mapping.ts';
import { checksOf, claimCheck, testCheck } from '../../../../../core/proofs/conditions/coverage.ts';
import { encodeSlots, readPublishedRequirement, requirementHash } from '../../../../../core/proofs/conditions/encoding.ts';
import { findFalseColumns } from '../../../../../core/proofs/conditions/further-columns.ts';
import {
  hasTests,
  inLowestVersion,
  needsNewerVersion,
  parsePublished,
  parseRequirement,
  type Requirement,
  type RequirementSlot,
  serializeRequest,
} from '../../../../../core/proofs/conditions/requirement.ts';
import { isMet, tryColumns } from '../../../../../core/proofs/conditions/trial.ts';
import { testsHash } from '../../../../../core/proofs/quality/promise.ts';
import type { QualityTest } from '../../../../../core/proofs/quality/tests.ts';
import { describedOffer, roundingOf } from '../../../../../core/trade/rules/offer-description.ts';

const hash = await loadPoseidon();
const testRecords = `0x${'11'.repeat(20)}`;
const flat: QualityTest = { test: 'flat', readings: 5 };
const proved: QualityTest = { ...flat, proved: true };
const healthy: QualityTest = { test: 'healthy' };
const slot = (...tests: QualityTest[]): RequirementSlot => ({ asks: 'a', kind: 'number', unit: '', claims: [], tests });
const asking = (...slots: RequirementSlot[]): Requirement => ({ version: 3, slots, keywords: [] });
const eight = Array.from({ length: 8 }, () => slot());

test('has room for 32 healthy columns with names of 17 bytes, and for their offer', () => {
  const names = Array.from({ length: 32 }, (_, index) => `temperature no ${index + 10}`);
  const asked = asking(...names.map((asks) => ({ ...slot(healthy), asks, unit: 'Cel' })));
  expect(parsePublished(serializeRequest(asked) ?? '')).toEqual(asked);
  const columns = names.map((name) => ({ kind: 'number' as const, title: name.padEnd(40, '.'), unit: 'Cel', decimals: 2, rounded: false }));
  const stated = { terms: null, extent: null, rounding: roundingOf(columns), tests: `0x${'11'.repeat(32)}` as const };
  expect(describedOffer(columnMappingOf(columns, [...columns.keys()]), stated)).not.toBeNull();
});

test.each<[string, Requirement]>([
  ['a new test in version 2', { ...asking(slot(healthy)), version: 2 }],
  ['a mark in version 2', { ...asking(slot(proved)), version: 2 }],
  ['65 tests', asking(slot(...new Array(65).fill(flat)))],
  ['17 proved tests', asking(slot(...new Array(17).fill(proved)))],
  ['a proved test in the ninth slot', asking(...eight, slot(proved))],
  ['two tests "healthy" of one column', asking(slot(healthy, healthy))],
  ['"while" with a missing slot', asking(slot({ ...flat, while: { slot: 1, above: '0' } }))],
  ['"while" with the time', asking({ asks: '', kind: 'time', claims: [] }, slot({ ...flat, while: { slot: 0, above: '0' } }))],
])('refuses to publish %s, and reads such a request as having unknown tests', (_, request) => {
  expect(parseRequirement(request)).toHaveProperty('problem');
  expect(parsePublished(JSON.stringify(request))).toMatchObject({ hasUnknownTests: true });
});

test('reads no request with too many slots for its version, with a bad bound in its ninth slot, or of a later version', () => {
  expect(parsePublished(JSON.stringify({ ...asking(...eight, slot()), version: 2 }))).toBeNull();
  expect(parsePublished(JSON.stringify(asking(...new Array(33).fill(slot()))))).toBeNull();
  const h = requirementHash(encodeSlots(asking(...eight)), hash);
  const withBound = (atMost: string) => JSON.stringify(asking(...eight, { ...slot(), claims: [{ fact: 'greatest', atMost }] }));
  expect(readPublishedRequirement(withBound('5'), h, hash)?.slots).toHaveLength(9);
  expect(readPublishedRequirement(withBound('five'), h, hash)).toBeNull();
  const later = JSON.stringify({ ...asking(slot()), version: 4 });
  expect([parsePublished(later), needsNewerVersion(later), needsNewerVersion(withBound('5'))]).toEqual([null, true, false]);
});

test.each<[string, Requirement, number]>([
  ['only proved tests', { ...asking(slot(proved, proved)), testRecords }, 2],
  ['only unproved tests', asking(slot(flat)), 2],
  ['both kinds', { ...asking(slot(proved, flat)), testRecords }, 3],
  ['a new test', asking(slot(healthy)), 3],
  ['17 tests', asking(slot(...new Array(17).fill(flat))), 3],
  ['nine columns', asking(...eight, slot()), 3],
])('publishes a request with %s in the lowest version', (_, request, version) => {
  expect(parsePublished(serializeRequest(inLowestVersion(request)) ?? '')).toEqual({ ...inLowestVersion(request), version });
});

test('calls only the marked tests and the claims of the first eight slots proved', () => {
  const checks = checksOf({ ...asking(slot(proved, flat)), testRecords }, {});
  expect([testCheck(proved, checks), testCheck(flat, checks)]).toEqual(['proved', 'on-delivery']);
  expect(testCheck(proved, checksOf(asking(slot(proved)), {}))).toBe('on-delivery');
  const claim = { fact: 'greatest', atMost: '5' };
  expect([7, 8].map((index) => claimCheck(slot(), claim, checks, index))).toEqual(['proved', 'on-delivery']);
});

test('needs a promise of its whole text, even without tests', () => {
  const asked = asking(...eight, slot());
  const text = serializeRequest(asked) ?? '';
  expect(hasTests(asked)).toBe(true);
  expect(testsHash(asked, text)).toBe(`0x${createHash('sha256').update(`vouchsafe:tests:2\n${text}`).digest('hex')}`);
});

describe('a ninth column', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'version-3-'));
  const file = join(folder, 'table.csv');
  writeFileSync(file, 'a,b,c,d,e,f,g,h,low (bar),high (bar),oil (°C),state\n1,1,1,1,1,1,1,1,2,2,2,on\n2,2,2,2,2,2,2,2,3,4,3,off\n');
  const { table } = await readSample(file).finally(() => rmSync(folder, { recursive: true }));
  const ninth = { ...slot(), unit: 'bar', claims: [{ fact: 'greatest', atMost: '3' }] };
  const asked = asking(...eight, ninth);
  const offering = (position: number, change: object = {}): ColumnMapping => {
    const { version, columns } = columnMappingOf(table.columns, [0, 1, 2, 3, 4, 5, 6, 7, position]);
    return { version, columns: columns.map((column, index) => (index === 8 ? { ...column, ...change } : column)) };
  };

  test('holds if it is as described and meets its conditions', async () => {
    expect(await findFalseColumns(table, asked, offering(8))).toEqual([]);
  });

  test.each<[string, number, object?]>([
    ['misses a condition', 9],
    ['measures something else', 10],
    ['is a text', 11],
    ['has another title', 8, { title: 'outlet' }],
    ['has another unit', 8, { unit: 'kPa' }],
    ['has other decimals', 8, { decimals: 5 }],
    ['does not exist', 8, { position: 500 }],
  ])('is false if it %s', async (_, position, change) => {
    expect(await findFalseColumns(table, asked, offering(position, change))).toEqual([8]);
  });

  test('makes the offer unreadable if it repeats another column', () => {
    const answer = columnMappingHash(asked, offering(8), hash);
    expect(readPublishedMapping(JSON.stringify(offering(9)), asked, answer, hash)).toEqual(offering(9));
    expect(readPublishedMapping(JSON.stringify(offering(0)), asked, answer, hash)).toBeNull();
  });
});

test.for([2, 3] as const)('a dry run of version %i refuses one column for two slots, as the circuit does', (version) => {
  const column = { kind: 'number', title: 'a', unit: '', decimals: 0, rounded: false, facts: [] } as const;
  const holds = (positions: number[]) => isMet(tryColumns({ ...asking(slot(), slot()), version }, [column, column], positions));
  expect([holds([0, 1]), holds([0, 0])]).toEqual([true, false]);
});
