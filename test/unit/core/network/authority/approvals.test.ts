/** Tests the stored proposals of an authority: decisions, limits and expiry. */
import { toBeHex } from 'ethers';
import { expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { Approvals, type StoredApproval } from '../../../../../core/network/authority/approvals.ts';
import { APPROVAL_SECONDS } from '../../../../../core/platform/rules/authorities/approvals.ts';
import { codeOf, MemoryDocuments } from '../../../../kit/services/services-scene.ts';

const id = (number: number) => toBeHex(number, 32) as Hex;

function scene() {
  const nowMs = vi.fn(() => 0);
  const base = { documents: new MemoryDocuments(), clock: { nowMs }, log: () => undefined, operatorRoutes: { get() {}, post() {} } };
  const approvals = new Approvals(base);
  const ask = (number: number, change: Partial<StoredApproval> = {}) =>
    approvals.ask({ id: id(number), words: 'Pay.', proposer: 'A', signed: ['A'], needed: 3, untilMs: 2 ** 50, ...change });
  return { approvals, ask, nowMs, restarted: new Approvals(base) };
}

test('receiving a proposal again adds the new signers, but keeps the first description and proposer', async () => {
  const { ask, restarted } = scene();
  await ask(1);
  expect(await ask(1, { words: 'Do nothing.', proposer: 'B', signed: ['B'] })).toBe('waiting');
  expect(await restarted.list()).toMatchObject([{ words: 'Pay.', proposer: 'A', signed: ['A', 'B'] }]);
});

test('a refusal can be reversed, but an approval cannot', async () => {
  const { approvals, ask } = scene();
  const onApproved = vi.fn();
  approvals.onApproved(onApproved);
  await ask(1);
  await approvals.decide(id(1), 'refused');
  expect(await ask(1)).toBe('refused');
  await Promise.all([approvals.decide(id(1), 'approved'), approvals.decide(id(1), 'approved')]);
  expect(await codeOf(approvals.decide(id(1), 'refused'))).toBe('APPROVAL_FINAL');
  expect(await ask(1)).toBe('approved');
  expect(onApproved).toHaveBeenCalledTimes(1);
});

test('a proposal expires after a week, even if the proposer sets a later expiry', async () => {
  const { approvals, ask, nowMs } = scene();
  await ask(1);
  nowMs.mockReturnValue(APPROVAL_SECONDS * 1000);
  expect(await codeOf(approvals.decide(id(1), 'approved'))).toBe('APPROVAL_UNKNOWN');
  expect(await approvals.history()).toMatchObject([{ state: 'expired' }]);
  nowMs.mockReturnValue(APPROVAL_SECONDS * 1000 + 30 * 86_400_000);
  expect(await approvals.history()).toEqual([]);
});

test('a dropped proposal says why', async () => {
  const { approvals, ask, restarted } = scene();
  await ask(1);
  await approvals.drop(id(1));
  expect(await restarted.list()).toEqual([]);
  await expect(restarted.decide(id(1), 'approved')).rejects.toThrow('The proposal was dropped. Another change took effect first.');
});

test.each(['dropped', 'expired'])('an approval does not carry over to a proposal that returns after it was %s', async (end) => {
  const { approvals, ask, nowMs } = scene();
  await ask(1);
  await approvals.decide(id(1), 'approved');
  if (end === 'dropped') await approvals.drop(id(1));
  else nowMs.mockReturnValue(APPROVAL_SECONDS * 1000);
  expect(await ask(1)).toBe('waiting');
});

test('keeps the latest comment of each company, and none about unknown proposals', async () => {
  const { approvals, ask } = scene();
  await ask(1);
  await approvals.addComments('B', [{ id: id(1), isRefusal: true, reason: 'Too much' }]);
  await approvals.addComments('B', [{ id: id(1), isRefusal: false, reason: '' }]);
  await approvals.addComments('C', [{ id: id(2), isRefusal: true, reason: '' }]);
  expect(await approvals.history()).toMatchObject([{ state: 'waiting', comments: [{ company: 'B', isRefusal: false, reason: '' }] }]);
});

test('a company that reaches its limit of proposals does not block other companies', async () => {
  const { approvals, ask } = scene();
  for (let number = 0; number < 64; number++) await ask(number);
  expect(await codeOf(ask(64))).toBe('APPROVALS_FULL');
  expect(await ask(65, { proposer: 'B' })).toBe('waiting');
  await approvals.decide(id(0), 'refused');
  expect(await ask(64)).toBe('waiting');
});

test("refused proposals count towards the limit on the total size of a company's proposals", async () => {
  const { approvals, ask } = scene();
  const support = 'x'.repeat(600_000);
  await ask(1, { support });
  await approvals.decide(id(1), 'refused');
  expect(await codeOf(ask(2, { support }))).toBe('APPROVALS_FULL');
});

test('short-lived proposals push out neither a refusal nor a finished proposal', async () => {
  const { approvals, ask } = scene();
  await ask(1);
  await approvals.decide(id(1), 'refused');
  await ask(2);
  await approvals.finish(id(2));
  for (let number = 3; number < 262; number++) await ask(number, { untilMs: 0 });
  expect(await approvals.list()).toMatchObject([{ state: 'refused' }, { state: 'done' }]);
  expect(await approvals.history()).toHaveLength(259);
});
