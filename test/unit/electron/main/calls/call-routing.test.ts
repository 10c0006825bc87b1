/** Tests how the main process validates the window's calls, routes them to services and reports errors. */
import { expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { contract } from '../../../../../electron/ipc-contract.ts';
import { CallRouting, type MainHandlers, type RoutingPorts } from '../../../../../electron/main/calls/call-routing.ts';
import { Tasks } from '../../../../../electron/main/services/tasks.ts';

const id = `0x${'11'.repeat(32)}`;
const networkId = 'network1';
const file = { token: 'token001', name: 'pump.csv', path: '/data/pump.csv', bytes: 5 };

const locked = () => {
  throw new AppError('LOCKED', { what: 'Vouchsafe is locked.', consequence: 'Nothing was done.', remedy: 'Unlock it.' });
};

function routing(
  handlers: MainHandlers,
  handler: (service: string, method: string, value: unknown) => unknown = () => ({}),
  requireUnlocked = (): void => undefined,
  isFirstStart = () => false,
) {
  const asked: unknown[] = [];
  const lines: string[] = [];
  const ports: RoutingPorts = {
    ask: async (service, method, value) => {
      asked.push({ service, method, value });
      return handler(service, method, value);
    },
    requireUnlocked,
    isFirstStart,
    serviceFor: async (kind) => `the-${kind}`,
    operatorOf: async (network) => `operator-${network}`,
    askDelegate: async (method, value) => handler('the-delegate', method, value),
    fileOf: () => file,
    askWhereToSave: async (suggestion) => `/saved/${suggestion}`,
    askForFolder: async () => '/measured',
    log: (line) => lines.push(line),
  };
  const tasks = new Tasks({ changed: () => undefined, progress: () => undefined });
  const calls = new CallRouting(handlers, ports, tasks);
  return { asked, lines, tasks, perform: (channel: unknown, value: unknown, window = '1') => calls.perform(window, channel, value) };
}

test('the main process answers its own channels', async () => {
  const { perform } = routing({ 'app.copy': ({ text }) => (text === 'hello' ? undefined : Promise.reject(new TypeError('other text'))) });
  expect(await perform('app.copy', { text: 'hello' })).toEqual({ ok: true, value: {} });
});

test('a picture may be larger than other calls', async () => {
  const { perform } = routing({ 'file.savePicture': () => ({ path: null }) });
  expect(await perform('file.savePicture', { name: 'Press', png: `iVBORw0KGg${'A'.repeat(2 << 20)}` })).toMatchObject({ ok: true });
});

test('only the app.* and lock.* channels answer while the app is locked', async () => {
  const { perform, asked } = routing(
    { 'app.copy': () => undefined, 'lock.lock': () => undefined, 'file.sample': () => file },
    undefined,
    locked,
  );
  for (const [channel, request] of [
    ['app.copy', { text: 'hello' }],
    ['lock.lock', {}],
  ] as const)
    expect(await perform(channel, request)).toEqual({ ok: true, value: {} });
  for (const [channel, request] of [
    ['file.sample', {}],
    ['dataset.list', {}],
    ['ownNetwork.blocks', { networkId, before: null }],
  ] as const)
    expect(await perform(channel, request)).toMatchObject({ ok: false, error: { code: 'LOCKED' } });
  expect(asked).toEqual([]);
});

test('a newcomer can choose a file before the first start, but not in a locked app', async () => {
  let isFirstStart = true;
  const { perform } = routing({ 'file.choose': () => [file], 'file.sample': () => file }, undefined, locked, () => isFirstStart);
  const refusal = { ok: false, error: { code: 'LOCKED' } };
  expect(await perform('file.choose', { kind: 'network' })).toEqual({ ok: true, value: [file] });
  expect(await perform('file.sample', {})).toMatchObject(refusal);
  isFirstStart = false;
  expect(await perform('file.choose', { kind: 'network' })).toMatchObject(refusal);
});

test.each([
  ['a channel that does not exist', 'app.erase', {}],
  ['a property name from Object.prototype', 'toString', {}],
  ['a channel name that is not a string', 7, {}],
])('%s is refused', async (_, channel, value) => {
  expect(await routing({}).perform(channel, value)).toMatchObject({ ok: false, error: { code: 'REQUEST_REFUSED' } });
});

test.each([
  ['a field of the wrong type', { id: 5 }],
  ['an extra field', { id: 'task0001', force: true }],
  ['a missing field', {}],
  ['no value', undefined],
])('a request with %s is not forwarded', async (_, value) => {
  const { perform, asked } = routing({ 'app.cancelTask': () => undefined });
  expect(await perform('app.cancelTask', value)).toMatchObject({ ok: false, error: { code: 'REQUEST_INVALID' } });
  expect(asked).toEqual([]);
});

test('an oversized or non-JSON request is refused before validation', async () => {
  const { perform } = routing({ 'app.copy': () => undefined });
  expect(await perform('app.copy', { text: 'x'.repeat(2 << 20) })).toMatchObject({ ok: false, error: { code: 'REQUEST_REFUSED' } });
  const circle: Record<string, unknown> = {};
  circle.itself = circle;
  expect(await perform('app.copy', circle)).toMatchObject({ ok: false, error: { code: 'REQUEST_REFUSED' } });
});

test('the main process turns a file token into a path for the service, and returns the token to the window', async () => {
  const inspection = {
    header: [],
    rows: 1,
    layout: {
      sheets: [],
      tables: [],
      hasLines: true,
      lines: { headerLine: 1, unitsLine: null, dataLine: 2 },
      zone: null,
      names: [],
      time: [],
      sensor: [],
      split: [],
      quality: [],
    },
    badValues: 0,
    columns: [],
    preview: { columns: [], hidden: 0, first: [], troubles: [] },
    time: null,
    decisions: [],
    losses: [],
    lacksZone: false,
    questions: [],
  };
  const { perform, asked, tasks } = routing({}, () => inspection);
  expect(await perform('file.inspect', { file: file.token })).toEqual({ ok: true, value: { ...inspection, file } });
  expect(asked).toEqual([{ service: 'the-data', method: 'file.inspect', value: { path: file.path } }]);
  expect(tasks.views()).toMatchObject([{ kind: 'file.inspect', subject: 'pump.csv', state: 'done' }]);
});

test.each([
  ['dataset', 'the-vault'],
  ['subscription', 'the-delegate'],
])('the rows of a %s come from %s, which holds the key', async (kind, holder) => {
  const { perform } = routing({}, (service) => ({ totalRows: 1, rows: [[service]], warnings: [] }));
  const request = { subject: { kind, id }, from: null, to: null, offset: 0, count: 10 };
  expect(await perform('viewer.rows', request)).toMatchObject({ value: { rows: [[holder]] } });
});

test('the save dialog opens before the main process asks the vault (the process with the keys) to save the file', async () => {
  const { perform, asked } = routing({}, (_, method, value) =>
    method === 'received.list' ? { items: [], total: 0 } : { path: (value as { path: string }).path },
  );
  expect(await perform('received.save', { offerId: '3' })).toEqual({ ok: true, value: { path: '/saved/received.csv' } });
  expect(asked.at(-1)).toMatchObject({
    service: 'the-vault',
    method: 'received.save',
    value: { offerId: '3', path: '/saved/received.csv' },
  });
});

test.each([
  ['pump.csv', 'pump.csv'],
  ['Pump.TXT', 'Pump.TXT'],
  ['.bash_aliases', 'bash_aliases.csv'],
  ['..csv', 'csv.csv'],
  ['readings.bat', 'readings.bat.csv'],
  ['report', 'report.csv'],
  ['/home/ada/../a\nb\u202e.csv', '_home_ada_.._a b_.csv'],
  ['NUL.csv', '_NUL.csv'],
  [' . ', 'received.csv'],
])('a received file named %s gets the suggested name %s', async (fileName, proposed) => {
  const received = {
    offerId: '3',
    requestId: id,
    datasetId: id,
    fileName,
    fileBytes: 1,
    fileSha256: id,
    rows: 1,
    columns: [],
    owner: `0x${'22'.repeat(20)}`,
    state: 'received',
    words: null,
  };
  const { perform } = routing({}, (_, method, value) =>
    method === 'received.list' ? { items: [received], total: 1 } : { path: Reflect.get(value as object, 'path') },
  );
  expect(await perform('received.save', { offerId: '3' })).toEqual({ ok: true, value: { path: `/saved/${proposed}` } });
});

test.each([
  [{ title: 'Kiln 2/North v1.2' }, 'Kiln 2_North v1.2.xlsx'],
  [{ listingTitle: 'Oven' }, 'Oven.xlsx'],
  [{ fileName: 'pump.csv' }, 'pump.xlsx'],
  [{ title: '...' }, 'received.xlsx'],
])('the export of a purchase with %j gets the suggested name %s', async (names, proposed) => {
  const file = { fileName: '', fileBytes: 1, fileSha256: id, rows: 1, columns: [] };
  const received = { offerId: '3', requestId: id, datasetId: id, ...file, owner: `0x${'22'.repeat(20)}`, state: 'ended', words: null };
  const { perform } = routing({}, (_, method, value) =>
    method === 'received.list' ? { items: [{ ...received, ...names }], total: 1 } : { path: Reflect.get(value as object, 'path') },
  );
  expect(await perform('received.export', { offerId: '3', format: 'xlsx' })).toEqual({ ok: true, value: { path: `/saved/${proposed}` } });
});

test('the export of a view does not get the name of the imported file', async () => {
  const { perform } = routing({}, (_, __, value) => ({ path: Reflect.get(value as object, 'path'), rows: 1, warnings: [] }));
  const request = { subject: { kind: 'dataset', id }, from: null, to: null, format: 'csv-comma', name: 'pump.csv' };
  expect(await perform('viewer.export', request)).toMatchObject({ value: { path: '/saved/pump-view.csv' } });
});

test("if a network runs on this machine, a call about that network goes to the network's operator service", async () => {
  const { perform, asked } = routing({}, () => []);
  await perform('ownNetwork.applications', { networkId });
  expect(asked).toMatchObject([{ service: `operator-${networkId}`, method: 'ownNetwork.applications' }]);
});

test("an operator's invitation goes where the user chooses, and its suggested name is a plain file name", async () => {
  const { perform, asked } = routing({}, () => null);
  await perform('ownNetwork.invite', { networkId, invitee: '../Acme' });
  expect(asked).toMatchObject([{ service: `operator-${networkId}`, value: { path: '/saved/_Acme.vouchsafe-invitation' } }]);
});

test('a malformed answer from a service is refused, and the log omits the content of the answer', async () => {
  const { perform, lines } = routing({}, () => ({ blockNumber: 'secret text' }));
  expect(await perform('requirement.close', { requestId: id })).toMatchObject({ ok: false, error: { code: 'PROGRAM_FAULT' } });
  expect(lines.join()).toContain('blockNumber');
  expect(lines.join()).not.toContain('secret text');
});

test("a service's error message reaches the window and the task", async () => {
  const locked = new AppError('LOCKED', { what: 'Locked.', consequence: 'None.', remedy: 'Unlock.' });
  const { perform, tasks } = routing({}, () => Promise.reject(locked));
  expect(await perform('requirement.close', { requestId: id })).toMatchObject({ ok: false, error: { code: 'LOCKED', what: 'Locked.' } });
  expect(tasks.views()).toMatchObject([
    { state: 'failed', about: { kind: 'requirement', id, side: 'consumer' }, error: { code: 'LOCKED' } },
  ]);
});

test.each([
  ['offer.continue', { offerId: '3' }, { kind: 'offer', id: '3', side: 'owner' }],
  ['offer.step', { offerId: '3', step: 'revoke' }, { kind: 'offer', id: '3', side: 'owner' }],
  ['offer.step', { offerId: '3', step: 'refund' }, { kind: 'offer', id: '3', side: 'consumer' }],
  ['purchase.accept', { offerId: '3' }, { kind: 'offer', id: '3', side: 'consumer' }],
  ['received.check', { offerId: '3' }, { kind: 'received', id: '3', side: 'consumer' }],
])('a call to %s with %j creates a task that refers to %j', async (channel, request, about) => {
  const { perform, tasks } = routing({});
  await perform(channel, request);
  expect(tasks.views()).toMatchObject([{ kind: channel, subject: '3', about }]);
});

test('a window that sends too many calls is throttled, and other windows are not', async () => {
  const { perform } = routing({ 'app.tasks': () => [] });
  const responses = await Promise.all(Array.from({ length: 1000 }, () => perform('app.tasks', {})));
  expect(responses.filter(({ ok }) => ok).length).toBeGreaterThan(100);
  expect(responses.at(-1)).toMatchObject({ ok: false, error: { code: 'REQUESTS_TOO_MANY' } });
  expect(await perform('app.tasks', {}, '2')).toMatchObject({ ok: true });
});

test('every channel is answered by a known kind of process', () => {
  expect([...new Set(Object.values(contract).map(({ runsIn }) => runsIn))].sort()).toEqual([
    'data',
    'delegate',
    'main',
    'operator',
    'vault',
  ]);
});
