/** Tests that a queued share or listing stays within what its owner has agreed to. */
import { expect, test } from 'vitest';
import type { SharePlanView } from '../../../../../../core/features/shares/operations/shares.ts';
import { isListed, requireAgreedPlan, requireSameListing } from '../../../../../../core/features/shares/queue/agreement.ts';
import { sharePlan } from '../../../../../kit/feeds/share-plan.ts';

const outdated = expect.objectContaining({ code: 'QUEUE_OUTDATED' });

test.each<Partial<SharePlanView>>([
  { sealed: false, readers: { level: 'operator', text: 'The operator can read it' } },
  { readers: { level: 'vouched', text: 'The authorities vouch' } },
  { price: '1' },
  { periodSeconds: 60 },
  { columns: ['force', 'recipe'] },
  { fromMs: 0 },
  { fromMs: null },
  { untilMs: null },
  { needsConsent: 'The conditions name "speed".' },
  { becomesPublic: ['The price', 'The working hours'] },
])('refuses a queued share whose plan has changed to %j', (change) => {
  expect(() => requireAgreedPlan(sharePlan, { ...sharePlan, ...change })).toThrow(outdated);
});

test('accepts a share that sends less than agreed', () => {
  expect(() => requireAgreedPlan(sharePlan, { ...sharePlan, columns: ['force'], fromMs: 2000, needsConsent: null })).not.toThrow();
});

test('changes only the listing that the owner saw, and recognises its own change', () => {
  const seen = { listingId: '0x01', version: 2, price: '5' };
  const next = { ...seen, version: 3 };
  expect(() => requireSameListing(seen, seen)).not.toThrow();
  expect(() => requireSameListing(seen, next)).toThrow(outdated);
  expect(() => requireSameListing(seen, undefined)).toThrow(outdated);
  expect(() => requireSameListing(null, seen)).toThrow(outdated);
  expect([seen, next, undefined].map((running) => isListed({ replaces: seen, price: '5' }, running))).toEqual([false, true, false]);
});
