import { expect, test } from 'vitest';
import { runOnOneComputer } from '../../../../renderer/features/network/one-computer.ts';

/** The first validator has answered at `url`, and has reported the addresses of the two others, whose URLs are unknown. */
const groupsSeenFrom = (url: string, ...addresses: string[]) => [
  [{ key: '0x0', url, peers: addresses.map((address, index) => ({ key: `0x${index + 1}`, address })) }],
  [{ key: '0x1', url: null, peers: [] }],
  [{ key: '0x2', url: null, peers: [] }],
];

test.each([
  ['have one host name', groupsSeenFrom('https://Acme.example', 'acme.example:7001', 'acme.example:7002'), true],
  ['have one IPv6 address', groupsSeenFrom('http://[::1]:7000', '[::1]:7001', '[::1]:7002'), true],
  ['include one on another host', groupsSeenFrom('https://acme.example', 'acme.example:7001', 'birch.example:7001'), false],
  ['differ only from the one that answers', groupsSeenFrom('https://birch.example', 'acme.example:7001', 'acme.example:7002'), false],
  ['include one with an unknown host', groupsSeenFrom('https://acme.example', 'acme.example:7001'), false],
  ['are all unknown', [[{ key: '0x0', url: null, peers: [] }]], false],
])('tells whether validators run on one computer if they %s', (_, groups, expected) => {
  expect(runOnOneComputer(groups)).toBe(expected);
});
