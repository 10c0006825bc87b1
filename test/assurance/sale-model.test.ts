/** Searches the models of one sale (docs/spec/trade.md#the-model-of-a-sale). sale-model.long.test.ts has the larger panels of judges. */
import { describe, expect, test } from 'vitest';
import { claims, limits } from './sale/claims.ts';
import { type MoneyRule, type Panel, refute } from './sale/money.ts';
import { findSecrecyRun, type Scene, type State, secrecyRules } from './sale/secrecy.ts';

describe('the money', () => {
  const sole: Panel = { judges: 1, dishonest: 0 };
  const three: Panel = { judges: 3, dishonest: 1 };

  test.each(Object.entries(claims))('%s', (_, claim) => {
    expect([refute(claim, sole), refute(claim, three)]).toEqual([null, null]);
  });

  test.each(Object.entries(limits))('the search finds that %s', (_, claim) => {
    expect(refute(claim, three)).not.toBeNull();
  });

  const inTime = 'a buyer who meets an honest majority within three days never pays for bad data';
  const needed: Record<MoneyRule, readonly [keyof typeof claims, Panel]> = {
    'the buyer checks the seal before paying': [inTime, sole],
    'the buyer holds the file before paying': [inTime, sole],
    'the buyer complains about data beyond the limits': [inTime, sole],
    'a judge refuses false keys': ['an honest owner is never at fault', sole],
    'a judge waits three days': [inTime, three],
    'a judge asks the others': ['a complaint to one honest judge suffices if all honest judges are online on the last four days', three],
    'a judge asks twice': ['a buyer who stays online outlasts any outage of honest judges', sole],
    'a judge never pays unseen after a complaint': [inTime, sole],
  };

  test.each(Object.keys(needed) as MoneyRule[])('a claim fails unless %s', (rule) => {
    const [name, panel] = needed[rule];
    expect(refute(claims[name], panel, rule)).not.toBeNull();
  });
});

describe('the inner key', () => {
  const everybody: Scene = { admitted: ['Carl', 'the puppet'] };
  const readsUnnoticed = ({ operatorReads, noted }: State) => operatorReads && noted !== 'the puppet';

  test('the operator reads only through an offer that the owner can see', () => {
    expect(findSecrecyRun(everybody, readsUnnoticed)).toBeNull();
  });

  test('the operator reads nothing of a sale that admits only Carl', () => {
    const scene: Scene = { admitted: ['Carl'] };
    expect(findSecrecyRun(scene, ({ stage }) => stage === 'bought')).not.toBeNull();
    expect(findSecrecyRun(scene, ({ operatorReads }) => operatorReads)).toBeNull();
  });

  test('the search finds that the operator reads a public listing without paying', () => {
    expect(findSecrecyRun(everybody, ({ operatorReads }) => operatorReads)).toEqual([
      'the owner has the true record',
      'the chain shows a request of the puppet with the key of the puppet',
      'the owner drafts an offer',
      'the owner sends the offer',
    ]);
  });

  test.each(secrecyRules)('the operator reads unnoticed unless %s', (without) => {
    expect(findSecrecyRun({ ...everybody, without }, readsUnnoticed)).not.toBeNull();
  });
});
