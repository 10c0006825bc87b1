/** What events are made of. */
import { isAppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import type { Seeded } from '../seeded.ts';
import type { Computer } from './computer.ts';
import { COIN } from './network.ts';
import type { World } from './world.ts';

/** An event in progress. It yields the number of days until its next step, and undoes its fault before it ends. */
export type Steps = AsyncGenerator<number, void>;

export interface Actor {
  readonly name: string;
}

export interface Context {
  readonly world: World;
  readonly random: Seeded;
  /** Adds a line about the actor to the story. */
  readonly note: (text: string) => void;
  /** Says that the event has found nothing to do, so it does not count as having happened. */
  readonly skip: () => void;
}

export interface Event<Who extends Actor = Actor> {
  /** The seed picks one of these. Each actor takes part in one event at a time. */
  actors(world: World): readonly Who[];
  /** Further actors that take part. */
  occupies?(world: World): readonly Actor[];
  play(actor: Who, context: Context): Steps;
  /** If set, the event happens once, on this day. */
  readonly day?: number;
}

export const event = <Who extends Actor>(actors: Event<Who>['actors'], play: Event<Who>['play']): Event => ({ actors, play });

/** The actors that are no members. */
export const parts = {
  chain: { name: 'the chain' },
  chainNode: { name: 'a chain node' },
  storage: { name: 'the storage' },
  authorities: { name: 'the authority' },
  companies: { name: 'the companies' },
};

/** A user repeats a failed command once a day, for longer than the outages last. */
export const ATTEMPTS_MAX = 14;
/** Longer than the faults of owner, partner and network last in a row. */
const WAITING_DAYS_MAX = 60;

export async function* waitFor<Result>(
  context: Context,
  what: string,
  attempt: () => Promise<Result | null>,
): AsyncGenerator<number, Result> {
  for (let days = 0; days < WAITING_DAYS_MAX; days++) {
    const result = await attempt().catch((error: unknown) => noteFailure(context, error));
    if (result) return result;
    yield 1;
  }
  throw new Error(`it never happens that ${what}`);
}

export async function* command<Result>(context: Context, run: () => Promise<Result>): AsyncGenerator<number, Result> {
  for (let attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
    try {
      return await run();
    } catch (error) {
      noteFailure(context, error);
    }
    yield 1;
  }
  return await run();
}

export function noteFailure({ note }: Context, error: unknown): void {
  if (!isAppError(error)) throw error;
  note(`sees its command fail: ${error.code} ${error.text.what}`);
}

export async function* addDelegate(computer: Computer, context: Context) {
  const workingBalance = String(COIN);
  context.note('adds a delegate');
  const { number, address } = yield* command(context, () => computer.call('delegate.add', { name: 'server', workingBalance }));
  computer.delegate = { number, address: address as Hex, wei: COIN };
  yield* command(context, () => computer.call('delegate.change', { number, workingBalance }));
  return computer.delegate;
}
