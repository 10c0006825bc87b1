/** The MQTT source against aedes, with a real journal. test/integration/sources/mqtt.long.test.ts has Mosquitto and MQTT 5. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { describeServerCertificate, failedStep, machineFailed } from '../../../../../../core/features/sources/connectors/machine-errors.ts';
import { brokerAddressOf } from '../../../../../../core/features/sources/connectors/mqtt/address.ts';
import { BirthRequests } from '../../../../../../core/features/sources/connectors/mqtt/birth-requests.ts';
import { explore } from '../../../../../../core/features/sources/connectors/mqtt/explorer.ts';
import { Freshness } from '../../../../../../core/features/sources/connectors/mqtt/freshness.ts';
import { RecentMessages } from '../../../../../../core/features/sources/connectors/mqtt/recent-messages.ts';
import { SlowBacklog } from '../../../../../../core/features/sources/connectors/mqtt/slow-backlog.ts';
import { requireSafeAccess } from '../../../../../../core/features/sources/connectors/mqtt/socket.ts';
import { SpoolingIntake } from '../../../../../../core/features/sources/connectors/mqtt/spooling-intake.ts';
import { keepSubscribed } from '../../../../../../core/features/sources/connectors/mqtt/subscriber.ts';
import { TOPICS_MAX, TopicTree } from '../../../../../../core/features/sources/connectors/mqtt/topic-tree.ts';
import { PACKET_BYTES_MAX, PacketCutter } from '../../../../../../core/features/sources/connectors/mqtt/wire.ts';
import { pauseAfter } from '../../../../../../core/features/sources/connectors/reconnect-pause.ts';
import type { MachineSettings, MachineTarget } from '../../../../../../core/features/sources/connectors/source-kind.ts';
import { Journal } from '../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import { machineItemView } from '../../../../../../core/features/sources/operations/machines.ts';
import { certificate, writeCertificate } from '../../../../../kit/services/certificate.ts';
import { type Broker, type BrokerOptions, startBroker } from '../../../../../kit/sources/broker.ts';
import { noDateWait, waitForDate } from '../../../../../kit/sources/date-wait.ts';
import { startSlowBroker } from '../../../../../kit/sources/slow-broker.ts';
import { compressed, sparkplug, types, unit } from '../../../../../kit/sources/sparkplug.ts';

const patiently = { timeout: 30_000, interval: 20 };
const timed = (heat: number, second: number) => JSON.stringify({ time: new Date(Date.UTC(2025, 0, 1, 0, 0, second)), heat });
const count = (broker: Broker, type: string) => broker.packets.filter((each) => each === type).length;

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-mqtt-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function newBroker(options?: BrokerOptions): Promise<Broker> {
  const broker = await startBroker(options);
  onTestFinished(() => broker.close());
  return broker;
}

async function newSource(broker: Pick<Broker, 'url'>, more: Partial<MachineSettings> = {}, dateWait = noDateWait()) {
  const location = { folder: join(newFolder(), 'journals', 'one'), key: `0x${'11'.repeat(32)}` as const };
  const journal = new JournalWriter(location, { keepDays: 30, keepBytes: 2 ** 30, neededFrom: null });
  journal.series.configure({ isMachine: true });
  const stopping = new AbortController();
  const reports = [] as unknown[];
  const reader = new Journal(location);
  const machine = { address: `${broker.url}/plant/#`, id: '0123456789abcdef', picks: [], ...more };
  const context = { location, journal, dateWait, report: (error: unknown) => reports.push(error) };
  const running = keepSubscribed(machine, context, await SpoolingIntake.open(machine, context), stopping.signal);
  onTestFinished(async () => {
    stopping.abort();
    await running;
    journal.finishSegment();
  });
  await vi.waitFor(() => expect(reports).not.toEqual([]), patiently);
  const values = async () => {
    const names = (await reader.series()).map(({ name }) => name);
    return (await reader.read(names, 0, Number.MAX_SAFE_INTEGER)).map((series) => series.values);
  };
  const holds = (...expected: unknown[][]) => vi.waitFor(async () => expect(await values()).toEqual(expected), patiently);
  return { journal, reports, values, holds, contents: () => reader.contents(), setAside: async () => (await reader.contents()).setAside };
}

test('reads an address, in which # is the wildcard', () => {
  expect(brokerAddressOf('mqtt://Broker').text).toBe('mqtt://broker:1883/#');
  expect(brokerAddressOf('mqtts://[::1]/a b/+/50%?/#')).toMatchObject({ host: '::1', port: 8883, topic: 'a b/+/50%?/#' });
  expect(brokerAddressOf('mqtt://broker:1//a').topic).toBe('/a');
  expect(brokerAddressOf('mqtt://b/spBv1.0/hall/+/press/#').topic).toBe('spBv1.0/hall/+/press/#');
  expect(brokerAddressOf('WSS://broker')).toMatchObject({ isEncrypted: true, text: 'wss://broker:443/#' });
  expect(() => brokerAddressOf('wss://broker/mqtt')).toThrow('adds the path');
  for (const part of ['NBIRTH/#', '+/press/motor']) expect(() => brokerAddressOf(`mqtt://b/spBv1.0/hall/${part}`)).toThrow('all messages');
  for (const bad of ['', ':1', 'b:0', 'b:70000', 'b#', 'b/a#', 'b/#/a', 'b/a+', 'b/a\0', 'b/$share/g/a', 'u:secret@b', 'u:secret/x@b'])
    expect(() => brokerAddressOf(`mqtt://${bad}`), bad).toThrow(
      expect.objectContaining({ code: 'SOURCE_ADDRESS_INVALID', message: expect.not.stringContaining('secret') }),
    );
});

test('sends a password without TLS only to this computer, unless the user allows it', () => {
  const check =
    (address: string, more = {}) =>
    () =>
      requireSafeAccess(brokerAddressOf(address), { address, user: 'u', password: 'p', ...more });
  expect(check('mqtt://127.example')).toThrow('could read the password');
  expect(check('mqtt://127.0.0.1', { authority: certificate })).toThrow('uses no certificates');
  expect(check('mqtt://127.example', { unencrypted: true })).not.toThrow();
  expect(check('mqtt://127.0.0.1')).not.toThrow();
});

test('stores messages, skips retained and huge ones, and only reads', async () => {
  const broker = await newBroker();
  await broker.publish('plant/level', '1', { retain: true });
  const source = await newSource(broker);
  await broker.publish('plant/level', Buffer.alloc(PACKET_BYTES_MAX + 1000, '7'));
  await broker.publish('office/level', '3');
  await broker.publish('plant/level', '21.5');
  await source.holds([21.5]);
  expect(await source.setAside()).toMatchObject({ 'large-message': 1 });
  await vi.waitFor(() => expect(count(broker, 'puback')).toBe(3), patiently);
  expect(new Set(broker.packets.filter((type) => type !== 'pingreq'))).toEqual(new Set(['connect', 'subscribe', 'puback']));
  expect(broker.logins).toEqual([{ clientId: 'vouchsafe0123456789abcd', isClean: false, hasWill: false }]);
});

test('takes no message as late because of the step that sets the date after a boot', async () => {
  const broker = await newBroker();
  const { wait, setDate } = waitForDate(3_600_000);
  const source = await newSource(broker, {}, wait);
  await broker.publish('plant/level', '1');
  await vi.waitFor(() => expect(count(broker, 'puback')).toBe(1), patiently);
  setDate();
  await broker.publish('plant/level', '2');
  await source.holds([1, 2]);
});

test('acknowledges no message that it failed to store, and does not stamp late messages with their arrival time', async () => {
  const broker = await newBroker();
  const source = await newSource(broker);
  const full = new Error('the disk is full');
  vi.spyOn(source.journal, 'store').mockImplementation(() => new Promise((_, reject) => setTimeout(reject, 50, full)));
  await broker.publish('plant/press', timed(20, 0));
  await vi.waitFor(() => expect(source.reports).toContain(full), patiently);
  expect(count(broker, 'puback')).toBe(0);
  await broker.publish('plant/valve', '1');
  await broker.publish('plant/press', timed(21, 1));
  vi.mocked(source.journal.store).mockRestore();
  await source.holds([20, 21]);
  expect(await source.setAside()).toEqual({ late: 1 });
  await vi.waitFor(
    async () => {
      await broker.publish('plant/valve', '2');
      expect((await source.values())[1]?.[0]).toBe(2);
    },
    { ...patiently, interval: 600 },
  );
});

test('keeps the names of a Sparkplug birth after a lost connection, but not its aliases', async () => {
  const broker = await newBroker();
  const source = await newSource(broker, { address: broker.url });
  const send = (type: string, seq: number, metric: object) =>
    broker.publish(`spBv1.0/hall/${type}/press`, sparkplug({ seq, timestamp: Date.UTC(2025, 0) + seq, metrics: [metric] }), { qos: 0 });
  await send('NBIRTH', 0, { name: 'heat', alias: 1, datatype: types.double, double: 1 });
  await source.holds([1]);
  const subscribed = broker.subscribed();
  broker.cut();
  await subscribed;
  await send('NDATA', 1, { alias: 1, double: 2 });
  await send('NDATA', 2, { name: 'heat', double: 3 });
  await source.holds([1, 3]);
  expect(await source.contents()).toMatchObject({
    gaps: [{ reason: 'offline' }],
    problems: [{ code: 'no-birth', series: 'hall/press', example: 'alias 1 = 2', isResolved: false }],
  });
});

test('stores readings and problems only for the selected series, and applies the topic rules', async () => {
  const broker = await newBroker();
  const source = await newSource(broker, { picks: ['plant/b.heat', 'plant/c.heat'], rules: [{ match: '+/c', time: 'arrival' }] });
  await broker.publish('plant/level', '1');
  for (const topic of ['a', 'b', 'c']) await broker.publish(`plant/${topic}`, '{"time":"2025-01-01 10:00:00","heat":2}');
  await source.holds([2]);
  expect((await source.contents()).problems).toMatchObject([{ code: 'unclear-time', series: expect.stringContaining('plant/b') }]);
});

test("picks one of a topic's sensors as the tree names it, with its problems", async () => {
  const message = (slave: string, power: number, timestamp: unknown = 1_750_000_000) =>
    Buffer.from(JSON.stringify({ fields: { power }, tags: { slave_id: slave }, timestamp }));
  const tree = new TopicTree(undefined);
  for (const slave of ['1', '2', '1']) tree.take({ topic: 'plant/bus', payload: message(slave, 0), arrivalMs: 0, isRetained: false });
  const ids = tree.browse(null, { search: 'power' }).items.map(({ id }) => id);
  expect(ids).toEqual(['plant/bus.fields.power 2', 'plant/bus.fields.power 1']);
  const broker = await newBroker();
  const source = await newSource(broker, { picks: ids.slice(1) });
  for (const each of [message('2', 12.5), message('1', 0, '2025-01-01 10:00'), message('1', 410.5)])
    await broker.publish('plant/bus', each);
  await source.holds([410.5]);
  expect((await source.contents()).problems).toMatchObject([{ code: 'unclear-time' }]);
});

test('accepts a Sparkplug birth with 50,000 tags, and limits the size of decompressed payloads', async () => {
  const broker = await newBroker();
  const source = await newSource(broker, { address: broker.url, picks: ['hall/press.tag49999'] });
  const send = (type: string, payload: Uint8Array) => broker.publish(`spBv1.0/hall/${type}/press`, payload);
  const timestamp = Date.UTC(2025, 0);
  const metrics = Array.from({ length: 50_000 }, (_, alias) => ({ name: `tag${alias}`, alias, datatype: types.double, double: 0.5 }));
  const data = (seq: number) => sparkplug({ seq, timestamp: timestamp + seq, metrics: [{ alias: 49_999, double: seq }] });
  await send('NBIRTH', sparkplug({ timestamp, metrics }));
  await source.holds([0.5]);
  await send('NDATA', compressed(gzipSync(data(1))));
  await send('NDATA', compressed(deflateSync(data(2))));
  await source.holds([0.5, 1, 2]);
  await send('NDATA', compressed(gzipSync(Buffer.alloc(2 ** 24 + 1))));
  await send('NDATA', compressed(gzipSync(compressed(gzipSync(data(3))))));
  await vi.waitFor(async () => expect(await source.setAside()).toEqual({ 'large-message': 1, 'bad-message': 1 }), patiently);
});

test.each([{ forbidden: '$sparkplug/certificates/#' }, { fatal: '$sparkplug/certificates/#' }])(
  'reads a broker with %j',
  async (options) => {
    const broker = await newBroker(options);
    const source = await newSource(broker, { address: broker.url });
    await broker.publish('press', timed(20, 0));
    await source.holds([20]);
    expect(source.reports).toEqual([null]);
  },
);

test('requests a Sparkplug rebirth only if allowed, with backoff, and from few nodes at once', () => {
  const asked = (mayPublish: boolean, names: string[], seconds: number) => {
    const requests = new BirthRequests(mayPublish);
    const times: number[] = [];
    for (let second = 0; second < seconds; second++)
      requests.ask({ fetchBirths: () => undefined, askForRebirth: () => times.push(second) }, names, second * 1000);
    return times;
  };
  const many = Array.from({ length: 100 }, (_, node) => `g/${node}`);
  expect(asked(false, many, 100)).toEqual([]);
  expect(asked(true, ['g/n', 'g/n/d'], 3000)).toEqual([0, 60, 180, 420, 900, 1800, 2700]);
  expect(asked(true, many, 2)).toHaveLength(20);
});

test("previews a rule on a topic's recent messages", async () => {
  const broker = await newBroker();
  const explorer = await explore({ address: broker.url });
  onTestFinished(() => explorer.close());
  await broker.publish('hall.2/oven', '{"time":"2025-01-01 10:00:00","heat":180}');
  const asIs = { match: 'hall.2/oven', fields: expect.arrayContaining(['time']), messages: [{ readings: [] }] };
  await vi.waitFor(async () => expect(await explorer.preview?.('hall.2/oven.heat', [])).toMatchObject(asIs), patiently);
  expect((await explorer.preview?.('+/oven', []))?.messages).toHaveLength(1);
  const mended = await explorer.preview?.('#hall.2/oven', [{ match: '#', time: 'arrival' }]);
  expect(mended?.messages[0]?.readings).toContainEqual(expect.objectContaining({ series: 'hall.2/oven.heat', value: '180' }));
});

test("limits the cache of recent messages, and evicts a topic's only remaining message last", () => {
  const recent = new RecentMessages();
  const add = (topic: string, bytes: number) => recent.add({ topic, payload: new Uint8Array(bytes), arrivalMs: 0, isRetained: false });
  for (let each = 0; each < 20; each++) add('rare', 1);
  expect(recent.of('rare')).toHaveLength(10);
  for (let each = 0; each < 40; each++) add(`busy${each % 4}`, 2 ** 20);
  expect(recent.of('rare')).toHaveLength(1);
  for (let each = 0; each < 40; each++) add(`busy${each}`, 2 ** 20);
  expect(recent.of('rare')).toEqual([]);
});

test('names the step that fails, and sends no login to a broker whose certificate is not confirmed', async () => {
  const key = readFileSync(writeCertificate(newFolder()).privateKey);
  const login = { user: 'anna', password: 'right' };
  const broker = await newBroker({ tls: { cert: certificate, key }, login, forbidden: 'secret' });
  const { fingerprint } = describeServerCertificate(certificate);
  const stepOf = (more: Partial<MachineTarget>) =>
    explore({ address: broker.url, ...login, ...more }).then((explorer) => explorer.close().then(() => 'none'), failedStep);
  await expect(explore({ address: broker.url, ...login })).rejects.toMatchObject({ data: { fingerprint } });
  expect(await stepOf({ fingerprint: '0'.repeat(64) })).toBe('certificate');
  expect(broker.packets).toEqual([]);
  expect(await stepOf({ address: broker.url.replace('mqtts', 'mqtt') })).toBe('port');
  expect(await stepOf({ fingerprint, password: 'wrong' })).toBe('password');
  expect(await stepOf({ fingerprint, address: `${broker.url}/secret` })).toBe('permission');
  expect(await stepOf({ fingerprint })).toBe('none');
  expect(await stepOf({ authority: certificate })).toBe('none');
});

test('pauses longer after a refused login', () => {
  const [refused, lost] = (['password', 'port'] as const).map((step) => machineFailed(step, 'What.', 'Remedy.'));
  expect([0, 60_000, 480_000].map((lastMs) => pauseAfter(refused, lastMs, 0))).toEqual([60_000, 120_000, 900_000]);
  expect([0, 500, 900_000].map((lastMs) => pauseAfter(lost, lastMs, 0))).toEqual([500, 1000, 60_000]);
  expect(pauseAfter(lost, 2000, 0, 2000)).toBe(2000);
  expect(pauseAfter(lost, 60_000, 61_000)).toBe(500);
});

test('shows topics with live values in a clean session, and says when the connection is lost', async () => {
  const broker = await newBroker();
  await broker.publish('plant/level', '1', { retain: true });
  const explorer = await explore({ address: broker.url });
  await broker.publish('plant/press', timed(20, 0));
  await broker.publish('plant/press', timed(21, 1));
  const list = async (parent: string | null, search = '') =>
    machineItemView.array().parse((await explorer.browse(parent, { search })).items);
  await vi.waitFor(
    async () => expect(await list(null, 'PRESS heat')).toMatchObject([{ recent: [20, 21], timeFields: ['time'] }]),
    patiently,
  );
  expect(await list(null)).toMatchObject([{ id: '#plant', name: 'plant', hasChildren: true }]);
  expect(await list('#plant')).toMatchObject([
    { id: 'plant/level', name: 'level', value: '1', atMs: null, note: expect.anything(), series: { kind: 'number' } },
    { id: '#plant/press', series: null },
  ]);
  expect(await explorer.watch((await list('#plant/press')).map(({ id }) => id))).toMatchObject([{ value: '21', note: null }]);
  expect(broker.logins).toMatchObject([{ isClean: true, hasWill: false }]);
  expect(count(broker, 'publish')).toBe(0);
  broker.cut();
  await vi.waitFor(() => expect(list(null)).rejects.toThrow('lost'), patiently);
});

test('shows a Sparkplug device once, and values whose time the user must choose', () => {
  const tree = new TopicTree(undefined);
  const take = (topic: string, payload: Uint8Array) => tree.take({ topic, payload, arrivalMs: Date.now(), isRetained: false });
  const metrics = [{ name: 'heat', alias: 1, datatype: types.float, float: 21.3, ...unit('°C') }];
  take('spBv1.0/hall/NBIRTH/press', sparkplug({ seq: 0, timestamp: Date.now(), metrics }));
  take('spBv1.0/hall/NDATA/press', sparkplug({ seq: 1, timestamp: Date.now(), metrics: [{ alias: 1, float: 22.1 }] }));
  expect(tree.browse('#spBv1.0/hall/press', {}).items).toMatchObject([{ name: 'heat', recent: [21.3, 22.1], series: { unit: '°C' } }]);
  take('oven', Buffer.from('{"time":"2025-01-01 10:00:00","heat":180}'));
  expect(tree.watch(['oven.heat'])).toMatchObject([{ value: '180', atMs: null, note: expect.anything() }]);
});

test('bounds the tree', () => {
  const tree = new TopicTree(undefined);
  const message = { payload: new Uint8Array(), arrivalMs: Date.now(), isRetained: false };
  for (let each = 0; each <= TOPICS_MAX; each++) tree.take({ ...message, topic: `m${each % 100}/${each}` });
  expect(tree.browse('#m0', { limit: 2 })).toMatchObject({ items: [{ name: '0' }, { name: '100' }], total: 1000, note: expect.anything() });
});

test('a message is late during a backlog, with the mark of an earlier subscription, and after a stall', () => {
  const plain = new Freshness();
  plain.begin(0, true, undefined);
  const round = (messages: number) => {
    plain.pinged(5);
    return [Array.from({ length: messages }, () => plain.isLate(6, 1, undefined)).every(Boolean), plain.answered()];
  };
  expect([20, 20, 3, 3].flatMap(round)).toEqual([true, undefined, true, undefined, true, 5, false, 5]);
  expect(plain.isLate(20_000, 0, undefined)).toBe(true);
  const marked = new Freshness();
  marked.begin(0, true, 7);
  expect([undefined, 6, 7, [6, 7], 6].map((marks) => marked.isLate(1, 1, marks))).toEqual([true, true, false, false, true]);
});

test('does not stamp the messages of a slow backlog with their arrival time, and accepts live messages afterwards', async () => {
  const queued = Array.from({ length: 40 }, (_, second) => (second % 10 === 9 ? timed(second, second) : '1'));
  const broker = await startSlowBroker('plant/press', queued, '2');
  onTestFinished(broker.close);
  const source = await newSource(broker);
  await expect.poll(async () => (await source.values())[0], patiently).toContain(2);
  const [untimed, withTime] = await source.values();
  expect([new Set(untimed), withTime]).toEqual([new Set([2]), [9, 19, 29, 39]]);
});

const steady = (rate: number, seconds: number) => Array<number>(seconds).fill(rate);

test.each([
  ['no backlog', null, [], 0, 1],
  ['a backlog at once', null, [500], 10, 2],
  ['a slow backlog', null, steady(10, 100), 1, 102],
  ['a slower backlog', null, steady(5, 20), 0, 21],
  ['a backlog in uneven bunches', null, [20, 10, 0, 20, 10, 10, 0, 10, 20], 0, 11],
  ['live messages behind the backlog', null, steady(10, 20), 5, 24],
  ['live messages within the backlog', 50, steady(60, 20), 50, 23],
  ['the usual traffic', 20, [], 20, 3],
  ['traffic that looks like a backlog', 10, [], 10, 600],
])('after ten minutes offline, trusts arrivals again with %s', (_, usualRate, counts, liveRate, expected) => {
  const backlog = new SlowBacklog(0);
  const second = (at: number, messages: number) => {
    for (let each = 0; each < messages; each++) backlog.count();
    backlog.tick(at * 1000);
  };
  if (usualRate !== null) second(1, usualRate);
  backlog.begin(601_000, true);
  let seconds = 0;
  for (; backlog.isPossible; seconds++) second(602 + seconds, counts[seconds] ?? liveRate);
  expect(seconds).toBe(expected);
});

test('cuts a huge packet and keeps its neighbours, wherever the stream is split', async () => {
  const small = Buffer.from([0xd0, 0, 0x30, 0x81, 1, ...Buffer.alloc(129, 0xff)]);
  const huge = (more: number) =>
    Buffer.concat([Buffer.from([0x30, 0x80 + more, 0x80, 0x80, 9]), Buffer.alloc(PACKET_BYTES_MAX + more, 0xff)]);
  const [given, expected] = [9, 0].map((more) => Buffer.concat([small, huge(more), small])) as [Buffer, Buffer];
  const near = fc.integer({ min: -160, max: 160 }).map((at) => (at < 0 ? given.length + at : at));
  const property = fc.property(fc.array(near, { minLength: 40, maxLength: 200 }), (splits) => {
    const cutter = new PacketCutter();
    const ends = [...splits.sort((left, right) => left - right), given.length];
    return Buffer.concat(ends.flatMap((end, at) => cutter.cut(given.subarray(ends[at - 1] ?? 0, end)))).equals(expected);
  });
  await expect(fc.assert(property, { numRuns: 20 })).resolves.toBeUndefined();
});
