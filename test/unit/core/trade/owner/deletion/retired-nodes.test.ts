/** Tests how long deletions wait for a retired storage node. */
import { expect, test } from 'vitest';
import type { LocalHome } from '../../../../../../core/platform/member/home/ports.ts';
import type { Deletion } from '../../../../../../core/trade/datasets/deletion-records.ts';
import { awaitedNodes } from '../../../../../../core/trade/owner/deletion/retired-nodes.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

const DAY_MS = 86_400_000;
type Node = Deletion['nodes'][number];

function nodeOf(state: Node['state'], retired = true, number = 1): Node {
  return {
    number,
    url: `https://node-${number}.example`,
    signingKey: `0x${String(number).repeat(64)}`,
    retired,
    state,
    until: null,
    error: null,
  };
}

/** Returns whether a deletion that began on the day `began` still waits after this answer. */
function newHome() {
  const documents = new MemoryDocuments();
  return async (
    day: number,
    node: Node,
    { began = day, before = [] as Node[], trustedDay = day, other = 'deleted' as Node['state'] } = {},
  ) => {
    const home = { documents, clock: { nowMs: () => day * DAY_MS } as LocalHome['clock'] };
    const nodes = [node, nodeOf(other, false, 9)];
    return (await awaitedNodes(home, { askedAtMs: began * DAY_MS, nodes: before }, nodes, trustedDay * DAY_MS)).includes(node);
  };
}

test.each(['away', 'refused'] as const)('no deletion waits for a retired node that is "%s" for 30 days', async (state) => {
  const waits = newHome();
  expect(await waits(0, nodeOf(state))).toBe(true);
  expect(await waits(29, nodeOf(state))).toBe(true);
  expect(await waits(30, nodeOf(state), { began: 29 })).toBe(false);
  expect(await waits(1000, nodeOf(state))).toBe(false);
  expect(await waits(1000, nodeOf(state, true, 2))).toBe(true);
});

test.each(['deleted', 'kept'] as const)('a node that answers "%s" gets another 30 days', async (state) => {
  const waits = newHome();
  await waits(0, nodeOf('away'));
  expect(await waits(40, nodeOf(state))).toBe(state === 'kept');
  expect(await waits(41, nodeOf('away'))).toBe(true);
  expect(await waits(70, nodeOf('away'))).toBe(true);
  expect(await waits(71, nodeOf('away'))).toBe(false);
});

test("a node's earlier confirmation of a deletion does not restart its 30 days", async () => {
  const waits = newHome();
  await waits(0, nodeOf('away'));
  await waits(20, nodeOf('deleted'), { began: -5, before: [nodeOf('deleted')] });
  expect(await waits(30, nodeOf('away'))).toBe(false);
});

test('a retired node that refuses one deletion but accepts others delays that deletion for at most 30 days', async () => {
  const waits = newHome();
  await waits(29, nodeOf('deleted'));
  expect(await waits(29, nodeOf('refused'), { began: 0 })).toBe(true);
  expect(await waits(30, nodeOf('refused'), { began: 0 })).toBe(false);
});

test('a deletion waits indefinitely for an active node, and the 30-day limit starts when the node is retired', async () => {
  const waits = newHome();
  await waits(0, nodeOf('away', false));
  expect(await waits(1000, nodeOf('away', false), { began: 0 })).toBe(true);
  expect(await waits(1001, nodeOf('away'))).toBe(true);
});

test.each(['refused', 'away'] as const)('the 30 days do not begin while all other nodes are "%s", as with a wrong clock', async (other) => {
  const waits = newHome();
  await waits(-400, nodeOf('away'), { other });
  expect(await waits(0, nodeOf('away'))).toBe(true);
});

test('a clock jump does not count towards the 30 days', async () => {
  const waits = newHome();
  await waits(0, nodeOf('away'));
  expect(await waits(400, nodeOf('away'), { began: 0, trustedDay: 1, other: 'refused' })).toBe(true);
});
