/** Plans which process to kill and when. The same seed gives the same plan, but the timing of the processes still varies between runs. */
import { seededRandom } from '../kit/runner/seeded-random.ts';

/** The processes that can be killed. `workflow` is the process that runs the demo trade. */
const victims = ['group 1', 'group 2', 'group 3', 'group 4', 'PKG', 'proxy 1', 'proxy 2', 'proxy 3', 'proxy 4', 'workflow'] as const;
type Victim = (typeof victims)[number];

export interface PlannedKill {
  readonly victim: Victim;
  /**
   * The event that starts the delay before the kill. `next-news` is the next progress line that the demo trade prints. A kill soon after
   * such a line is likely to hit one of the short, risky steps. A kill at a random time would usually hit the longest step, which is
   * proving.
   */
  readonly after: 'last-kill' | 'next-news';
  readonly delayMs: number;
}

/** How often each process is killed, relative to the others. A group is three validators in one process. */
const weights: Readonly<Record<Victim, number>> = {
  'group 1': 1,
  'group 2': 1,
  'group 3': 1,
  'group 4': 1,
  PKG: 2,
  'proxy 1': 1,
  'proxy 2': 1,
  'proxy 3': 1,
  'proxy 4': 1,
  workflow: 4,
};
const lot = victims.flatMap((victim) => Array.from({ length: weights[victim] }, () => victim));
const pauseMs = { min: 200, max: 2000 };
const afterNewsMsMax = 400;

/** Yields an endless sequence of kills. */
export function* killPlan(seed: string): Generator<PlannedKill, never> {
  const random = seededRandom(`crash ${seed}`);
  const below = (bound: number): number => new DataView(random.bytes(4).buffer).getUint32(0) % bound;
  for (;;) {
    const victim = lot[below(lot.length)] as Victim;
    const after = below(2) === 0 ? 'last-kill' : 'next-news';
    const delayMs = after === 'last-kill' ? pauseMs.min + below(pauseMs.max - pauseMs.min) : below(afterNewsMsMax);
    yield { victim, after, delayMs };
  }
}
