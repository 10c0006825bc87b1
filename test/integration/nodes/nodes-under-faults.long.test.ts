/** Runs test/kit/nodes/nodes-under-faults.ts. It needs user namespaces, iproute2 and nftables. A failed run keeps its folder and logs. */
import { expect, test } from 'vitest';
import { playIsolated } from '../../kit/nodes/network-namespaces.ts';

test('with two open ports each, nodes found, add, remove and move through a partition and kill -9', async ({ signal }) => {
  const output = await playIsolated('nodes-under-faults.ts', [], signal);
  expect(output.match(/(?<=fault in )\w+(?=.*cut off)/g)).toEqual(['found', 'add', 'remove', 'move']);
  expect(output).toContain('checked: the new member has paid 0.1 coins for hour 1');
  expect(output).toContain('checked: Birch sees that no role of Cedar can write');
  expect(output).toContain('checked: Cedar learns that nobody reaches it');
  expect(output).toContain('checked: nobody has dialled a third port');
});
