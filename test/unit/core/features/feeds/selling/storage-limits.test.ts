import { expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import { checkRoom, type FeedSize, type Nodes, sizeOf } from '../../../../../../core/features/feeds/selling/storage-limits.ts';

const hourly: FeedSize = {
  cadence: { periodSeconds: 3600, zone: null, every: null },
  keepDays: 90,
  bytes: 72_000,
  closed: 0,
  historyPeriods: 0,
  hasEnded: false,
};
const node = (freeBytes = 64 * 2 ** 30) =>
  ({
    version: 2,
    quotaBytes: freeBytes,
    usedBytes: 0,
    freeBytes,
    datasetOverheadBytes: 16_384,
    freeListings: 250,
    freeListingVersions: 1000,
  }) as const;
const check = (limits: Nodes['limits'], others: number, other = hourly) =>
  checkRoom({ limits, spare: 1 }, hourly, Array(others).fill(other)).map(english);

test('accepts 50 hourly feeds, even if storage nodes are offline', () => {
  expect(check([node(), 'unknown', node(), node()], 49)).toEqual([]);
  expect(check(Array(4).fill('unknown'), 49)).toEqual([]);
});

test('counts only the kept periods of an ended feed', () => {
  const limits = Array(4).fill(node(3e8));
  expect(check(limits, 9, { ...hourly, hasEnded: true, closed: 10 })).toEqual([]);
});

test('warns if too many nodes have no room for another listing', () => {
  const full = { ...node(), freeListings: 0 };
  expect(check([full, node(), node(), node()], 0)).toEqual([]);
  expect(check([full, node(), full, node()], 0)).toEqual([expect.stringContaining('(pseudonym): 1, 3.')]);
});

test('warns if the periods that are still to come may not fit into enough nodes', () => {
  const limits = [node(3e8), node(0), node(), node()];
  expect(check(limits, 1)).toEqual([expect.stringMatching(/382 MB more.* 300 MB are free/)]);
  expect(check(limits, 1, { ...hourly, closed: 2160 })).toEqual([]);
});

test('refuses a history that does not fit into enough nodes', () => {
  const withHistory = (...limits: Nodes['limits']) => checkRoom({ limits, spare: 1 }, { ...hourly, historyPeriods: 10_000 }, []);
  expect(withHistory(node(3e8), node(), node(), node())).toEqual([]);
  expect(() => withHistory(node(3e8), node(0), node(), node())).toThrow(/past periods need about 884 MB.* 300 MB are free/);
});

test('counts the padding of short periods', () => {
  const feed = { ...hourly, columns: [] };
  const nodes = { limits: Array(4).fill(node(45e6)), spare: 1 };
  expect(checkRoom(nodes, sizeOf(feed, 60), []).map(english)).toEqual([expect.stringContaining('53 MB more')]);
});
