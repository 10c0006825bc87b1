/** Tries a few lies on a member, a storage node and an authority. The long test tries them all. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { playStory, type Story } from '../kit/lying/story.ts';
import { tryWithNoHonestNode, tryWithOneHonestNode } from '../kit/lying/trial.ts';

let story: Story;
beforeAll(async () => {
  story = await playStory();
});
beforeEach(() => story.restoreHomes());
afterEach(() => story.stopPrograms());
afterAll(() => story.end());

test('with one honest node, the work finishes, and all three roles name the liar', async () => {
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
