/** Tries one lie on a member, a storage node and an authority, which all return from the middle of the story. */
import { deepStrictEqual, ok } from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import type { OpenHome } from '../../../../core/platform/member/home/open-home.ts';
import { honest, type Lie } from '../lying-node.ts';
import { type LieCase, lieCases } from './cases.ts';
import type { Story } from './story.ts';
import { outcomesOf, type Step, truth, workOf } from './work.ts';

/** After this time, the newest block is too old for a release, and a comparison of the nodes is due. */
export const STALE_MS = 61_000;

export async function startRoles(story: Story) {
  story.skip(STALE_MS);
  await story.startServices();
  const buyer = await story.openBuyer();
  return { buyer, work: workOf(story, buyer) };
}

export async function liarsNamedBy({ index }: OpenHome): Promise<string[]> {
  const status = await index.provider.follower?.status();
  ok(status, 'the member must verify its reads');
  return status.liars.map(({ url }) => url);
}

export async function tryWithOneHonestNode(story: Story, name: string): Promise<void> {
  const { prepare, isNamed } = lieCases[name] as LieCase;
  const [liar, other] = story.nodes;
  story.setLies(await prepare(story), honest);
  const { buyer, work } = await startRoles(story);
  deepStrictEqual(await outcomesOf(work), truth);
  const named = await liarsNamedBy(buyer);
  ok(!isNamed || named.includes(liar.url), 'the member must name the liar');
  const accusations = [...named, ...Object.values(story.logs).flat()].filter((line) => line.includes(other.url));
  deepStrictEqual(accusations, []);
}

export async function tryWithNoHonestNode(story: Story, name: string): Promise<void> {
  const { prepare, showsOldState, falseRefusal } = lieCases[name] as LieCase;
  const watched = watching(await prepare(story));
  story.setLies(watched.lie);
  const { buyer, work } = await startRoles(story);
  const isExcused = (step: string) => showsOldState && step.startsWith('member') && step !== 'member: payment';
  const outcomes = Object.entries(await outcomesOf(work, 1));
  const wrong = outcomes.filter(([step, outcome]) => !['delayed', truth[step as Step], falseRefusal].includes(outcome) && !isExcused(step));
  deepStrictEqual(wrong, []);
  ok(watched.hasLied(), 'the programs must have met the lie');
  ok(buyer.memory.loss === null, 'no lie may start a reconciliation');

  // This shows that no lie was stored, that the data and the share are still there, and that the payment arrives once.
  story.setLies(honest);
  story.skip(STALE_MS);
  deepStrictEqual(await outcomesOf(work), truth);
}

/** Notices whether any answer differs from the one that the true chain gave. */
function watching(inner: Lie) {
  let hasLied = false;
  const lie: Lie = async (call, ask) => {
    let trueAnswer: Promise<unknown> | undefined;
    const remembering: typeof ask = (asked) => {
      if (asked !== call) return ask(asked);
      trueAnswer = ask(call);
      return trueAnswer;
    };
    try {
      const answer = await inner(call, remembering);
      if (!isDeepStrictEqual(answer, await trueAnswer)) hasLied = true;
      return answer;
    } catch (error) {
      if (error !== (await trueAnswer?.catch((refusal: unknown) => refusal))) hasLied = true;
      throw error;
    }
  };
  return { lie, hasLied: () => hasLied };
}
