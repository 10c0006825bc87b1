/** Tests when a validator's clock confirms the date of a computer that has booted without a clock battery. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { networkConfirmsDate } from '../../../../../core/platform/network-file/network-date.ts';
import type { Network } from '../../../../../core/platform/rules/network/network-file.ts';

const NOW = Date.UTC(2030, 0);
const key = `0x${'1'.repeat(64)}`;
const consensus = { key, epoch: 0, groups: [[key]], height: 1, view: 0, isViewEntered: true, isMute: false, term: 0 };
const voting = { cannotVote: null, awaitedPeers: [], colocated: [], waitingMs: 0, isCaughtUp: true, isDateUnset: false };
const status = { ...consensus, ...voting, leader: null, supervisor: null, peers: [], strangers: { refused: 0, fault: null } };

async function validator(time: object | null): Promise<string> {
  const reply = JSON.stringify({ result: time && { ...status, ...time } });
  const server = createServer((_, response) => response.setHeader('connection', 'close').end(reply));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  ['the same time', 1, [{ nowMs: NOW + 2000 }], true],
  ['the same time from a validator without the date', 60, [{ nowMs: NOW, isDateUnset: true }], false],
  ['a minute of difference while sources wait', 1, [{ nowMs: NOW + 60_000 }], false],
  ['a minute of difference after the wait', 5, [{ nowMs: NOW + 60_000 }], true],
  ['an hour of difference', 60, [{ nowMs: NOW + 3_600_000 }, { nowMs: NOW - 3_600_000 }], false],
  ['a faulty validator', 1, [null], false],
  ['a faulty validator beside one that agrees', 1, [null, { nowMs: NOW }], true],
])('judges %s', async (_, uptimeMinutes, times, expected) => {
  const network = { chain: { genesisHash: key, rpcUrls: await Promise.all(times.map(validator)) } } as unknown as Network;
  expect(await networkConfirmsDate(network, { nowMs: () => NOW, uptimeMs: () => uptimeMinutes * 60_000 })).toBe(expected);
});
