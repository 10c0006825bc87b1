/** Honest nodes can look like liars. A member, a storage node and an authority must finish their work, and accuse nobody. */

import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { FOLLOW_MS } from '../../../core/platform/network-file/followed-network.ts';
import { prepare } from '../../../core/program/recovery/reconciliation/preparation.ts';
import { stepBack } from '../../../core/program/recovery/reconciliation/step-back.ts';
import { replaceValidator } from '../../kit/ledger/certified-proposer.ts';
import { halted } from '../../kit/ledger/lying/cases.ts';
import { addBlock, DAY_MS, heightAt, playStory, type Story } from '../../kit/ledger/lying/story.ts';
import { liarsNamedBy, STALE_MS, startRoles } from '../../kit/ledger/lying/trial.ts';
import { outcomesOf, truth, workOf } from '../../kit/ledger/lying/work.ts';
import { honest } from '../../kit/ledger/lying-node.ts';

let story: Story;
beforeAll(async () => {
  story = await playStory();
});
beforeEach(() => story.restoreHomes());
afterEach(() => story.stopPrograms());
afterAll(() => story.end());

async function expectWorking(buyer: OpenHome, ask = story.ask): Promise<void> {
  expect(await outcomesOf(workOf({ ...story, ask }, buyer))).toEqual(truth);
  expect(await liarsNamedBy(buyer)).toEqual([]);
  for (const { url } of story.nodes) expect(Object.values(story.logs).join()).not.toContain(url);
}

test('an idle week makes no block, and the work goes on afterwards', async () => {
  const height = await heightAt(story.ask);
  const { buyer, work } = await startRoles(story);
  story.skip(7 * DAY_MS);
  await delay(FOLLOW_MS);
  await work['member: offers']();
  await work['member: owner in the state']();
  expect(await heightAt(story.ask)).toBe(height);
  await expectWorking(buyer);
});

test.each([-1, 1])('the validators’ clock differs by %i day', async (days) => {
  story.skip(DAY_MS);
  const { ask } = await story.startBranch('present', { clock: { nowMs: () => Date.now() + days * DAY_MS } });
  await addBlock(ask);
  story.setLies(ask);
  await expectWorking((await startRoles(story)).buyer, ask);
});

test.each([0, 10])('the network is restored from a backup, and makes %i blocks before the programs notice', async (blocks) => {
  const { ask } = await story.startBranch('present');
  const { buyer } = await startRoles(story);
  await expectWorking(buyer);
  for (let block = 0; block < blocks; block++) await addBlock(ask);
  story.setLies(ask);
  story.skip(STALE_MS);
  await expect(buyer.index.catchUp()).rejects.toThrow('The network was restored');
  await prepare(buyer, new AbortController().signal);
  await stepBack(buyer);
  await expectWorking(buyer, ask);
});

test('validators are replaced while the programs work', async () => {
  const { url, ask } = await story.startBranch('present');
  story.setLies(ask);
  const { buyer } = await startRoles(story);
  for (let change = 0; change < 3; change++) await Promise.all([replaceValidator(url, story.treasury), expectWorking(buyer, ask)]);
});

test('programs without an anchor start at a checkpoint', async () => {
  await story.forgetAnchors();
  story.setCheckpoint(story.checkpoint);
  await expectWorking((await startRoles(story)).buyer);
});

test('the first node is cut off from the other validators', async () => {
  story.setLies((await story.startBranch('present', { order: halted })).ask, honest);
  await expectWorking((await startRoles(story)).buyer);
});

test('programs without an anchor or a checkpoint start at the genesis block', async () => {
  await story.forgetAnchors();
  story.setCheckpoint(undefined);
  await expectWorking((await startRoles(story)).buyer);
});

test('a halted chain releases nothing until it records again, and the buyer is told why', async () => {
  story.setLies((await story.startBranch('present', { order: halted })).ask);
  const { buyer, work } = await startRoles(story);
  const releases = [work['storage node: fragment of the sale'](), work['authority: key of the sale']()];
  await Promise.all(releases.map((release) => expect(release).rejects.toThrow('is not recording new blocks')));
  story.setLies(honest);
  await expectWorking(buyer);
});
