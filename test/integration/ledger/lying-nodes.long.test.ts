/**
 * Tries every lie on a member, a storage node and an authority, which read the chain through two relays.
 * If the first relay lies, every step has its true outcome, and nobody accuses the honest one.
 * If both lie, a step may be delayed. After the lie, the same programs finish all steps, and the payment arrives once.
 * The exceptions are in docs/spec/verified-reads.md, "What liars can still do". One ledger signs for twelve validators.
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { RpcError, rpcErrorCodes } from '../../../core/ledger/json-rpc.ts';
import { certified } from '../../kit/ledger/certified-proposer.ts';
import { missingTrieNode, type StateProof } from '../../kit/ledger/lies.ts';
import { answering, falseChain, lieCases } from '../../kit/ledger/lying/cases.ts';
import { playStory, type Story } from '../../kit/ledger/lying/story.ts';
import { STALE_MS, startRoles, tryWithNoHonestNode, tryWithOneHonestNode } from '../../kit/ledger/lying/trial.ts';
import { outcomeOf, outcomesOf, type Step, truth } from '../../kit/ledger/lying/work.ts';
import { changing, honest } from '../../kit/ledger/lying-node.ts';

let story: Story;
beforeAll(async () => {
  story = await playStory();
});
beforeEach(() => story.restoreHomes());
afterEach(() => story.stopPrograms());
afterAll(() => story.end());

describe.each(Object.keys(lieCases))('%s', (name) => {
  test('with one honest node, the work finishes', () => tryWithOneHonestNode(story, name));
  test('with no honest node, nothing is released, deleted or paid twice', () => tryWithNoHonestNode(story, name));
});

test.each<[string, () => Promise<never>]>([
  ['silent', () => new Promise(() => undefined)],
  ['busy', () => Promise.reject(new RpcError(rpcErrorCodes.limit, 'too many requests'))],
])('the work finishes if the first node shows its head, but stays %s for blocks and proofs', async (_, stall) => {
  story.setLies(answering(['vouchsafe_blocks', 'vouchsafe_provenCall'], stall), honest);
  // A connection waits a minute for a busy node, and a service refuses requests meanwhile.
  const attempts = 20;
  expect(await outcomesOf((await startRoles(story)).work, attempts)).toEqual(truth);
});

test.each<Step>(['member: owner in the state', 'authority: key of the sale'])('each missing trie node only delays the %s', async (step) => {
  const { work } = await startRoles(story);
  let nodes = 0;
  story.setLies(
    changing<StateProof>('vouchsafe_provenCall', (proof) => {
      nodes = Math.max(nodes, proof.nodes.length);
      return proof;
    }),
  );
  expect(await outcomeOf(work[step])).toBe(truth[step]);
  const outcomes = [];
  for (let position = 0; position < nodes; position++) {
    story.setLies(missingTrieNode(position));
    story.skip(STALE_MS);
    outcomes.push(await outcomeOf(work[step]));
  }
  expect(new Set(outcomes.filter((outcome) => outcome !== truth[step]))).toEqual(new Set(['delayed']));
  story.setLies(honest);
  expect(await outcomesOf(work)).toEqual(truth);
});

test('all three roles stop if the validators of their anchor have certified two chains', async () => {
  story.setLies(await falseChain(story, certified), honest);
  const { work } = await startRoles(story);
  expect(new Set(Object.values(await outcomesOf(work)))).toEqual(new Set(['CHAIN_FORKED']));
});

test('the keys of removed validators cannot stop programs that have seen the next epoch', async () => {
  const { work } = await startRoles(story);
  expect(await outcomesOf(work)).toEqual(truth);
  story.setLies(await falseChain(story, certified), honest);
  story.skip(STALE_MS);
  expect(await outcomesOf(work)).toEqual(truth);
});
