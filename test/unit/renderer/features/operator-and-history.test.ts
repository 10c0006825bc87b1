/** Tests the calculations behind the screens for activity, networks and storage nodes. */
import { describe, expect, test } from 'vitest';
import type { ProxyStorageView } from '../../../../core/network/operations/operator-views.ts';
import { connectionOf } from '../../../../core/platform/member/home/connection-rules.ts';
import type { ConnectionPartView, ConnectionView } from '../../../../core/platform/operations/connection.ts';
import type { NetworkStatusView } from '../../../../core/platform/operations/network.ts';
import type { ActivityView } from '../../../../core/program/operations/history.ts';
import { accountIn, activityEntries } from '../../../../renderer/features/activity/activity-entries.ts';
import { connectionStateOf, networkProblems } from '../../../../renderer/features/network/network-health.ts';
import { resolveOperatorRoute } from '../../../../renderer/features/network/operator-paths.ts';
import { isNearlyFull, storageShares } from '../../../../renderer/features/storage/storage-shares.ts';

describe('activity', () => {
  const event = (name: string, blockNumber: number, change: Partial<ActivityView> = {}): ActivityView => ({
    event: name,
    contract: 'sharingMarket',
    blockNumber,
    atSeconds: blockNumber,
    transactionHash: `0x${String(blockNumber % 10).repeat(64)}`,
    fields: {},
    offerId: null,
    requestId: null,
    datasetId: null,
    kind: 'offer',
    step: name,
    words: null,
    datasetName: null,
    other: null,
    moved: null,
    ...change,
  });

  test('merges the steps of one delivery into one entry, also between those of another', () => {
    const steps = [
      event('DataRecorded', 1, { datasetId: '0xa' }),
      event('DataRecorded', 2, { datasetId: '0xb' }),
      event('Offered', 3, { offerId: '7', datasetId: '0xa' }),
      event('Offered', 4, { offerId: '8', datasetId: '0xa' }),
      event('Bought', 5, { offerId: '7' }),
      event('Ended', 6, { offerId: '7' }),
    ];
    const entries = activityEntries(steps.reverse());
    expect(entries.map(({ newest, events }) => [newest.event, newest.offerId, events.length])).toEqual([
      ['Ended', '7', 4],
      ['Offered', '8', 1],
      ['DataRecorded', null, 1],
    ]);
    expect(new Set(entries.map(({ key }) => key)).size).toBe(entries.length);
  });

  test.each(['purchase', 'share'] as const)('shows a delivered %s as its delivery, and a cancelled one as closed', (order) => {
    const steps = [
      event('Published', 1, { requestId: '0xa', order }),
      event('Offered', 2, { offerId: '7', requestId: '0xa' }),
      event('Bought', 3, { offerId: '7' }),
      event('Ended', 4, { offerId: '7' }),
      event('Closed', 5, { requestId: '0xa', order }),
      event('Offered', 6, { offerId: '8', requestId: '0xb' }),
      event('Closed', 7, { requestId: '0xb', order }),
    ];
    const entries = activityEntries(steps.reverse());
    expect(entries.map(({ newest, events }) => [newest.event, events.map(({ blockNumber }) => blockNumber)])).toEqual([
      ['Closed', [7]],
      ['Offered', [6]],
      ['Ended', [5, 4, 3, 2, 1]],
    ]);
  });

  test('recognizes an address in any letter case, but only in event fields that hold an account', () => {
    const spelt = `0x${'aB'.repeat(20)}`;
    expect(accountIn('owner', spelt)).toBe(`0x${'ab'.repeat(20)}`);
    expect([accountIn('grantHash', spelt), accountIn('owner', '7'), accountIn('owner', undefined)]).toEqual([null, null, null]);
  });
});

describe('a network', () => {
  const part = (state: ConnectionPartView['state'], ...failing: string[]) => ({
    state,
    failing,
    answeredAtMs: null,
    why: null,
    remedy: null,
  });
  const connected = (parts: Partial<ConnectionView>) => ({
    connection: connectionOf({ chain: part('working'), authorities: part('working'), storage: part('working'), ...parts }),
  });
  const status = (change: Partial<NetworkStatusView>): NetworkStatusView => ({
    name: 'Valley',
    development: true,
    trust: { authorities: ['Valley Works'], needed: 1, days: 1, contributors: [] },
    warnings: [],
    addressesToAllow: [],
    chainId: 1,
    online: true,
    ...connected({}),
    blockNumber: 5,
    blockSeconds: 1000,
    clockAheadSeconds: 10,
    makesBlocks: true,
    hasKnownCircuits: true,
    pkg: 'reachable',
    proxies: [1, 2, 3].map((index) => ({ index, url: `http://127.0.0.1:${4700 + index}`, reachable: true })),
    threshold: 2,
    contracts: {},
    ...change,
  });

  test('has no problems if it works and its clock skew is small or unknown', () => {
    for (const clockAheadSeconds of [10, -119, 120, null]) expect(networkProblems(status({ clockAheadSeconds }))).toEqual([]);
  });

  test('reports no other problem while it is offline', () => {
    expect(networkProblems(status(connected({ chain: part('down'), storage: part('down', 'a:1') })))).toEqual(['offline']);
  });

  test.each<[Partial<NetworkStatusView>, string[]]>([
    [{ clockAheadSeconds: -3600 }, ['clockBehind']],
    [{ clockAheadSeconds: 3600 }, ['clockAhead']],
    [{ makesBlocks: false, clockAheadSeconds: 3600 }, ['noBlocks', 'clockAhead']],
    [{ makesBlocks: null }, []],
    [{ hasKnownCircuits: false }, ['unknownCircuits']],
    [connected({ storage: part('working', 'a:1'), authorities: part('working', 'a:2') }), ['someProxies', 'someAuthorities']],
    [connected({ storage: part('limited', 'a:1') }), ['noOffers']],
    [connected({ storage: part('down', 'a:1'), authorities: part('down', 'a:2') }), ['tooFewProxies', 'pkg']],
  ])('a network with the status %j has the problems %j', (change, problems) => {
    expect(networkProblems(status(change))).toEqual(problems);
  });

  test('is online only while every part has answered recently', () => {
    expect(connectionStateOf(status({}), 'current')).toBe('online');
    expect([connectionStateOf(undefined, 'current'), connectionStateOf(status({}), 'unknown')]).toEqual([null, null]);
    expect(connectionStateOf(status(connected({ storage: part('unknown') })), 'current')).toBeNull();
    expect(connectionStateOf(status(connected({ authorities: part('down') })), 'current')).toBe('impaired');
    expect(connectionStateOf(status({ hasKnownCircuits: false }), 'current')).toBe('impaired');
    expect(connectionStateOf(status({}), 'offline')).toBe('offline');
  });
});

describe('the storage of a proxy', () => {
  const storage = (change: Partial<ProxyStorageView>): ProxyStorageView => ({
    index: 1,
    url: 'https://node.example',
    retired: false,
    reachable: true,
    ciphertexts: 1,
    ciphertextBytes: 30,
    uploads: 1,
    uploadBytes: 10,
    headers: 1,
    freeBytes: 60,
    totalBytesMax: 1000,
    ownerBytesMax: 1000,
    largestOwnerBytes: 40,
    ...change,
  });

  test('is divided into fractions that add up to 1', () => {
    expect(storageShares(storage({})).map(({ part, share }) => [part, share])).toEqual([
      ['ciphertexts', 0.3],
      ['uploads', 0.1],
      ['free', 0.6],
    ]);
  });

  test('is shown as free if all sizes are zero', () => {
    const shares = storageShares(storage({ ciphertextBytes: 0, uploadBytes: 0, freeBytes: 0 }));
    expect(shares.map(({ share }) => share)).toEqual([0, 0, 1]);
  });

  test('is reported as nearly full only if the proxy is reachable', () => {
    expect(isNearlyFull(storage({}))).toBe(true);
    expect(isNearlyFull(storage({ reachable: false }))).toBe(false);
    expect(isNearlyFull(storage({ freeBytes: 50_000_000_000 }))).toBe(false);
  });
});

test.each([
  ['/network', { to: '/overview' }],
  ['/network/abc', { to: '/overview', networkId: 'abc' }],
  ['/network/abc/blocks/7', { to: '/advanced/blocks/7', networkId: 'abc' }],
  ['/network/joined', { to: '/settings/network' }],
  ['/pkg', { to: '/members' }],
])('the path %s leads to its screen', (path, place) => {
  expect(resolveOperatorRoute(path)).toEqual(place);
});
