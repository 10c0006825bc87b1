/** Tests who counts as the partner of a share, and which periods it gets. */
import { describe, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../../core/crypto/key-derivation.ts';
import { secretOf } from '../../../../../../core/features/listings/rules/listing.ts';
import {
  brokenShareRule,
  claimantOf,
  confirmationIn,
  partnerCode,
  partnerTag,
  shareClaim,
  sharedPeriods,
  shareKey,
  signMandate,
} from '../../../../../../core/features/listings/rules/share-rules.ts';
import { periodRange } from '../../../../../../core/features/periods/rules/periods.ts';
import { isSameCode } from '../../../../../../core/platform/rules/network/signer-code.ts';
import { seededRandom } from '../../../../../kit/runner/seeded-random.ts';

const random = seededRandom('shares');
const account = () => pseudonymKeys(storedSeed(random.bytes(64)), 0).account;
const owner = account();
const partner = account();
const delegate = account().address;
const eve = account().address;
const listingId = toHex(random.bytes(32));
const shareId = toHex(random.bytes(8));
const otherId = toHex(random.bytes(8));
const key = shareKey(owner, listingId, shareId);
const otherKey = shareKey(owner, listingId, otherId);

describe('a claim', () => {
  const mandate = signMandate(partner, key, delegate);

  test('identifies the buyer, or the pseudonym that authorized the buyer as its delegate', () => {
    expect(claimantOf(key, eve, shareClaim(shareId, key, eve))).toBe(eve);
    expect(claimantOf(key, delegate, shareClaim(shareId, key, delegate, mandate))).toBe(partner.address);
  });

  test("is void if it is copied from the chain, or made with another partner's invitation", () => {
    expect(claimantOf(key, eve, shareClaim(shareId, key, partner.address))).toBeNull();
    expect(claimantOf(key, eve, shareClaim(shareId, key, delegate, mandate))).toBeNull();
    expect(claimantOf(key, eve, shareClaim(shareId, otherKey, eve))).toBeNull();
  });

  test("is not attributed to the partner if the delegate's authorization is replayed or malformed", () => {
    expect(claimantOf(key, eve, shareClaim(shareId, key, eve, mandate))).not.toBe(partner.address);
    expect(claimantOf(otherKey, delegate, shareClaim(otherId, otherKey, delegate, mandate))).not.toBe(partner.address);
    expect(claimantOf(key, eve, shareClaim(shareId, key, eve, `0x${'ff'.repeat(65)}`))).toBe(eve);
  });
});

test('a partner code depends on share and address, has 80 bits independent of the key, and must be typed in full', () => {
  const code = partnerCode(key, partner.address);
  expect(code).toMatch(/^([0-9A-F]{4}-){5}[0-9A-F]{4}$/);
  expect(partnerCode(otherKey, partner.address).slice(0, -4)).toBe(code.slice(0, -4));
  expect([partnerCode(otherKey, partner.address), partnerCode(key, eve)]).not.toContain(code);
  expect(isSameCode(code.toLowerCase().replaceAll('-', ' '), code)).toBe(true);
  expect(['', code.slice(0, -1), code.slice(5)].filter((typed) => isSameCode(typed, code))).toEqual([]);
});

test('each share rule refuses a request that all other rules would allow', () => {
  const confirmed = { partner: partner.address, epoch: 'first' };
  const share = { shareId, with: 'Maker', createdAtMs: 0, firstVersion: 3, fromMs: null, untilMs: null, confirmed };
  const claimed = { share, claimant: partner.address, version: 3 };
  const after = (...endedShares: Hex[]) => ({ ended: false, endedShares });
  expect(brokenShareRule(claimed, after(otherId), 'first')).toBeNull();
  expect(brokenShareRule(undefined, after(), 'first')).toBe('S1');
  expect(brokenShareRule({ ...claimed, claimant: eve }, after(), 'first')).toBe('S2');
  expect(brokenShareRule({ ...claimed, share: { ...share, confirmed: null } }, after(), null)).toBe('S2');
  for (const epoch of [null, 'second']) expect(brokenShareRule(claimed, after(), epoch)).toBe('S3');
  for (const newest of [after(shareId), { ended: true }]) expect(brokenShareRule(claimed, newest, 'first')).toBe('S4');
  expect(brokenShareRule({ ...claimed, version: 2 }, after(), 'first')).toBe('S5');
});

test('a share omits a period that exceeds its time range by a millisecond, even on a day when the clocks change', () => {
  const cadence = { periodSeconds: 86_400, zone: 'Europe/Berlin', every: null };
  const day = Date.parse('2026-03-29') / 86_400_000;
  const { fromMs, toMs } = periodRange(cadence, day);
  const all = { first: 0, last: 99_999 };
  expect(sharedPeriods(cadence, { fromMs, untilMs: toMs }, all)).toEqual({ first: day, last: day });
  expect(sharedPeriods(cadence, { fromMs: fromMs + 1, untilMs: toMs - 1 }, all)).toEqual({ first: day + 1, last: day - 1 });
  expect(sharedPeriods(cadence, { fromMs: null, untilMs: null }, all)).toEqual(all);
});

test('a listing for partners has a different secret from the one that older programs derive', () => {
  expect(secretOf(owner, listingId, true)).not.toBe(secretOf(owner, listingId));
});

test("a partner can distinguish its own confirmation from another member's, and from those of other shares", () => {
  const listing = { partners: [partnerTag(key, partner.address)] };
  expect(confirmationIn(listing, key, partner.address)).toBe('own');
  expect(confirmationIn(listing, key, eve)).toBe('other');
  expect(confirmationIn(listing, otherKey, partner.address)).toBe('none');
  expect(confirmationIn({}, key, eve)).toBe('none');
});
