/** Ties the model to the code: the vote log of each honest validator of the simulator must follow the model's rules. */
import { beforeAll, expect, test } from 'vitest';
import { runSeed, setUpOf } from '../simulator/run.ts';
import type { World } from '../simulator/world.ts';
import { replayEvents } from './spin.ts';
import { listEvents, type TraceEvent } from './vote-log-events.ts';

const seeds = Array.from({ length: 100 }, (_, index) => 1 + index);
/** No height of the seeds has this many blocks. */
const missingBlock = 200;
const traces = new Map<number, TraceEvent[]>();

beforeAll(() => {
  for (const seed of seeds) {
    const worlds: World[] = [];
    runSeed(seed, undefined, { onWorld: (world) => worlds.push(world) });
    const { groups, members } = setUpOf(seed);
    const sizes = Array.from({ length: groups }, () => members);
    const logs = worlds.flatMap(({ honest }) => honest.map(({ disk }) => disk.durable));
    const events = logs.flatMap((log) => listEvents(log, sizes));
    traces.set(seed, events);
  }
});

test('the model accepts every vote, lock and view change of the seeds', () => {
  for (const [seed, events] of traces) expect(replayEvents(events), `seed ${seed}`).toBe(`accepted ${events.length} events`);
  process.stdout.write(`${[...traces.values()].flat().length} events\n`);
});

test('the seeds have every kind of event, and view changes with locks', () => {
  const events = [...traces.values()].flat();
  expect([...new Set(events.map(([kind]) => kind))].sort().join('')).toBe('abcefhjlpqrsv');
  expect(events.filter(([kind, , block]) => kind === 'l' && block !== 0).length).toBeGreaterThan(100);
});

test('the seeds have recoveries that request the view which they skipped to', () => {
  const events = [...traces.values()].flat().filter(([kind]) => 'bjl'.includes(kind));
  const requests = events.filter(([kind, view], index) => kind === 'l' && events[index - 1]?.join() === ['j', view - 1, 0, 0].join());
  expect(requests).not.toEqual([]);
});

test.each<[string, (event: TraceEvent, before: readonly TraceEvent[]) => TraceEvent[] | false]>([
  ['a second PREPARE vote', (event) => event[0] === 'p' && [event, ['p', event[1], event[2] + 1, 0]]],
  ['a VIEW-CHANGE that hides its lock', ([kind, view, block]) => kind === 'l' && block !== 0 && [['l', view, 0, 0]]],
  ['a COMMIT vote in a view that was left', (event) => event[0] === 'l' && [event, ['c', event[1] - 1, 1, 0]]],
  ['a second VIEW-CHANGE for a view', (event) => event[0] === 'l' && [event, event]],
  ['a VIEW-CHANGE below the view that a recovery skipped to', (event) => event[0] === 'j' && [event, ['l', event[1], 0, 0]]],
  ['a COMMIT vote for a block that the log lacks', ([kind, view]) => kind === 'c' && [['c', view, missingBlock, 0]]],
  ['an adopted lock on a block that the log lacks', ([kind, view]) => kind === 'a' && [['a', view, missingBlock, 0]]],
  ['a certificate that lacks a group', ([kind, , groups, all]) => kind === 'q' && [['q', 0, groups - 1, all]]],
  [
    'a PREPARE vote against the lock of a NEW-VIEW',
    ([kind, view, block], [report, entry]) => kind === 'p' && entry?.[0] === 'e' && report?.[0] === 'r' && [['p', view, block + 1, 0]],
  ],
])('the model refuses %s', (_, falsify) => {
  const events = [...traces.values()].flat();
  const falsifyAt = (index: number) => falsify(events[index] as TraceEvent, events.slice(Math.max(0, index - 2), index));
  const index = events.findIndex((_, at) => falsifyAt(at));
  const added = falsifyAt(index) || [];
  expect(replayEvents([...events.slice(0, index), ...added])).toBe(`refused event ${index + added.length - 1}`);
});
