/** Runs test/kit/nodes/lone-host.ts. It needs user namespaces, iproute2, nftables and nginx. A failed run keeps its folder and logs. */
import { expect, test } from 'vitest';
import { playIsolated } from '../../kit/nodes/network-namespaces.ts';

test('one company hosts two customers on port 443, moves, and adds a second company', async ({ signal }) => {
  const output = await playIsolated('lone-host.ts', ['direct'], signal);
  expect(output.match(/\w+(?= sees its chart)/g)?.toSorted()).toEqual(['acme', 'acme', 'bolt', 'bolt', 'bolt']);
  expect(output).toContain('checked: bolt has taken the new file');
  expect(output).toContain('checked: both companies work');
  expect(output).toContain('checked: the members have dialled only port 443');
});

test('with nginx before the node, a customer behind a web proxy gets its data', async ({ signal }) => {
  const output = await playIsolated('lone-host.ts', ['nginx'], signal);
  expect(output).toContain('checked: bolt sees its chart');
  expect(output).toContain('checked: the server has one public port and two ledgers');
});
