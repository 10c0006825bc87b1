/** Tries a few lies on a member, a storage node and an authority. The long test tries them all. */
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { BuildProgress } from '../../../core/platform/chain/index/build-progress.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { runMember } from '../../../core/program/member/run/server.ts';
import { playStory, type Story } from '../../kit/ledger/lying/story.ts';
import { tryWithNoHonestNode, tryWithOneHonestNode } from '../../kit/ledger/lying/trial.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { slowWrite } from '../../kit/sources/line-protocol.ts';

let story: Story;
beforeAll(async () => {
  story = await playStory();
});
beforeEach(() => story.restoreHomes());
afterEach(() => story.stopPrograms());
afterAll(() => story.end());

test('with one honest node, the work finishes, and all three roles report the lying node', async () => {
  await tryWithOneHonestNode(story, 'a changed event');
  for (const log of Object.values(story.logs)) expect(log.join()).toContain(story.nodes[0].url);
});

test('with one honest node, a frozen node hides nothing', () =>
  tryWithOneHonestNode(story, 'a node frozen before a refund, a revocation and a sale'));

test.each([
  'a short certificate',
  'removed keys below the checkpoint',
  'a receipt marked as failed',
  '"method not available", and false calls',
])('with no honest node, nothing is released, deleted or paid twice: %s', (name) => tryWithNoHonestNode(story, name));

test('a new member joins, imports and collects while the nodes hold back the history', async () => {
  const isLong = vi.spyOn(BuildProgress.prototype, 'isLong', 'get').mockReturnValue(true);
  onTestFinished(() => isLong.mockRestore());
  await story.startServices();
  const history = Promise.withResolvers<void>();
  story.setLies(async (call, ask) => {
    if (call.method === 'vouchsafe_receipts') await history.promise;
    return ask(call);
  });
  const newcomer = await story.join('newcomer', entityRoles.owner);
  const { call, member } = await openProgram(newcomer, { notify: vi.fn(), log: vi.fn(), translate: english });
  expect(await call('identity.get', {})).toMatchObject({ state: 'enrolled' });
  await call('dataset.import', { path: writeReadings(join(story.folder, 'new.csv'), 5), columns: null, pseudonymIndex: 0 });
  expect((await call('dataset.list', {})).total).toBe(1);

  const config = { home: join(story.folder, 'delegate'), lock: { key: new Uint8Array(32) } };
  await createDelegateHome(config, await grantDelegate(member, { name: 'App', coins: 1000n }));
  const delegate = await runMember(config, vi.fn(), (error) => expect.fail(String(error)));
  try {
    const port = await freePortsInARow(1);
    const { token } = await delegate.call('source.add', { name: 'press', url: `influx://127.0.0.1:${port}` });
    const finish = await slowWrite({ port, token: token ?? '' });
    expect(await finish('press heat=21')).toBe(204);
    for (const ask of [call, delegate.call]) expect(await ask('network.freshness', {})).toMatchObject({ checkedAtMs: null });
  } finally {
    history.resolve();
    await delegate.stop();
  }
  expect((await newcomer.index.offers({})).total).toBe(3);
});
