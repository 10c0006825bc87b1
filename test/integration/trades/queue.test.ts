/** Tests the queue with real services: its commands, a cancellation that meets the sending, and the consent of queued sales. */

import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';

const host = { notify: () => undefined, log: () => undefined, translate: english };
const listing = { keywords: [], price: '5', admits: 'all' as const, checkOnDelivery: true, replaces: null };
let net: Awaited<ReturnType<typeof startTradeNetwork>>;
let owner: MemberProgram;
let buyer: MemberProgram;
let requestId: string;
let rows = 20;

async function importReadings(name: string): Promise<string> {
  const path = writeReadings(join(net.folder, `${name}.csv`), ++rows, rows);
  return (await owner.call('dataset.import', { path, name, columns: null, pseudonymIndex: 0 })).datasetId;
}

async function cancel({ call }: MemberProgram, kind: string) {
  const entry = (await call('queue.list', {})).find((each) => each.kind === kind);
  return call('queue.cancel', { id: entry?.id ?? '' });
}

/** Holds a job just before it enters the outbox, and lets it go on once a cancellation has begun to stop it. */
function holdBeforeSigning({ member: { openHome } }: MemberProgram): Promise<void> {
  const reached = Promise.withResolvers<void>();
  vi.spyOn(openHome, 'checkKeys').mockImplementationOnce(async (watch, market) => {
    reached.resolve();
    await once(watch?.signal as AbortSignal, 'abort');
    return openHome.checkKeys({}, market);
  });
  return reached.promise;
}

beforeAll(async () => {
  net = await startTradeNetwork();
  owner = await openProgram(net.owner, host);
  buyer = await openProgram(net.buyer, host);
  const slots = [{ asks: 'temperature', kind: 'number' as const, unit: '', claims: [{ fact: 'values', atLeast: '10' }] }];
  const terms = { price: '1000', days: 7, exclusiveDays: 0, pseudonymIndex: 0, checkOnDelivery: true };
  ({ requestId } = await buyer.call('requirement.publish', { ...terms, words: { version: 2, slots, keywords: [] } }));
});

afterAll(async () => {
  await Promise.all([owner.close(), buyer.close()]);
  await net.end();
});

test('a command cancels an offer with its upload, and a failed command queues no share', async () => {
  const datasetId = await importReadings('Boiler');
  for (const proxy of net.services.proxies) await net.stop(proxy);
  expect(await owner.call('offer.make', { requestId, datasetId, columns: null })).toMatchObject({ isQueued: true });
  await expect(cancel(owner, 'upload')).rejects.toMatchObject({ code: 'QUEUE_NOT_CANCELLABLE' });
  const [offer] = await owner.call('queue.list', {});
  await owner.close();

  const run = (...args: string[]) => vouchsafe([...args, '--home', net.owner.home], net.lock);
  expect((await run('queue', 'list')).output).toMatch(new RegExp(`${offer?.id} +queued .* offer +Boiler\n.* upload +Boiler`));
  expect((await run('queue', 'list', '--json')).output).toContain('"cancellable"');
  expect(await run('queue', 'cancel', String(offer?.id), '--json')).toMatchObject({ code: 0 });
  expect((await run('queue', 'cancel', String(offer?.id))).errors).toContain('not in the queue');
  expect((await run('queue', 'list')).output).toContain('Nothing is queued.');

  owner = await openProgram(await net.reopen('owner'), host);
  expect((await owner.call('offer.list', {})).items).toEqual([]);
  const share = () => owner.call('share.add', { datasetId, with: 'Lab', path: join(net.folder, 'lab') }, commandOptions);
  await expect(share()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  expect((await owner.call('queue.list', {})).map(({ kind }) => kind)).not.toContain('share');
  for (const proxy of net.services.proxies) await net.start(proxy);
  await share();
  expect(await owner.call('share.list', {})).toHaveLength(1);
  expect(await owner.call('queue.list', {})).toEqual([]);
});

test('cancelling during signing fails if the transaction is sent, and succeeds only if it is not sent', async () => {
  const datasetId = await importReadings('Kiln');
  await owner.call('dataset.publish', { datasetId });
  const offerHeld = holdBeforeSigning(owner);
  const offering = Promise.allSettled([owner.call('offer.make', { requestId, datasetId, columns: null, part: { whole: true } })]);
  expect(await Promise.race([offerHeld, offering])).toBeUndefined();
  await expect(cancel(owner, 'offer')).rejects.toMatchObject({ code: 'QUEUE_NOT_CANCELLABLE' });
  await offering;
  const [offer] = await buyer.call('requirement.offers', { requestId }, commandOptions);
  const offerId = String(offer?.offerId);
  expect(offer?.chainState).toBe('open');
  expect(owner.member.agenda.view({ kind: 'offer', id: offerId })?.entry.paused).toBe(false);

  const purchaseHeld = holdBeforeSigning(buyer);
  const buying = Promise.allSettled([buyer.call('purchase.accept', { offerId })]);
  expect(await Promise.race([purchaseHeld, buying])).toBeUndefined();
  await cancel(buyer, 'purchase');
  await buying;
  expect(await buyer.call('outbox.list', {})).toEqual([]);
  expect(await buyer.call('purchase.receive', { offerId })).toMatchObject({ chainState: 'open' });
});

test('a command whose listing is signed but unsent says so, and its retry makes no second listing', async () => {
  const datasetId = await importReadings('Pump');
  await owner.call('dataset.publish', { datasetId });
  const { replaces: _, ...request } = { ...listing, datasetId };
  const add = () => owner.call('listing.add', request, commandOptions);
  for (const proxy of net.services.proxies) await net.stop(proxy);
  await expect(add()).rejects.toMatchObject({
    code: 'CATALOGUE_UNREACHABLE',
    text: { consequence: expect.stringContaining('sends it again') },
  });
  for (const proxy of net.services.proxies) await net.start(proxy);
  await add();
  expect((await owner.call('listing.mine', { datasetId })).items).toMatchObject([{ priced: { version: 1 } }]);
});

test('a queued listing is either cancelled or sent, never both, and one restored from a backup is not sent', async () => {
  const request = { ...listing, datasetId: await importReadings('Press') };
  const entry = await owner.call('queue.listing', request);
  await owner.call('queue.cancel', entry);
  expect(await owner.call('queue.take', entry)).toBeNull();

  await owner.call('queue.listing', request);
  const [cancelled, taken] = await Promise.allSettled([owner.call('queue.cancel', entry), owner.call('queue.take', entry)]);
  expect(cancelled).toMatchObject({ reason: { code: 'QUEUE_NOT_CANCELLABLE' } });
  expect(taken).toMatchObject({ value: { isRepeated: false } });
  await expect(owner.call('queue.listing', request)).rejects.toMatchObject({ code: 'QUEUE_SENDING' });
  expect(await owner.call('queue.take', entry)).toMatchObject({ isRepeated: true });

  // No backup holds this file.
  rmSync(join(net.owner.home, 'share-epoch'));
  expect(await owner.call('queue.take', entry)).toBeNull();
  expect(await cancel(owner, 'listing')).toMatchObject({ state: 'failed', error: { code: 'QUEUE_OUTDATED' } });
});
