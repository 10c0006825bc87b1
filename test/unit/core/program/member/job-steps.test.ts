/** Tests what becomes of the jobs of an offer and its dataset when the offer is taken back. */

import { expect, test, vi } from 'vitest';
import { Agenda } from '../../../../../core/platform/member/work/agenda/agenda.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';
import { noContract } from '../../../../../core/platform/rules/chain/chain.ts';
import type { StoredDocument } from '../../../../../core/platform/rules/documents/documents.ts';
import { resumeJob } from '../../../../../core/program/member/job-steps.ts';
import { ownerPolicy } from '../../../../../core/program/policies/owner.ts';
import { datasetDocument } from '../../../../../core/trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../../../../core/trade/rules/sale-record.ts';
import { testScheduler } from '../../../../kit/runner/scheduler.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';

// Before a dataset is recorded for an offer, the quality tests of its request are checked. This request has none.
vi.mock('../../../../../core/trade/market/requests/published-requests.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  requirePublishedRequest: async () => ({ requirement: { version: 2, slots: [], keywords: [] } }),
}));
// Nothing is in the way of the offer.
vi.mock('../../../../../core/trade/owner/offers.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  requireDraftPossible: async () => undefined,
}));

const offer = { kind: 'offer', id: '5' } as const;
const dataset = { kind: 'dataset', id: `0x${'11'.repeat(32)}` } as const;
const network = { contracts: { sharingMarket: noContract } };

test.each([
  { subject: "a feed's period", ofFeed: true, state: 'running' },
  { subject: 'another dataset', ofFeed: undefined, state: 'paused' },
])('the recording of $subject is $state after its offer is taken back', async ({ ofFeed, state }) => {
  const stored = {
    [saleDocument(offer.id).name]: { state: 'drafted', datasetId: dataset.id },
    [datasetDocument(dataset.id).name]: { state: 'imported', ofFeed },
  };
  const clock = { nowMs: () => 0 };
  const onFault = vi.fn();
  const recording = Promise.withResolvers<void>();
  const agenda: Agenda = await Agenda.open({
    documents: new MemoryDocuments(),
    scheduler: testScheduler({ onFault }),
    clock,
    run: (job, caller) => {
      if (job.kind === 'offer') return resumeJob(member, job, caller);
      recording.resolve();
      return new Promise((_, reject) => caller.signal.addEventListener('abort', () => reject(caller.signal.reason)));
    },
    isUnderWay: async () => false,
    onChange: () => undefined,
    onUnreadable: onFault,
    onFault,
  });
  const openHome = {
    clock,
    network,
    membership: {},
    records: async () => [],
    fetchProvingFiles: async () => undefined,
    documents: { load: async ({ name }: StoredDocument) => stored[name], list: async () => [] },
  };
  const member = { agenda, openHome, ownerPolicy } as unknown as MemberContext;
  agenda.begin();
  await agenda.add(offer);
  await recording.promise;
  await agenda.remove(offer);
  expect(agenda.view(dataset)?.state).toBe(state);
  await agenda.close();
  expect(onFault).not.toHaveBeenCalled();
});

test('the job of a forgotten offer ends, unless a user has asked for it', async () => {
  const job = { ...offer, paused: false, decided: { accept: false, confirm: false }, sinceMs: 0 };
  const caller = { signal: new AbortController().signal, onProgress: () => undefined };
  const openHome = { clock: { nowMs: () => 0 }, network, membership: {}, documents: new MemoryDocuments() };
  const run = (attended: boolean) =>
    resumeJob({ openHome, agenda: { view: () => ({ attended }) } } as unknown as MemberContext, job, caller);
  expect(await run(false)).toEqual({ kind: 'done' });
  await expect(run(true)).rejects.toMatchObject({ code: 'OFFER_UNKNOWN' });
});
