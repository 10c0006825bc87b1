/** Runs test/kit/nodes/poor-link-life.ts. It needs user namespaces, iproute2, Python and /dev/net/tun. It mostly waits. */
import { expect, test } from 'vitest';
import { playIsolated } from '../../kit/nodes/network-namespaces.ts';

test('members behind a slow link with loss and cuts join, publish and trade at the first attempt', async ({ signal }) => {
  const output = await playIsolated('poor-link-life.ts', [], signal);
  expect(output).toContain('checked: the buyer has the table');
  expect(output).not.toContain('with 0 cuts');
  expect(output).toMatch(/Uploaded [\d.]+ of [\d.]+ MB, about \d+ \w+ left/);
  expect(output).toMatch(/Downloaded [\d.]+ of [\d.]+ MB, about \d+ \w+ left/);
});
