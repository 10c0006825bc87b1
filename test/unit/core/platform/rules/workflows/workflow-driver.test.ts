/**
 * Tests the driver of the state machines. The driver saves each state before the next step, so a retry resumes from the last saved state.
 */
import { expect, test } from 'vitest';
import { advance, type Machine } from '../../../../../../core/platform/rules/workflows/workflow.ts';

type State = 'one' | 'two' | 'three' | 'done';
interface Work {
  readonly state: State;
  readonly steps: number;
}

function machineOf(log: string[], options: { waitIn?: State; failIn?: State } = {}): Machine<Work> {
  const next: Partial<Record<State, State>> = { one: 'two', two: 'three', three: 'done' };
  const stage = (state: State) => ({
    waitsFor: 'me' as const,
    step: async (work: Work) => {
      log.push(`step ${state}`);
      if (options.failIn === state) throw new Error(`failed in ${state}`);
      const to = next[state];
      return options.waitIn === state || to === undefined ? undefined : { state: to, steps: work.steps + 1 };
    },
  });
  return {
    save: async ({ state }) => void log.push(`save ${state}`),
    stages: { one: stage('one'), two: stage('two'), three: stage('three'), done: { waitsFor: 'nobody' } },
  };
}

test('saves and reports each state before running the step for that state, and stops at a final state', async () => {
  const log: string[] = [];
  const work = await advance(machineOf(log), { state: 'one', steps: 0 }, { onState: ({ state }) => log.push(`now ${state}`) });
  expect(work).toEqual({ state: 'done', steps: 3 });
  expect(log).toEqual(['step one', 'save two', 'now two', 'step two', 'save three', 'now three', 'step three', 'save done', 'now done']);
});

test('stops without saving when a step waits for another party', async () => {
  const log: string[] = [];
  expect(await advance(machineOf(log, { waitIn: 'two' }), { state: 'one', steps: 0 })).toEqual({ state: 'two', steps: 1 });
  expect(log).toEqual(['step one', 'save two', 'step two']);
});

test('keeps the previous state if a step fails, and resumes from that state', async () => {
  const log: string[] = [];
  await expect(advance(machineOf(log, { failIn: 'two' }), { state: 'one', steps: 0 })).rejects.toThrow('failed in two');
  expect(log).toEqual(['step one', 'save two', 'step two']);
  expect(await advance(machineOf([]), { state: 'two', steps: 1 })).toEqual({ state: 'done', steps: 3 });
});

test('does not run the step for a state that could not be saved', async () => {
  const log: string[] = [];
  const machine = { ...machineOf(log), save: () => Promise.reject(new Error('disk full')) };
  await expect(advance<Work>(machine, { state: 'one', steps: 0 })).rejects.toThrow('disk full');
  expect(log).toEqual(['step one']);
});

test('stops between steps if it is cancelled', async () => {
  const log: string[] = [];
  const abort = new AbortController();
  const onState = () => abort.abort(new Error('enough'));
  await expect(advance(machineOf(log), { state: 'one', steps: 0 }, { signal: abort.signal, onState })).rejects.toThrow('enough');
  expect(log).toEqual(['step one', 'save two']);
});
