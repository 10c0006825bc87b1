import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Acknowledgement } from '../../../../../../core/features/channels/rules/acknowledgement.ts';
import { planUploads, type SendingFacts } from '../../../../../../core/features/channels/rules/sender-rules.ts';
import {
  initialSenderState,
  type SenderState,
  withAcknowledgement,
  withUpload,
} from '../../../../../../core/features/channels/rules/sender-state.ts';

const HOUR_MS = 3_600_000;
const periods = (count: number, revision = 0) => Array.from({ length: count }, (_, period) => ({ period, revision }));
const uploaded = (count: number) => periods(count).reduce((state, message) => withUpload(state, message, true, 0), initialSenderState);

function acknowledge(state: SenderState, content: Partial<Acknowledgement>, nowMs = 0): SenderState {
  const serial = (state.acknowledgement?.serial ?? 0) + 1;
  const received = { serial, from: 0, held: [], refused: [], takesRevisions: true, limits: [], ...content };
  return withAcknowledgement(state, received, { first: 0, last: 999 }, nowMs);
}

const plan = (facts: Partial<SendingFacts>) =>
  planUploads({ state: initialSenderState, sendable: periods(4), bought: new Set(), presenceOf: () => 'none', nowMs: 0, ...facts });
const due = (facts: Partial<SendingFacts>) => plan(facts).uploads.map(({ period }) => period);

test('sends the newest period first, and then the oldest', () => {
  expect(due({})).toEqual([3, 0, 1, 2]);
});

test('skips what is sold, held or refused, and replaces a version only if the maker takes revisions', () => {
  const answer: Partial<Acknowledgement> = { held: [[1, 1, 0]], refused: [{ run: [2, 1, 0], cause: 'invalid' }] };
  const facts = { state: acknowledge(initialSenderState, answer), bought: new Set([0]) };
  expect(due(facts)).toEqual([3]);
  expect(due({ ...facts, sendable: periods(4, 1) })).toEqual([3, 0, 1, 2]);
  const state = acknowledge(initialSenderState, { ...answer, takesRevisions: false });
  expect(due({ ...facts, state, sendable: periods(4, 1) })).toEqual([3, 2]);
});

test('sends again what a restored maker lacks, but not after a replayed acknowledgement', () => {
  const state = acknowledge(uploaded(4), { serial: 5, held: [[0, 4, 0]] });
  expect(due({ state: acknowledge(state, { serial: 4 }) })).toEqual([]);
  expect(due({ state: acknowledge(state, { from: 1, held: [[1, 1, 0]] }) })).toEqual([3, 2]);
});

test('counts neither impossible periods nor a repeated acknowledgement as a delivery', () => {
  const state = acknowledge(uploaded(1), { held: [[0, 1, 0]] }, 7);
  expect(acknowledge(state, { held: [[0, 1e9, 0]] }, 8)).toMatchObject({ delivered: [[0, 1000, 0]], deliveredAtMs: 7 });
});

test('spreads a waiting message after ten minutes, and leaves it alone once all nodes have it', () => {
  const facts = { state: uploaded(1), sendable: periods(1), presenceOf: () => 'some' as const };
  expect(plan(facts)).toMatchObject({ uploads: [], room: 47, pauseMs: 600_000 });
  expect(plan({ ...facts, nowMs: 600_000 }).uploads).toEqual([{ period: 0, revision: 0, spread: 'all', needsRoom: false }]);
  expect(plan({ ...facts, nowMs: 100 * HOUR_MS, presenceOf: () => 'all' })).toMatchObject({ uploads: [], pauseMs: HOUR_MS });
});

test('losses and a maker that keeps forgetting cause a bounded number of uploads, and all periods arrive afterwards', async () => {
  const step = fc.record({ pauseMs: fc.nat(HOUR_MS), isLost: fc.boolean(), forgets: fc.boolean() });
  const property = fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
    const sendable = periods(60);
    const logged = new Set<number>();
    const held = new Set<number>();
    let state = initialSenderState;
    let nowMs = 0;
    let count = 0;
    const run = ({ pauseMs, isLost, forgets }: (typeof steps)[number]) => {
      nowMs += pauseMs;
      const { uploads, room, repeatsLeft } = plan({ state, sendable, nowMs });
      const repeats = uploads.filter(({ period }) => logged.has(period)).slice(0, Math.max(0, repeatsLeft));
      if (forgets) held.clear();
      for (const upload of uploads.filter((each) => !logged.has(each.period) || repeats.includes(each)).slice(0, room)) {
        state = withUpload(state, upload, !logged.has(upload.period), nowMs);
        logged.add(upload.period);
        if (!isLost) held.add(upload.period);
        count++;
      }
      state = acknowledge(state, { held: [...held].map((period) => [period, 1, 0]) }, nowMs);
    };
    for (const each of steps) run(each);
    expect(count).toBeLessThanOrEqual(96 + 5 * sendable.length + (2 * nowMs) / HOUR_MS);
    for (let hour = 0; hour < 32; hour++) run({ pauseMs: HOUR_MS, isLost: false, forgets: false });
    expect([held.size, state.pending]).toEqual([sendable.length, []]);
  });
  await fc.assert(property, { numRuns: 10 });
});
