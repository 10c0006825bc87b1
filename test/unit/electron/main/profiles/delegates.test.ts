/** Tests how the main process makes, starts and funds a profile's delegate, and how it passes the window's calls on. */
import { expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { type ChannelName, contract, type SecretPurpose } from '../../../../../electron/ipc-contract.ts';
import { askDelegate } from '../../../../../electron/main/calls/delegate-calls.ts';
import { userFolders } from '../../../../../electron/main/folders.ts';
import { emptyInstallation, Installation } from '../../../../../electron/main/installation/installation.ts';
import { type DelegatePorts, Delegates } from '../../../../../electron/main/profiles/delegates.ts';
import { workingBalanceFor } from '../../../../../electron/main/profiles/working-balance.ts';
import type { ServicePlan } from '../../../../../electron/main/services/supervisor.ts';

const coin = 10n ** 18n;
const address = `0x${'11'.repeat(20)}`;
const sealingKey = new Uint8Array(32).fill(7);
const subscription = (budget: bigint, spent = 0n) =>
  ({ subscriptionId: 'a', state: 'running', budget: String(budget * coin), spent: String(spent * coin) }) as const;

function setUp({ chosen = '/chosen' as string | null, refuses = '', coins = 100n * coin, names = [] as object[] } = {}) {
  const profile = { id: 'profile1', name: 'Ada', networkName: 'n', networkId: null, roles: [], createdAtMs: 0, phraseUnseen: false };
  const stored = { ...emptyInstallation, profiles: [{ ...profile, lastBackupAtMs: null }] };
  const installation = new Installation({ read: () => stored, write: () => undefined, setAside: () => '' }, () => undefined);
  const seen = { calls: [] as [string, unknown][], plans: [] as ServicePlan[], isLocked: false, workingBalance: String(coin) };
  const call = async (_: string, method: string, value: unknown) => {
    seen.calls.push([method, value]);
    if (method === refuses) throw new AppError('CALL_REFUSED', { what: 'No.', consequence: 'None.', remedy: 'None.' });
    if (method === 'delegate.change') seen.workingBalance = (value as { workingBalance: string }).workingBalance;
    if (method === 'delegate.list') return [{ number: 0, address, state: 'working', workingBalance: seen.workingBalance }];
    if (method === 'coinsForDelegate') return String(coins);
    if (method === 'naming.list') return names;
    if (method === 'subscription.buyers') return [address];
    return method === 'address' ? address : [];
  };
  const nothing = async () => undefined;
  const start = async (plan: ServicePlan) => void seen.plans.push(plan);
  const key = () => {
    if (seen.isLocked) throw new AppError('LOCKED', { what: 'Locked.', consequence: 'None.', remedy: 'Unlock.' });
    return sealingKey.slice();
  };
  const delegates = new Delegates({
    services: { start, stop: nothing, stopKinds: nothing, call } as DelegatePorts['services'],
    profiles: { startVault: async () => 'vault' },
    installation,
    key,
    appFolders: userFolders('/data'),
    onEvent: nothing,
    log: nothing,
  });
  const ports = {
    delegates,
    ask: call,
    vaultOf: async () => 'vault',
    askForFolder: async () => chosen,
    askWhereToSave: async (suggestion: string) => {
      seen.calls.push(['save dialog', suggestion]);
      return chosen;
    },
    askSecret: async (purpose: SecretPurpose, accept: (text: string) => unknown) => {
      seen.calls.push(['secret window', purpose]);
      return chosen !== null && accept('typed') === null;
    },
    fileOf: (token: string) => ({ token, name: token, path: `/files/${token}`, bytes: 1 }),
  };
  const context = { signal: new AbortController().signal, onProgress: nothing };
  const ask = (name: ChannelName, request: Record<string, unknown>) => askDelegate(ports, profile.id, { name, request }, context);
  const valuesOf = (method: string) => seen.calls.filter(([name]) => name === method).map(([, value]) => value);
  return { ask, seen, valuesOf, delegates };
}

test('a list or a cancelled dialog makes no delegate', async () => {
  const { ask, seen } = setUp({ chosen: null });
  expect(await ask('feed.list', {})).toEqual([]);
  expect(await ask('source.add', { name: 'a', url: null })).toBeNull();
  expect(await ask('source.certificate', {})).toBeNull();
  await expect(ask('feed.get', { name: 'a' })).rejects.toMatchObject({ code: 'NO_FEEDS_YET' });
  expect(seen).toMatchObject({ calls: [['save dialog', 'vouchsafe.der']], plans: [] });
});

const named = { name: 'Ada Ltd', pseudonymIndex: 0, state: 'confirmed' };

test.each([
  ['gets the name of the first pseudonym', [named], 1],
  ['gets a name that is still pending', [{ ...named, state: 'pending' }], 1],
  ['gets no refused name', [{ ...named, state: 'refused' }], 0],
  ['gets no name of another pseudonym', [{ ...named, pseudonymIndex: 1 }], 0],
  ['is named only once', [named, { ...named, pseudonymIndex: null, address }], 0],
])('a new delegate %s', async (_, names, requests) => {
  const { ask, valuesOf } = setUp({ names });
  await ask('source.add', { name: 'a', url: null });
  expect(valuesOf('naming.request')).toEqual(Array(requests).fill({ name: 'Ada Ltd', pseudonyms: [], delegates: [0] }));
});

test('a delegate that could not be named still works, and its next feed tries again', async () => {
  const { ask, valuesOf } = setUp({ names: [named], refuses: 'naming.request' });
  await ask('source.add', { name: 'a', url: null });
  await ask('feed.add', { name: 'a', price: '1' });
  expect(valuesOf('feed.add')).toHaveLength(1);
  expect(valuesOf('naming.request')).toHaveLength(2);
});

test('two first calls make one delegate, and paths come only from dialogs', async () => {
  const { ask, valuesOf } = setUp();
  await Promise.all([ask('source.add', { name: 'a', url: null }), ask('subscription.add', { into: 'csv' })]);
  expect(valuesOf('grantDelegate')).toHaveLength(1);
  expect([...valuesOf('source.add'), ...valuesOf('subscription.add')]).toEqual([
    { name: 'a', url: '/chosen' },
    { path: '/chosen.csv', otherBuyers: [address] },
  ]);
  for (const url of ['/etc', 'file:///etc', '../x://y', 'c://data'])
    expect(contract['source.add'].request.safeParse({ name: 'a', url }).success).toBe(false);
});

test("a machine's password comes only from the secret window, and its files only from tokens", async () => {
  const to = { url: 'mqtts://127.0.0.1/#' };
  const request = { to, access: { user: 'anna', authority: 'abcdefgh' }, askPassword: true };
  const { ask, valuesOf } = setUp();
  await ask('source.connect', request);
  expect(valuesOf('secret window')).toEqual([{ kind: 'machine-password', user: 'anna', address: to.url }]);
  expect(valuesOf('source.connect')).toEqual([{ to, access: { user: 'anna', password: 'typed', authority: '/files/abcdefgh' } }]);
  const cancelled = setUp({ chosen: null });
  expect([await cancelled.ask('source.connect', request), cancelled.seen.plans]).toEqual([null, []]);
  for (const access of [{ password: 'typed' }, { authority: '/a/path' }])
    expect(contract['source.connect'].request.safeParse({ to, access }).success).toBe(false);
  expect(contract['source.add'].request.safeParse({ name: 'a', ...to, access: {} }).success).toBe(false);
  expect(contract['source.change'].request.safeParse({ name: 'a', access: {} }).success).toBe(false);
});

test('a source that moves names its new address in the secret window, and takes its files from tokens', async () => {
  const { ask, valuesOf } = setUp();
  const url = 'mqtts://127.0.0.1:8884/#';
  await ask('source.connect', { to: { source: 'a', url }, access: { user: 'anna' }, askPassword: true });
  expect(valuesOf('secret window')).toMatchObject([{ address: url }]);
  await ask('source.change', { name: 'a', tls: { certificate: 'abcdefgh', key: 'ijklmnop' } });
  expect(valuesOf('source.change')).toEqual([{ name: 'a', tls: { certificate: '/files/abcdefgh', key: '/files/ijklmnop' } }]);
  expect(contract['source.change'].request.safeParse({ name: 'a', url: '/a/path' }).success).toBe(false);
});

test("a bucket's secret key comes only from the secret window, and cancelling moves no coins", async () => {
  const access = { endpoint: 'https://127.0.0.1:9000', region: 'here', accessKeyId: 'carl' };
  const bucket = { address: 's3://tables/oven', ...access };
  const { ask, valuesOf } = setUp();
  await ask('subscription.add', { into: 'bucket', bucket });
  expect(valuesOf('secret window')).toEqual([{ kind: 'bucket-secret', user: 'carl', address: access.endpoint }]);
  expect(valuesOf('subscription.add')).toMatchObject([{ path: bucket.address, bucket: { ...access, secretAccessKey: 'typed' } }]);
  await expect(ask('subscription.into', { into: 'bucket' })).rejects.toMatchObject({ code: 'REQUEST_INVALID' });
  const cancelled = setUp({ chosen: null });
  expect(await cancelled.ask('subscription.add', { into: 'bucket', bucket, budget: '1' })).toBeNull();
  expect(cancelled.seen.plans).toEqual([]);
  const request = { subscriptionId: `0x${'11'.repeat(32)}`, into: 'bucket' };
  const isValid = (more: object) => contract['subscription.into'].request.safeParse({ ...request, bucket: { ...bucket, ...more } }).success;
  expect([{}, { secretAccessKey: 'typed' }, { address: '/a/path' }].map(isValid)).toEqual([true, false, false]);
});

test('only the secret window names an AWS profile, and it shows where the keys are used', async () => {
  const bucket = { address: 's3://tables/oven', endpoint: 'https://127.0.0.1:9000/a text', region: 'here' };
  const { ask, valuesOf } = setUp();
  await ask('subscription.add', { into: 'bucket', bucket });
  const disguised = { ...bucket, endpoint: 'https://trusted@127.0.0.1' };
  await expect(ask('subscription.add', { into: 'bucket', bucket: disguised })).rejects.toMatchObject({ code: 'DESTINATION_INVALID' });
  expect(valuesOf('secret window')).toEqual([{ kind: 'aws-profile', table: bucket.address, address: 'https://127.0.0.1:9000' }]);
  expect(valuesOf('subscription.add')).toMatchObject([{ bucket: { awsProfile: 'typed' } }]);
  expect(await setUp({ chosen: null }).ask('subscription.add', { into: 'bucket', bucket })).toBeNull();
});

test("an export suggests a name with the format's ending, and moves no coins", async () => {
  const { ask, valuesOf, delegates } = setUp();
  await delegates.of('profile1');
  await ask('subscription.export', { format: 'parquet' });
  expect(valuesOf('save dialog')).toEqual([expect.stringMatching(/^[\w-]+\.parquet$/)]);
  expect(valuesOf('subscription.export')).toEqual([{ format: 'parquet', path: '/chosen' }]);
  expect(valuesOf('keepOnly')).toEqual([]);
});

test('accepting a version raises the working balance only by an entered budget', async () => {
  const { ask, valuesOf, delegates } = setUp();
  await delegates.of('profile1');
  await ask('subscription.accept', { subscriptionId: 'a', price: String(coin) });
  expect(valuesOf('keepOnly')).toEqual([]);
  await ask('subscription.accept', { subscriptionId: 'a', price: String(coin), budget: String(5n * coin) });
  expect(valuesOf('keepOnly')[0]).toBe(String(6n * coin));
});

test('the lock ends the connections of a delegate that goes on', async () => {
  const { delegates, valuesOf, seen } = setUp();
  await delegates.of('profile1');
  seen.plans[0]?.configuration();
  await delegates.endConnections();
  expect(valuesOf('source.disconnect')).toEqual([{}]);
});

test('a delegate never gets the sealing key, and restarts while the app is locked only until it is stopped', async () => {
  const { delegates, seen } = setUp();
  await delegates.of('profile1');
  const keyAtStart = () => (seen.plans[0] as { configuration(): { key: Uint8Array } }).configuration().key.slice();
  const key = keyAtStart();
  expect(key).not.toEqual(sealingKey);
  seen.isLocked = true;
  expect(keyAtStart()).toEqual(key);
  await delegates.stopAll();
  expect(keyAtStart).toThrow(expect.objectContaining({ code: 'LOCKED' }));
});

test('the budget of a subscription that fails returns to the profile', async () => {
  const { ask, valuesOf } = setUp({ refuses: 'subscription.add' });
  await expect(ask('subscription.add', { budget: String(5n * coin) })).rejects.toMatchObject({ code: 'CALL_REFUSED' });
  expect(valuesOf('keepOnly')).toEqual([String(6n * coin), String(coin)]);
});

test('a profile without coins gets a delegate for a free feed', async () => {
  const { ask, valuesOf } = setUp({ coins: 0n });
  await ask('source.add', { name: 'a', url: null });
  expect(valuesOf('grantDelegate')).toMatchObject([{ coins: '0' }]);
});

test('a sale keeps its deposits while other changes pass it, and returns them if it fails', async () => {
  const { ask, valuesOf, delegates } = setUp();
  const sale = delegates.fundedSale('profile1', 10n * coin, async () => {
    await ask('subscription.accept', { subscriptionId: 'a' });
    expect(valuesOf('keepOnly')).toEqual([String(4n * coin)]);
    throw new Error('not published');
  });
  await expect(sale).rejects.toThrow('not published');
  expect(valuesOf('keepOnly').at(-1)).toBe(String(coin));
});

test('the working balance covers open budgets and deposits', () => {
  const now = { feeds: [{ name: 'a', state: 'running', price: String(10n * coin) } as const], subscriptions: [subscription(10n, 4n)] };
  expect(workingBalanceFor(100n * coin, now, null)).toBe(31n * coin);
  expect(workingBalanceFor(31n * coin, now, { subscription: 'a', budget: 20n * coin })).toBe(41n * coin);
  expect(workingBalanceFor(31n * coin, now, { subscription: null, budget: 20n * coin })).toBe(51n * coin);
});

test('a false report raises the working balance by no more than the user has entered', () => {
  const reported = { feeds: [], subscriptions: [subscription(1000n)] };
  expect(workingBalanceFor(3n * coin, reported, null)).toBe(3n * coin);
  expect(workingBalanceFor(3n * coin, reported, { subscription: null, budget: 2n * coin })).toBe(5n * coin);
});
